import { compile } from "@rookery/stage/compile";
import { outputOf, run } from "@rookery/testkit/process";
import { expect, it } from "vitest";
import { worldOfTest } from "./world.ts";

/** This gives AsyncLocalStorage the workings of Node 20 and 22, which keep more. */
const FLAGS = Number.parseInt(process.versions.node, 10) >= 24 ? ["--no-async-context-frame"] : [];

it("every lock and lease is collected after its end, and a kept key keeps no process alive", async () => {
  const { server } = await worldOfTest();
  const program = await compile(new URL("lock-ends-program.ts", import.meta.url));
  const output = await outputOf([process.execPath, "--expose-gc", ...FLAGS, program, server.connectString]);
  expect(JSON.parse(output)).toEqual({
    alive: { mutex: 0, key: 0, reader: 0, writer: 0, downgrade: 0, semaphore: 0, MultiLock: 0 },
    timers: 0,
  });
});

it.each(["exit", "signal"])("a process that calls close and ends at once by %s releases its locks", async (ending) => {
  const { server, children } = await worldOfTest();
  const program = await compile(new URL("exit-in-close-program.ts", import.meta.url));
  const { stdout } = await run([process.execPath, program, server.connectString, ending]);
  expect(stdout).toBe("closing\n");
  await expect.poll(() => children("/held")).toEqual([]);
});
