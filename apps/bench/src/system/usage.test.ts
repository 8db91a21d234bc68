import { expect, it } from "vitest";
import { cpuBetween, type Thread } from "./usage.ts";

const thread = (name: string, runMs: number): Thread => ({ name, runMs, waitMs: 2 * runMs });

it("counts the CPU time between two samples, with new threads and the JVM's compilers", () => {
  const before = new Map([["1", thread("main", 1000)]]);
  const after = new Map([
    ["1", thread("main", 1010)],
    ["2", thread("worker", 30)],
    ["3", thread("C2 CompilerThre", 120)],
  ]);
  expect(cpuBetween(before, after)).toEqual({
    processMs: 160,
    busiestThreadMs: 30,
    busiestThread: "worker",
    busiestThreadWaitMs: 60,
    compilerShare: 0.75,
  });
});
