import { describe, expect, it } from "vitest";
import { SessionClock, type Timed } from "./expiry-queue.ts";

const TICK_MS = 100;
const CHECK_MS = 10;

function session(heardMs: number): Timed {
  return { timeoutMs: 1000, heardMs, dueMs: 0 };
}

/** Calls `step` as often as the clock's owner does. */
function every(fromMs: number, toMs: number, step: (nowMs: number) => void): void {
  for (let nowMs = fromMs + CHECK_MS; nowMs <= toMs; nowMs += CHECK_MS) step(nowMs);
}

describe("the session clock", () => {
  it("the session clock ends a session that was silent for its timeout, although expiry was suspended for longer", () => {
    const clock = new SessionClock(TICK_MS, CHECK_MS, 0);
    const silent = session(0);
    const alive = session(14_900);
    clock.add(silent);
    clock.add(alive);
    every(0, 15_000, (nowMs) => clock.advance(nowMs));
    expect(clock.expire(15_010)).toEqual([silent]);
    expect(alive.heardMs).toBe(14_900);
  });

  it("the session clock extends sessions by a pause of the server, during which no client could be heard", () => {
    const clock = new SessionClock(TICK_MS, CHECK_MS, 0);
    const paused = session(0);
    clock.add(paused);
    expect(clock.expire(15_000)).toEqual([]);
    const expired: Timed[] = [];
    every(15_000, 16_200, (nowMs) => expired.push(...clock.expire(nowMs)));
    expect(expired).toEqual([paused]);
  });

  // kills mutation: pause-credit
  it("a session that was heard after a pause gets its timeout from then, and no more", () => {
    const clock = new SessionClock(TICK_MS, CHECK_MS, 0);
    const heard = session(0);
    clock.add(heard);
    heard.heardMs = 14_995;
    clock.expire(15_000);
    expect(heard.heardMs).toBe(15_000);
  });
});
