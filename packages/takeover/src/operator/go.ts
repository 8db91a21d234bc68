/** The command `go`, and its dry run. */
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import {
  type Answer,
  type Go,
  type Status,
  serversIn,
  sessionsBelow,
  silenceOf,
  type View,
} from "../control-messages.ts";
import { answersTo, planGo, RECONNECT_MS } from "../core/commands.ts";
import { hasVote, idOf, serversOf } from "../settings.ts";
import { refusal } from "../takeover-error.ts";
import { whoServes } from "../zookeeper/srvr.ts";
import type { Watcher, Wishes } from "./command-session.ts";

const ASK_AGAIN_MS = 500;
const DRY_RUN_OVER = "the dry run is over";

export async function go(watcher: Watcher, { without = [], dryRun = false }: Wishes): Promise<void> {
  const { say, settings } = watcher.host;
  const present = watcher.present(without);
  const { order: standing, orderZxid } = await watcher.marked();
  if (standing?.kind === "go" && !(standing.isDry && !dryRun)) {
    say("An order has been given before, and is being carried out.");
    return watchGo(watcher, standing, undefined);
  }
  if ((await whoServes(watcher.host, watcher.addresses)) === "Rookery")
    return say("The ensemble is Rookery's already.");
  const { view, question } = await watcher.ask(present);
  // Somebody else has given an order meanwhile.
  if (view.orderZxid !== orderZxid) return go(watcher, { without, dryRun });
  const answers = answersTo(view, present, question);
  const order = planGo({ settings, present, view, question, id: randomUUID(), say }, dryRun);
  if (order === undefined) return;
  if (await watcher.give(order, view)) await watchGo(watcher, order, [...answers.values()]);
  else await go(watcher, { without, dryRun });
}

async function watchGo(watcher: Watcher, order: Go, before: readonly Answer[] | undefined): Promise<void> {
  const { say, settings } = watcher.host;
  const servers = serversOf(settings);
  const ids = serversIn(order);
  const isBack = (status: Status | undefined) =>
    (status?.stage === "following" || status?.stage === "importing") && status.order === order.id;
  const isDone = ({ statuses }: View) =>
    ids.every((id) => (order.isDry ? isBack(statuses.get(id)) : statuses.get(id)?.stage === "serving"));
  const isOff = (view: View) => view.order?.kind !== "go" || view.order.id !== order.id;
  const taken: number[] = [];
  const pauseMs = await watcher.measured(() =>
    watcher.watch(
      (view) => isDone(view) || isOff(view),
      ({ id, stage }) => {
        if (stage !== "member" && stage !== "serving") return undefined;
        if (!taken.includes(id)) taken.push(id);
        const votes = taken.filter((one) => servers.some((server) => idOf(server) === one && hasVote(server))).length;
        const total = servers.filter(hasVote).length;
        return stage === "serving"
          ? "is Rookery, and serves"
          : `ZooKeeper is stopped; Rookery has ${votes} of ${total} votes`;
      },
    ),
  );
  const view = await watcher.read();
  // Another command that has watched the dry run may have ended it.
  const isEnded = view.order?.kind === "release" && view.order.id === order.id && view.order.why === DRY_RUN_OVER;
  if (view.order?.kind === "release" && !isEnded)
    throw refusal(`The takeover was called off, and the votes go back to ZooKeeper: ${view.order.why}`);
  if (isEnded || (order.isDry && isDone(view) && (view.order === undefined || view.order.id === order.id)))
    return endDryRun(watcher, order, view);
  if (view.order === undefined)
    throw refusal("The servers make their copies anew. Go on when `rookery takeover status` says that all are ready.");
  if (isOff(view)) throw refusal("The order was replaced. See `rookery takeover status`.");
  // The server's status has changed again since the watch has ended.
  if (order.isDry) return watchGo(watcher, order, before);
  if (before !== undefined) {
    await sleep(RECONNECT_MS, undefined, { signal: watcher.signal });
    const asked = await watcher.ask(ids);
    const now = [...answersTo(asked.view, ids, asked.question).values()];
    const sessions = (all: readonly Answer[]) => Math.max(0, ...all.map((one) => sessionsBelow(one.sessions)));
    const connections = (all: readonly Answer[]) => all.reduce((sum, one) => sum + one.connections, 0);
    say(
      `Writes paused for ${(pauseMs / 1000).toFixed(1)} s. Sessions: ${sessions(before)} before, ${sessions(now)} now. ` +
        `Connections: ${connections(before)} before, ${connections(now)} now.`,
    );
  }
  say("The ensemble is Rookery's. To go back: rookery takeover return. When you are sure: rookery takeover finish.");
}

/** The server has its vote again. If it has missed more writes than the leader keeps, all copies begin anew, and `go` needs them. */
async function endDryRun(watcher: Watcher, order: Go, view: View): Promise<void> {
  const { say } = watcher.host;
  const [tried] = serversIn(order) as [number];
  const ids = [...view.statuses.keys()];
  // A new mark takes the order away, too.
  if (view.order?.kind === "go")
    await watcher.patiently(() => watcher.control.give({ kind: "release", id: order.id, why: DRY_RUN_OVER }, view));
  say(`Server ${tried} was Rookery's, and is ZooKeeper's again.`);
  const { stage, problem } = view.statuses.get(tried) ?? {};
  if (view.order === undefined || stage === "importing" || problem !== undefined) {
    say(`Its copy cannot go on, so the servers make their copies anew.${problem === undefined ? "" : ` ${problem}`}`);
    await awaitCopies(watcher, ids);
  }
  say("The dry run has passed.");
}

/** Reading a large tree takes minutes. So only a server that is missing or held up ends the wait. */
async function awaitCopies(watcher: Watcher, ids: readonly number[]): Promise<void> {
  for (let movedMs = performance.now(); ; await sleep(ASK_AGAIN_MS, undefined, { signal: watcher.signal })) {
    const { view, question } = await watcher.ask(ids);
    const answers = answersTo(view, ids, question);
    if (answers.size === ids.length) return;
    const isReading = ({ stage, problem }: Status) => stage === "importing" && problem === undefined;
    if ([...view.statuses.values()].some(isReading)) movedMs = performance.now();
    if (performance.now() - movedMs < watcher.stillMs) continue;
    const lines = ids.flatMap((id) => (answers.has(id) ? [] : `  server ${id} ${silenceOf(view.statuses.get(id))}`));
    throw refusal(`The new copies are not ready:\n${lines.join("\n")}`);
  }
}
