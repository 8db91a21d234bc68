/** A token bucket: limits requests per second, and saves up unused ones for at most one second. */
export class RateLimit {
  private perSecond: number;
  private tokens: number;
  private lastMs: number;

  constructor(perSecond: number, nowMs: number) {
    this.perSecond = perSecond;
    this.tokens = perSecond;
    this.lastMs = nowMs;
  }

  /** Sets a new rate. Saved tokens are kept, up to the new rate. */
  change(perSecond: number, nowMs: number): void {
    this.fill(nowMs);
    this.perSecond = perSecond;
    this.tokens = Math.min(this.tokens, perSecond);
  }

  /** Whether the limit allows another request. */
  take(nowMs: number): boolean {
    this.fill(nowMs);
    if (this.tokens < 1) return false;
    this.tokens--;
    return true;
  }

  private fill(nowMs: number): void {
    this.tokens = Math.min(this.perSecond, this.tokens + ((nowMs - this.lastMs) / 1000) * this.perSecond);
    this.lastMs = nowMs;
  }
}
