/**
 * Runs this server's compactions, when the engine finds one due or an operator asks. The leader leases the right to
 * compact to one server at a time, so that the other servers' disks stay fast.
 *
 * **Invariant**: no two servers compact at once. A server cancels its compaction when its lease or its leader is gone,
 * and tries again. There are two exceptions. A server that refuses writes for lack of disk space does not wait. Neither
 * does one whose leader does not support leases.
 */
import type { PeerMessage } from "@rookery/protocol/peer";
import type { MemberContext } from "../context.ts";
import type { Replication } from "../replication/replication.ts";
import { CompactionLease } from "./compaction-lease.ts";
import type { Role } from "./role.ts";

/**
 * Lease durations, in election timeouts. The holder counts from its request, and the leader from its answer, with a
 * margin for the holder to cancel. A deposed leader notices that within one timeout, and its followers within another.
 */
const TIMEOUTS = { holder: 5, leader: 6, newLeader: 3, unanswered: 15 };
const NO_SESSIONS = new Uint8Array();

/** Why the compaction failed, or undefined. */
type Outcome = string | undefined;

export class Compactions {
  private wanted: { readonly outcome: Promise<Outcome>; resolve(outcome: Outcome): void } | undefined;
  private running: AbortController | undefined;
  /** The role object (leader or forwarder) that the fields below belong to. */
  private term: object | undefined;
  private lease: CompactionLease | undefined;
  private leasedUntilMs = 0;
  private askingSinceMs: number | undefined;
  private hasAnswered = false;
  /**
   * The id of a request is the time when it was sent. Answers up to `staleUpToId` are to requests of an earlier lease.
   */
  private lastId = 0;
  private staleUpToId = 0;

  constructor(
    private readonly base: MemberContext,
    private readonly role: Role,
    private readonly replication: Replication,
  ) {}

  get isRunning(): boolean {
    return this.running !== undefined;
  }

  /** Resolves when a compaction has ended. Requests that come meanwhile share it. */
  request(): Promise<Outcome> {
    if (this.base.isEnding) return Promise.resolve(STOPPING);
    if (this.wanted === undefined) {
      let resolve: (outcome: Outcome) => void = () => {};
      const outcome = new Promise<Outcome>((settle) => {
        resolve = settle;
      });
      this.wanted = { outcome, resolve };
    }
    return this.wanted.outcome;
  }

  /** Called at each tick. */
  tick(): void {
    this.followTerm();
    if (this.wanted === undefined) return;
    this.ask();
    this.enforce();
  }

  onMessage(from: number, message: PeerMessage): void {
    if (message.type !== "touch" && message.type !== "compactionLease") return;
    this.followTerm();
    if (message.type === "compactionLease") {
      if (from === this.role.forwarding?.leader) this.answered(message.id, message.granted);
    } else if (message.endsCompaction) this.lease?.release(from);
    else if (message.wantsCompaction !== undefined && this.lease !== undefined) {
      const granted = this.lease.request(from, this.nowMs);
      this.replication.send(from, { type: "compactionLease", id: message.wantsCompaction, granted });
    }
  }

  stop(): void {
    this.running?.abort();
    this.wanted?.resolve(STOPPING);
    this.wanted = undefined;
  }

  private followTerm(): void {
    const { leading, forwarding } = this.role;
    if ((leading ?? forwarding) === this.term) return;
    this.term = leading ?? forwarding;
    // mutation: compaction-new-leader
    const heldUntilMs = this.nowMs + this.ms("newLeader");
    this.lease = leading && new CompactionLease(heldUntilMs, this.ms("leader"));
    this.hasAnswered = false;
    this.forgetLease();
  }

  private ask(): void {
    if (this.term === undefined) return;
    const { forwarding } = this.role;
    this.askingSinceMs ??= this.nowMs;
    const id = Math.max(this.lastId + 1, Math.floor(this.nowMs));
    this.lastId = id;
    if (forwarding === undefined) this.answered(id, this.lease?.request(this.base.sid, this.nowMs) === true);
    else this.replication.send(forwarding.leader, { type: "touch", sessions: NO_SESSIONS, wantsCompaction: id });
  }

  private answered(id: number, granted: boolean): void {
    // mutation: compaction-late-grant
    if (id <= this.staleUpToId) return;
    this.hasAnswered = true;
    this.leasedUntilMs = granted ? id + this.ms("holder") : 0;
    this.enforce();
  }

  private get mayCompact(): boolean {
    const { nowMs, base, askingSinceMs = nowMs } = this;
    if (base.options.ensemble === undefined || base.engine.space !== "ok") return true;
    return this.hasAnswered ? nowMs < this.leasedUntilMs : nowMs - askingSinceMs > this.ms("unanswered");
  }

  private enforce(): void {
    // mutation: compaction-cancelled
    if (!this.mayCompact) this.running?.abort();
    if (this.mayCompact && this.wanted !== undefined && this.running === undefined) void this.run();
  }

  private async run(): Promise<void> {
    const { engine, stats } = this.base;
    const running = new AbortController();
    this.running = running;
    const beganMs = this.nowMs;
    const compacting = engine.compact?.(running.signal) ?? Promise.resolve("this storage engine has no compaction");
    const outcome = await compacting.catch((error: Error) => error.message);
    this.running = undefined;
    if (outcome === undefined) stats.metrics.compaction_time.add(this.nowMs - beganMs);
    else if (running.signal.aborted) return;
    this.wanted?.resolve(outcome);
    this.wanted = undefined;
    this.release();
  }

  private release(): void {
    const leader = this.role.forwarding?.leader;
    this.forgetLease();
    this.lease?.release(this.base.sid);
    if (leader !== undefined && !this.base.isEnding)
      this.replication.send(leader, { type: "touch", sessions: NO_SESSIONS, endsCompaction: true });
  }

  private forgetLease(): void {
    this.leasedUntilMs = 0;
    this.askingSinceMs = undefined;
    this.staleUpToId = this.lastId;
  }

  private get nowMs(): number {
    return this.base.runtime.monotonicMs();
  }

  private ms(name: keyof typeof TIMEOUTS): number {
    return TIMEOUTS[name] * this.replication.timeouts.electionMs;
  }
}

const STOPPING = "the server is stopping";
