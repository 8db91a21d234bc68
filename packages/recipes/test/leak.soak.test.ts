/** Recipes in a process of its own: nothing grows, and nothing is left of what has ended. */

import { compile } from "@rookery/stage/compile";
import { run } from "@rookery/testkit/process";
import { expect, it } from "vitest";
import * as recipes from "../src/index.ts";
import { worldOfTest } from "./world.ts";

/** Garbage that is not collected yet, and code that is recompiled. */
const GROWN_BYTES_MAX = 600_000;

it("memory is flat over thousands of locks, caches and waits, and nothing is left", { timeout: 600_000 }, async () => {
  const { server } = await worldOfTest();
  const program = await compile(new URL("leak-program.ts", import.meta.url));
  const { stdout, stderr } = await run([process.execPath, "--expose-gc", program, `${server.port}`, server.chroot], {
    timeoutMs: 600_000,
  });
  expect(stderr).toBe("");
  const { grown, left } = JSON.parse(stdout) as { grown: Record<string, number>; left: unknown };
  for (const [what, bytes] of Object.entries(grown)) expect(bytes, what).toBeLessThan(GROWN_BYTES_MAX);
  expect(Object.keys(grown)).toEqual(["locks", "contended", "leases", "latches", "caches", "waits"]);
  expect(left).toEqual({ listeners: [], watches: [], ephemerals: [] });
});

/** `RECIPES_KEYS` sets another number, such as a million. */
const KEYS = Number(process.env.RECIPES_KEYS ?? 30_000);

it("keys that are locked one after another leave no memory and no znodes", { timeout: 7_200_000 }, async () => {
  const { server } = await worldOfTest();
  const program = await compile(new URL("keys-program.ts", import.meta.url));
  const command = [process.execPath, "--expose-gc", program, server.connectString, `${KEYS}`] as const;
  const { stdout, stderr } = await run(command, { timeoutMs: 7_200_000 });
  expect(stderr).toBe("");
  const { grown, left } = JSON.parse(stdout) as { grown: number; left: unknown };
  expect(grown).toBeLessThan(GROWN_BYTES_MAX);
  expect(left).toEqual({ listeners: [], znodes: 0 });
});

/** Enough for the planted leak to stand out. `RECIPES_CHURN` sets another number. */
const ROUNDS = Number(process.env.RECIPES_CHURN ?? 400);
/** Half of the planted leak, which takes 80 bytes a round. */
const ROUND_BYTES_MAX = 40;
/** Code that V8 compiles or drops meanwhile would outweigh a small leak. */
const STEADY_HEAP = ["--no-opt", "--no-maglev", "--no-sparkplug", "--no-flush-bytecode"];

it("each recipe leaves no memory, listener, timer or watch, and a planted leak is found", {
  timeout: 3_600_000,
}, async () => {
  const { server } = await worldOfTest();
  const program = await compile(new URL("churn-program.ts", import.meta.url));
  const bytesMax = ROUNDS * ROUND_BYTES_MAX;
  const command = [
    process.execPath,
    "--expose-gc",
    ...STEADY_HEAP,
    program,
    `${server.port}`,
    server.chroot,
    `${ROUNDS}`,
    `${bytesMax}`,
  ] as const;
  const { stdout, stderr } = await run(command, { timeoutMs: 3_600_000 });
  expect(stderr).toBe("");
  const { grown, planted, left } = JSON.parse(stdout) as {
    grown: Record<string, number>;
    planted: number;
    left: { timers: number };
  };
  expect(planted, "the planted leak").toBeGreaterThanOrEqual(bytesMax);
  // Other recipes make these, or they hold nothing of a client.
  const others = /^(Base|QueueLock|ReadLock|WriteLock|ServiceCache|ServiceProvider|HashRing)|Error$/;
  const classes = Object.keys(recipes).filter((name) => /^[A-Z]/.test(name) && !others.test(name));
  expect(Object.keys(grown).sort()).toEqual(classes.sort());
  expect(Object.entries(grown).filter(([, bytes]) => bytes >= bytesMax)).toEqual([]);
  expect(left).toMatchObject({ listeners: [], storages: 0, watches: [], ephemerals: [] });
  expect(left.timers, "only the client's own").toBeLessThanOrEqual(2);
});
