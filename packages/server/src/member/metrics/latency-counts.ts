/**
 * A latency histogram with {@link BUCKETS_PER_DOUBLING} buckets (steps) per power of two. The counts only increase, so
 * the difference of two copies gives the percentiles of the interval between them.
 *
 * Every request is counted here, so this avoids Node's native histogram, whose calls cost 0.1 µs each.
 */

const BUCKETS_PER_DOUBLING = 64;
/** Values up to twice {@link BUCKETS_PER_DOUBLING} have a step each. From 2³¹ µs on, all share the last one. */
const STEPS = 26 * BUCKETS_PER_DOUBLING;

export class LatencyCounts {
  private readonly counts: Float64Array;

  constructor(counts: Float64Array = new Float64Array(STEPS)) {
    this.counts = counts;
  }

  /** @param us - A whole number of microseconds. */
  add(us: number): void {
    const capped = us < 1 ? 1 : Math.min(us, 0x7fff_ffff);
    const doublings = 25 - Math.clz32(capped);
    const step = doublings > 0 ? doublings * BUCKETS_PER_DOUBLING + (capped >>> doublings) : capped;
    this.counts[step] = (this.counts[step] as number) + 1;
  }

  /** A copy of the current counts. */
  copy(): LatencyCounts {
    return new LatencyCounts(this.counts.slice());
  }

  /** The sum of these counts and others, as a new histogram. */
  with(others: LatencyCounts): LatencyCounts {
    return new LatencyCounts(this.counts.map((count, step) => count + (others.counts[step] as number)));
  }

  /** The latency in milliseconds at quantile `share` of the measurements since `before`; NaN if there were none. */
  since(before: LatencyCounts | undefined, share: number): number {
    let total = 0;
    for (let step = 0; step < STEPS; step++) total += this.change(before, step);
    let left = Math.max(1, Math.ceil(total * share));
    for (let step = 0; step < STEPS; step++) {
      left -= this.change(before, step);
      if (total > 0 && left <= 0) return highestOf(step) / 1000;
    }
    return Number.NaN;
  }

  /** After a reset, counts begin again at 0. */
  private change(before: LatencyCounts | undefined, step: number): number {
    const now = this.counts[step] as number;
    const then = before === undefined ? 0 : (before.counts[step] as number);
    return now < then ? now : now - then;
  }

  reset(): void {
    this.counts.fill(0);
  }
}

/** The highest value that is counted in a step. */
function highestOf(step: number): number {
  if (step < 2 * BUCKETS_PER_DOUBLING) return step;
  const doublings = Math.floor(step / BUCKETS_PER_DOUBLING) - 1;
  return (step - doublings * BUCKETS_PER_DOUBLING + 1) * 2 ** doublings - 1;
}
