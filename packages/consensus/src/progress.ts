/** What a leader knows about one learner, and how far it has sent ahead (§4.5, B3). */
import type { Limits } from "./types.ts";

interface Sent {
  readonly to: number;
  readonly bytes: number;
}

export class Progress {
  readonly sid: number;
  /** The learner's disk has a vote in some configuration in force, and may hold entries that are not committed. */
  voter: boolean;
  /** The same for each configuration in force. */
  votes: readonly boolean[] = [];
  /** The identity of the learner's disk, if it does not know for certain that it has a vote. */
  guest: number | undefined;
  /** The identity of the learner's disk. Undefined if its version knows no change of the members. */
  disk: number | undefined;
  /** The learner's operator has vouched for its disk, which was empty. */
  isVouched = false;
  /** Answers to messages that were sent earlier come from another disk of that server. In milliseconds on the leader's clock. */
  since = Number.NEGATIVE_INFINITY;
  /** The learner has acknowledged the epoch over its present connection. */
  active = true;
  /** The leader does not speak to the learner, which has been silent for an election timeout although its connection is up. */
  silent = false;
  /** The connection has broken since the learner was last active. Everything on its way then is lost. */
  broken = false;
  /** Up to this index, the learner's log is durable and the same as the leader's. */
  match: number;
  next: number;
  /** The learner reports that its disk takes writes in time and that its state keeps up. */
  fit = true;
  full = false;
  /** The last index that the learner has applied, for reports. */
  applied = 0;
  /** Entries alone cannot bring this log in line. The learner waits for a snapshot, or one is on its way. */
  needsSnapshot: boolean;
  sendingSnapshot = false;
  /** Index of a snapshot that was sent and that the learner has not confirmed. 0 for none. */
  installing = 0;
  /** When the last snapshot to this learner ended. The next one waits a while. */
  snapshotAt = Number.NEGATIVE_INFINITY;
  /** Id of the log read that is under way for this learner. */
  reading: number | undefined;
  /** When the newest message that the learner has answered was sent, in milliseconds on the leader's clock. */
  ackAt: number;
  readSeq = 0;
  /** When `match` last rose, or when something was last sent after everything had been acknowledged. */
  movedAt: number;
  sentCommit = 0;
  rejectAt = Number.NEGATIVE_INFINITY;
  private readonly sent: Sent[] = [];
  private inFlightBytes = 0;

  constructor(sid: number, voter: boolean, match: number | undefined, now: number) {
    this.sid = sid;
    this.voter = voter;
    this.match = match ?? 0;
    this.next = this.match + 1;
    this.needsSnapshot = match === undefined;
    this.ackAt = now;
    this.movedAt = now;
  }

  hasRoom(limits: Limits): boolean {
    return this.inFlightBytes < limits.windowBytes && this.next - this.match <= limits.windowEntries;
  }

  /** Notes that entries up to `to` are on their way. */
  sending(to: number, bytes: number, now: number): void {
    if (this.sent.length === 0) this.movedAt = now;
    this.sent.push({ to, bytes });
    this.inFlightBytes += bytes;
    this.next = to + 1;
  }

  acknowledged(durable: number, now: number): void {
    if (durable <= this.match) return;
    this.match = durable;
    this.movedAt = now;
    if (this.next <= durable) this.next = durable + 1;
    while (this.sent.length > 0 && (this.sent[0] as Sent).to <= durable)
      this.inFlightBytes -= (this.sent.shift() as Sent).bytes;
  }

  /** Goes back to sending from behind `index`, or from behind `match` if that is higher. */
  rewind(now: number, index = 0): void {
    this.next = Math.max(this.match, index) + 1;
    this.sent.length = 0;
    this.inFlightBytes = 0;
    this.movedAt = now;
  }

  get outstanding(): boolean {
    return this.next > this.match + 1;
  }
}
