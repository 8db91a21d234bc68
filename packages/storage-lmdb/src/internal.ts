/** For other packages of Rookery only; it has no compatibility guarantee. */
export type { File, Files } from "./directory/files.ts";
export { realFiles } from "./directory/files.ts";
export { lockDirectory } from "./directory/lock.ts";
export { checkLogOwner } from "./directory/log-owner.ts";
export type { CleanEnd, LogStart } from "./directory/meta.ts";
export { removeLmdbData } from "./directory/remove.ts";
export { cutStoredLog, readStoredLog } from "./log/inspect.ts";
export { LogFiles } from "./log/log.ts";
export { type LogOffset, type Recovered, recoverLog } from "./log/recovery.ts";
