import { describe, expect, it } from "vitest";
import { Connection } from "../background/connection.ts";
import { SERVERS, started } from "../background/ensemble.ts";
import { runStory } from "./run.ts";
import { type Story, World } from "./world.ts";

/** Longer than both bounds. */
const WATCH_MS = 16_000;

async function brokenRule(story: (world: World) => Story): Promise<string | undefined> {
  return (await runStory(new World(1, undefined), story)).violation?.rule;
}

describe("the time bounds of a story", { timeout: 300_000 }, () => {
  it.each([
    { hasHungLogs: false, rule: undefined },
    { hasHungLogs: true, rule: "commit-bound" },
  ])("an idle quorum breaks the bound for commits only if it cannot write: %j", async ({ hasHungLogs, rule }) => {
    const broken = await brokenRule(function* (world) {
      yield* started(world, {});
      for (const host of hasHungLogs ? SERVERS : [])
        Object.assign(world.process(host).engine?.log ?? {}, { append: () => new Promise(() => {}) });
      yield* world.wait(WATCH_MS);
    });
    expect(broken).toBe(rule);
  });

  it.each([
    { seemsDead: false, rule: undefined },
    { seemsDead: true, rule: "expiry-bound" },
  ])("a lasting session breaks the bound for expiry only if its client seems dead: %j", async ({ seemsDead, rule }) => {
    const broken = await brokenRule(function* (world) {
      yield* started(world, {});
      const connection = yield* Connection.open(world, 1, { timeoutMs: 2000 });
      for (let left = WATCH_MS; left > 0; left -= 500) {
        connection.ping();
        if (seemsDead) world.deadlines.heardUs.clear();
        yield* world.wait(500);
      }
    });
    expect(broken).toBe(rule);
  });
});
