/**
 * All recipes at once, while connections break, replies are lost, sessions expire and the network stalls. For a longer
 * run: `RECIPES_SECONDS=60 RECIPES_SEED=7 pnpm test:integration packages/recipes/test/promises`; without a seed it
 * takes a new one and names it.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { stream } from "@rookery/stage/chance";
import { expect, it } from "vitest";
import { injectFaults } from "./faults.ts";
import { GUARANTEES } from "./promises.ts";
import { worldOfTest } from "./world.ts";

const SECONDS = Number(process.env.RECIPES_SECONDS ?? 1.5);
const SEED = Number(
  process.env.RECIPES_SEED ?? (process.env.RECIPES_SECONDS === undefined ? 1 : Date.now() % 1_000_000),
);
const CLIENTS = 3;
/** Work that is not stuck has ended this long after the faults stop. */
const END_MS = 45_000;

it(`every recipe keeps its guarantees under random faults (seed ${SEED})`, {
  timeout: SECONDS * 1000 + 60_000,
}, async () => {
  const { server, client } = await worldOfTest();
  const clients = await Promise.all(Array.from({ length: CLIENTS }, () => client()));
  const over = new AbortController();
  const chance = stream(SEED);
  const pending = new Set(Object.keys(GUARANTEES));
  const kept = Object.entries(GUARANTEES).map(async ([name, promise], at) => {
    try {
      await promise({ clients, chance: stream(SEED + at + 1), over: over.signal });
    } catch (cause) {
      throw new Error(name, { cause });
    } finally {
      pending.delete(name);
    }
  });
  const results = Promise.allSettled(kept);
  const enough = new AbortController();
  setTimeout(() => enough.abort(), SECONDS * 1000);
  await injectFaults(server, clients, chance, enough.signal);
  over.abort();
  const ended = await Promise.race([results, sleep(END_MS, undefined, { ref: false })]);
  expect([...pending], "these have not come to an end").toEqual([]);
  expect(ended?.filter(({ status }) => status === "rejected")).toEqual([]);
});
