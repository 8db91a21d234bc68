import { expect, it } from "vitest";
import { type Logger, SILENT } from "../../logger.ts";
import { DEFAULT_OPTIONS } from "../../options.ts";
import type { Runtime } from "../../runtime-interfaces.ts";
import { Pauses } from "./pauses.ts";
import { Stats } from "./stats.ts";

it("a slow flush is always counted, and logged as a warning when clients have waited for it", () => {
  const warned: object[] = [];
  const logger: Logger = { ...SILENT, warn: (fields: object) => void warned.push(fields) };
  const runtime = { monotonicMs: () => 1e6 } as Runtime;
  const stats = new Stats();
  const pauses = new Pauses({ ...DEFAULT_OPTIONS, pauseMonitor: false, slowFlushMs: 100 }, runtime, logger, stats);
  pauses.flushed(500, false);
  expect([stats.metrics.slow_flush_count, warned.length]).toEqual([1, 0]);
  pauses.flushed(500, true);
  expect([stats.metrics.slow_flush_count, warned]).toEqual([2, [{ code: "SLOW_FSYNC", flushMs: 500, limit: 100 }]]);
});
