/**
 * Knows since when requests wait. Several sockets may have data at the same time, and they are read one after the other. So a client's
 * request has waited since the first of these sockets was read, not since its own socket's turn. **Invariant**: this costs one look at the
 * clock per socket's turn, at its end.
 */

/** What the turn of a socket notes on its client. */
export interface Arriving {
  /** When the data that is read now could first have been read, in monotonic milliseconds. */
  arrivedMs: number;
  /** The round in which the socket was last read. */
  round: number;
}

/**
 * How long after the end of a turn the next one may begin, in milliseconds, and still belong to the same round. After a longer gap, its
 * data has not waited for the sockets before it.
 */
const GAP_MS = 0.2;

export class Arrivals {
  private round = 0;
  private begunMs = 0;
  private endedMs = Number.NEGATIVE_INFINITY;

  /**
   * Begins the turn of a client's socket. A client that comes a second time begins a new round, because every socket has then been read
   * once.
   */
  begin(client: Arriving, nowMs: number): void {
    if (client.round === this.round || nowMs - this.endedMs > GAP_MS) {
      this.round++;
      this.begunMs = nowMs;
    }
    client.round = this.round;
    client.arrivedMs = this.begunMs;
  }

  end(nowMs: number): void {
    this.endedMs = nowMs;
  }
}
