/** `rookery takeover observe`: flags and help. `observe.ts` implements it. */
import { type Command, InvalidArgumentError, Option } from "commander";
import type { ObserveFlags } from "./observe.ts";

export function addObserve(takeover: Command, done: (code: number) => void): void {
  const port = (flags: string, help: string) => new Option(flags, help).argParser(numberBetween(1, 65_535));
  takeover
    .command("observe")
    .description("serve clients through ZooKeeper's leader, to test applications on Rookery; does not vote")
    .addOption(new Option("-c, --config <file>", "the zoo.cfg of one of ZooKeeper's servers; default: ROOKERY_CONFIG"))
    .addOption(
      new Option("--myid <id>", "an id that no server and no other observer has")
        .argParser(numberBetween(1, 254))
        .makeOptionMandatory(),
    )
    .addOption(port("--client-port <port>", "port for clients; none of those that zoo.cfg names"))
    .addOption(port("--secure-client-port <port>", "port for clients over TLS, with the stores of zoo.cfg"))
    .addOption(new Option("--client-port-address <host>", "address to listen on; default: that of zoo.cfg, or all"))
    .addOption(port("--admin-port <port>", "port for /metrics and the console; default: none"))
    .addOption(
      new Option("--data-dir <directory>", "directory for the copy, which is removed on exit").default(
        "./rookery-observer",
      ),
    )
    .addOption(new Option("--log-level <level>", "minimum log level; default: warn"))
    .addHelpText("after", NOTES)
    .action(async (options: ObserveFlags) => done(await (await import("./observe.ts")).observeZooKeeper(options)));
}

function numberBetween(min: number, max: number): (text: string) => number {
  return (text) => {
    if (/^\d+$/.test(text) && Number(text) >= min && Number(text) <= max) return Number(text);
    throw new InvalidArgumentError(`It must be an integer from ${min} to ${max}.`);
  };
}

const NOTES = `
It runs on any host that reaches the first port of each server line. Writes of its clients are real writes to the ensemble.

Example:
  rookery takeover observe --config zoo.cfg --myid 200 --client-port 2281

Exit codes:
  0 stopped by a signal    1 refused or failed    2 invalid flags or settings    3 the data directory cannot be used
`;
