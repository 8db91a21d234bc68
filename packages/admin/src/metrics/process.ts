/**
 * What the process itself uses, with the names of Prometheus' client libraries. The memory also appears with the names
 * of Java's library, since dashboards for ZooKeeper show those.
 */
import { getHeapStatistics } from "node:v8";
import { anonymousBytes } from "@rookery/storage/internal";

export interface Sample {
  readonly name: string;
  readonly type: "gauge" | "counter";
  readonly help: string;
  readonly labels?: string;
  readonly value: number;
}

export function* processSamples(): Generator<Sample> {
  const { user, system } = process.cpuUsage();
  const { rss, heapTotal, heapUsed, external } = process.memoryUsage();
  const heapMax = getHeapStatistics().heap_size_limit;
  const gauge = (name: string, help: string, value: number): Sample => ({ name, type: "gauge", help, value });
  yield {
    name: "process_cpu_seconds_total",
    type: "counter",
    help: "CPU time used, in seconds.",
    value: (user + system) / 1e6,
  };
  yield gauge("process_resident_memory_bytes", "Resident size in bytes, including cached pages of mapped files.", rss);
  yield gauge(
    "process_start_time_seconds",
    "When the process started, in seconds since 1970.",
    Math.round(performance.timeOrigin) / 1000,
  );
  yield gauge("nodejs_heap_size_total_bytes", "Heap taken from the system, in bytes.", heapTotal);
  yield gauge("nodejs_heap_size_used_bytes", "Heap in use, in bytes.", heapUsed);
  yield gauge("nodejs_external_memory_bytes", "Memory of buffers outside of the heap, in bytes.", external);
  // The resident size would add the page cache of mapped files, once for each mapping.
  const nonheapBytes = Math.max(0, anonymousBytes() - heapTotal);
  for (const [name, heap, nonheap] of [
    ["jvm_memory_bytes_used", heapUsed, nonheapBytes],
    ["jvm_memory_bytes_committed", heapTotal, nonheapBytes],
    ["jvm_memory_bytes_max", heapMax, -1],
  ] as const) {
    const help = "Equivalent of ZooKeeper's JVM metric, for existing dashboards.";
    yield { name, type: "gauge", help, labels: 'area="heap"', value: heap };
    yield { name, type: "gauge", help, labels: 'area="nonheap"', value: nonheap };
  }
}
