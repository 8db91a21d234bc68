import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { ReadStalls } from "./read-stalls.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

interface Read {
  readonly ms: number;
  readonly faults?: number;
  readonly cpuMs?: number;
  /** What happens between the last read and this one. */
  readonly pauseMs?: number;
  readonly otherFaults?: number;
}

function machine() {
  const usage = { majorFaults: 0, blocksRead: 0, cpuMs: 0 };
  const sample = vi.fn(() => ({ ...usage }));
  const stalls = new ReadStalls({ nowMs: () => Date.now(), usage: sample });
  const read = (count: number, { ms, faults = 0, cpuMs = 0, pauseMs = 0, otherFaults = 0 }: Read) => {
    for (let left = count; left > 0; left--) {
      usage.majorFaults += otherFaults;
      vi.advanceTimersByTime(pauseMs);
      const beganMs = stalls.isWatching ? stalls.begin() : -1;
      vi.advanceTimersByTime(ms);
      usage.majorFaults += faults;
      usage.cpuMs += cpuMs;
      if (beganMs >= 0) stalls.end(beganMs);
    }
  };
  return { usage, sample, stalls, read };
}

describe("a state turns cold", () => {
  it.each([
    ["after three slow page faults", 3, { ms: 8, faults: 1 }, true],
    ["after three that take seconds each", 3, { ms: 2000, faults: 1 }, true],
    ["after many quick ones that took long together", 3, { ms: 50, faults: 500 }, true],
    ["not after two slow ones", 2, { ms: 8, faults: 1 }, false],
    ["not after slow ones that are rare", 20, { ms: 8, faults: 1, pauseMs: 1500 }, false],
    ["not after a few quick ones per read", 20, { ms: 4, faults: 40 }, false],
    ["not after pauses without a page fault", 20, { ms: 100 }, false],
    ["not after pauses with page faults between them", 20, { ms: 100, pauseMs: 5, otherFaults: 1 }, false],
    ["not after reads that ran, or waited for a CPU", 20, { ms: 30, faults: 1, cpuMs: 29 }, false],
  ])("%s", (_, count, one, isCold) => {
    const { stalls, read } = machine();
    read(count, one);
    expect(stalls.isCold).toBe(isCold);
  });

  it("a state turns cold soon after its pages were evicted, however long it was warm", () => {
    const { stalls, read } = machine();
    read(1000, { ms: 0, pauseMs: 7 });
    read(13, { ms: 10, faults: 1 });
    expect(stalls.isCold).toBe(true);
  });
});

it("a state stays cold until the disk has not been read for five seconds", () => {
  const { usage, stalls, read } = machine();
  read(3, { ms: 8, faults: 1 });
  usage.blocksRead += 8;
  vi.advanceTimersByTime(5000);
  expect(stalls.isCold).toBe(true);
  vi.advanceTimersByTime(5000);
  expect(stalls.isCold).toBe(false);
  read(3, { ms: 8, faults: 1 });
  expect(stalls.isCold).toBe(true);
});

describe("while something keeps reading the disk", () => {
  function secondsUntilWarm({ usage, stalls }: ReturnType<typeof machine>): number {
    let seconds = 0;
    for (; stalls.isCold && seconds < 1000; seconds++) {
      usage.blocksRead += 8;
      vi.advanceTimersByTime(1000);
    }
    return seconds;
  }

  // kills mutation: probe-cold-disk
  it("a disk that was slow briefly keeps the state cold for ten seconds", () => {
    const host = machine();
    for (let round = 0; round < 3; round++) {
      host.read(3, { ms: 8, faults: 1 });
      expect(secondsUntilWarm(host)).toBe(10);
      host.read(200, { ms: 0, faults: 1, pauseMs: 10 });
      expect(host.stalls.isCold).toBe(false);
    }
  });

  it("a disk that stays slow stalls one read at growing intervals", () => {
    const host = machine();
    host.read(2, { ms: 8, faults: 1 });
    const intervals = Array.from({ length: 6 }, () => {
      host.read(5, { ms: 0 });
      host.read(1, { ms: 8, faults: 1 });
      return secondsUntilWarm(host);
    });
    expect(intervals).toEqual([10, 20, 40, 80, 80, 80]);
  });
});

it("a warm state looks at ten reads a second", () => {
  const { sample, read } = machine();
  sample.mockClear();
  read(1000, { ms: 0, pauseMs: 1 });
  expect(sample).toHaveBeenCalledTimes(10);
});

describe("with stalls of 8 ms among quick reads", () => {
  // kills mutation: rare-stalls-allowed
  it.each([
    ["one in 500 misses, five times a second: the state stays warm", 500, 200, false],
    ["one in ten misses: it turns cold", 10, 200, true],
    ["the stalls take a fifth of the time: it turns cold", 500, 32, true],
  ])("%s", (_, reads, pauseMs, isCold) => {
    const { stalls, read } = machine();
    for (let count = 0; count < 20; count++) {
      stalls.reads += reads;
      read(1, { ms: 8, faults: 1, pauseMs });
    }
    expect(stalls.isCold).toBe(isCold);
  });

  it.each([
    [20, false],
    [2000, true],
  ])("a cold state with %i misses in 10,000 reads is still cold: %s", (misses, isCold) => {
    const { stalls, read, usage } = machine();
    read(3, { ms: 8, faults: 1 });
    stalls.reads += 10_000;
    usage.blocksRead += 8 * misses;
    vi.advanceTimersByTime(5000);
    expect(stalls.isCold).toBe(isCold);
  });
});
