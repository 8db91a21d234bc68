/** The commands below `rookery takeover`: flags and help. `act.ts` implements them. */
import { type Command, InvalidArgumentError, Option } from "commander";
import type { Flags, Step } from "./act.ts";
import { addObserve } from "./observe-program.ts";

export function addTakeover(program: Command, done: (code: number) => void): void {
  const takeover = program
    .command("takeover")
    .description("migrate a running ZooKeeper ensemble to Rookery in place, or roll it back")
    .addHelpText("after", NOTES);
  const step = (name: Step, description: string, ...options: readonly Option[]) => {
    const command = takeover.command(name).description(description);
    command.addOption(new Option("-c, --config <file>", "ZooKeeper's zoo.cfg on this host; default: ROOKERY_CONFIG"));
    for (const option of options) command.addOption(option);
    command.action(async (flags: Flags) => done(await (await import("./act.ts")).act(name, flags)));
  };
  const without = () => new Option("--without <id>", "exclude a server that is down; can be repeated").argParser(ids);
  const here = () => new Option("--here", "act on this host only, while its `rookery serve` is stopped");
  step(
    "check",
    "check whether this host's ZooKeeper can be taken over; changes nothing",
    new Option("--peers", "only test the connections to the other servers; start it on all hosts within 20 s"),
  );
  step("status", "show the state of each server");
  step(
    "go",
    "cut over to Rookery; writes pause for about a second",
    new Option("--dry-run", "switch one follower and back, to test permissions, ports and supervisors"),
    without(),
  );
  step(
    "release",
    "abort a cutover while ZooKeeper still has a quorum",
    new Option("--start-over", "make all servers import ZooKeeper's data again").conflicts("here"),
    here(),
  );
  step(
    "return",
    "roll back to ZooKeeper, with all writes since the cutover",
    new Option("--dry-run", "only estimate the pause, and list the sessions that may expire").conflicts("here"),
    new Option("--anyway", "proceed even if sessions may expire"),
    new Option("--at-once", "keep all client ports open until the switch; the pause is longer"),
    without(),
    here(),
  );
  step("finish", "remove the data of the side that no longer serves", without(), here());
  addObserve(takeover, done);
  takeover.command("read-for-parent", { hidden: true }).action(async () => {
    await (await import("./importer.ts")).importForParent();
  });
}

function ids(text: string, before: readonly number[] = []): readonly number[] {
  if (!/^\d{1,10}(,\d{1,10})*$/.test(text)) throw new InvalidArgumentError("It must be N of a server.N line.");
  return [...before, ...text.split(",").map(Number)];
}

const NOTES = `
Run everything as ZooKeeper's user, with its zoo.cfg and the same ROOKERY_TAKEOVER_CREDENTIALS=rookery:PASSWORD:
  rookery takeover check --config zoo.cfg        on each host
  rookery serve --config zoo.cfg                 on each host; follows ZooKeeper, and later replaces it
  rookery takeover go --config zoo.cfg           on one host
  rookery takeover finish --config zoo.cfg       days later; until then, rookery takeover return rolls back

An interrupted command can be run again. The servers complete it on their own.

Exit codes:
  0 done or ready    1 refused or not ready    2 invalid flags or settings
`;
