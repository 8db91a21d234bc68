/** What one server holds through all stages of its takeover: its record, its engine, and its session. */
import { setTimeout as sleep } from "node:timers/promises";
import { isCoordinationError } from "@rookery/client";
import type { StorageEngine } from "@rookery/storage";
import type { Answer, Missing, Status } from "../control-messages.ts";
import { ControlZnodes, type View } from "../control-znodes.ts";
import type { Host } from "../host.ts";
import { othersAddresses, ownAddress, ownId } from "../settings.ts";
import { messageOf } from "../takeover-error.ts";
import { deniedText } from "./preflight.ts";
import { type TakeoverRecord, writeRecord } from "./stage-file.ts";

const CONNECT_MS = 2000;

export class AgentState {
  readonly host: Host;
  /** The program is asked to stop. */
  readonly signal: AbortSignal;
  record: TakeoverRecord;
  engine: StorageEngine | undefined;
  control: ControlZnodes | undefined;
  /** What is in the way, as the other hosts are told. */
  problem: string | undefined;
  /** Why the vote that was taken last went back by itself. */
  failure: string | undefined;
  answer: Answer | undefined;
  /** While a rollback is prepared: whether ZooKeeper is known to take the snapshot. */
  isProved: boolean | undefined;
  missing: Missing | undefined;

  constructor(host: Host, signal: AbortSignal, record: TakeoverRecord) {
    this.host = host;
    this.signal = signal;
    this.record = record;
  }

  get id(): number {
    return ownId(this.host.settings);
  }

  /** Where the other servers take clients. */
  get others(): readonly string[] {
    const { settings } = this.host;
    const said = this.record.addresses ?? [];
    const all = said.length >= settings.members.length - 1 ? said : [...said, ...othersAddresses(settings)];
    return [...new Set(all)].filter((address) => address !== ownAddress(settings));
  }

  async write(change: Partial<TakeoverRecord>): Promise<void> {
    const record = { ...this.record, ...change };
    await writeRecord(this.host.files, this.host.settings.dataDir, record);
    this.record = record;
  }

  async open(): Promise<StorageEngine> {
    this.engine ??= await this.host.openEngine();
    return this.engine;
  }

  async closeEngine(): Promise<void> {
    const { engine } = this;
    this.engine = undefined;
    await engine?.close();
  }

  /** Rejects if none of the servers gives a session soon. */
  async connect(addresses: readonly string[]): Promise<ControlZnodes> {
    if (this.control?.client.state === "auth-failed") await this.disconnect();
    if (this.control !== undefined) return this.control;
    const patience = new AbortController();
    const giveUp = () => patience.abort();
    const timer = setTimeout(giveUp, CONNECT_MS * addresses.length);
    this.signal.addEventListener("abort", giveUp);
    try {
      this.control = new ControlZnodes(await this.host.connect(addresses, patience.signal), this.host.settings.login);
      return this.control;
    } finally {
      clearTimeout(timer);
      this.signal.removeEventListener("abort", giveUp);
    }
  }

  async disconnect(): Promise<void> {
    const { control } = this;
    this.control = undefined;
    await control?.close();
  }

  /** Tells the other hosts how this server does, and notes where they are. */
  async say(stage: Status["stage"], order: string | undefined, view: View, timeoutMs?: number): Promise<void> {
    const { id, problem, answer, isProved, missing } = this;
    const checksLinks = this.host.openPeerTrial !== undefined;
    const address = ownAddress(this.host.settings);
    const status = { id, address, stage, order, problem, answer, checksLinks, isProved, relays: true, missing };
    await this.control?.say(status, view, timeoutMs);
    const known = this.record.addresses ?? [];
    const said = [...view.statuses.values()].filter((status) => status.id !== id).map((status) => status.address);
    if (said.every((one) => known.includes(one))) return;
    await this.write({ addresses: [...new Set([...said, ...known])].slice(0, this.host.settings.members.length - 1) });
  }

  /** Logs each problem once. */
  trouble(error: unknown): void {
    const problem = isCoordinationError(error, "NO_AUTH") ? deniedText(this.host.settings, error) : messageOf(error);
    if (problem !== this.problem) this.host.logger.warn({ problem }, "the takeover is held up");
    this.problem = problem;
  }

  /** Resolves early when the program is asked to stop. */
  pause(ms: number): Promise<void> {
    return sleep(ms, undefined, { signal: this.signal }).catch(() => {});
  }
}

/** Whether a call failed because no server answered. */
export function isUnanswered(error: unknown): boolean {
  return isCoordinationError(
    error,
    "CONNECTION_LOSS",
    "TIMEOUT",
    "SESSION_EXPIRED",
    "SESSION_MOVED",
    "ABORTED",
    "CLOSED",
  );
}
