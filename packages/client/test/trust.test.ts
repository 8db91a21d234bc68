/**
 * A client never considers a session alive that the server may have expired. Locks, elections and all other mutual
 * exclusion depend on this.
 */
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { Client } from "../src/client.ts";
import { connectIn } from "../src/client.ts";
import type { SessionState } from "../src/types.ts";
import { World } from "./world.ts";

const TIMEOUT_MS = 3000;
/**
 * A client notices a suspend within this many milliseconds after the machine wakes, since its timers were suspended
 * too.
 */
const CHECK_MS = TIMEOUT_MS / 30;

type Fault = "sending" | "receiving" | "both" | "held" | "asleep" | "wall" | "move";

/** Runs a client that reads now and then, and finds the times at which it considers an expired session alive. */
async function run(faults: readonly (readonly [atMs: number, fault: Fault, ms: number])[], seed = 1) {
  const world = new World(TIMEOUT_MS, seed);
  const changes: { readonly state: SessionState; readonly atMs: number }[] = [];
  const wrong: string[] = [];
  let answers = 0;
  let seen = 0;
  let endMs = 0;
  const connecting = connectIn(world.environment, "server", { sessionTimeoutMs: TIMEOUT_MS });
  await world.run(50);
  const zk: Client = await connecting;
  zk.events.on("state", (state) => changes.push({ state, atMs: world.nowMs }));
  world.onTurn = () => {
    const endedMs = world.ended.get(zk.sessionId);
    const isTrusted = zk.state === "connected" && endedMs !== undefined && endedMs < world.nowMs;
    if (isTrusted && (answers > seen || world.nowMs > world.wokeMs + CHECK_MS + 1))
      wrong.push(`session ${zk.sessionId} ended at ${endedMs} and is trusted at ${world.nowMs}`);
    seen = answers;
  };
  // Some clients always wait for an answer, others are mostly silent.
  const pauseMs = seed % 2 === 0 ? 100 : TIMEOUT_MS;
  const read = () => {
    zk.sync().then(
      () => answers++,
      () => {},
    );
    world.environment.after(world.environment.random() * pauseMs, read);
  };
  read();
  for (const [atMs, fault, ms] of faults) {
    endMs = Math.max(endMs, atMs, atMs + ms);
    world.at(atMs, () => {
      if (fault === "held") world.hold(ms);
      else if (fault === "asleep") world.sleep(ms);
      else if (fault === "wall") world.setWallClock(ms);
      else if (fault === "move") zk.updateServers(`server-${atMs}`);
      if (fault === "sending" || fault === "both") world.toServer.stalledUntilMs = world.nowMs + ms;
      if (fault === "receiving" || fault === "both") world.toClient.stalledUntilMs = world.nowMs + ms;
    });
  }
  await world.run(endMs + 3 * TIMEOUT_MS);
  return { states: changes.map(({ state }) => state), changes, wrong, zk, answers };
}

describe("a session is not relied on any more when its server may have ended it", () => {
  it.each<[string, Parameters<typeof run>[0]]>([
    ["only the client's sending breaks while events still arrive", [[1000, "sending", 10_000]]],
    [
      "the network breaks while the process is held up",
      [
        [1000, "held", 2900],
        [1010, "both", 10_000],
      ],
    ],
    ["the process is held up for longer than the timeout", [[1000, "held", 4000]]],
    [
      "the machine slept, its connection is forgotten, and only its wall clock knows",
      [
        [1000, "asleep", 4000],
        [1000, "both", 9000],
      ],
    ],
    ["an answer from before the machine slept is read first when it wakes", [[1000, "asleep", 4000]]],
    [
      "bytes from before a long silence arrive late",
      [
        [1000, "receiving", 2950],
        [1000, "sending", 9000],
      ],
    ],
    [
      "it moves to a server that never answers",
      [
        [1000, "move", 0],
        [1045, "both", 10_000],
      ],
    ],
    [
      "its machine sleeps while it moves",
      [
        [1000, "move", 0],
        [1045, "asleep", 4000],
        [1045, "both", 9000],
      ],
    ],
  ])("a client stops relying on a session that may have expired, although %s", async (_, faults) => {
    const { states, wrong } = await run(faults, 2);
    expect(wrong).toEqual([]);
    expect(states[0]).toBe("suspended");
    expect(states.at(-1)).toBe("connected");
  });

  it("a client never relies on an expired session under random faults, and recovers afterwards", async () => {
    // A suspend is undetectable if the wall clock is set back by its length meanwhile, so here the clock is only set
    // forward.
    const fault = fc.tuple(
      fc.integer({ min: 50, max: 5000 }),
      fc.constantFrom<Fault[]>("sending", "receiving", "both", "held", "asleep", "wall", "move"),
      fc.integer({ min: 10, max: 4500 }),
    );
    await fc.assert(
      fc.asyncProperty(fc.array(fault, { minLength: 1, maxLength: 6 }), fc.nat(), async (faults, seed) => {
        const { wrong, zk } = await run(faults, seed);
        expect(wrong).toEqual([]);
        expect(zk.state).toBe("connected");
      }),
      { numRuns: 30 },
    );
  });
});

describe("a server that falls silent", () => {
  it("a client leaves a silent server before the session timeout, and expires the session after it", async () => {
    const silentMs = 1000;
    const { changes } = await run([[silentMs, "both", 4 * TIMEOUT_MS]], 2);
    const [suspended, expired, connecting] = changes;
    expect([suspended?.state, expired?.state, connecting?.state]).toEqual(["suspended", "expired", "connecting"]);
    expect(suspended?.atMs).toBeLessThan(silentMs + TIMEOUT_MS);
    expect(expired?.atMs).toBeGreaterThan(silentMs + TIMEOUT_MS);
    expect(expired?.atMs).toBeLessThan(silentMs + 2 * TIMEOUT_MS);
  });
});

describe("connect", () => {
  it("connect accepts a reply that arrived in time although the process was paused past the timeout", async () => {
    const world = new World(TIMEOUT_MS, 1);
    const connecting = connectIn(world.environment, "server", { connectTimeoutMs: 500 });
    world.at(10, () => world.hold(1000));
    await world.run(2000);
    expect((await connecting).state).toBe("connected");
  });
});

describe("a session goes on", () => {
  it.each<[string, Parameters<typeof run>[0]]>([
    ["while nothing is wrong", []],
    ["when the process was held up for less than the timeout", [[1000, "held", 1900]]],
    ["when the machine slept for less than the timeout", [[1000, "asleep", 1900]]],
    ["when the client moves to another server", [[1000, "move", 0]]],
    ["when the wall clock is put back", [[1000, "wall", -100_000]]],
  ])("a session survives %s", async (_, faults) => {
    const { states, answers } = await run(faults);
    expect(states).toEqual([]);
    expect(answers).toBeGreaterThan(3);
  });
});
