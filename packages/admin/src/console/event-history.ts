/**
 * The leader periods and other events, as this server saw them. The newest are kept in memory. They come from one
 * sample of the member per second. If a period begins and ends between two samples, the next one's epoch shows that.
 */
import type { MemberSample } from "@rookery/server";
import type { LeaderPeriod, Mark, MarkKind } from "./api.ts";

export const LEADER_PERIODS_MAX = 200;
export const MARKS_MAX = 500;
/** A write that the disk has not made durable after this many milliseconds is worth a mark. */
const SLOW_FLUSH_MS = 1000;
/** Refusals within this many milliseconds share one mark. */
const REFUSALS_MS = 60_000;

export class History {
  readonly reigns: LeaderPeriod[] = [];
  readonly marks: Mark[] = [];
  /** When the history begins, by the wall clock; 0 before the first sample. */
  sinceMs = 0;
  /** The servers without a connection, and since when. */
  readonly lostSince = new Map<number, number>();
  private last: MemberSample | undefined;
  private refused: { readonly mark: Mark; readonly count: number } | undefined;

  /** @param self - The id of this server. */
  record(self: number, sample: MemberSample): void {
    const { last } = this;
    this.last = sample;
    if (last === undefined || last.startedMs !== sample.startedMs) this.begin(self, sample);
    else this.compare(self, last, sample);
    this.recordLeader(sample, last?.roleSinceMs === 0);
    this.links(sample, last !== undefined && last.startedMs === sample.startedMs);
  }

  private begin(self: number, { startedMs }: MemberSample): void {
    this.sinceMs ||= startedMs;
    this.lostSince.clear();
    this.refused = undefined;
    this.mark(startedMs, "start", self, `server ${self} started`);
  }

  private compare(self: number, last: MemberSample, sample: MemberSample): void {
    const { atMs } = sample;
    if (last.flushingMs < SLOW_FLUSH_MS && sample.flushingMs >= SLOW_FLUSH_MS)
      this.mark(
        atMs - sample.flushingMs,
        "slow disk",
        self,
        `the disk of server ${self} took more than a second for a write`,
      );
    if (last.unfit === undefined && sample.unfit !== undefined)
      this.mark(atMs, "unfit", self, `server ${self} is unhealthy: ${sample.unfit}`);
    if (last.unfit !== undefined && sample.unfit === undefined)
      this.mark(atMs, "fit", self, `server ${self} is healthy again`);
    const refused =
      Math.max(0, sample.connectionsRefused - last.connectionsRefused) +
      Math.max(0, sample.requestsRefused - last.requestsRefused);
    if (refused > 0) this.refusals(self, atMs, refused);
  }

  private refusals(self: number, atMs: number, more: number): void {
    const before = this.refused !== undefined && atMs - this.refused.mark.at < REFUSALS_MS ? this.refused : undefined;
    const count = (before?.count ?? 0) + more;
    const text = `server ${self} refused ${count === 1 ? "a connection or request" : `${count} connections or requests`}`;
    const mark: Mark = { at: before?.mark.at ?? atMs, kind: "refused", server: self, text };
    if (before !== undefined) this.marks[this.marks.lastIndexOf(before.mark)] = mark;
    else this.put(mark);
    this.refused = { mark, count };
  }

  /** @param wasJoining - At the last sample, this server may have known its leader, but not that one's epoch. */
  private recordLeader({ atMs, leader, epoch, roleSinceMs }: MemberSample, wasJoining: boolean): void {
    const current = this.reigns.at(-1);
    if (current?.leader === leader && (leader === 0 || current.epoch === epoch)) return;
    if (current?.leader === leader && wasJoining) {
      this.reigns[this.reigns.length - 1] = { ...current, epoch };
      return;
    }
    // The time at which this server took its role is known exactly. The loss of a leader is known only to the second.
    const from = Math.max(leader === 0 ? atMs : roleSinceMs || atMs, current?.from ?? 0);
    if (current !== undefined) this.reigns[this.reigns.length - 1] = { ...current, to: from };
    this.reigns.push({ leader, epoch, from, to: undefined });
    if (this.reigns.length > LEADER_PERIODS_MAX) this.reigns.shift();
    if (current === undefined) return;
    // The first leader that a server finds may have been elected long before.
    const isFirst = this.reigns.length === 2 && current.leader === 0;
    const text =
      leader === 0
        ? `server ${current.leader} is no longer the leader, and none is elected yet`
        : `server ${leader} ${isFirst ? "is found to be the leader" : "was elected"}`;
    this.mark(from, "election", leader === 0 ? current.leader : leader, text);
  }

  /** At the start no server is connected yet, which is not worth a mark. */
  private links({ atMs, missing }: MemberSample, tells: boolean): void {
    for (const sid of missing) {
      if (this.lostSince.has(sid)) continue;
      this.lostSince.set(sid, atMs);
      if (tells) this.mark(atMs, "lost", sid, `server ${sid} does not answer`);
    }
    for (const sid of Array.from(this.lostSince.keys())) {
      if (missing.includes(sid)) continue;
      this.lostSince.delete(sid);
      this.mark(atMs, "back", sid, `server ${sid} is connected`);
    }
  }

  private mark(at: number, kind: MarkKind, server: number, text: string): void {
    this.put({ at, kind, server, text });
  }

  private put(mark: Mark): void {
    this.marks.push(mark);
    if (this.marks.length > MARKS_MAX) this.marks.shift();
  }
}
