/**
 * Knows which limits of its address, identity and chroot apply to a connection, and what it has used. A watch or an
 * ephemeral above a limit is refused, and a connection above a limit is closed. A request above a rate waits
 * (`admission/gates/rate-limit.ts`).
 */
import { ErrorCode, JuteReader, OpCode } from "@rookery/protocol/client";
import { KeeperOpCode } from "@rookery/protocol/internal";
import type { Identity } from "@rookery/tree";
import type { LimitsDocument } from "../../limits-document.ts";
import type { MemberContext } from "../context.ts";
import type { Client, Metered } from "./client.ts";
import type { Allowance, Resource } from "./client-group-usage.ts";
import type { Connections } from "./connections.ts";
import { chrootsAfter, firstPathOf, Groups } from "./groups.ts";
import type { Request } from "./inbox.ts";
import { reportRefusal } from "./limit-errors.ts";
import { ephemeralsIn } from "./local-sessions.ts";
import type { Replies } from "./replies.ts";

/** Where a connect request has the id of its session. */
const SESSION_ID_AT = 16;

/** One connection under limits. */
class ClientMeter implements Metered {
  allowances: readonly Allowance<ClientMeter>[] = [];
  /** The identities from which the allowances were chosen. */
  identities: readonly Identity[] | undefined;
  chroots: readonly string[] | undefined;
  /** Whether its session's ephemerals are in the allowances' sums. */
  hasSession = false;
  /** The connection predates the limits, so their connection limit does not close it. */
  predatesLimits = false;
  /** Why the connection must be closed, if it must. */
  refusal: string | undefined;
  /** The client's `Outbox.totalBytes` that its allowances were charged for. */
  private chargedBytes: number;
  /** How many ephemerals its writes create, by xid. Some of these writes may have been answered. */
  creating = new Map<number, number>();

  constructor(
    readonly client: Client,
    private readonly base: MemberContext,
    readonly closed: () => void,
  ) {
    this.chargedBytes = client.outbox.totalBytes;
  }

  count(what: Resource): number {
    const { client } = this;
    if (what === "watches") return this.base.tree.watches.countOf(client);
    let count = client.treeSession?.ephemerals.size ?? 0;
    if (this.creating.size === 0) return count;
    const unanswered = new Map<number, number>();
    for (const { isWrite, xid } of client.waiting) {
      const more = isWrite ? this.creating.get(xid) : undefined;
      if (more === undefined) continue;
      count += more;
      unanswered.set(xid, more);
    }
    this.creating = unanswered;
    return count;
  }

  sent(): void {
    const { totalBytes } = this.client.outbox;
    for (const allowance of this.allowances) allowance.charge(0, totalBytes - this.chargedBytes);
    this.chargedBytes = totalBytes;
  }

  isLimited(): boolean {
    const { nowMs } = this.base.turn;
    return this.allowances.some((one) => nowMs < one.contendedUntilMs || one.exhausted(nowMs) !== undefined);
  }

  /** Watches that are restored count, but are never refused: the client could not reconnect anywhere. */
  mayWatch(count: number, isRestored: boolean): boolean {
    return this.take("watches", count, isRestored);
  }

  take(what: Resource, count: number, isForced = false): boolean {
    const full = isForced ? undefined : this.allowances.find((allowance) => !allowance.hasCapacity(what, count));
    if (full !== undefined) this.report(full, what);
    else {
      for (const allowance of this.allowances) allowance.note(what, count);
    }
    return full === undefined;
  }

  report({ target, limits }: Allowance<ClientMeter>, name: keyof typeof limits): void {
    reportRefusal(this.base, this.client, name, { target, limit: limits[name] });
  }
}

export class ClientLimits {
  /** Whether there are limits per client. */
  isOn = false;
  private groups = new Groups<ClientMeter>({});
  private readonly meters = new Map<Client, ClientMeter>();
  private readonly input = new JuteReader();

  constructor(
    private readonly base: MemberContext,
    private readonly connections: Connections,
    private readonly replies: Replies,
  ) {}

  /** Puts new limits in force. Clients keep their existing connections, watches and ephemerals. */
  set(limits: LimitsDocument): void {
    this.groups = new Groups(limits);
    this.isOn ||= !this.groups.isEmpty;
    if (!this.isOn) return;
    for (const client of this.connections.clients) {
      if (client.state === "new") continue;
      const meter = this.meterOf(client);
      meter.predatesLimits = true;
      meter.chroots = undefined;
      this.regroup(meter);
    }
  }

  /** Must be called periodically. */
  sweep(): void {
    if (!this.isOn) return;
    this.groups.sweep(this.base.turn.nowMs);
    if (!this.groups.isEmpty) return;
    this.isOn = false;
    for (const client of this.meters.keys()) client.meter = undefined;
    this.meters.clear();
  }

  /** Charges a request that is about to be dispatched. */
  charge(client: Client, { opcode, length }: Request): void {
    if (client.state !== "open" || isUnmetered(opcode)) return;
    for (const allowance of this.meterOf(client).allowances) allowance.charge(1, 4 + length);
  }

  /** A request was dispatched. The next one must find the debt of its reply, and it may have changed the identities. */
  dispatched(client: Client): void {
    const meter = this.meters.get(client);
    if (meter === undefined) return;
    meter.sent();
    if (meter.identities !== client.identities) this.regroup(meter);
    if (meter.refusal !== undefined) this.connections.drop(client, meter.refusal);
  }

  private meterOf(client: Client): ClientMeter {
    const known = this.meters.get(client);
    if (known !== undefined) return known;
    const meter: ClientMeter = new ClientMeter(client, this.base, () => {
      for (const allowance of meter.allowances) allowance.members.delete(meter);
      this.meters.delete(client);
    });
    this.meters.set(client, meter);
    client.meter = meter;
    return meter;
  }

  // ── Applicable limits ──────────────────────────────────────────────────────────────────────────────────────

  /** Updates the client's allowances from its identities and the path of its next request. */
  classify(client: Client, { frame }: Request): ClientMeter {
    const meter = this.meterOf(client);
    if (meter.refusal !== undefined) return meter;
    if (client.state === "new") {
      this.regroup(meter, frame.length >= SESSION_ID_AT + 8 ? frame.readBigInt64BE(SESSION_ID_AT) : 0n);
      return meter;
    }
    if (!meter.hasSession) {
      meter.hasSession = true;
      for (const allowance of meter.allowances) allowance.note("ephemerals", meter.count("ephemerals"));
    }
    const { chroots } = meter;
    const path = this.groups.chroots.length === 0 || chroots?.length === 0 ? undefined : firstPathOf(frame);
    if (path !== undefined) meter.chroots = chrootsAfter(this.groups.chroots, chroots, path);
    if (meter.chroots !== chroots || meter.identities !== client.identities) this.regroup(meter);
    return meter;
  }

  /**
   * @param id - The client's session. An earlier connection of the same session is about to end, and does not count.
   */
  private regroup(meter: ClientMeter, id = meter.client.session?.id): void {
    const { client } = meter;
    const before = meter.allowances;
    meter.identities = client.identities;
    meter.allowances = this.groups.of(
      client.transport.address,
      client.identities,
      meter.chroots ?? [],
      this.base.turn.nowMs,
    );
    for (const allowance of before) {
      if (!meter.allowances.includes(allowance)) allowance.members.delete(meter);
    }
    for (const allowance of meter.allowances) {
      if (allowance.members.has(meter)) continue;
      const { members, limits } = allowance;
      const most = meter.predatesLimits ? undefined : limits.connections;
      if (most !== undefined && members.size >= most && ![...members].some((one) => one.client.session?.id === id)) {
        this.base.stats.metrics.connection_rejected++;
        meter.report(allowance, "connections");
        meter.refusal = `${allowance.target} has too many connections`;
        return;
      }
      allowance.add(meter);
    }
  }

  /**
   * Whether the limits on ephemerals allow a write. If not, it has been refused. Call it just before the write is
   * proposed or forwarded: only then are all earlier requests of the client answered or in `Client.waiting`.
   */
  admitsEphemerals(client: Client, buffer: Buffer, start: number, end: number): boolean {
    const meter = this.meters.get(client);
    if (meter === undefined || meter.allowances.every(({ limits }) => limits.ephemerals === undefined)) return true;
    const xid = buffer.readInt32BE(start);
    const opcode = buffer.readInt32BE(start + 4);
    // Only Keeper's decoder knows all that ClickHouse puts into a multi.
    const meant = opcode === OpCode.multi && client.dialect.isKeeper ? KeeperOpCode.multi : opcode;
    const count = ephemeralsIn(meant, this.input.reset(buffer, start + 8, end));
    if (count === 0) return true;
    if (!meter.take("ephemerals", count)) {
      this.base.stats.metrics.throttled_ops++;
      this.replies.answerLater(client, xid, opcode, ErrorCode.SYSTEMERROR, "applied", false);
      return false;
    }
    if (meter.creating.size > 2 * this.base.bounds.waitingMax) meter.count("ephemerals");
    meter.creating.set(xid, Math.max(count, meter.creating.get(xid) ?? 0));
    return true;
  }
}

/** Requests that a client library sends by itself to maintain its session are not charged. */
export function isUnmetered(opcode: number): boolean {
  return opcode === OpCode.ping || opcode === OpCode.closeSession || opcode === OpCode.auth || opcode === OpCode.sasl;
}
