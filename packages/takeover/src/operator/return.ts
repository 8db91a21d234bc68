/** The command `return`. `core/rollback.ts` has what each server does for it. */
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { readRecord } from "../agent/stage-file.ts";
import { type Command, pauseOfReturn, type Status, type View } from "../control-messages.ts";
import { planReturn } from "../core/commands.ts";
import { remedyText } from "../core/remedies.ts";
import { codeOf, messageOf, refusal } from "../takeover-error.ts";
import { srvrOf, whoServes } from "../zookeeper/srvr.ts";
import { type CommandOptions, type CommandSession, POLL_MS } from "./command-session.ts";

export async function giveBack(
  session: CommandSession,
  options: CommandOptions & { readonly atOnce?: boolean | undefined; readonly anyway?: boolean | undefined },
): Promise<void> {
  const { say, settings } = session.host;
  const present = session.present(options.without ?? []);
  const { command: standing, commandZxid } = await session.readActive();
  if (standing?.kind === "prepare" || standing?.kind === "return")
    return options.dryRun === true ? say("A rollback is already in progress.") : watchReturn(session, standing);
  if (standing?.kind === "finish")
    throw refusal("The takeover is being finished. After that, use `--here` on each stopped server.");
  if ((await whoServes(session.host, session.addresses)) !== "Rookery")
    throw refusal("The ensemble is ZooKeeper's. Votes that were taken go back with `rookery takeover release`.");
  await session.withRetries(() => session.control.markSession());
  const { view, question } = await session.ask(present);
  if (view.commandZxid !== commandZxid) return giveBack(session, options);
  const command = planReturn({ settings, present, view, question, id: randomUUID(), say }, options);
  if (command === undefined) return;
  if (await session.issue(command, view)) await watchReturn(session, command);
  else await giveBack(session, options);
}

async function watchReturn(
  session: CommandSession,
  { id, servers }: Extract<Command, { kind: "prepare" | "return" }>,
): Promise<void> {
  const { say, settings } = session.host;
  const first = await session.read();
  const endpoints = servers.flatMap((one) =>
    first.statuses.has(one) ? [[one, first.statuses.get(one)?.address as string] as const] : [],
  );
  const facts = first.statuses.get(servers[0] ?? 0)?.answer ?? { znodes: 0, stateBytes: 0 };
  const { idleTimeoutMs } = session;
  const planned = first.command?.kind === "prepare" ? first.command.pause : undefined;
  let expectedMs = planned?.ms ?? 0;
  const startMs = () => 10 * Math.max(expectedMs, pauseOfReturn(facts, false).ms);
  const isDecided = async ({ command, statuses }: View) => {
    const measuredMs = Math.max(0, ...[...statuses.values()].map((one) => (one.order === id && one.pauseMs) || 0));
    if (Math.ceil(measuredMs / 1000) > Math.ceil(expectedMs / 1000))
      say(`By the test load, writes will pause for about ${Math.ceil(measuredMs / 1000)} s.`);
    expectedMs = Math.max(expectedMs, measuredMs);
    // The members may stop before this command reads their decision. No server answers then until ZooKeeper serves.
    session.idleTimeoutMs = idleTimeoutMs + 2 * expectedMs;
    if (command?.kind !== "prepare") return true;
    // Prepared servers that are cut off return alone. Their statuses disappear, and the command is unchanged.
    const isAnyGone = servers.some((one) => !statuses.has(one));
    // mutation: see-uncommanded-return
    return isAnyGone && (await whoServes(session.host, session.addresses)) === "ZooKeeper";
  };
  const pauseMs = await session.measured(async () => {
    const describe = ({ stage, problem }: Status) =>
      stage === "prepared"
        ? "is prepared"
        : stage === "preparing"
          ? (problem ?? "writes its data for ZooKeeper, and checks it")
          : undefined;
    const view = await session.watch(isDecided, describe, Number.POSITIVE_INFINITY).catch(async (error) => {
      if (!session.signal.aborted) throw error;
      // Servers with closed ports must not wait for an operator who has left.
      const now = await session.control.read();
      if (now.command?.kind === "prepare")
        await session.control.issue({ kind: "stay", id, why: "the command was interrupted" }, now);
      throw error;
    });
    await refuseStay(session, view);
    say("All members stop. Start ZooKeeper now wherever Rookery cannot.");
    const endMs = performance.now() + idleTimeoutMs + startMs();
    for (let left = endpoints; left.length > 0; await sleep(4 * POLL_MS, undefined, { signal: session.signal })) {
      const all = await Promise.all(left.map(([, address]) => srvrOf(session.host, address)));
      for (const [at, [one]] of left.entries()) {
        if (all[at]?.isRookery === false) say(`server ${one}  is ZooKeeper, and serves`);
      }
      left = left.filter((_, at) => all[at]?.isRookery !== false);
      if (all.some((one) => one?.isRookery === true))
        await refuseStay(session, await session.control.read().catch(() => view));
      if (left.length > 0 && performance.now() > endMs) {
        const record = await readRecord(settings.dataDir).catch(() => undefined);
        throw refusal(
          `ZooKeeper does not serve on server ${left.map(([one]) => one).join(", ")}. Look at its log there, and at Rookery's.` +
            (record?.problem === undefined ? "" : remedyText(record)),
        );
      }
    }
    // Members that had stopped before this command began have no status any more.
    while (endpoints.length < servers.length && (await session.countZooKeepers()) < servers.length) {
      await refuseStay(session, await session.control.read().catch(() => view));
      if (performance.now() > endMs) {
        throw refusal(
          `ZooKeeper serves at fewer than ${servers.length} of ${session.eachOnce.join(", ")}. Start it where it does not run.`,
        );
      }
      await sleep(4 * POLL_MS, undefined, { signal: session.signal });
    }
  });
  // mutation: return-ends-with-write
  if ((await session.confirmedSide()) !== "ZooKeeper")
    throw refusal("Rookery serves again. See `rookery takeover status`.");
  say(`Writes paused for ${(pauseMs / 1000).toFixed(1)} s.`);
  say("The ensemble is ZooKeeper's. `rookery takeover finish` on each host removes Rookery's data.");
}

/**
 * Ends the command if the rollback was aborted and Rookery serves. Prepared servers that are cut off may still complete
 * it.
 */
async function refuseStay(session: CommandSession, { command }: View): Promise<void> {
  if (command?.kind !== "stay") return;
  // mutation: confirm-after-abort
  const side = await session.confirmedSide().catch((error) => {
    if (codeOf(error) !== "REFUSED") throw error;
    throw refusal(`The rollback was aborted, and neither side serves: ${command.why}\n${messageOf(error)}`);
  });
  if (side === "ZooKeeper") return;
  throw refusal(
    `The rollback was aborted, and Rookery keeps serving: ${command.why}\n` +
      "A prepared server that is cut off still returns to ZooKeeper by itself. Check all servers with `rookery takeover status`.",
  );
}
