/**
 * All recipes at once in a process that sleeps, again and again, for longer than its sessions last: a laptop that is
 * closed, a virtual machine that is moved. The longer run is that of promises.integration.test.ts.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { stream } from "@rookery/stage/chance";
import { compile } from "@rookery/stage/compile";
import { start } from "@rookery/testkit/process";
import { expect, it, onTestFinished } from "vitest";
import { canRestart, worldOfTest } from "./world.ts";

const SEED = Number(process.env.RECIPES_SEED ?? 1);
const SLEEPS = Math.ceil(Number(process.env.RECIPES_SECONDS ?? 3));
/** Long enough that a busy machine alone does not end session after session. */
const SESSION_MS = 2000;
/** The longest time between two suspensions, in milliseconds. Sometimes the recipes have only just recovered. */
const AWAKE_MS = 800;
const END_MS = 90_000;

it.runIf(canRestart)(
  `every recipe keeps its guarantees in a process that is suspended for longer than its sessions last (seed ${SEED})`,
  { timeout: SLEEPS * 10_000 + END_MS + 60_000 },
  async () => {
    const { server, children } = await worldOfTest();
    const program = await compile(new URL("sleep-program.ts", import.meta.url));
    const words = [server.connectString, SESSION_MS, SEED, END_MS].map(String);
    const child = start([process.execPath, program, ...words], {
      env: { RECIPES_SUSPENDED_MS: `${SLEEPS * SESSION_MS}` },
    });
    onTestFinished(() => void child.kill());
    const line = async () => (await child.waitFor(/(.*)\n/))[1] as string;
    expect(await line()).toBe("busy");
    const chance = stream(SEED);
    for (let count = 0; count < SLEEPS; count++) {
      await sleep(chance.unit() * AWAKE_MS);
      child.signal("SIGSTOP");
      await sleep(SESSION_MS);
      // Its ephemerals go with its sessions.
      await expect.poll(() => children("/nodes"), { timeout: 60_000 }).toEqual([]);
      child.signal("SIGCONT");
    }
    child.write("over\n");
    expect(JSON.parse(await line())).toEqual({});
    await child.exit();
  },
);
