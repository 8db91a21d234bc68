/** What one group of clients may use on this server, and what it has used. */
import type { CLIENT_LIMITS } from "../../limits-document.ts";

export type GroupLimits = { readonly [Name in keyof typeof CLIENT_LIMITS]?: number };
export type Resource = "watches" | "ephemerals";
export type Rate = "requestsPerSecond" | "bytesPerSecond";

export interface ResourceHolder {
  /** Its current number of ephemerals, including creates in flight. */
  count(what: Resource): number;
}

export class Allowance<Member extends ResourceHolder> {
  readonly members = new Set<Member>();
  /** Until this time, members are known to wait for this allowance. A new request must not overtake them. */
  contendedUntilMs = 0;
  /**
   * Token buckets that hold one second's worth. The cost of a reply is known only afterwards, so they can be in debt.
   */
  private requests: number;
  private bytes: number;
  /** Upper bounds of the group's sums. Its members are recounted only when a bound reaches its limit. */
  private readonly upperBounds = { watches: 0, ephemerals: 0 };

  constructor(
    readonly target: string,
    readonly limits: GroupLimits,
    private filledMs: number,
  ) {
    this.requests = limits.requestsPerSecond ?? Number.POSITIVE_INFINITY;
    this.bytes = limits.bytesPerSecond ?? Number.POSITIVE_INFINITY;
  }

  add(member: Member): void {
    this.members.add(member);
    this.note("watches", member.count("watches"));
    this.note("ephemerals", member.count("ephemerals"));
  }

  /** The rate that allows no request now, if there is one. */
  exhausted(nowMs: number): Rate | undefined {
    const { requestsPerSecond: requests, bytesPerSecond: bytes } = this.limits;
    const seconds = (nowMs - this.filledMs) / 1000;
    this.filledMs = nowMs;
    if (requests !== undefined) this.requests = Math.min(requests, this.requests + seconds * requests);
    if (bytes !== undefined) this.bytes = Math.min(bytes, this.bytes + seconds * bytes);
    return this.requests < 1 ? "requestsPerSecond" : this.bytes <= 0 ? "bytesPerSecond" : undefined;
  }

  /** Whether it has no members and no debt, so that it can be forgotten. */
  isUnused(nowMs: number): boolean {
    if (this.members.size > 0) return false;
    this.exhausted(nowMs);
    return this.requests >= (this.limits.requestsPerSecond ?? 0) && this.bytes >= (this.limits.bytesPerSecond ?? 0);
  }

  charge(requests: number, bytes: number): void {
    this.requests -= requests;
    this.bytes -= bytes;
  }

  hasCapacity(what: Resource, more: number): boolean {
    const limit = this.limits[what];
    if (limit === undefined || this.upperBounds[what] + more <= limit) return true;
    this.upperBounds[what] = 0;
    for (const member of this.members) this.upperBounds[what] += member.count(what);
    return this.upperBounds[what] + more <= limit;
  }

  /** Must be called whenever a member adds watches or ephemerals. */
  note(what: Resource, more: number): void {
    this.upperBounds[what] += more;
  }
}
