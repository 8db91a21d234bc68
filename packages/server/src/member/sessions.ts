/** The sessions that this member knows: the global ones, of which the log tells, and those that live on this member alone. */
import { firstSessionId } from "@rookery/protocol/client";
import type { Tree } from "@rookery/tree";
import type { SessionClock } from "./base/session-clock.ts";
import type { Stats } from "./base/stats.ts";
import { type Client, ServerSession } from "./clients/client.ts";
import type { Connections } from "./clients/connections.ts";
import type { Leading } from "./roles/leading.ts";

/** What sessions need of their member. */
export interface SessionsHost {
  readonly stats: Stats;
  readonly tree: Tree;
  readonly connections: Connections;
  /** Set while this member leads. It then owns the expiry of sessions. */
  readonly leading: Leading | undefined;
  readonly nowMs: number;
}

export class Sessions {
  readonly all = new Map<bigint, ServerSession>();
  /** The clock of the sessions that live on this member alone. */
  readonly localClock: SessionClock<ServerSession>;
  private readonly host: SessionsHost;
  private nextId: bigint;
  /** The first session id that this member gives in this life of the process. */
  private readonly firstId: bigint;
  /** Local sessions that were on their way to become global when this member was cut off. This member does not know whether they did. */
  private readonly undecided = new Set<bigint>();

  /** @param startedMs - When the member started, by the wall clock. */
  constructor(host: SessionsHost, sid: number, startedMs: number, localClock: SessionClock<ServerSession>) {
    this.host = host;
    this.localClock = localClock;
    this.firstId = firstSessionId(sid, startedMs);
    this.nextId = this.firstId;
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
   * Skips ids that were given before. The clock may have gone back since then, and no id may be given twice. The first byte is the
   * server's, and the rest is a number. Each server goes on behind the highest number of all servers, because the state keeps only that one.
   */
  private skipIds(given: bigint): void {
    const number = BigInt.asUintN(56, given);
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

  created(id: bigint, timeoutMs: number): void {
    let session = this.all.get(id);
    if (session === undefined) {
      session = new ServerSession(id, timeoutMs, this.host.nowMs);
      this.all.set(id, session);
      this.skipIds(id);
    }
    session.tree = this.host.tree.sessions.get(id);
    session.heardMs = this.host.nowMs;
    if (session.local) {
      this.localClock.remove(session);
      session.local = false;
      session.upgrading = false;
    }
    this.host.leading?.retime(session, session.timeoutMs);
  }

  closed(id: bigint, client: Client | undefined): void {
    const gone = this.all.get(id);
    if (gone === undefined) return;
    this.host.leading?.clock.remove(gone);
    this.forget(gone);
    // The session has expired. Its connection is closed without a frame, and the client learns of it when it comes back.
    if (gone.client !== undefined && gone.client !== client) this.host.connections.drop(gone.client, "session expired");
  }

  /** This member's part in the ensemble ends. Sessions that no transaction has created are void, and local sessions end, too. */
  forgetUncreated(): void {
    for (const session of [...this.all.values()]) {
      if (session.tree !== undefined) continue;
      if (session.upgrading) this.undecided.add(session.id);
      this.localClock.remove(session);
      this.forget(session);
    }
  }

  /** This member has a part in the ensemble again, and knows every session. */
  allKnown(): void {
    this.undecided.clear();
  }

  forget(session: ServerSession): void {
    session.gone = true;
    this.all.delete(session.id);
  }

  remember(): void {
    for (const tree of this.host.tree.sessions.values()) {
      const session = new ServerSession(tree.id, tree.timeoutMs, this.host.nowMs);
      session.tree = tree;
      this.all.set(tree.id, session);
      this.skipIds(tree.id);
    }
    this.skipIds(this.host.tree.lastSession);
  }

  // ── Local sessions ─────────────────────────────────────────────────────────────────────────────────────────

  forgetLocal(session: ServerSession, why: string): void {
    this.localClock.remove(session);
    this.forget(session);
    if (session.client !== undefined) this.host.connections.drop(session.client, why);
  }
}

/** The session id that marks containers in ZooKeeper's files. */
const CONTAINER_MARK = -(2n ** 63n);
