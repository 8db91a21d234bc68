/**
 * An operator's session at the ensemble: asks the servers, issues commands, and watches what they do. It outlasts
 * elections and lost replies.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { readRecord } from "../agent/stage-file.ts";
import { type Command, mostAnswered, type Status, type View } from "../control-messages.ts";
import type { ControlZnodes } from "../control-znodes.ts";
import { isUnanswered } from "../core/agent-state.ts";
import { remedyText } from "../core/remedies.ts";
import type { Host } from "../host.ts";
import { idOf, serversOf } from "../settings.ts";
import { messageOf, refusal } from "../takeover-error.ts";
import { srvrOf, whoServes } from "../zookeeper/srvr.ts";

export const POLL_MS = 50;
const PROBE_MS = 20;
/** A server that has not answered in this time is behind. */
export const ANSWER_MS = 15_000;

export interface CommandOptions {
  /** Servers that are down, and are left out. */
  readonly without?: readonly number[] | undefined;
  readonly dryRun?: boolean | undefined;
}

export class CommandSession {
  readonly host: Host;
  readonly signal: AbortSignal;
  readonly control: ControlZnodes;
  /** One address for each server. `addresses` may have two addresses of one server. */
  readonly eachOnce: readonly string[];
  /** A command gives up when nothing has changed for so long. The servers continue. */
  idleTimeoutMs: number;
  #addresses: readonly string[];

  constructor(
    host: Host,
    signal: AbortSignal,
    control: ControlZnodes,
    addresses: readonly string[],
    idleTimeoutMs = 120_000,
  ) {
    this.host = host;
    this.signal = signal;
    this.control = control;
    this.#addresses = addresses;
    this.eachOnce = addresses;
    this.idleTimeoutMs = idleTimeoutMs;
  }

  get addresses(): readonly string[] {
    return this.#addresses;
  }

  /** Writes continuously while `act` runs. Resolves to the longest time without an acknowledged write. */
  async measured(act: () => Promise<unknown>): Promise<number> {
    let lastMs = performance.now();
    let longestMs = 0;
    let isOver = false;
    const probe = async (): Promise<boolean> => {
      const isAcknowledged = await this.control.probe().then(
        () => true,
        () => false,
      );
      if (isAcknowledged) [lastMs, longestMs] = [performance.now(), Math.max(longestMs, performance.now() - lastMs)];
      return isAcknowledged;
    };
    const probing = (async () => {
      for (; !isOver; await sleep(PROBE_MS)) await probe();
    })();
    try {
      await act();
    } finally {
      isOver = true;
      await probing;
    }
    for (let tries = 0; tries < 5 && !(await probe()); tries++);
    return Math.max(longestMs, performance.now() - lastMs);
  }

  /** Prints what `describe` makes of each server's status, whenever that changes, until `isEnd` holds. */
  async watch(
    isEnd: (view: View) => boolean | Promise<boolean>,
    describe: (status: Status) => string | undefined,
    idleTimeoutMs = this.idleTimeoutMs,
  ): Promise<View> {
    const reported = new Map<number, string>();
    for (let movedMs = performance.now(); ; await sleep(POLL_MS, undefined, { signal: this.signal })) {
      const view = await this.read();
      for (const status of view.statuses.values()) {
        const text = describe(status);
        if (text === undefined || reported.get(status.id)?.slice(0, 20) === text.slice(0, 20)) continue;
        reported.set(status.id, text);
        movedMs = performance.now();
        this.host.say(`server ${status.id}  ${text}`);
      }
      if (await isEnd(view)) return view;
      if (performance.now() - movedMs > idleTimeoutMs)
        throw refusal(
          `No progress for ${idleTimeoutMs / 1000} s. The command is still pending. \`rookery takeover status\` shows which server is missing.`,
        );
    }
  }

  /**
   * Asks all servers, and waits for the answers of these. Servers that are absent or have no copy are not waited for.
   * Servers answer only the last question. So `question` may be a later one, which another command has asked.
   */
  async ask(ids: readonly number[]): Promise<{ readonly view: View; readonly question: string }> {
    const asked = await this.withRetries(() => this.control.ask());
    const endMs = performance.now() + ANSWER_MS;
    const isSettled = (status: Status | undefined, question: string) =>
      status === undefined ||
      status.stage === "importing" ||
      status.problem !== undefined ||
      status.answer?.question === question;
    const isEnd = ({ statuses, commandZxid }: View) => {
      const question = mostAnswered(statuses, asked);
      // Servers that carry out a command need not answer.
      if (commandZxid > BigInt(asked) || performance.now() > endMs) return true;
      return ids.every((id) => isSettled(statuses.get(id), question));
    };
    const view = await this.watch(isEnd, () => undefined);
    return { view, question: mostAnswered(view.statuses, asked) };
  }

  present(without: readonly number[]): readonly number[] {
    const ids = serversOf(this.host.settings).map(idOf);
    const unknown = without.find((id) => !ids.includes(id));
    if (unknown !== undefined) throw refusal(`There is no server ${unknown}. The servers are ${ids.join(", ")}.`);
    return ids.filter((id) => !without.includes(id));
  }

  /** Resolves to false if another operator has just issued such a command, which then stays in force. */
  async issue(command: Command, view: View): Promise<boolean> {
    if (await this.withRetries(() => this.control.issue(command, view))) return true;
    const { command: standing, commandZxid } = await this.readNewest();
    // After a lost reply, the retry finds the command of the first attempt.
    if (standing?.id === command.id) return true;
    if (standing?.kind === command.kind && commandZxid !== view.commandZxid) return false;
    throw refusal(
      "Another command was issued meanwhile, or the copies have started over. See `rookery takeover status`.",
    );
  }

  async readActive(): Promise<View> {
    const view = await this.read();
    if (view.cutover === undefined)
      throw refusal(
        "No takeover is under way. It begins with `rookery serve` beside each ZooKeeper server. " +
          "After `finish`, roll back with `rookery takeover return --here` on each stopped server.",
      );
    return view;
  }

  async read(): Promise<View> {
    const view = await this.withRetries(() => this.control.read());
    const published = [...view.statuses.values()].map(({ address }) => address);
    if (published.some((address) => !this.#addresses.includes(address))) {
      const isAll = published.length >= serversOf(this.host.settings).length;
      this.#addresses = isAll ? published : [...new Set([...this.#addresses, ...published])];
      this.control.client.updateServers(this.#addresses);
    }
    return view;
  }

  /** Like `read`, but syncs first, in case the server lags. */
  async readNewest(): Promise<View> {
    await this.withRetries(() => this.control.sync());
    return this.read();
  }

  /** Tries again while no server answers. */
  async withRetries<T>(call: () => Promise<T>): Promise<T> {
    for (
      const endMs = performance.now() + this.idleTimeoutMs;
      ;
      await sleep(POLL_MS, undefined, { signal: this.signal })
    ) {
      try {
        return await call();
      } catch (error) {
        if (!isUnanswered(error)) throw error;
        if (performance.now() > endMs) throw await noSession(this.host, this.#addresses, error);
      }
    }
  }

  /**
   * Waits until this client has written through one side, and resolves to that side. No command reports success without
   * this.
   * @throws {@link TakeoverError} `REFUSED` if it cannot write through either.
   */
  async confirmedSide(): Promise<"Rookery" | "ZooKeeper"> {
    const sideNow = () => whoServes(this.host, this.#addresses);
    for (
      const endMs = performance.now() + this.idleTimeoutMs;
      ;
      await sleep(POLL_MS, undefined, { signal: this.signal })
    ) {
      const side = await sideNow();
      await this.withRetries(() => this.control.probe());
      if (side !== undefined && side === (await sideNow())) return side;
      if (performance.now() > endMs) throw await noSession(this.host, this.#addresses, "no server answers `srvr`");
    }
  }

  async countZooKeepers(): Promise<number> {
    const all = await Promise.all(this.eachOnce.map((address) => srvrOf(this.host, address)));
    return all.filter((one) => one?.isRookery === false).length;
  }
}

/** The error of a command that gets no session. It has the cause, and the command that helps on this host. */
export async function noSession(host: Host, addresses: readonly string[], cause: unknown): Promise<Error> {
  const record = await readRecord(host.settings.dataDir).catch(() => undefined);
  const side = await whoServes(host, addresses);
  const what =
    side === undefined
      ? "Start the servers that are down: each resumes its step."
      : `${side} has a quorum, but does not admit this client.`;
  return refusal(
    `No server accepts a session at ${addresses.join(", ")} (${messageOf(cause)}).\n${what} ` +
      `If clients need TLS or SASL, set takeover.clientConfig.${remedyText(record)}`,
  );
}
