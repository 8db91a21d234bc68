/**
 * What an operator does to a takeover from any one host. A command is written to a znode, and the servers carry it out
 * by themselves. So a command that was interrupted can simply run again.
 */
import { randomUUID } from "node:crypto";
import { isCoordinationError } from "@rookery/client";
import { openSession } from "../agent/client-session.ts";
import { checkRights, findingsOf } from "../agent/preflight.ts";
import { readRecord } from "../agent/stage-file.ts";
import {
  blockers,
  CONTROL_PATH,
  isMember,
  mostAnswered,
  type Status,
  silenceOf,
  type View,
} from "../control-messages.ts";
import type { ControlZnodes } from "../control-znodes.ts";
import { isUnanswered } from "../core/agent-state.ts";
import { answersTo, count, refuseProblems } from "../core/commands.ts";
import { remedyText, SET_CREDENTIALS } from "../core/remedies.ts";
import type { Host } from "../host.ts";
import { isStandalone, localAddress, othersAddresses, ownId, serversOf } from "../settings.ts";
import { messageOf, refusal } from "../takeover-error.ts";
import { srvrOf, whoServes } from "../zookeeper/srvr.ts";
import { ANSWER_MS, type CommandOptions, CommandSession, noSession } from "./command-session.ts";
import { go } from "./go.ts";
import { giveBack } from "./return.ts";

const CONNECT_MS = 15_000;

/** Reports whether the vote of this host's server can be taken, and changes nothing. Resolves to whether it can. */
export async function check(host: Host, signal: AbortSignal): Promise<boolean> {
  const { settings } = host;
  const address = localAddress(settings);
  const srvr = await srvrOf(host, address);
  if (srvr === undefined)
    throw refusal(`No server serves at ${address}. A takeover begins while ZooKeeper runs and has a leader.`);
  if (srvr.isRookery) throw refusal(`The server at ${address} is Rookery already. See \`rookery takeover status\`.`);
  const role = isStandalone(settings)
    ? "standalone"
    : `server ${ownId(settings)} of ${settings.members.length}, ${srvr.mode}`;
  host.say(
    `ZooKeeper ${srvr.version}, ${role}; ${count(srvr.znodes, "znode")}, ${count(srvr.connections, "connection")}`,
  );
  const control = await connectTo(host, [address], signal);
  try {
    await control.read();
    const findings = await findingsOf(host, srvr, control.client, undefined, signal);
    for (const { level, text } of findings) host.say(`${level.padEnd(5)}${text}`);
    return findings.every(({ level }) => level !== "stop");
  } catch (error) {
    throw await withRemedy(host, error);
  } finally {
    await control.close();
  }
}

export class Commands {
  readonly #session: CommandSession;

  /** Runs `act` with a session at the ensemble. */
  static async run<T>(host: Host, signal: AbortSignal, act: (commands: Commands) => Promise<T>): Promise<T> {
    const { settings } = host;
    const record = await readRecord(settings.dataDir).catch(() => undefined);
    const published = record?.addresses;
    const addresses = [...new Set([localAddress(settings), ...(published ?? othersAddresses(settings))])];
    const control = await connectTo(host, addresses, signal);
    try {
      return await act(new Commands(new CommandSession(host, signal, control, addresses)));
    } catch (error) {
      throw await withRemedy(host, error);
    } finally {
      await control.close();
    }
  }

  private constructor(session: CommandSession) {
    this.#session = session;
  }

  /** Prints the state of each server. Resolves to whether all are ready for the next step. */
  async status(): Promise<boolean> {
    const { say } = this.#session.host;
    const ids = this.#session.present([]);
    const side = await whoServes(this.#session.host, this.#session.addresses);
    const before = await this.#session.read();
    if (before.cutover === undefined && side !== "Rookery") {
      say(`The ensemble is ${side ?? "nobody"}'s. No takeover is under way.`);
      const { client } = this.#session.control;
      for (const { level, text } of await checkRights(this.#session.host.settings, client))
        say(`${level.padEnd(5)}${text}`);
      return false;
    }
    if (before.cutover === undefined || (before.command?.kind === "return" && side === "ZooKeeper")) {
      const back =
        before.cutover === undefined
          ? "No takeover is under way."
          : "It was rolled back. `rookery takeover finish` on each host removes Rookery's data.";
      if (before.command?.kind === "return" && before.command.why !== undefined)
        say(`The takeover was aborted by ${before.command.why}`);
      say(`The ensemble is ${side ?? "nobody"}'s. ${back}`);
      return true;
    }
    const { view, question } = await this.#session.ask(ids);
    // Servers that are carrying out a command need not answer, so silence is no sign of lag.
    if (view.commandZxid > BigInt(question)) {
      say("A command has just been issued. Ask again when it is complete.");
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
      for (const { level, text } of answer?.findings ?? []) {
        if (level !== "ok") say(`  ${level.padEnd(5)}${text}`);
      }
    }
    if (side === "Rookery") {
      say(
        "The ensemble is Rookery's. To roll back: rookery takeover return. When you are sure: rookery takeover finish.",
      );
      return ids.every((id) => view.statuses.get(id)?.stage === "serving");
    }
    // The vote of a server that has missed a rollback cannot follow by itself.
    const isLeftBehind = (id: number) => view.command?.kind === "prepare" && isMember(view.statuses.get(id));
    for (const id of side === "ZooKeeper" ? ids.filter(isLeftBehind) : [])
      say(
        `stop Server ${id} has missed the rollback. Stop \`rookery serve\` there, and run: rookery takeover return --here`,
      );
    const found = blockers(serversOf(this.#session.host.settings), ids, view.statuses, question);
    for (const blocker of found) {
      if (!blocker.startsWith("server ")) say(`stop ${blocker}`);
    }
    const isReady = found.length === 0;
    say(`The ensemble is ZooKeeper's. ${isReady ? "Next: rookery takeover go." : "It cannot be taken over yet."}`);
    return isReady;
  }

  go(options: CommandOptions): Promise<void> {
    return go(this.#session, options);
  }

  /** Gives back the votes of members that wait for a majority. @param startOver - Whether all copies start over. */
  async release(startOver = false): Promise<void> {
    const { say } = this.#session.host;
    if ((await whoServes(this.#session.host, this.#session.addresses)) === "Rookery")
      throw refusal(
        "The ensemble is Rookery's, and ZooKeeper's old data is out of date. Use `rookery takeover return`.",
      );
    const view = await this.#session.readActive();
    const taken = [...view.statuses.values()].filter((status) => isMember(status) || status.stage === "taking");
    await this.#session.issue({ kind: "release", id: randomUUID(), why: "an operator has asked for it" }, view);
    // A server that cannot start ZooKeeper publishes that only briefly.
    const left = new Set(taken.map(({ id }) => id));
    await this.#session.watch(
      () => left.size === 0,
      ({ id, stage, problem }) => {
        if (stage !== "following" || !left.delete(id)) return undefined;
        return problem === undefined ? "has its ZooKeeper again" : `has given its vote back: ${problem}`;
      },
    );
    if (startOver) await this.#renew();
    say(taken.length === 0 ? "No server that answers has taken a vote." : "All votes are ZooKeeper's.");
  }

  async #renew(): Promise<void> {
    const session = this.#session;
    const view = await session.read();
    if (await session.withRetries(() => session.control.renew(view))) return;
    // After a lost reply, the retry finds the change of the first attempt.
    if ((await session.readNewest()).versions.cutover === view.versions.cutover)
      throw refusal("The copies do not start over, since another command was issued meanwhile. Run this again.");
  }

  /**
   * @param options - `atOnce`: no server closes its ports early, and the pause is longer. `anyway`: also if sessions
   *   may not outlast the pause.
   */
  giveBack(
    options: CommandOptions & { readonly atOnce?: boolean | undefined; readonly anyway?: boolean | undefined },
  ): Promise<void> {
    return giveBack(this.#session, options);
  }

  /**
   * Ends a takeover permanently. Resolves to false if the ensemble is ZooKeeper's: then each host removes its own data.
   */
  async finish({ without = [] }: CommandOptions): Promise<boolean> {
    const { say } = this.#session.host;
    if ((await whoServes(this.#session.host, this.#session.addresses)) !== "Rookery") return false;
    const view = await this.#session.readActive();
    if (view.command?.kind === "prepare" || view.command?.kind === "return")
      throw refusal("A rollback is in progress. Wait until it is complete.");
    await this.#issueFinish(view, without);
    const isStuck = ({ order: command, problem }: Status) => problem !== undefined && command !== undefined;
    const last = await this.#session.watch(
      ({ statuses }) => [...statuses.values()].every(isStuck),
      () => undefined,
    );
    refuseProblems(last, [...last.statuses.keys()]);
    await this.#session.withRetries(() => this.#session.control.remove());
    say("The takeover is finished. ZooKeeper's old files are removed on all servers.");
    return true;
  }

  /** Issues `finish` when all servers serve, unless another operator has. */
  async #issueFinish(view: View, without: readonly number[]): Promise<void> {
    const session = this.#session;
    const isGiven = ({ cutover, command }: View) => cutover === undefined || command?.kind === "finish";
    const present = session.present(without);
    // A dead server's status stays until its session expires, so only an answer shows that a server is there.
    const asked = await session
      .withRetries(() => session.control.ask())
      .catch(async (error) => {
        if (!isGiven(await session.readNewest())) throw error;
      });
    if (asked === undefined) return;
    const silentIn = (now: View) => {
      const answers = answersTo(now, present, mostAnswered(now.statuses, asked));
      return present.filter((id) => !answers.has(id) || now.statuses.get(id)?.stage !== "serving");
    };
    // A server publishes its status shortly after it has begun to serve.
    const endMs = performance.now() + ANSWER_MS;
    const settled = await session.watch(
      (now) => isGiven(now) || silentIn(now).length === 0 || performance.now() > endMs,
      () => undefined,
    );
    if (isGiven(settled)) return;
    const silent = silentIn(settled);
    if (silent.length > 0) {
      throw refusal(
        `Server ${silent.join(", ")} does not serve. Start it, or exclude it with --without, and later run \`rookery takeover finish --here\` there.`,
      );
    }
    refuseProblems(settled, present);
    try {
      await session.issue({ kind: "finish", id: randomUUID() }, view);
    } catch (error) {
      if (!isGiven(await session.readNewest())) throw error;
    }
  }

  /** Removes the znodes of a takeover that was given up, unless a server still needs them. */
  async tidy(): Promise<void> {
    const isComplete = (await this.#session.countZooKeepers()) >= serversOf(this.#session.host.settings).length;
    const { cutover, command, statuses } = await this.#session.read();
    if (cutover !== undefined && (command?.kind === "return" ? isComplete : statuses.size === 0))
      await this.#session.withRetries(() => this.#session.control.remove());
  }
}

export async function connectTo(host: Host, addresses: readonly string[], signal: AbortSignal): Promise<ControlZnodes> {
  try {
    return await openSession(host, addresses, signal, CONNECT_MS);
  } catch (error) {
    signal.throwIfAborted();
    throw isUnanswered(error) ? await noSession(host, addresses, error) : await withRemedy(host, error);
  }
}

async function withRemedy(host: Host, error: unknown): Promise<unknown> {
  const record = await readRecord(host.settings.dataDir).catch(() => undefined);
  // This host's agent has the same credentials. If it cannot write either, they are not the cause.
  const remedy = record?.problem === undefined ? "" : remedyText(record);
  if (isCoordinationError(error, "NO_AUTH"))
    return refusal(`${CONTROL_PATH} belongs to other credentials. ${SET_CREDENTIALS}.${remedy}`);
  if (isCoordinationError(error, "AUTH_FAILED", "AUTH_REQUIRED"))
    return refusal(
      `The ensemble requires authentication: ${messageOf(error)}. Set takeover.clientConfig or CLIENT_JVMFLAGS.${remedy}`,
    );
  return error;
}
