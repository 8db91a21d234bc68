/** A command-line shell for ZooKeeper and Rookery, with zkCli's commands and output. `rookery shell` runs it. */
export { type RunShellOptions, runShell } from "./main.ts";
