/**
 * How much may wait in a member before it applies back-pressure. A simulator makes these bounds small.
 */
export interface Bounds {
  /** How many requests of one client, and how many bytes of them, may wait behind its writes, and in its inbox. */
  readonly waitingMax: number;
  readonly heldBytesMax: number;
  /** How many bytes of such requests all clients together may have behind writes, and in inboxes. */
  readonly allHeldBytesMax: number;
  /**
   * How many bytes of requests may wait until the leader gives them a log index. Above that, a follower sends the
   * leader no more. Above half of it, clients with requests on their way are not read, so that the others' requests
   * still get through.
   */
  readonly forwardedBytesMax: number;
  /** How many messages of followers wait for a leader that is not ready. Above that, the followers resynchronise. */
  readonly earlyMax: number;
  /**
   * How many proposed bytes may be uncommitted. Above that, the leader's own clients with requests on their way are not
   * read.
   */
  readonly uncommittedBytesMax: number;
  /**
   * How many requests, on top of `globalOutstandingLimit`, may be proposed and not applied, and how many bytes may be
   * uncommitted. Above either, the leader decides no more. While `undecidedMax` writes wait for a log index, no client
   * counts as light.
   */
  readonly undecidedMax: number;
  readonly undecidedBytesMax: number;
  /**
   * The cost (`roles/work.ts`) that one session, and all together, may have proposed and not applied. Above that, their
   * next requests wait in the leader's scheduler, where others can overtake them. In the log they cannot.
   */
  readonly sessionCostMax: number;
  readonly allCostMax: number;
  /** How many queued and forwarded requests the leader decides in one turn. It decides fewer if they take long. */
  readonly decidedMax: number;
  /**
   * How many znodes may have changed since the last state commit. At `dirtyCommit` a commit starts. Above `dirtyMax`
   * nothing is applied until the next commit begins.
   */
  readonly dirtyCommit: number;
  readonly dirtyMax: number;
  /** The same two bounds in bytes. */
  readonly dirtyBytesCommit: number;
  readonly dirtyBytesMax: number;
  /** How many znodes long work changes or reads between two looks at the clock. */
  readonly step: number;
  /** How many bytes of rows a chunk of a snapshot has. */
  readonly snapshotChunkBytes: number;
  /**
   * How long a receiver may request nothing, in milliseconds, before its transfer begins anew. So a receiver whose disk
   * was full fills it again no sooner.
   */
  readonly snapshotStalledMs: number;
  /**
   * A learner that lacks at most so many entries gets them from the log. So does one that lacks at most so many bytes
   * beyond a quarter of the state's size. Any other gets a snapshot.
   */
  readonly replayedEntries: number;
  readonly replayedExtraBytes: number;
  /** How often the leader checks whether the receiver of a snapshot gains on the log, in milliseconds. */
  readonly catchUpCheckMs: number;
  /** How many bytes of encoded child lists are kept for their next reader. */
  readonly replyCacheBytesMax: number;
  /** How much of the znode cache may be on the heap. The default holds about 100,000 znodes. */
  readonly cacheHeapBytesMax: number;
}

export const DEFAULT_BOUNDS: Bounds = {
  waitingMax: 1024,
  heldBytesMax: 2 << 20,
  allHeldBytesMax: 256 << 20,
  forwardedBytesMax: 8 << 20,
  earlyMax: 65_536,
  uncommittedBytesMax: 48 << 20,
  undecidedMax: 3000,
  undecidedBytesMax: 60 << 20,
  sessionCostMax: 2048,
  allCostMax: 2048,
  decidedMax: 4096,
  dirtyCommit: 32_768,
  dirtyMax: 65_536,
  dirtyBytesCommit: 64 << 20,
  dirtyBytesMax: 256 << 20,
  step: 1000,
  snapshotChunkBytes: 256 << 10,
  snapshotStalledMs: 30_000,
  replayedEntries: 100_000,
  replayedExtraBytes: 64 << 20,
  catchUpCheckMs: 10_000,
  replyCacheBytesMax: 32 << 20,
  cacheHeapBytesMax: 48 << 20,
};
