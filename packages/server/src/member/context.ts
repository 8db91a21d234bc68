/**
 * The context that all parts of a member share: the settings, the ports, the tree, the counters and the time. It
 * depends on none of the parts.
 */
import type { StorageEngine } from "@rookery/storage";
import { type AuthConfig, Tree, type Watcher } from "@rookery/tree";
import type { PeerNetwork } from "../ensemble/peer-network-interface.ts";
import type { Logger } from "../logger.ts";
import { DEFAULT_OPTIONS, type ServerOptions } from "../options.ts";
import { Refusals } from "../rejection-log.ts";
import type { Runtime } from "../runtime-interfaces.ts";
import { aclSchemes } from "../sasl/acl-schemes.ts";
import { ColdShare } from "./metrics/cold-share.ts";
import { Insight } from "./metrics/load-statistics.ts";
import { Stats } from "./metrics/stats.ts";
import { type Bounds, DEFAULT_BOUNDS } from "./scheduling/bounds.ts";
import { LongWork } from "./scheduling/long-work.ts";
import { Turn } from "./scheduling/time-slicing.ts";

export interface ContextPorts {
  readonly engine: StorageEngine;
  readonly runtime: Runtime;
  readonly logger: Logger;
  /** Undefined for a standalone server. */
  readonly peers?: PeerNetwork;
  /** Overrides of the member's default bounds. */
  readonly bounds?: Partial<Bounds>;
}

export class MemberContext {
  readonly sid: number;
  readonly options: ServerOptions & Pick<AuthConfig, "schemes">;
  readonly bounds: Bounds;
  readonly engine: StorageEngine;
  readonly runtime: Runtime;
  readonly logger: Logger;
  readonly peers: PeerNetwork | undefined;
  readonly refusals: Refusals;
  readonly stats = new Stats();
  readonly insight = new Insight();
  /** How many prefetches are under way, and how many parts of prefetches the store has ever finished. */
  readonly prefetching = { pending: 0, parts: 0 };
  readonly coldShare = new ColdShare();
  readonly turn: Turn;
  readonly longWork: LongWork;
  /** When the member started, by the wall clock. */
  readonly startedMs: number;
  /** The interval of the member's periodic checks, in milliseconds. */
  readonly checkMs: number;
  /** `syncLimit`, in milliseconds. */
  readonly syncMs: number;
  /** Installing a snapshot replaces the tree, so no part may keep a reference to it. */
  tree: Tree;
  /** An orderly stop has begun. No more requests are dispatched, and those that were are still answered. */
  /**
   * The disk began empty, and has never caught up, so it holds only the beginning of the history. State commits record
   * that for the next start.
   */
  isFilling = false;
  isDraining = false;
  isStopping = false;
  /**
   * What may change during a state commit: a share of the limits for uncommitted changes, and a number of znodes, which
   * bounds the replay after a crash. A fraction in a field of this class would make V8 recompile all code that reads
   * it.
   */
  readonly pacing = { share: 1, znodesMax: Number.POSITIVE_INFINITY };
  /** Why the member stopped by itself, if it did. */
  failure: Error | undefined = undefined;
  /** Stops the member's parts after a failure. Called once. */
  onFailure: (error: Error) => void = () => {};
  /** Closes the connection whose watches are evicted to free memory for a connection that has fewer. */
  onEviction: (watcher: Watcher, bytes: number) => void = () => {};

  constructor(options: ServerOptions, { engine, runtime, logger, peers, bounds }: ContextPorts) {
    this.sid = options.ensemble?.sid ?? engine.meta.sid;
    this.refusals = new Refusals(logger, runtime, this.stats.refusals);
    this.options = { ...options, schemes: aclSchemes(options, this.refusals) };
    this.bounds = { ...DEFAULT_BOUNDS, ...bounds };
    this.engine = engine;
    this.runtime = runtime;
    this.logger = logger;
    this.peers = peers;
    this.turn = new Turn(runtime);
    this.longWork = new LongWork(
      this.turn,
      (error) => this.fail(error),
      () => this.tree.isHeld,
    );
    this.startedMs = runtime.wallMs();
    this.checkMs = Math.max(5, Math.min(250, options.tickTimeMs / 8));
    this.syncMs = (options.ensemble?.syncLimit ?? 5) * options.tickTimeMs;
    this.tree = this.openTree();
  }

  openTree(): Tree {
    const { options } = this;
    const { cacheBytesMax } = options;
    const watches = {
      // An operator can change it at run time.
      get bytesMax() {
        return options.watchBytesMax ?? DEFAULT_OPTIONS.watchBytesMax;
      },
      perWatcherMax: Number.POSITIVE_INFINITY,
      evict: (watcher: Watcher, bytes: number) => this.onEviction(watcher, bytes),
    };
    const clock = () => this.runtime.monotonicMs();
    const { step, replyCacheBytesMax, cacheHeapBytesMax } = this.bounds;
    return new Tree(this.engine.state, { cacheBytesMax, cacheHeapBytesMax, replyCacheBytesMax, step, watches, clock });
  }

  /** Whether the member has failed or is stopping. */
  get isEnding(): boolean {
    return this.isStopping || this.failure !== undefined;
  }

  /**
   * How many changed znodes may wait for a state commit. The engine may lower that, as on a disk that is nearly full.
   */
  get dirtyMax(): number {
    return Math.min(this.bounds.dirtyMax, this.engine.commitRowsMax ?? Number.POSITIVE_INFINITY);
  }

  /** Whether uncommitted changes exceed their limit, so that applying must wait for a state commit. */
  get isOverfull(): boolean {
    if (!this.isOverLimits(this.pacing.share) && this.tree.dirtyCount <= this.pacing.znodesMax) return false;
    // Only a commit ends this. With nothing to commit there must be no backpressure, since nothing would
    // release it.
    return this.tree.applied.index !== this.engine.state.applied.index;
  }

  isOverLimits(share: number): boolean {
    const { dirtyCount, dirtyBytes } = this.tree;
    return dirtyCount > Math.ceil(share * this.dirtyMax) || dirtyBytes > share * this.bounds.dirtyBytesMax;
  }

  fail(error: Error): void {
    if (this.failure !== undefined) return;
    this.failure = error;
    this.onFailure(error);
  }
}
