/**
 * Bounds the rate of informational log lines. Each code has its own allowance, so that a flood of one event, such as
 * thousands of expired sessions, hides no other. Warnings are bounded where they arise.
 */
import type { Clock } from "./log-writer.ts";

const WINDOW_MS = 60_000;
const LINES_PER_WINDOW = 30;
/** There is one line for each such setting, and only at the start. */
const UNBOUNDED = new Set(["SETTING_IGNORED"]);

export class LogRate {
  /** How many lines each code has had in its current window. Codes are literals, so the map is small. */
  private readonly counts = new Map<string, number>();

  /** @param report - Is called at the end of a window in which lines were suppressed. */
  constructor(
    private readonly clock: Pick<Clock, "after">,
    private readonly report: (code: string, suppressed: number) => void,
  ) {}

  admits(code: string): boolean {
    if (UNBOUNDED.has(code)) return true;
    const count = (this.counts.get(code) ?? 0) + 1;
    this.counts.set(code, count);
    if (count === 1) this.clock.after(WINDOW_MS, () => this.endWindow(code));
    return count <= LINES_PER_WINDOW;
  }

  /** Reports what the open windows have suppressed. Must be called before the process exits. */
  flush(): void {
    for (const code of Array.from(this.counts.keys())) this.endWindow(code);
  }

  private endWindow(code: string): void {
    const suppressed = (this.counts.get(code) ?? 0) - LINES_PER_WINDOW;
    this.counts.delete(code);
    if (suppressed > 0) this.report(code, suppressed);
  }
}
