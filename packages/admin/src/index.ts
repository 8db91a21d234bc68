/**
 * The admin port of a Rookery member: ZooKeeper's commands, health, metrics, and the console with its HTTP interface.
 * It reads the member through `AdminApi` of `@rookery/server`, and keeps no state of the member. It has no part in the
 * work for clients.
 */

export type { AdminOptions } from "./options.ts";
export type { Standby } from "./route-context.ts";
export { type AdminServer, startAdminServer } from "./server.ts";
