/** What the `rookery` command needs beyond the public interface. It may change in any release. */
export { connectOptionsOf } from "./client-configuration.ts";
export { COMMANDS } from "./commands/index.ts";
export { addressesOf, addressText, ask, whyNotServing } from "./four-letter.ts";
export { Output } from "./output.ts";
export { ofSrvr } from "./server-stats.ts";
export { Shell } from "./shell.ts";
