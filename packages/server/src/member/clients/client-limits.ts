/**
 * Holds clients to the limits of their address, identity and chroot. Requests come here only while such limits exist. A request above a rate
 * waits, a watch or an ephemeral above a limit is refused, and a connection above a limit is closed.
 *
 * **Invariant**: a client's requests keep their order. Only pings overtake, so that a client that waits keeps its connection.
 * **Invariant**: no request waits here for longer than its session's timeout. So a backlog cannot keep a dead session alive.
 */
import { ErrorCode, JuteReader, KeeperOpCode, OpCode, Xid } from "@rookery/protocol/client";
import { Fifo } from "@rookery/protocol/internal";
import type { Identity } from "@rookery/tree";
import type { LimitsDocument } from "../../limits-document.ts";
import type { Base } from "../base/base.ts";
import type { Timer } from "../base/ports.ts";
import type { Allowance, Holding } from "./allowance.ts";
import type { Client, Metered } from "./client.ts";
import type { Connections } from "./connections.ts";
import { chrootsAfter, firstPathOf, Groups } from "./groups.ts";
import { ephemeralsIn } from "./local-sessions.ts";
import { reportRefusal } from "./refusing.ts";
import type { Replies } from "./replies.ts";

/** How often waiting requests are looked at, in milliseconds. */
const RELEASE_MS = 10;
/** How many bytes of one client's requests may wait, and of all clients'. Above that, a client with a waiting request is not read. */
const WAITING_BYTES_MAX = 256 << 10;
const ALL_WAITING_BYTES_MAX = 64 << 20;
/** What a waiting request takes besides its bytes. */
const WAITING_COST = 200;
/** Where a connect request has the id of its session. */
const SESSION_ID_AT = 16;

/** Takes a frame that may pass. False means that no more frames may come until the transport is resumed. */
type Pass = (client: Client, buffer: Buffer, start: number, end: number) => boolean;

/** One connection under limits. */
class Share implements Metered {
  allowances: readonly Allowance<Share>[] = [];
  /** What the allowances were chosen by. */
  identities: readonly Identity[] | undefined;
  chroots: readonly string[] | undefined;
  /** Whether its session's ephemerals are in the allowances' sums. */
  hasSession = false;
  /** The connection was there before the limits, so it is not closed for their number of connections. */
  isEarlier = false;
  readonly waiting = new Fifo<{ readonly frame: Buffer; readonly sinceMs: number }>();
  waitingBytes = 0;
  /** Its socket is not read, because too much waits here. */
  isPaused = false;
  /** Its last request ends the connection. Nothing more may be handled. */
  isEnding = false;
  /** How many ephemerals its writes create, by xid. Some of these writes may have been answered. */
  creating = new Map<number, number>();

  constructor(
    readonly client: Client,
    private readonly base: Base,
    readonly closed: () => void,
  ) {}

  count(what: Holding): number {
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

  sent(bytes: number): void {
    for (const allowance of this.allowances) allowance.charge(0, bytes);
  }

  /** Watches that are restored count, but are never refused: the client could not reconnect anywhere. */
  mayWatch(count: number, isRestored: boolean): boolean {
    return this.take("watches", count, isRestored);
  }

  take(what: Holding, count: number, isForced = false): boolean {
    const full = isForced ? undefined : this.allowances.find((allowance) => !allowance.hasCapacity(what, count));
    if (full !== undefined) this.report(full, what);
    else for (const allowance of this.allowances) allowance.note(what, count);
    return full === undefined;
  }

  report({ target, limits }: Allowance<Share>, name: keyof typeof limits): void {
    reportRefusal(this.base, this.client, name, { target, limit: limits[name] });
  }
}

export class ClientLimits {
  /** Whether requests must come here. */
  isOn = false;
  private groups = new Groups<Share>({});
  private readonly shares = new Map<Client, Share>();
  /** Connections with waiting requests, the one that was served last at the end. */
  private readonly line = new Set<Share>();
  private readonly awaited = new Set<Allowance<Share>>();
  private waitingBytes = 0;
  private timer: Timer | undefined;
  private readonly input = new JuteReader();

  constructor(
    private readonly base: Base,
    private readonly connections: Connections,
    private readonly replies: Replies,
    private readonly pass: Pass,
  ) {}

  /** Puts new limits in force. What clients have already, they keep. */
  set(limits: LimitsDocument): void {
    this.groups = new Groups(limits);
    this.isOn ||= !this.groups.isEmpty;
    if (!this.isOn) return;
    for (const client of this.connections.clients) {
      if (client.state === "new") continue;
      const share = this.shareOf(client);
      share.isEarlier = true;
      share.chroots = undefined;
      this.regroup(share);
    }
  }

  /** Must be called now and then. */
  sweep(): void {
    if (!this.isOn) return;
    this.groups.sweep(this.base.turn.nowMs);
    if (!this.groups.isEmpty || this.line.size > 0) return;
    this.isOn = false;
    for (const client of this.shares.keys()) client.meter = undefined;
    this.shares.clear();
  }

  /** Like `Requests.receive`. */
  receive(client: Client, buffer: Buffer, start: number, end: number): boolean {
    const share = this.shareOf(client);
    const frame = buffer.subarray(start, end);
    const { session } = client;
    if (client.state !== "open" || session === undefined) {
      const id = frame.length >= SESSION_ID_AT + 8 ? frame.readBigInt64BE(SESSION_ID_AT) : 0n;
      return this.regroup(share, id) && this.pass(client, buffer, start, end);
    }
    if (share.isEnding || !this.classify(share, frame)) return false;
    // mutation: limited-in-order
    if (share.waiting.length === 0 && this.isReady(share) && this.isDue(share, frame, false))
      return this.handle(share, frame);
    const { turn, tree } = this.base;
    session.heardMs = turn.nowMs;
    // Clients keep no zxid of a ping's answer. A leader that may have been replaced answers nobody.
    if (opcodeOf(frame) === OpCode.ping && !turn.overslept && !client.stalled) {
      client.replyHeader(Xid.ping, tree.applied.epoch, tree.applied.counter, ErrorCode.OK);
      return this.connections.hasCapacity(client);
    }
    share.waiting.push({ frame, sinceMs: turn.nowMs });
    this.weigh(share, WAITING_COST + frame.length);
    this.line.add(share);
    this.timer ??= this.base.runtime.after(RELEASE_MS, this.releaseInTurn);
    share.isPaused = this.isFull(share);
    return !share.isPaused;
  }

  private shareOf(client: Client): Share {
    const known = this.shares.get(client);
    if (known !== undefined) return known;
    const share: Share = new Share(client, this.base, () => {
      for (const allowance of share.allowances) allowance.members.delete(share);
      this.shares.delete(client);
      this.discard(share);
    });
    this.shares.set(client, share);
    client.meter = share;
    return share;
  }

  // ── Whose limits hold ──────────────────────────────────────────────────────────────────────────────────────

  /** Takes note of what the client's identities and its request say about it. False if that has closed the connection. */
  private classify(share: Share, frame: Buffer): boolean {
    if (!share.hasSession) {
      share.hasSession = true;
      for (const allowance of share.allowances) allowance.note("ephemerals", share.count("ephemerals"));
    }
    const { chroots } = share;
    const path = this.groups.chroots.length === 0 || chroots?.length === 0 ? undefined : firstPathOf(frame);
    if (path !== undefined) share.chroots = chrootsAfter(this.groups.chroots, chroots, path);
    return (share.chroots === chroots && share.identities === share.client.identities) || this.regroup(share);
  }

  /** @param id - The client's session. An earlier connection of the same session is about to end, and does not count. */
  private regroup(share: Share, id = share.client.session?.id): boolean {
    const { client } = share;
    const before = share.allowances;
    share.identities = client.identities;
    share.allowances = this.groups.of(
      client.transport.address,
      client.identities,
      share.chroots ?? [],
      this.base.turn.nowMs,
    );
    for (const allowance of before) if (!share.allowances.includes(allowance)) allowance.members.delete(share);
    for (const allowance of share.allowances) {
      if (allowance.members.has(share)) continue;
      const { members, limits } = allowance;
      const most = share.isEarlier ? undefined : limits.connections;
      if (most !== undefined && members.size >= most && ![...members].some((one) => one.client.session?.id === id)) {
        this.base.stats.metrics.connection_rejected++;
        share.report(allowance, "connections");
        this.connections.drop(client, `${allowance.target} has too many connections`);
        return false;
      }
      allowance.add(share);
    }
    return true;
  }

  // ── Rates ──────────────────────────────────────────────────────────────────────────────────────────────────

  /** Whether the rest of the member takes a request of this client now. */
  private isReady({ client }: Share): boolean {
    return !client.stalled && !client.isAuthenticating;
  }

  /** Whether the rates allow the request now. */
  private isDue(share: Share, frame: Buffer, isInLine: boolean): boolean {
    if (isFree(frame)) return true;
    for (const allowance of share.allowances) {
      const rate = allowance.exhausted(this.base.turn.nowMs);
      if (rate === undefined && (isInLine || !allowance.isAwaited)) continue;
      if (rate !== undefined && !isInLine) share.report(allowance, rate);
      allowance.isAwaited = true;
      this.awaited.add(allowance);
      return false;
    }
    return true;
  }

  private handle(share: Share, frame: Buffer): boolean {
    const { client } = share;
    if (!isFree(frame)) for (const allowance of share.allowances) allowance.charge(1, 4 + frame.length);
    const { position } = client.out;
    const goesOn = this.pass(client, frame, 0, frame.length);
    // The reply is charged when it is sent. The next request must find that debt.
    if (client.out.position - position > CHARGED_AT_ONCE_BYTES) this.connections.flush(client);
    if (client.state === "closed") return false;
    if (!goesOn && this.isReady(share)) {
      share.isEnding = true;
      this.discard(share);
    }
    return (share.identities === client.identities || this.regroup(share)) && goesOn;
  }

  /**
   * Whether the limits on ephemerals allow a write. If not, it has been refused. Call it just before the write is proposed or forwarded:
   * only then are all earlier requests of the client answered or in `Client.waiting`.
   */
  admitsEphemerals(client: Client, buffer: Buffer, start: number, end: number): boolean {
    const share = this.shares.get(client);
    if (share === undefined || share.allowances.every(({ limits }) => limits.ephemerals === undefined)) return true;
    const [xid, opcode] = [buffer.readInt32BE(start), buffer.readInt32BE(start + 4)];
    // Only Keeper's decoder knows all that ClickHouse puts into a multi.
    const meant = opcode === OpCode.multi && client.dialect === "keeper" ? KeeperOpCode.multi : opcode;
    const count = ephemeralsIn(meant, this.input.reset(buffer, start + 8, end));
    if (count === 0) return true;
    if (!share.take("ephemerals", count)) {
      this.base.stats.metrics.throttled_ops++;
      this.replies.answerLater(client, xid, opcode, ErrorCode.SYSTEMERROR, "applied", false);
      return false;
    }
    if (share.creating.size > 2 * this.base.bounds.waitingMax) share.count("ephemerals");
    share.creating.set(xid, Math.max(count, share.creating.get(xid) ?? 0));
    return true;
  }

  private readonly releaseInTurn = () => {
    this.timer = undefined;
    if (this.base.isEnding) return;
    this.base.turn.run(() => this.release());
    if (this.line.size > 0) this.timer ??= this.base.runtime.after(RELEASE_MS, this.releaseInTurn);
  };

  /** Gives the waiting clients one request each, in turns, for as long as their rates allow. */
  private release(): void {
    for (const allowance of this.awaited) allowance.isAwaited = false;
    this.awaited.clear();
    const { nowMs } = this.base.turn;
    const all = [...this.line];
    // A share that is put at the end of the set comes again in this loop.
    for (const share of this.line) {
      const next = share.waiting.peek();
      if (next === undefined || !this.isReady(share) || !this.isDue(share, next.frame, true)) continue;
      share.waiting.shift();
      this.weigh(share, -WAITING_COST - next.frame.length);
      this.line.delete(share);
      if (share.waiting.length > 0) this.line.add(share);
      this.handle(share, next.frame);
    }
    for (const share of all) {
      const { client } = share;
      if (client.state === "closed" || client.session === undefined) continue;
      // mutation: backlog-closes
      if (nowMs - (share.waiting.peek()?.sinceMs ?? nowMs) > client.session.timeoutMs) {
        reportRefusal(this.base, client, "backlog", { requests: share.waiting.length });
        this.connections.drop(client, "its requests wait for its rate limit longer than its session's timeout");
      } else if (share.isPaused && !share.isEnding) {
        client.session.heardMs = nowMs;
        share.isPaused = this.isFull(share);
        if (!share.isPaused) client.resume();
      }
    }
  }

  private isFull({ waitingBytes }: Share): boolean {
    return waitingBytes > WAITING_BYTES_MAX || (waitingBytes > 0 && this.waitingBytes > ALL_WAITING_BYTES_MAX);
  }

  private weigh(share: Share, bytes: number): void {
    share.waitingBytes += bytes;
    this.waitingBytes += bytes;
  }

  private discard(share: Share): void {
    share.waiting.clear();
    this.weigh(share, -share.waitingBytes);
    this.line.delete(share);
  }
}

/** A longer reply is sent at once, and not at the end of the turn. */
const CHARGED_AT_ONCE_BYTES = 4096;

function opcodeOf(frame: Buffer): number {
  return frame.length < 8 ? OpCode.error : frame.readInt32BE(4);
}

/** What a client library sends by itself to keep its session costs nothing. */
function isFree(frame: Buffer): boolean {
  const opcode = opcodeOf(frame);
  return opcode === OpCode.ping || opcode === OpCode.closeSession || opcode === OpCode.auth || opcode === OpCode.sasl;
}
