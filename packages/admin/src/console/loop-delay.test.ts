import { afterEach, expect, it, vi } from "vitest";
import { LoopDelay } from "./loop-delay.ts";

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

it("the event-loop monitor samples rarely when idle and often when busy, and misses no long pause", () => {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval", "Date"] });
  let pausedMs = 0;
  const now = vi.spyOn(performance, "now").mockImplementation(() => Date.now() + pausedMs);
  const totals = { active: 0, idle: 0 };
  const delay = new LoopDelay(() => ({ ...totals }));
  /** Returns the measured delay, and how often the timer ran. */
  const second = (activeMs: number, pauseMs: number) => {
    now.mockClear();
    pausedMs += pauseMs;
    vi.advanceTimersByTime(1000);
    const ticks = now.mock.calls.length;
    Object.assign(totals, { active: totals.active + activeMs, idle: totals.idle + 1000 - activeMs });
    return [delay.take(), ticks];
  };
  expect([second(1, 0), second(700, 700), second(100, 30), second(1, 0), second(1, 0)]).toEqual([
    [0, 4],
    [700, 4],
    [30, 100],
    [0, 100],
    [0, 4],
  ]);
  delay.stop();
});
