/** What the JMX exporter reports of its JVM and dashboards for ZooKeeper show, measured in this process. */
import { readFileSync } from "node:fs";
import { PerformanceObserver } from "node:perf_hooks";
import type { MetricValues } from "./jmx-beans.ts";
import { processSamples, type Sample } from "./process.ts";

/** Garbage collections since the first scrape. Dashboards show their rate. */
let collections: { count: number; seconds: number } | undefined;

export function* jvmSamples(values: MetricValues): Generator<Sample> {
  const help = "Of this process, as the JMX exporter names it.";
  for (const sample of processSamples()) {
    // Exporters from 1.0 on put the unit last.
    const [, what] = /^jvm_memory_bytes_(\w+)$/.exec(sample.name) ?? [];
    if (what !== undefined) yield { ...sample, name: `jvm_memory_${what}_bytes` };
  }
  const gauges = {
    process_open_fds: values.get("open_file_descriptor_count"),
    process_max_fds: values.get("max_file_descriptor_count"),
    jvm_threads_current: threadCount(),
  };
  for (const [name, value] of Object.entries(gauges)) {
    if (value !== undefined) yield { name, type: "gauge", help, value };
  }
  collections ??= countCollections();
  const labels = 'gc="V8"';
  yield { name: "jvm_gc_collection_seconds_count", type: "counter", help, labels, value: collections.count };
  yield { name: "jvm_gc_collection_seconds_sum", type: "counter", help, labels, value: collections.seconds };
}

function countCollections(): { count: number; seconds: number } {
  const total = { count: 0, seconds: 0 };
  new PerformanceObserver((list) => {
    for (const { duration } of list.getEntries()) {
      total.count++;
      total.seconds += duration / 1000;
    }
  }).observe({ entryTypes: ["gc"] });
  return total;
}

/** Undefined on other systems than Linux. */
function threadCount(): number | undefined {
  try {
    return Number(/^Threads:\s*(\d+)/m.exec(readFileSync("/proc/self/status", "latin1"))?.[1]) || undefined;
  } catch {
    return undefined;
  }
}
