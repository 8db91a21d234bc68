/**
 * What an operator does to a takeover from any one host. A command gives an order and watches: the servers carry it out by themselves, so a
 * command that was cut off can simply run again.
 */
import { randomUUID } from "node:crypto";
import { isCoordinationError } from "@rookery/client";
import { checkRights, findingsOf } from "../agent/preflight.ts";
import { readRecord, type TakeoverRecord } from "../agent/stage-file.ts";
import { isMember, MARK, objections, type Status, silenceOf, type View } from "../control-messages.ts";
import { ControlZnodes } from "../control-znodes.ts";
import { isUnanswered } from "../core/agent-state.ts";
import { count, refuseProblems } from "../core/commands.ts";
import { MAKE_LOGIN } from "../core/remedies.ts";
import type { Host } from "../host.ts";
import { isAlone, localAddress, othersAddresses, ownId, serversOf } from "../settings.ts";
import { messageOf, refusal } from "../takeover-error.ts";
import { srvrOf, whoServes } from "../zookeeper/srvr.ts";
import { ANSWER_MS, nobodyAt, Watcher, type Wishes } from "./command-session.ts";
import { go } from "./go.ts";
import { giveBack } from "./return.ts";

const CONNECT_MS = 15_000;

/** Says whether the vote of this host's server can be taken, and changes nothing. Resolves to whether it can. */
export async function check(host: Host, signal: AbortSignal): Promise<boolean> {
  const { settings } = host;
  const address = localAddress(settings);
  const srvr = await srvrOf(host, address);
  if (srvr === undefined)
    throw refusal(`No server serves at ${address}. A takeover begins while ZooKeeper runs and has a leader.`);
  if (srvr.isRookery) throw refusal(`The server at ${address} is Rookery already. See \`rookery takeover status\`.`);
  const place = isAlone(settings) ? "alone" : `server ${ownId(settings)} of ${settings.members.length}, ${srvr.mode}`;
  host.say(
    `ZooKeeper ${srvr.version}, ${place}; ${count(srvr.znodes, "znode")}, ${count(srvr.connections, "connection")}`,
  );
  const control = await connectTo(host, [address], signal);
  try {
    await control.read();
    const findings = await findingsOf(host, srvr, control.client, undefined);
    for (const { level, text } of findings) host.say(`${level.padEnd(5)}${text}`);
    return findings.every(({ level }) => level !== "stop");
  } catch (error) {
    throw inWords(error);
  } finally {
    await control.close();
  }
}

export class Commands {
  readonly #watcher: Watcher;

  /** Runs `act` with a session at the ensemble. */
  static async run<T>(host: Host, signal: AbortSignal, act: (commands: Commands) => Promise<T>): Promise<T> {
    const { settings } = host;
    const record = await readRecord(settings.dataDir).catch(() => undefined);
    const said = record?.addresses;
    const addresses = [...new Set([localAddress(settings), ...(said ?? othersAddresses(settings))])];
    const control = await connectTo(host, addresses, signal, remedyFor(record));
    try {
      return await act(new Commands(new Watcher(host, signal, control, addresses)));
    } catch (error) {
      throw inWords(error);
    } finally {
      await control.close();
    }
  }

  private constructor(watcher: Watcher) {
    this.#watcher = watcher;
  }

  /** Says how each server does. Resolves to whether all are ready for the next step. */
  async status(): Promise<boolean> {
    const { say } = this.#watcher.host;
    const ids = this.#watcher.present([]);
    const side = await whoServes(this.#watcher.host, this.#watcher.addresses);
    const before = await this.#watcher.read();
    if (before.mark === undefined && side !== "Rookery") {
      say(`The ensemble is ${side ?? "nobody"}'s. No takeover is under way.`);
      const { client } = this.#watcher.control;
      for (const { level, text } of await checkRights(this.#watcher.host.settings, client))
        say(`${level.padEnd(5)}${text}`);
      return false;
    }
    if (before.mark === undefined || (before.order?.kind === "return" && side === "ZooKeeper")) {
      const back =
        before.mark === undefined
          ? "No takeover is under way."
          : "It was given back. `rookery takeover finish` on each host removes Rookery's data.";
      say(`The ensemble is ${side ?? "nobody"}'s. ${back}`);
      return true;
    }
    const { view, question } = await this.#watcher.ask(ids);
    // Servers that carry out an order need not answer, and are not behind for that.
    if (view.orderZxid > BigInt(question)) {
      say("An order has just been given. Ask again when it is carried out.");
      return false;
    }
    for (const id of ids) {
      const status = view.statuses.get(id);
      const answer = status?.answer?.question === question ? status.answer : undefined;
      if (answer === undefined)
        say(`server ${id}  ${side === "Rookery" && status === undefined ? "does not answer" : silenceOf(status)}`);
      else
        say(
          `server ${id}  ${answer.text}${isMember(status) && status?.problem !== undefined ? ` But: ${status.problem}` : ""}`,
        );
      for (const { level, text } of answer?.findings ?? []) if (level !== "ok") say(`  ${level.padEnd(5)}${text}`);
    }
    if (side === "Rookery") {
      say(
        "The ensemble is Rookery's. To go back: rookery takeover return. When you are sure: rookery takeover finish.",
      );
      return ids.every((id) => view.statuses.get(id)?.stage === "serving");
    }
    // The vote of a server that has missed a rollback cannot follow by itself.
    const isLeftBehind = (id: number) => view.order?.kind === "prepare" && isMember(view.statuses.get(id));
    for (const id of side === "ZooKeeper" ? ids.filter(isLeftBehind) : [])
      say(
        `stop Server ${id} has missed the rollback. Stop \`rookery serve\` there, and run: rookery takeover return --here`,
      );
    const found = objections(serversOf(this.#watcher.host.settings), ids, view.statuses, question);
    for (const objection of found) if (!objection.startsWith("server ")) say(`stop ${objection}`);
    const isReady = found.length === 0;
    say(`The ensemble is ZooKeeper's. ${isReady ? "Next: rookery takeover go." : "It cannot be taken over yet."}`);
    return isReady;
  }

  go(wishes: Wishes): Promise<void> {
    return go(this.#watcher, wishes);
  }

  /** Gives back the votes of members that wait for a majority. @param anew - Whether all servers shall make new copies. */
  async release(anew = false): Promise<void> {
    const { say } = this.#watcher.host;
    if ((await whoServes(this.#watcher.host, this.#watcher.addresses)) === "Rookery")
      throw refusal(
        "The ensemble is Rookery's, and ZooKeeper's old data is out of date. Use `rookery takeover return`.",
      );
    const view = await this.#watcher.marked();
    const taken = [...view.statuses.values()].filter((status) => isMember(status) || status.stage === "taking");
    await this.#watcher.give({ kind: "release", id: randomUUID(), why: "an operator has asked for it" }, view);
    // A server that cannot start ZooKeeper says so only for a moment.
    const left = new Set(taken.map(({ id }) => id));
    await this.#watcher.watch(
      () => left.size === 0,
      ({ id, stage, problem }) => {
        if (stage !== "following" || !left.delete(id)) return undefined;
        return problem === undefined ? "has its ZooKeeper again" : `has given its vote back: ${problem}`;
      },
    );
    if (anew) await this.#renew();
    say(taken.length === 0 ? "No server that answers has taken a vote." : "All votes are ZooKeeper's.");
  }

  async #renew(): Promise<void> {
    const watcher = this.#watcher;
    const view = await watcher.read();
    if (await watcher.patiently(() => watcher.control.renew(view))) return;
    // After a lost reply the second try meets the first.
    if ((await watcher.readNewest()).versions.mark === view.versions.mark)
      throw refusal("No new copies are made, since somebody else has given an order meanwhile. Run this again.");
  }

  /**
   * @param wishes - `atOnce`: no server closes its ports early, and the pause is longer. `anyway`: also if sessions may not outlast the pause.
   */
  giveBack(
    wishes: Wishes & { readonly atOnce?: boolean | undefined; readonly anyway?: boolean | undefined },
  ): Promise<void> {
    return giveBack(this.#watcher, wishes);
  }

  /** Ends a takeover for good. Resolves to false if the ensemble is ZooKeeper's: then each host removes its own data. */
  async finish({ without = [] }: Wishes): Promise<boolean> {
    const { say } = this.#watcher.host;
    if ((await whoServes(this.#watcher.host, this.#watcher.addresses)) !== "Rookery") return false;
    const view = await this.#watcher.marked();
    if (view.order?.kind === "prepare" || view.order?.kind === "return")
      throw refusal("The way back has begun. Wait for its end.");
    await this.#orderFinish(view, without);
    const isStuck = ({ order, problem }: Status) => problem !== undefined && order !== undefined;
    const last = await this.#watcher.watch(
      ({ statuses }) => [...statuses.values()].every(isStuck),
      () => undefined,
    );
    refuseProblems(last, [...last.statuses.keys()]);
    await this.#watcher.patiently(() => this.#watcher.control.remove());
    say("The takeover is finished. ZooKeeper's old files are removed on all servers.");
    return true;
  }

  /** Gives the order when all servers serve, unless another command has given it. */
  async #orderFinish(view: View, without: readonly number[]): Promise<void> {
    const watcher = this.#watcher;
    const isGiven = ({ mark, order }: View) => mark === undefined || order?.kind === "finish";
    const present = watcher.present(without);
    const silentIn = ({ statuses }: View) => present.filter((id) => statuses.get(id)?.stage !== "serving");
    // A server that has just begun to serve says so a moment later.
    const endMs = performance.now() + ANSWER_MS;
    const settled = await watcher.watch(
      (now) => isGiven(now) || silentIn(now).length === 0 || performance.now() > endMs,
      () => undefined,
    );
    if (isGiven(settled)) return;
    const silent = silentIn(settled);
    if (silent.length > 0) {
      throw refusal(
        `Server ${silent.join(", ")} does not serve. Start it, or leave it out with --without, and later run \`rookery takeover finish --here\` there.`,
      );
    }
    refuseProblems(settled, present);
    try {
      await watcher.give({ kind: "finish", id: randomUUID() }, view);
    } catch (error) {
      if (!isGiven(await watcher.readNewest())) throw error;
    }
  }

  /** Removes the znodes of a takeover that was given up, unless a server still needs them. */
  async tidy(): Promise<void> {
    const isWhole = (await this.#watcher.countZooKeepers()) >= serversOf(this.#watcher.host.settings).length;
    const { mark, order, statuses } = await this.#watcher.read();
    if (mark !== undefined && (order?.kind === "return" ? isWhole : statuses.size === 0))
      await this.#watcher.patiently(() => this.#watcher.control.remove());
  }
}

/** The one command that helps on this host while neither side has a quorum. */
function remedyFor(record: TakeoverRecord | undefined): string {
  if (record?.stage === "taken")
    return "\nThis server's vote is Rookery's. To give it to ZooKeeper, stop `rookery serve` here, and run: rookery takeover return --here";
  if (record?.stage === "returning" || record?.stage === "releasing" || record?.stage === "taking")
    return "\nThis server is between two steps. Unless it runs here, run: rookery serve";
  return record === undefined ? "" : "\nThis server's vote is ZooKeeper's. Unless it runs here, start ZooKeeper.";
}

async function connectTo(
  host: Host,
  addresses: readonly string[],
  signal: AbortSignal,
  remedy = "",
): Promise<ControlZnodes> {
  const patience = new AbortController();
  const timer = setTimeout(() => patience.abort(), CONNECT_MS);
  signal.addEventListener("abort", () => patience.abort(), { once: true });
  try {
    return new ControlZnodes(await host.connect(addresses, patience.signal), host.settings.login);
  } catch (error) {
    signal.throwIfAborted();
    throw isUnanswered(error) ? refusal(`${nobodyAt(addresses)}${remedy}`) : inWords(error);
  } finally {
    clearTimeout(timer);
  }
}

function inWords(error: unknown): unknown {
  if (isCoordinationError(error, "NO_AUTH")) return refusal(`${MARK} belongs to another login. ${MAKE_LOGIN}.`);
  if (isCoordinationError(error, "AUTH_FAILED", "AUTH_REQUIRED"))
    return refusal(
      `The ensemble wants a login: ${messageOf(error)}. Name a client's settings in takeover.clientConfig or CLIENT_JVMFLAGS.`,
    );
  return error;
}
