/**
 * Paces the CPU work of TLS handshakes. Each takes milliseconds of the only thread, and a storm of them must not keep
 * peers, timers and connected clients waiting. Any number may be under way: waiting for the network costs nothing.
 *
 * A handshake has two expensive steps. The answer to the client's hello starts from a queue, in time slices. The check
 * of the client's reply runs when that reply is read. Replies come at the pace of the answers, unless the network
 * delivers them in a bunch. Then reading stops, and resumes a few connections at a time.
 */
import type { Runtime } from "../runtime-interfaces.ts";

/**
 * A time slice's length relative to the rest of the event-loop iteration. That rest includes the checks of replies and
 * the requests of the new clients, which take longer than the answers. So with a larger share, a storm
 * would lengthen its own slices.
 */
const SLICE_SHARE = 0.25;
const SLICE_MS = { least: 1, most: 10 };
/**
 * Once the oldest hello has waited this long, the newest goes first. In the order of arrival, each client would be
 * answered just before it gives up, and no handshake would complete.
 */
const NEWEST_FIRST_MS = 1000;
/** How many connections may read again per iteration after a bunch of replies. */
const RESUMED_PER_SLICE = 8;

export interface Handshake {
  /** Answers the hello. Resolves when the CPU work is done, within this event-loop iteration. */
  start(): Promise<void>;
  setReading(isReading: boolean): void;
}

export class HandshakePacer {
  /** Since when each hello waits. The lists below may also have handshakes that were removed. */
  private readonly waitingSince = new Map<Handshake, number>();
  /** A hello waits for one poll of the sockets, which shows whether its client has left already. */
  private arrived: Handshake[] = [];
  private readonly queue: Handshake[] = [];
  private readonly reading = new Set<Handshake>();
  private readonly paused = new Set<Handshake>();
  private isScheduled = false;
  private sliceEndedMs = 0;
  /** When the first reply of this iteration had been checked. */
  private repliesSinceMs: number | undefined = undefined;

  private readonly runtime: Pick<Runtime, "monotonicMs" | "defer">;

  constructor(runtime: Pick<Runtime, "monotonicMs" | "defer">) {
    this.runtime = runtime;
  }

  /** The client's hello has come. */
  add(handshake: Handshake): void {
    this.waitingSince.set(handshake, this.runtime.monotonicMs());
    this.arrived.push(handshake);
    this.schedule();
  }

  /** The handshake needs no more work. */
  remove(handshake: Handshake): void {
    this.waitingSince.delete(handshake);
    this.reading.delete(handshake);
    this.paused.delete(handshake);
  }

  /** The client's reply has been checked, with any result. */
  completed(handshake: Handshake): void {
    if (this.paused.has(handshake)) handshake.setReading(true);
    this.remove(handshake);
    const nowMs = this.runtime.monotonicMs();
    this.repliesSinceMs ??= nowMs;
    this.schedule();
    // mutation: pause-handshakes
    if (nowMs - this.repliesSinceMs < SLICE_MS.most) return;
    for (const other of this.reading) {
      other.setReading(false);
      this.paused.add(other);
    }
    this.reading.clear();
  }

  private schedule(): void {
    if (this.isScheduled) return;
    this.isScheduled = true;
    this.sliceEndedMs = this.runtime.monotonicMs();
    this.runtime.defer(() => void this.slice());
  }

  private async slice(): Promise<void> {
    const { runtime } = this;
    const startedMs = runtime.monotonicMs();
    const shareMs = Math.min(SLICE_MS.most, Math.max(SLICE_MS.least, SLICE_SHARE * (startedMs - this.sliceEndedMs)));
    // Handshakes that are half done go first, so only one more starts.
    const sliceMs = this.paused.size > 0 ? 0 : shareMs;
    this.repliesSinceMs = undefined;
    this.resumeSome();
    for (let next = this.next(); next !== undefined; next = this.next()) {
      this.reading.add(next);
      await next.start();
      // mutation: handshake-slice
      if (runtime.monotonicMs() - startedMs >= sliceMs) break;
    }
    for (const handshake of this.arrived) this.queue.push(handshake);
    this.arrived = [];
    this.isScheduled = false;
    if (this.queue.length + this.paused.size > 0) this.schedule();
  }

  private resumeSome(): void {
    let left = RESUMED_PER_SLICE;
    for (const handshake of this.paused) {
      this.paused.delete(handshake);
      this.reading.add(handshake);
      handshake.setReading(true);
      if (--left === 0) return;
    }
  }

  private next(): Handshake | undefined {
    const { queue, waitingSince } = this;
    while (queue.length > 0) {
      const sinceMs = waitingSince.get(queue[0] as Handshake);
      const isLate = sinceMs !== undefined && this.runtime.monotonicMs() - sinceMs >= NEWEST_FIRST_MS;
      // mutation: newest-handshake-first
      const next = (isLate ? queue.pop() : queue.shift()) as Handshake;
      if (waitingSince.delete(next)) return next;
    }
    return undefined;
  }
}
