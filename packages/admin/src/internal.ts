/** For other packages of Rookery only; it has no compatibility guarantee. */

export type { MetricsOptions } from "./options.ts";
export { BadSnapshotError, type RestoreSnapshot, type TakenSnapshot } from "./route-context.ts";
export { startMetricsServer } from "./server.ts";
