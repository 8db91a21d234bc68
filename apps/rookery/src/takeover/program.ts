/** The commands below `rookery takeover`, as people see them. `act.ts` does their work. */
import { type Command, InvalidArgumentError, Option } from "commander";
import type { Asked, Step } from "./act.ts";
import { addObserve } from "./observe-program.ts";

export function addTakeover(program: Command, done: (code: number) => void): void {
  const takeover = program
    .command("takeover")
    .description("take over a running ZooKeeper ensemble at its addresses, and give it back")
    .addHelpText("after", NOTES);
  const step = (name: Step, description: string, ...options: readonly Option[]) => {
    const command = takeover.command(name).description(description);
    command.addOption(new Option("-c, --config <file>", "ZooKeeper's zoo.cfg on this host; default: ROOKERY_CONFIG"));
    for (const option of options) command.addOption(option);
    command.action(async (asked: Asked) => done(await (await import("./act.ts")).act(name, asked)));
  };
  const without = () => new Option("--without <id>", "leave out a server that is down; can be repeated").argParser(ids);
  const here = (what: string) =>
    new Option("--here", `${what} on this host alone, while its \`rookery serve\` is stopped`);
  step("check", "say whether this host's ZooKeeper can be taken over; changes nothing");
  step("status", "say how each server does");
  step(
    "go",
    "take all votes; writes pause for about a second",
    new Option("--dry-run", "take one follower's vote and give it back, to try rights, ports and supervisors"),
    without(),
  );
  step(
    "release",
    "give back votes that were taken, as long as ZooKeeper still has its majority",
    new Option("--anew", "let all servers make new copies").conflicts("here"),
    here("do it"),
  );
  step(
    "return",
    "give the ensemble back to ZooKeeper, with all that was written since",
    new Option("--dry-run", "only say how long writes will pause, and which sessions may not outlast that").conflicts(
      "here",
    ),
    new Option("--anyway", "go on although sessions may end"),
    new Option("--at-once", "keep all client ports open to the end; the pause is longer"),
    without(),
    here("do it"),
  );
  step("finish", "remove the data of the side that no longer serves", without(), here("do it"));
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
Run everything as ZooKeeper's user, with its zoo.cfg and the same ROOKERY_TAKEOVER_LOGIN=rookery:PASSWORD:
  rookery takeover check --config zoo.cfg        on each host
  rookery serve --config zoo.cfg                 on each host; follows ZooKeeper, and later takes its place
  rookery takeover go --config zoo.cfg           on one host
  rookery takeover finish --config zoo.cfg       days later; until then, rookery takeover return goes back

A command that was cut off can run again. The servers carry out an order without it.

Exit codes:
  0 done, or ready    1 refused, or not ready    2 wrong flags or settings
`;
