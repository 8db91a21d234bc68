/** The command `return`. `core/rollback.ts` has what each server does for it. */
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { type Order, pauseOfReturn, type Status, type View } from "../control-messages.ts";
import { planReturn } from "../core/commands.ts";
import { refusal } from "../takeover-error.ts";
import { srvrOf, whoServes } from "../zookeeper/srvr.ts";
import { LOOK_MS, type Watcher, type Wishes } from "./command-session.ts";

export async function giveBack(
  watcher: Watcher,
  wishes: Wishes & { readonly atOnce?: boolean | undefined; readonly anyway?: boolean | undefined },
): Promise<void> {
  const { say, settings } = watcher.host;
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
  const order = planReturn({ settings, present, view, question, id: randomUUID(), say }, wishes);
  if (order === undefined) return;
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
