/** What the `rookery` command needs beyond the public interface. It may change in any release. */

export { addressesOf, addressText } from "./addresses.ts";
export { connectOptionsOf } from "./client-configuration.ts";
export { COMMANDS } from "./commands/index.ts";
export { defaultServers } from "./invocation.ts";
export { Output } from "./output.ts";
export { restoreSubtree, type StoredTree } from "./restore-subtree.ts";
export { ofSrvr } from "./server-stats.ts";
export { Shell } from "./shell.ts";
