/** What a leader knows about one learner, and how far it has sent ahead (§4.5, B3). */
import type { Limits } from "./types.ts";

interface Sent {
  readonly to: number;
  readonly bytes: number;
}

/** Whether the leader sends to a learner. An acknowledgement in the open epoch leads from each state to `heard`. */
export type LearnerLink =
  /** The learner has acknowledged the epoch over its present connection. The leader sends to it only in this state. */
  | "heard"
  /** The connection is up, but the learner has not answered for an election timeout. Nothing that was sent is lost. */
  | "silent"
  /** The connection has broken, and all that was in flight is lost. */
  | "broken"
  /** The learner fell silent, and then the connection broke. The learner may not have noticed that. */
  | "silentAndBroken"
  /** The leader has opened another epoch. This progress is of the one before, and is about to be replaced. */
  | "outdated";

/** How a learner's log is being synchronised. */
export type LearnerFlow =
  /** Entries go out from `next` on, as far as the window allows. */
  | { readonly state: "entries" }
  /** The entries from `next` on are not in memory. The log read `id` fetches them, and no second one begins. */
  | { readonly state: "reading"; readonly id: number }
  /** Entries alone cannot synchronise this log, so none are sent. The learner waits for a snapshot slot. */
  | { readonly state: "snapshotWanted" }
  /** A snapshot is in flight, and occupies one of the leader's snapshot slots. No entries are sent. */
  | { readonly state: "snapshotSending" }
  /**
   * The snapshot up to `index` was sent. Further entries match only once it is installed, so they wait for its
   * acknowledgement.
   */
  | { readonly state: "installing"; readonly index: number };

export const ENTRIES: LearnerFlow = { state: "entries" };
export const SNAPSHOT_WANTED: LearnerFlow = { state: "snapshotWanted" };

export class Progress {
  readonly sid: number;
  /** The learner's disk has a vote in some configuration in force, and may hold entries that are not committed. */
  voter: boolean;
  /** The same for each configuration in force. */
  votes: readonly boolean[] = [];
  /** The identity of the learner's disk, if it does not know for certain that it has a vote. */
  guest: number | undefined;
  /** The identity of the learner's disk. Undefined if its version does not support reconfiguration. */
  disk: number | undefined;
  /** The learner's operator has vouched for its disk, which was empty. */
  isVouched = false;
  /**
   * Replies to messages sent before this time come from another disk of that server. In milliseconds on the leader's
   * clock.
   */
  since = Number.NEGATIVE_INFINITY;
  link: LearnerLink = "heard";
  flow: LearnerFlow;
  /** Up to this index, the learner's log is durable and the same as the leader's. */
  match: number;
  next: number;
  /** The learner reports that its disk takes writes in time and that its state keeps up. */
  isHealthy = true;
  full = false;
  /** The last index that the learner has applied, for reports. */
  applied = 0;
  /** When the last snapshot to this learner ended. The next one waits a while. */
  snapshotAt = Number.NEGATIVE_INFINITY;
  /** When the newest message that the learner has answered was sent, in milliseconds on the leader's clock. */
  ackAt: number;
  /** Like {@link ackAt}, which begins at the learner's admission. This is 0 until its first acknowledgement. */
  answeredAt = 0;
  /** See `Core.setReceivedUntil`. */
  receivedUntil = Number.POSITIVE_INFINITY;
  readSeq = 0;
  /** When `match` last rose, or when something was last sent after everything had been acknowledged. */
  movedAt: number;
  sentCommit = 0;
  /** This learner's disk and the leader's are a quorum of every configuration in force. */
  completesQuorum = false;
  /** The learner commits what it and the leader hold durably, and asks for the leader's durable index (B4). */
  commitsLocally = false;
  /** The leader's durable index, as it was last announced to this learner. */
  sentDurable = 0;
  rejectAt = Number.NEGATIVE_INFINITY;
  private readonly sent: Sent[] = [];
  private inFlightBytes = 0;

  constructor(sid: number, voter: boolean, match: number | undefined, now: number) {
    this.sid = sid;
    this.voter = voter;
    this.match = match ?? 0;
    this.next = this.match + 1;
    this.flow = match === undefined ? SNAPSHOT_WANTED : ENTRIES;
    this.ackAt = now;
    this.movedAt = now;
  }

  get active(): boolean {
    return this.link === "heard";
  }

  get silent(): boolean {
    return this.link === "silent" || this.link === "silentAndBroken";
  }

  get broken(): boolean {
    return this.link === "broken" || this.link === "silentAndBroken";
  }

  get needsSnapshot(): boolean {
    return this.flow.state === "snapshotWanted" || this.sendingSnapshot;
  }

  get sendingSnapshot(): boolean {
    return this.flow.state === "snapshotSending";
  }

  /** Index of a snapshot that was sent and that the learner has not confirmed. 0 for none. */
  get installing(): number {
    return this.flow.state === "installing" ? this.flow.index : 0;
  }

  /** Id of the log read that is under way for this learner. */
  get reading(): number | undefined {
    return this.flow.state === "reading" ? this.flow.id : undefined;
  }

  hasCapacity(limits: Limits): boolean {
    return this.inFlightBytes < limits.windowBytes && this.next - this.match <= limits.windowEntries;
  }

  /** Notes that entries up to `to` are in flight. */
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

  /** Resumes sending after `index`, or after `match` if that is higher. */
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
