/**
 * Estimates when requests arrived. Several sockets may be readable at once, and are read one after the other. So a
 * request has waited since the first of these sockets was read, not since its own was.
 * **Invariant**: this costs one clock reading per socket, at the end of its turn.
 */

/** What {@link Arrivals} needs of an inbox. */
export interface ArrivalState {
  /** The round in which the socket was last read. */
  readonly round: number;
  /** @param arrivedMs - When the data that is read now could first have been read, in monotonic milliseconds. */
  beginRead(round: number, arrivedMs: number): void;
}

/**
 * How long after the end of a turn the next one may begin, in milliseconds, and still belong to the same round. After a
 * longer gap, its data has not waited for the sockets before it.
 */
const GAP_MS = 0.2;

export class Arrivals {
  private round = 0;
  private begunMs = 0;
  private endedMs = Number.NEGATIVE_INFINITY;

  /**
   * Begins the turn of a client's socket. A client that comes a second time begins a new round, because every socket
   * has then been read once.
   */
  begin(client: ArrivalState, nowMs: number): void {
    if (client.round === this.round || nowMs - this.endedMs > GAP_MS) {
      this.round++;
      this.begunMs = nowMs;
    }
    client.beginRead(this.round, this.begunMs);
  }

  end(nowMs: number): void {
    this.endedMs = nowMs;
  }
}
