/** The sessions that this member knows: global ones, which the log records, and its own local sessions. */
import { firstSessionId } from "@rookery/protocol/client";
import type { MemberContext } from "./base/context.ts";
import { SessionClock } from "./base/session-clock.ts";
import { type Client, ServerSession, type Tenure } from "./clients/client.ts";
import type { Connections } from "./clients/connections.ts";
import type { Role } from "./roles/role.ts";

export class Sessions {
  readonly all = new Map<bigint, ServerSession>();
  /** The expiry queue of the local sessions. */
  readonly localClock: SessionClock<ServerSession>;
  private nextId: bigint;
  /** The first session id that this process assigns. */
  private readonly firstId: bigint;
  /** Local sessions whose upgrade to global was in flight when this member lost its leader. The outcome is unknown. */
  private readonly undecided = new Set<bigint>();

  constructor(
    private readonly base: MemberContext,
    private readonly role: Role,
    private readonly connections: Connections,
  ) {
    this.localClock = new SessionClock(base.options.tickTimeMs, base.checkMs, base.turn.nowMs);
    this.firstId = firstSessionId(base.sid, base.startedMs);
    this.nextId = this.firstId;
  }

  /** The clock of the sessions that this member expires. */
  get clock(): SessionClock<ServerSession> {
    return this.role.leading?.expiry.clock ?? this.localClock;
  }

  // ── Ids ────────────────────────────────────────────────────────────────────────────────────────────────────

  takeId(): bigint {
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

  // ── From creation to end ───────────────────────────────────────────────────────────────────────────────────

  /** @param tenure - Of the connection that has asked for the session. */
  created(id: bigint, timeoutMs: number, tenure: Tenure): void {
    let session = this.all.get(id);
    if (session === undefined) {
      session = new ServerSession(id, timeoutMs, this.base.turn.nowMs);
      this.all.set(id, session);
      this.skipIds(id);
    }
    session.tree = this.base.tree.sessions.get(id);
    session.heardMs = this.base.turn.nowMs;
    if (session.client?.tenure.index === 0) session.client.tenure = tenure;
    // mutation: upgrade-session
    if (session.local) {
      this.localClock.remove(session);
      session.local = false;
      session.upgrading = false;
    }
    this.role.leading?.expiry.retime(session, session.timeoutMs);
  }

  /**
   * The entry at `index` shows that the session was resumed. A connection from before that is stale. As in ZooKeeper,
   * it may still read, but only until this member loses its leader.
   */
  moved(id: bigint, index: number): void {
    const client = this.all.get(id)?.client;
    // mutation: close-stale-connection
    if (client === undefined || client.tenure.index >= index) return;
    if (client.outbox.isHeld) this.connections.drop(client, "the session has moved");
    else client.tenure = { index, isLogged: false };
  }

  closed(id: bigint, client: Client | undefined): void {
    const gone = this.all.get(id);
    if (gone === undefined) return;
    this.role.leading?.expiry.clock.remove(gone);
    this.forget(gone);
    // The session has expired. Its connection is closed without a frame, and the client learns of it when it comes
    // back.
    if (gone.client !== undefined && gone.client !== client) this.connections.drop(gone.client, "session expired");
  }

  /**
   * Called when a role ends. Drops the sessions whose creation was not applied, and the local ones without a held
   * connection.
   */
  forgetUncreated(): void {
    for (const session of [...this.all.values()]) {
      session.inFlight = 0;
      session.lastIndex = 0;
      session.undecided = 0;
      session.closing = false;
      if (session.tree !== undefined || session.client?.outbox.isHeld === true) continue;
      if (session.upgrading) this.undecided.add(session.id);
      this.localClock.remove(session);
      this.forget(session);
    }
  }

  /** Called when this member leads or follows again, and so knows every session. */
  allKnown(): void {
    this.undecided.clear();
  }

  forget(session: ServerSession): void {
    session.gone = true;
    this.all.delete(session.id);
  }

  /** Replaces the known sessions with those of the tree. */
  remember(): void {
    for (const session of this.all.values()) this.forget(session);
    for (const tree of this.base.tree.sessions.values()) {
      const session = new ServerSession(tree.id, tree.timeoutMs, this.base.turn.nowMs);
      session.tree = tree;
      this.all.set(tree.id, session);
      this.skipIds(tree.id);
    }
    this.skipIds(this.base.tree.lastSession);
  }

  // ── Local sessions ─────────────────────────────────────────────────────────────────────────────────────────

  /** Must be called every `checkMs`. */
  expireLocal(): void {
    for (const session of this.localClock.expire(this.base.turn.nowMs, LOCAL_EXPIRED_AT_ONCE)) {
      this.base.stats.metrics.stale_sessions_expired++;
      this.forgetLocal(session, "session expired");
    }
  }

  forgetLocal(session: ServerSession, why: string): void {
    this.localClock.remove(session);
    this.forget(session);
    if (session.client !== undefined) this.connections.drop(session.client, why);
  }
}

/** How many local sessions may end in one turn. */
const LOCAL_EXPIRED_AT_ONCE = 1000;
/** The session id that marks containers in ZooKeeper's files. */
const CONTAINER_MARK = -(2n ** 63n);
