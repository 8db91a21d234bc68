/** The command `return`. `agent/rollback.ts` has what each server does for it. */
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import {
  type Answer,
  earlyOnes,
  fitOnEarly,
  holdAllClients,
  leads,
  type Order,
  pauseOfReturn,
  type Status,
  sessionsBelow,
} from "../control-messages.ts";
import type { View } from "../control-znodes.ts";
import { isQuorum, serversOf } from "../settings.ts";
import { refusal } from "../takeover-error.ts";
import { srvrOf, whoServes } from "../zookeeper/srvr.ts";
import { count, LOOK_MS, RECONNECT_MS, refuseProblems, type Watcher, type Wishes } from "./command-session.ts";

export async function giveBack(
  watcher: Watcher,
  wishes: Wishes & { readonly atOnce?: boolean | undefined; readonly anyway?: boolean | undefined },
): Promise<void> {
  const { say, settings } = watcher.host;
  const servers = serversOf(settings);
  const present = watcher.present(wishes.without ?? []);
  const { order: standing, orderZxid } = await watcher.marked();
  if (standing?.kind === "prepare" || standing?.kind === "return")
    return wishes.dryRun === true ? say("The way back has begun already.") : watchReturn(watcher, standing);
  if (standing?.kind === "finish")
    throw refusal("The takeover is being finished. After that, use `--here` on each stopped server.");
  if ((await whoServes(watcher.host, watcher.addresses)) !== "Rookery")
    throw refusal("The ensemble is ZooKeeper's. Votes that were taken go back with `rookery takeover release`.");
  const { view, question } = await watcher.ask(present);
  if (view.orderZxid !== orderZxid) return giveBack(watcher, wishes);
  refuseProblems(view, present);
  const answers = watcher.answers(view, present, question);
  const silent = present.filter((id) => answers.get(id)?.mode === undefined);
  const leader = present.find((id) => leads(answers.get(id)));
  if (silent.length > 0) {
    throw refusal(
      `Server ${silent.join(", ")} does not answer. Start it, or leave it out with --without, and later run \`rookery takeover return --here\` there.`,
    );
  }
  if (leader === undefined || !isQuorum(servers, present))
    throw refusal(`The servers ${present.join(", ")} lack the leader or a majority.`);
  const wanted = wishes.atOnce === true ? [] : earlyOnes(servers, present, leader);
  const early = holdAllClients(answers, wanted) ? wanted : [];
  if (early.length < wanted.length)
    say("All servers keep their ports open to the end, since fewer cannot hold all clients.");
  const facts = answers.get(leader) as Answer;
  const pauseMs = pauseOfReturn(facts, early.length > 0);
  const meanwhile =
    early.length === 0
      ? ""
      : ` Before that, server ${early.join(" and ")} send their clients to the others while ZooKeeper loads the data.`;
  say(
    `With ${count(facts.znodes, "znode")}, writes will pause for about ${Math.ceil(pauseMs / 1000)} s, and longer on a busy host.${meanwhile}`,
  );
  const byHand = present.filter((id) => answers.get(id)?.canStart !== true);
  if (byHand.length > 0) say(`You start ZooKeeper yourself on server ${byHand.join(", ")}. This command says when.`);
  const untried = present.filter((id) => answers.get(id)?.triesLoad !== true);
  if (untried.length > 0)
    say(
      `note No ZooKeeper loads the data in a trial on server ${untried.join(", ")}. Only the settings are checked there.`,
    );
  const limitMs = pauseMs + RECONNECT_MS;
  const short = sessionsBelow(facts.sessions, limitMs);
  const named = facts.sessions.shortest.filter(([, ms]) => ms < limitMs).map(([id, ms]) => `${id} (${ms / 1000} s)`);
  const isCrowded = early.length > 0 && !fitOnEarly(answers, early);
  if (isCrowded) {
    say(
      "Sessions may end: maxClientCnxns or maxCnxns leaves no place for some clients until the last ZooKeeper has started. Raise the limit in zoo.cfg.",
    );
  }
  if (short === 0 && !isCrowded) say(`All ${count(sessionsBelow(facts.sessions), "session")} have longer timeouts.`);
  else if (short > 0)
    say(`${count(short, "session")} may not outlast that: ${named.join(", ")}${short > named.length ? " …" : ""}`);
  if (wishes.dryRun === true) return;
  if ((short > 0 || isCrowded) && wishes.anyway !== true)
    throw refusal(`Nothing is changed. Raise ${short > 0 ? "their timeouts" : "the limit"}, or go on with --anyway.`);
  const order: Order = { kind: "prepare", id: randomUUID(), servers: present, early };
  if (await watcher.give(order, view)) await watchReturn(watcher, order);
  else await giveBack(watcher, wishes);
}

async function watchReturn(
  watcher: Watcher,
  { id, servers }: Extract<Order, { kind: "prepare" | "return" }>,
): Promise<void> {
  const { say } = watcher.host;
  const first = await watcher.read();
  const places = servers.flatMap((one) =>
    first.statuses.has(one) ? [[one, first.statuses.get(one)?.address as string] as const] : [],
  );
  const pauseMs = await watcher.measured(async () => {
    const tell = ({ stage, problem }: Status) =>
      stage === "prepared"
        ? "is prepared"
        : stage === "preparing"
          ? (problem ?? "writes its data for ZooKeeper, and checks it")
          : undefined;
    const view = await watcher
      .watch(({ order }) => order?.kind !== "prepare", tell, Number.POSITIVE_INFINITY)
      .catch(async (error) => {
        if (!watcher.signal.aborted) throw error;
        // Servers with closed ports must not wait for an operator who has left.
        const now = await watcher.control.read();
        if (now.order?.kind === "prepare")
          await watcher.control.give({ kind: "stay", id, why: "the command was stopped" }, now);
        throw error;
      });
    refuseStay(view);
    say("All members stop. Start ZooKeeper now wherever Rookery cannot.");
    const endMs =
      performance.now() +
      watcher.stillMs +
      10 * pauseOfReturn(first.statuses.get(servers[0] ?? 0)?.answer ?? { znodes: 0, stateBytes: 0 }, false);
    for (let left = places; left.length > 0; await sleep(4 * LOOK_MS, undefined, { signal: watcher.signal })) {
      const all = await Promise.all(left.map(([, address]) => srvrOf(watcher.host, address)));
      for (const [at, [one]] of left.entries())
        if (all[at]?.isRookery === false) say(`server ${one}  is ZooKeeper, and serves`);
      left = left.filter((_, at) => all[at]?.isRookery !== false);
      if (all.some((one) => one?.isRookery === true)) refuseStay(await watcher.control.read().catch(() => view));
      if (left.length > 0 && performance.now() > endMs)
        throw refusal(
          `ZooKeeper does not serve on server ${left.map(([one]) => one).join(", ")}. Look at its log there, and at Rookery's.`,
        );
    }
    // Members that had stopped before this command began have no status any more.
    while (places.length < servers.length && (await watcher.countZooKeepers()) < servers.length) {
      refuseStay(await watcher.control.read().catch(() => view));
      if (performance.now() > endMs) {
        throw refusal(
          `ZooKeeper serves at fewer than ${servers.length} of ${watcher.eachOnce.join(", ")}. Start it where it does not run.`,
        );
      }
      await sleep(4 * LOOK_MS, undefined, { signal: watcher.signal });
    }
  });
  say(`Writes paused for ${(pauseMs / 1000).toFixed(1)} s.`);
  say("The ensemble is ZooKeeper's. `rookery takeover finish` on each host removes Rookery's data.");
}

function refuseStay({ order }: View): void {
  if (order?.kind === "stay") throw refusal(`The way back was called off, and Rookery goes on: ${order.why}`);
}
