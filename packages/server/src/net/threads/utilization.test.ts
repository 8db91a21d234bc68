import { expect, it } from "vitest";
import { SILENT } from "../../logger.ts";
import { UtilizationMonitor } from "./utilization.ts";

const SATURATED = { main: 1, worker: 0, usedCores: 1.2, idleCores: 6 };

function monitorOf({ cores = 8, workers = 0 } = {}) {
  const totals = { ms: 0, main: 0, worker: 0, usedCores: 0, idleCores: 0 };
  const loop = (name: "main" | "worker") => ({
    eventLoopUtilization: () => ({ active: totals[name], idle: totals.ms - totals[name] }),
  });
  let sample = () => {};
  const every = (_: number, task: () => void) => {
    sample = task;
    return { stop() {} };
  };
  const warnings: object[] = [];
  const monitor = new UtilizationMonitor(
    { every, monotonicMs: () => totals.ms },
    { ...SILENT, warn: (fields) => warnings.push(fields) },
    Array.from({ length: workers }, () => loop("worker")),
    {
      mainLoop: loop("main"),
      cores: () => cores,
      processCpuMs: () => totals.usedCores,
      idleCpuMs: () => totals.idleCores,
    },
  );
  const run = (seconds: number, change: Partial<typeof SATURATED> = {}) => {
    for (let left = seconds; left > 0; left -= 10) {
      for (const [name, share] of Object.entries({ ms: 1, ...SATURATED, ...change }))
        totals[name as keyof typeof totals] += 10_000 * share;
      sample();
    }
  };
  return { monitor, warnings, run };
}

it("the utilisation monitor shows the utilisation of the last ten seconds", () => {
  const { monitor, run } = monitorOf({ workers: 2 });
  run(30);
  run(10, { main: 0.25, worker: 0.5 });
  expect(monitor.gauges).toEqual({
    io_threads: 2,
    main_thread_utilization_percent: 25,
    io_thread_utilization_percent: 50,
  });
});

it("the utilisation monitor suggests I/O threads once, after a full minute of saturation", () => {
  const { warnings, run } = monitorOf();
  run(60);
  run(10, { main: 0.5 });
  run(60);
  expect(warnings).toEqual([]);
  run(600);
  expect(warnings).toEqual([{ code: "MAIN_THREAD_SATURATED", utilizationPercent: 100, idleCores: 6, ioThreads: 4 }]);
});

it.each([
  ["the other cores are busy", {}, { idleCores: 1 }],
  ["the process may use two cores", { cores: 2 }, {}],
  ["the main thread waits for the disk", {}, { usedCores: 0.3 }],
  ["it has them already", { workers: 2 }, {}],
])("the utilisation monitor suggests no I/O threads if %s", (_, machine, load) => {
  const { warnings, run } = monitorOf(machine);
  run(600, load);
  expect(warnings).toEqual([]);
});
