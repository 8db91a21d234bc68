/** Deletes empty containers and expired TTL znodes. Only the leader does that. */
import { OpCode } from "@rookery/protocol/client";
import { KIND } from "@rookery/tree";
import type { Timer } from "../../runtime-interfaces.ts";
import type { MemberContext } from "../context.ts";
import type { Replication } from "../replication/replication.ts";
import type { Proposer } from "./proposer.ts";
import type { LeaderTasks } from "./work.ts";

/**
 * How many znodes are proposed for deletion at a time, and the pause between, in milliseconds. The pauses let clients'
 * writes go first.
 */
const DELETES_PER_BATCH = 100;
const COLLECT_PAUSE_MS = 100;

export class ContainerCleanup {
  private timer: Timer | undefined;
  /** Runs while paths are left to delete. */
  private pause: Timer | undefined;
  private collecting: string[] = [];
  /** How many deletions wait in the scheduler. */
  private collectsQueued = 0;

  constructor(
    private readonly base: MemberContext,
    private readonly replication: Replication,
    private readonly proposer: Proposer,
    private readonly tasks: LeaderTasks,
  ) {
    this.timer = base.runtime.every(base.options.containerCheckIntervalMs, () => this.collect());
  }

  stop(): void {
    this.pause?.stop();
    this.timer?.stop();
    this.timer = undefined;
  }

  /** Finds containers and TTL nodes that may be deleted. {@link collectSome} deletes them, a few at a time. */
  private collect(): void {
    const { options, tree, runtime, longWork } = this.base;
    // mutation: look-for-due
    if (this.collecting.length > 0 || this.base.engine.space === "none") return;
    const { containersPerMinuteMax, containerCheckIntervalMs, containerNeverUsedMs } = options;
    const limit = Math.max(1, Math.floor((containersPerMinuteMax * containerCheckIntervalMs) / 60_000));
    const steps = tree.collecting(runtime.wallMs(), containerNeverUsedMs, limit);
    const found = (paths: string[]) => {
      this.collecting = paths.reverse();
      this.collectSome();
    };
    const first = steps.next();
    if (first.done === true) found(first.value);
    else longWork.start("keep", steps, found, () => this.timer !== undefined);
  }

  private collectSome(): void {
    this.pause?.stop();
    if (this.collecting.length === 0) return;
    // mutation: collect-next-batch
    this.pause = this.base.runtime.after(COLLECT_PAUSE_MS, () => this.collectSome());
    if (this.base.engine.space === "none") return;
    this.base.turn.begin();
    for (; this.collectsQueued < DELETES_PER_BATCH; this.collectsQueued++) {
      const path = this.collecting.pop();
      if (path === undefined) break;
      this.tasks.push(() => this.collectOne(path));
    }
    this.tasks.resume();
    this.base.turn.end();
  }

  private collectOne(path: string): void {
    this.collectsQueued--;
    const transaction = this.proposer.preparer.prepareCollect(
      path,
      this.replication.nextIndex,
      this.base.runtime.wallMs(),
    );
    if (transaction === undefined) return;
    if (this.base.tree.find(path)?.kind === KIND.ttl) this.base.stats.metrics.ttl_node_deleted_count++;
    this.proposer.proposeInternal(transaction, OpCode.deleteContainer);
  }
}
