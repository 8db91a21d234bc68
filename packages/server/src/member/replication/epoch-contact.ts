/**
 * When this member last exchanged replication messages in an earlier epoch. A leader steps down an election timeout
 * after it has lost its quorum, so these times of a quorum show how long an earlier leader can have served.
 */
export class EpochContact {
  private epoch = 0;
  private lastMs: number;
  private earlierMs: number;

  /** @param startMs - An earlier process may have had contact until this one started. */
  constructor(startMs: number) {
    this.lastMs = startMs;
    this.earlierMs = startMs;
  }

  note(epoch: number, nowMs: number): void {
    if (epoch !== this.epoch) this.earlierMs = this.lastMs;
    this.epoch = epoch;
    this.lastMs = nowMs;
  }

  /** The last contact in any other epoch than this one. */
  outside(epoch: number): number {
    return epoch === this.epoch ? this.earlierMs : this.lastMs;
  }
}
