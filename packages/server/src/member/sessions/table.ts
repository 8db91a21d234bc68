/**
 * The sessions that this member knows: global ones, which the log records, and its own local sessions. Only this file
 * creates, changes and forgets them.
 *
 * **Invariant**: a session is in the clock of whoever expires it: a local session in its member's, and a created global
 * session in the leader's.
 */

import { firstSessionId } from "@rookery/protocol/internal";
import type { MemberContext } from "../context.ts";
import type { Reporter } from "../replication/peer-lease.ts";
import { SessionClock } from "./expiry-queue.ts";
import { reportExpiry } from "./expiry-report.ts";
import { Owners } from "./owners.ts";
import type { Passwords } from "./passwords.ts";
import { MutableSession, type Scope, type Session } from "./session.ts";

/** What only a leader knows of sessions. It is made and dropped with the role. */
export interface Leadership<Connection> {
  readonly clock: SessionClock<Session<Connection>>;
  readonly owners: Owners<Session<Connection>>;
}

export class SessionTable<Connection> {
  private readonly sessions = new Map<bigint, MutableSession<Connection>>();
  readonly all: ReadonlyMap<bigint, Session<Connection>> = this.sessions;
  /** The expiry queue of the local sessions. */
  readonly localClock: SessionClock<Session<Connection>>;
  private leadership: Leadership<Connection> | undefined;
  private nextId: bigint;
  /** The first session id that this process assigns. */
  private readonly firstId: bigint;
  /** Local sessions whose upgrade to global was in flight when this member lost its leader. The outcome is unknown. */
  private readonly undecided = new Set<bigint>();

  /** @param disconnect - Closes the connection of a session that has ended. */
  constructor(
    private readonly base: MemberContext,
    readonly passwords: Passwords,
    private readonly disconnect: (client: Connection, reason: string) => void,
  ) {
    this.localClock = this.newClock();
    this.firstId = firstSessionId(base.sid, base.startedMs);
    this.nextId = this.firstId;
  }

  /** The clock of the sessions that this member expires. */
  get clock(): SessionClock<Session<Connection>> {
    return this.leadership?.clock ?? this.localClock;
  }

  private newClock(): SessionClock<Session<Connection>> {
    const { options, checkMs, turn } = this.base;
    return new SessionClock(options.tickTimeMs, checkMs, turn.nowMs);
  }

  private clockOf({ isLocal, tree }: Session<Connection>): SessionClock<Session<Connection>> | undefined {
    if (isLocal) return this.localClock;
    return tree === undefined ? undefined : this.leadership?.clock;
  }

  // ── Ids ────────────────────────────────────────────────────────────────────────────────────────────────────

  private takeId(): bigint {
    let id = this.nextId;
    // The id 0 means no session. The other one marks containers in ZooKeeper's files.
    while (id === 0n || id === CONTAINER_MARK || this.all.has(id)) id = BigInt.asIntN(64, id + 1n);
    this.nextId = BigInt.asIntN(64, id + 1n);
    return id;
  }

  /**
   * Skips ids that were already assigned. The clock may have gone back since, and no id may be used twice. An id's
   * first byte is the server's, and the rest is a counter. Each server continues after the highest counter of all
   * servers, because the state stores only that one.
   */
  private skipIds(given: bigint): void {
    const number = BigInt.asUintN(56, given);
    // mutation: skip-used-session-ids
    if (number >= BigInt.asUintN(56, this.nextId))
      this.nextId = ((this.nextId >> 56n) << 56n) | BigInt.asUintN(56, number + 1n);
  }

  /**
   * Whether a session that is unknown here was local to this member. If so, it is gone for everybody.
   * @param upgrading - Whether local sessions can become global.
   */
  wasLocal(id: bigint, upgrading: boolean): boolean {
    if (id >> 56n !== this.nextId >> 56n) return false;
    return !upgrading || (id >= this.firstId && !this.undecided.has(id));
  }

  /** The id that a report may show for this one: see `passwords.ts`. The id of an ended session opens nothing. */
  publishedId(id: bigint): bigint {
    const session = this.sessions.get(BigInt.asIntN(64, id));
    return session === undefined ? BigInt.asUintN(64, id) : this.passwords.publishedId(session);
  }

  /** Finds a session by its id, or by the alias that a report has shown. */
  findPublished(id: bigint): Session<Connection> | undefined {
    return this.sessions.get(BigInt.asIntN(64, id)) ?? this.sessions.get(this.passwords.idOfAlias(id) ?? 0n);
  }

  // ── From creation to end ───────────────────────────────────────────────────────────────────────────────────

  /** A client of this member asks for a new session. */
  open(scope: Exclude<Scope, "upgrading">, timeoutMs: number): Session<Connection> {
    const session = this.add(this.takeId(), scope, timeoutMs);
    session.proposedHash = this.passwords.hashForNew(session.id);
    this.clockOf(session)?.add(session);
    return session;
  }

  /** Another member asks this leader to create a session that is unknown here. */
  expect(id: bigint, timeoutMs: number, passwordHash: Uint8Array | undefined): Session<Connection> {
    const session = this.add(id, "global", timeoutMs);
    session.proposedHash = passwordHash;
    return session;
  }

  private add(id: bigint, scope: Scope, timeoutMs: number): MutableSession<Connection> {
    const session = new MutableSession<Connection>(id, scope, timeoutMs, this.base.turn.nowMs);
    this.sessions.set(id, session);
    return session;
  }

  /** The entry that creates the session, or gives it a new timeout, has been applied. */
  created(id: bigint, timeoutMs: number): Session<Connection> {
    if (!this.sessions.has(id)) this.skipIds(id);
    const session = this.sessions.get(id) ?? this.add(id, "global", timeoutMs);
    this.clockOf(session)?.remove(session);
    session.tree = this.base.tree.sessions.get(id);
    session.heardMs = this.base.turn.nowMs;
    if (session.client === undefined && this.leadership === undefined) session.timeoutMs = timeoutMs;
    // mutation: upgrade-session
    if (session.isLocal) session.scope = "global";
    this.clockOf(session)?.add(session);
    return session;
  }

  beginUpgrade(session: Session<Connection>): void {
    mutable(session).scope = "upgrading";
  }

  attach(session: Session<Connection>, client: Connection): void {
    mutable(session).client = client;
  }

  detach(session: Session<Connection>): void {
    mutable(session).client = undefined;
  }

  /** The session counts as heard at this time, unless it already does at a later one. */
  heard(session: Session<Connection>, atMs: number): void {
    if (atMs > session.heardMs) mutable(session).heardMs = atMs;
  }

  /** Sets the session's timeout, and schedules its next check. */
  retime(session: Session<Connection>, timeoutMs: number): void {
    const clock = this.clockOf(session);
    clock?.remove(session);
    mutable(session).timeoutMs = timeoutMs;
    clock?.add(session);
  }

  /** The session was due and has not ended. It is checked again at the next tick, or when it is due again. */
  postpone(session: Session<Connection>): void {
    const clock = this.clockOf(session);
    clock?.remove(session);
    clock?.add(session, this.base.turn.nowMs);
  }

  /** The session's client has reconnected, and has negotiated this timeout. */
  renew(session: Session<Connection>, timeoutMs: number): void {
    this.heard(session, this.base.turn.nowMs);
    this.retime(session, timeoutMs);
  }

  beginClose(session: Session<Connection>): void {
    if (session.state === "open") mutable(session).state = "closing";
  }

  /** The close that was in flight was refused, or was lost with its leader. */
  cancelClose(session: Session<Connection>): void {
    if (session.state === "closing") mutable(session).state = "open";
  }

  /**
   * Forgets the session. Its connection is closed without a frame, and its client learns of the end when it comes back.
   * @param asker - The connection that has asked for the end. It stays open for the reply.
   */
  end(session: Session<Connection>, reason: string, asker?: Connection): void {
    this.forget(session);
    if (session.client !== undefined && session.client !== asker) this.disconnect(session.client, reason);
  }

  private forget(session: Session<Connection>): void {
    this.clockOf(session)?.remove(session);
    this.leadership?.owners.forget(session);
    mutable(session).state = "gone";
    this.sessions.delete(session.id);
    // A session that is only reloaded keeps its alias.
    if (!this.base.tree.sessions.has(session.id)) this.passwords.forget(session.id);
  }

  /** Must be called every `checkMs`. */
  expireLocal(): void {
    for (const session of this.localClock.expire(this.base.turn.nowMs, LOCAL_EXPIRED_AT_ONCE)) {
      reportExpiry(this.base, session);
      this.end(session, "session expired");
    }
  }

  /** Replaces the known sessions with those of the tree. */
  reload(): void {
    for (const session of this.sessions.values()) this.forget(session);
    for (const tree of this.base.tree.sessions.values()) {
      this.add(tree.id, "global", tree.timeoutMs).tree = tree;
      this.skipIds(tree.id);
    }
    this.skipIds(this.base.tree.lastSession);
  }

  // ── Roles ──────────────────────────────────────────────────────────────────────────────────────────────────

  /**
   * This member begins to lead. Every session gets its full timeout from now, since no leader has heard the clients.
   * @param lastIndex - The end of the log.
   * @param reporterOf - Finds the present process of another server.
   */
  lead(lastIndex: number, reporterOf: (sid: number) => Reporter | undefined): Leadership<Connection> {
    const leadership = { clock: this.newClock(), owners: new Owners<Session<Connection>>(lastIndex, reporterOf) };
    this.leadership = leadership;
    for (const session of this.sessions.values()) {
      session.heardMs = this.base.turn.nowMs;
      // This member's own connection of the session may be older than the logged timeout.
      session.timeoutMs = Math.max(session.timeoutMs, session.tree?.timeoutMs ?? 0);
      if (session.tree !== undefined) leadership.clock.add(session);
    }
    return leadership;
  }

  /** This member leads or follows again, and so knows every session. */
  allKnown(): void {
    this.undecided.clear();
  }

  /** Drops the sessions whose creation was not applied, and the local ones, unless their connection is held. */
  endRole(isHeld: (client: Connection) => boolean): void {
    this.leadership = undefined;
    for (const session of this.sessions.values()) {
      this.cancelClose(session);
      if (session.tree !== undefined || (session.client !== undefined && isHeld(session.client))) continue;
      if (session.scope === "upgrading") this.undecided.add(session.id);
      this.forget(session);
    }
  }
}

function mutable<Connection>(session: Session<Connection>): MutableSession<Connection> {
  return session;
}

/** How many local sessions may end in one turn. */
const LOCAL_EXPIRED_AT_ONCE = 1000;
/** The session id that marks containers in ZooKeeper's files. */
const CONTAINER_MARK = -(2n ** 63n);
