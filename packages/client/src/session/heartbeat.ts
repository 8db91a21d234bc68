/** Sends pings, so that the server keeps the session, and gives the server up when it stops answering. */

import { OpCode, Xid } from "@rookery/protocol/client";
import { empty } from "@rookery/protocol/internal";
import type { Environment, Timer } from "../environment.ts";
import type { Connection } from "./connection.ts";
import type { Reliance } from "./reliance.ts";

/** The longest silence before a ping, whatever the timeout, in milliseconds. */
const PING_MS_MAX = 10_000;
/** The longest interval between two heartbeat checks, in milliseconds. */
const CHECK_MS_MAX = 250;
/**
 * While a lease depends on the session, a server is left after a silence of this fraction of the timeout. A lease lasts
 * for two thirds and is renewed every tenth, which leaves about a third for reaching another server.
 */
const LEASE_SILENCE_FRACTION = 1 / 5;
/** A server cannot answer a request that is still on its way. The link is assumed to carry at least 32 kB a second. */
const BYTES_PER_MS_MIN = 32;

export class Heartbeat {
  private readonly connection: Connection;
  private readonly timeoutMs: number;
  private readonly environment: Environment;
  private readonly reliance: Reliance;
  private readonly calls: { readonly awaitedBytes: number };
  private readonly checkMs: number;
  private timer: Timer | undefined;
  /** How many checks in a row have found an unanswered request and no new input, and the input that they have seen. */
  private silentChecks = 0;
  private bytesSeen = 0;

  constructor(
    connection: Connection,
    timeoutMs: number,
    reliance: Reliance,
    calls: { readonly awaitedBytes: number },
    environment: Environment,
  ) {
    this.calls = calls;
    this.reliance = reliance;
    this.checkMs = Math.min(timeoutMs / 30, CHECK_MS_MAX);
    this.connection = connection;
    this.timeoutMs = timeoutMs;
    this.environment = environment;
  }

  /**
   * Checks the connection many times per timeout. Timers stop while the machine sleeps, so only frequent checks notice
   * a sleep soon. A server that had time to answer, and has been silent for two thirds of the timeout, is given up for
   * another one.
   */
  beat(): void {
    const { connection, timeoutMs } = this;
    const { contact } = connection;
    const nowMs = this.environment.nowMs();
    if (connection.ended || connection.endIfExpired(nowMs) || this.leaveForLeases()) return;
    if (nowMs - contact.lastSentMs >= Math.min(timeoutMs / 3, PING_MS_MAX)) this.ping();
    // If this process was paused, the answer may already be in the socket. Read the input first.
    if (nowMs - contact.lastConfirmedMs >= (timeoutMs * 2) / 3) this.environment.afterInput(() => this.checkSilence());
    this.timer = this.environment.after(this.checkMs, () => this.beat());
  }

  stop(): void {
    this.timer?.stop();
  }

  /** Counts checks and not time, so that a pause of this process is not blamed on the server. */
  private leaveForLeases(): boolean {
    const { connection } = this;
    const isSilent = connection.contact.isAwaitingReply && connection.bytesReceived === this.bytesSeen;
    this.bytesSeen = connection.bytesReceived;
    this.silentChecks = isSilent ? this.silentChecks + 1 : 0;
    const silentMs = this.silentChecks * this.checkMs;
    const allowedMs = this.timeoutMs * LEASE_SILENCE_FRACTION + this.calls.awaitedBytes / BYTES_PER_MS_MIN;
    // mutation: lease-leaves-early
    if (!this.reliance.isActive || silentMs < allowedMs) return false;
    connection.end(new Error(`${connection.name} has been silent for ${Math.round(silentMs)} ms, and a lease is held`));
    return true;
  }

  /**
   * Runs after pending input has been read, and drops a server that is still silent. If no request is outstanding, a
   * ping first gives it a chance to answer.
   */
  private checkSilence(): void {
    const { connection, timeoutMs } = this;
    const { contact } = connection;
    const nowMs = this.environment.nowMs();
    const silentMs = nowMs - contact.lastConfirmedMs;
    if (connection.ended || silentMs < (timeoutMs * 2) / 3) return;
    if (!contact.isAwaitingReply) this.ping();
    else if (nowMs - contact.unansweredSinceMs >= timeoutMs / 6)
      connection.end(new Error(`${connection.name} has been silent for ${Math.round(silentMs)} ms`));
  }

  private ping(): void {
    this.connection.request(Xid.ping, OpCode.ping, empty, undefined);
  }
}
