/**
 * Notifies a client that a limit was reached, in a way that it notices and survives. limits.md lists what each client
 * library does.
 *
 * - THROTTLEDOP came with ZooKeeper 3.7. ClickHouse crashes on it, and earlier Java and kazoo releases throw in their
 *   own threads. Every client knows OPERATIONTIMEOUT as a reason to try again.
 * - Libraries send setWatches by themselves and ignore its answer. Only a closed connection makes them send it again.
 * - Each reconnect renews the session. A client whose watches no server can restore would keep its locks and never be
 *   able to release them. So its session ends after a session timeout of that, as if it had not reached a server at
 *   all.
 */

import { ErrorCode, OpCode } from "@rookery/protocol/client";
import { KeeperOpCode } from "@rookery/protocol/internal";
import type { Identity } from "@rookery/tree";
import { shownUser } from "@rookery/tree/internal";
import { sessionText } from "../../java-text.ts";
import type { MemberContext } from "../context.ts";
import type { Client, ServerSession } from "./client.ts";

/** How many of a client's identities a log line shows, and how many characters of each. */
const USERS_SHOWN = 4;
const USER_LENGTH_SHOWN = 100;

/**
 * A lockout is a series of at least so many refused restores. It ends with a pause of a session timeout plus the time
 * below.
 */
const LOCKOUT_REFUSALS_MIN = 3;
/** Covers a client's back-off while it tries all other servers. */
const LOCKOUT_PAUSE_MS = 10_000;

interface Lockout {
  readonly firstMs: number;
  readonly lastMs: number;
  readonly refusals: number;
}

export class LimitRejections {
  /** Ends a session whose client is locked out. The member sets it. */
  endSession: (session: ServerSession) => void = () => {};
  private readonly lockouts = new WeakMap<ServerSession, Lockout>();

  constructor(
    private readonly base: MemberContext,
    private readonly connections: { drop(client: Client, reason: string): void },
  ) {
    // The member registers only its clients as watchers.
    base.onEviction = (watcher, bytes) => this.evict(watcher as Client, bytes);
  }

  /** Answers a read that was not done because of a limit, or closes its connection. The limit has been logged. */
  rejectRead(client: Client, xid: number, opcode: number): void {
    const { stats, tree } = this.base;
    stats.metrics.throttled_ops++;
    // mutation: close-on-lost-watches
    if (isSetWatches(opcode)) {
      this.connections.drop(client, "its watches cannot be restored");
      this.noteLockout(client);
    } else if (opcode === KeeperOpCode.multiRead) {
      // After a timeout or a closed connection, ClickHouse would repeat the request, and lose a session each time.
      client.replyHeader(xid, tree.applied.epoch, tree.applied.counter, ErrorCode.BADARGUMENTS);
    } else {
      client.replyHeader(xid, tree.applied.epoch, tree.applied.counter, ErrorCode.OPERATIONTIMEOUT);
    }
  }

  private evict(client: Client, bytes: number): void {
    this.base.refusals.record(
      "watchEviction",
      { code: "WATCH_HOLDER_EVICTED", ...logFieldsOf(client), bytes },
      "the memory for watches is exhausted: closed the connection that holds the most",
    );
    this.connections.drop(client, "it holds the most watches, and their memory is exhausted");
  }

  private noteLockout(client: Client): void {
    const { session } = client;
    if (session === undefined) return;
    const { nowMs } = this.base.turn;
    const before = this.lockouts.get(session);
    const lockout =
      before !== undefined && nowMs - before.lastMs <= session.timeoutMs + LOCKOUT_PAUSE_MS
        ? { firstMs: before.firstMs, lastMs: nowMs, refusals: before.refusals + 1 }
        : { firstMs: nowMs, lastMs: nowMs, refusals: 1 };
    this.lockouts.set(session, lockout);
    // mutation: end-lockout
    if (lockout.refusals < LOCKOUT_REFUSALS_MIN || nowMs - lockout.firstMs < session.timeoutMs) return;
    this.base.refusals.record(
      "watchLockout",
      { code: "WATCHES_NOT_RESTORED", ...logFieldsOf(client) },
      "ending a session whose watches could not be restored for a session timeout",
    );
    // This read may be answered while entries are applied, when nothing may be proposed.
    this.base.turn.runNext(() => this.endSession(session));
  }
}

export function isSetWatches(opcode: number): boolean {
  return opcode === OpCode.setWatches || opcode === OpCode.setWatches2;
}

/** Counts and logs that a client has reached a limit. @param setting - One of a fixed number of names. */
export function reportRefusal(base: MemberContext, client: Client, setting: string, fields: object = {}): void {
  reportLimit(base, setting, { ...logFieldsOf(client), ...fields });
}

/** The leader decides this limit, and knows the client only by its identities. */
export function reportAclTooLarge(base: MemberContext, identities: readonly Identity[]): void {
  reportLimit(base, "aclBytes", usersOf(identities));
}

function reportLimit(base: MemberContext, setting: string, fields: object): void {
  base.refusals.record(
    setting,
    { code: "CLIENT_LIMIT_REACHED", ...fields },
    `a client has reached a limit: ${setting}`,
  );
}

/** The fields of a log line by which an operator finds a client. */
export function logFieldsOf({ transport, session, identities }: Client): object {
  const { address, port } = transport;
  return { address, port, session: session && sessionText(session.id), ...usersOf(identities) };
}

function usersOf(identities: readonly Identity[]): object {
  const users = identities
    .filter(({ scheme }) => scheme !== "ip")
    .slice(0, USERS_SHOWN)
    .map((identity) => `${identity.scheme}:${shownUser(identity)}`.slice(0, USER_LENGTH_SHOWN));
  return users.length > 0 ? { users } : {};
}
