/** The log without LMDB, for the simulator. It is not part of the public interface and may change at any time. */
export type { File, Files } from "./files.ts";
export { LogFiles } from "./log.ts";
export type { CleanEnd, LogStart } from "./meta.ts";
export { type LogOffset, type Recovered, recoverLog } from "./recovery.ts";
