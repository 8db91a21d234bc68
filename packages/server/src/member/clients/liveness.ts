/**
 * Decides who is alive, by one rule on every server: **only new bytes prove that a client lives**, which it has sent,
 * or has read of blocked output. Dispatching or answering its backlog proves nothing. The leader expires sessions by
 * what is recorded here.
 *
 * The server's own delay excuses a client for a bounded time:
 *
 * - A client whose request is held back counts as heard for half a session timeout after its last bytes.
 * - A client whose socket is not read cannot be heard, so it counts as heard. If that lasts, the inbox reads ahead of
 *   the backlog, to find out whether anything new follows it.
 * - Where that is not enough, the connection is closed. A live client reconnects, and keeps its session.
 */
import type { MemberContext } from "../context.ts";
import type { Client, ServerSession, Sessions } from "./client.ts";
import { logFieldsOf, reportRefusal } from "./limit-errors.ts";

/** The bounds of the excuses, as shares of the session timeout. */
const WAITING_SHARE = 0.5;
const READ_AHEAD_AFTER_SHARE = 0.25;
/** A silent connection outlives its session's timeout by so many ticks, so that expiry usually closes it first. */
const SILENT_TICKS = 2;
/** No request waits at the head of its connection for longer than two session timeouts, or this if it is more. */
const STUCK_MS_MIN = 60_000;
/** Long work gets so much more for each znode of the tree. A scan from a slow disk on a busy server takes a fifth. */
const STUCK_MS_PER_ZNODE = 0.1;

interface Host {
  readonly clients: ReadonlySet<Client>;
  readonly memory: { readonly isTight: boolean };
  readonly wakeups: { wake(client: Client): void };
  drop(client: Client, reason: string): void;
}

export class Liveness {
  private checkedMs: number;

  constructor(
    private readonly base: MemberContext,
    private readonly sessions: Sessions,
    private readonly connections: Host,
  ) {
    this.checkedMs = Math.floor(base.turn.nowMs);
  }

  /** Bytes have come from the client. */
  heard({ session, vitals }: Client, nowMs: number): void {
    vitals.heard();
    if (session !== undefined) this.sessions.heard(session, nowMs);
  }

  /** The transport has drained. If the client's requests had to wait for that, it has read, and so it lives. */
  drained(client: Client): void {
    if (client.outbox.awaitsReader) this.heard(client, this.base.runtime.monotonicMs());
  }

  /** Must be called every `checkMs`. */
  tick(): void {
    const { turn, checkMs } = this.base;
    const nowMs = Math.floor(turn.nowMs);
    const elapsedMs = Math.min(nowMs - this.checkedMs, 2 * checkMs);
    this.checkedMs = nowMs;
    for (const client of this.connections.clients) {
      // The listener and the handshake bound the time until there is a session.
      if (client.session === undefined) continue;
      const reason =
        this.checkSilence(client, client.session, elapsedMs) ??
        this.checkBacklog(client, client.session, elapsedMs) ??
        this.checkProgress(client, client.session, elapsedMs);
      if (reason !== undefined) this.connections.drop(client, reason);
    }
  }

  /** Each check returns why the connection must be closed, if it must. */
  private checkSilence(client: Client, session: ServerSession, elapsedMs: number): string | undefined {
    const { inbox, outbox, vitals } = client;
    const { turn, options } = this.base;
    vitals.countSilence(elapsedMs);
    // A client that does not read, or has closed its side, delays itself.
    const isDelayed = client.isWaiting && !outbox.awaitsReader && inbox.onEmpty === undefined;
    const excusedMs = isDelayed ? WAITING_SHARE * session.timeoutMs : 0;
    // mutation: waiting-is-heard
    if (isDelayed && inbox.isStalled) this.heard(client, turn.nowMs);
    else if (isDelayed && vitals.silentMs <= excusedMs) this.sessions.heard(session, turn.nowMs);
    const silentMsMax = excusedMs + session.timeoutMs + SILENT_TICKS * options.tickTimeMs;
    return vitals.silentMs > silentMsMax ? "it has sent nothing for its session timeout" : undefined;
  }

  private checkBacklog(client: Client, { timeoutMs }: ServerSession, elapsedMs: number): string | undefined {
    const { inbox, outbox, vitals } = client;
    vitals.countBacklog(inbox.takeWasStalled() && !outbox.awaitsReader, elapsedMs);
    const overdueMs = vitals.behindMs - READ_AHEAD_AFTER_SHARE * timeoutMs;
    if (inbox.readAhead(overdueMs > 0)) this.connections.wakeups.wake(client);
    // Under the server's own load, the rest of a backlog drains at the server's pace. Under a rate limit, it could
    // take hours.
    if (overdueMs <= timeoutMs || client.meter?.isLimited() !== true) return undefined;
    reportRefusal(this.base, client, "backlog", { requests: inbox.length });
    return "its rate limit has kept its socket from being read for its session timeout";
  }

  /** Pings overtake a request that is never answered, so its client would not notice. */
  private checkProgress(client: Client, { timeoutMs }: ServerSession, elapsedMs: number): string | undefined {
    const { inbox, waiting, outbox, vitals } = client;
    const oldest = waiting.peek() ?? inbox.at(0);
    // A close takes as long as its session is large, and every write waits for it.
    // mutation: close-excuses-waits
    const isExcused = outbox.awaitsReader || this.connections.memory.isTight || this.base.tree.isClosingInBulk;
    vitals.countOldest(oldest, isExcused, elapsedMs);
    const scanMs = waiting.isLong ? STUCK_MS_PER_ZNODE * this.base.tree.nodeCount : 0;
    if (vitals.oldestMs <= Math.max(STUCK_MS_MIN, 2 * timeoutMs) + scanMs) return undefined;
    const fields = { opcode: oldest?.opcode, waitedMs: Math.round(vitals.oldestMs), dispatched: waiting.length };
    this.base.logger.error(
      { code: "REQUEST_STUCK", ...logFieldsOf(client), ...fields },
      "connection closed: a request was not answered in time",
    );
    return "its request was not answered in time";
  }
}
