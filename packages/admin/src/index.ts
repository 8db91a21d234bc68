/**
 * The admin port of a Rookery member: ZooKeeper's commands, health, metrics, and the console with its HTTP interface.
 * It reads the member through `AdminPort` of `@rookery/server`, and keeps no state of the member. It has no part in the
 * work for clients.
 */

export type { AdminOptions, MetricsOptions } from "./options.ts";
export { BadSnapshotError, type RestoreSnapshot, type Standby, type TakenSnapshot } from "./route-context.ts";
export { type AdminServer, startAdminServer, startMetricsServer } from "./server.ts";
