/**
 * The four-letter word `mntr`: every metric, one per line. Source: ZooKeeper HEAD, DefaultMetricsProvider;
 * specification §10.5.
 */

import { javaAverage } from "../java-text.ts";
import { type Metric, metrics } from "./metrics.ts";
import type { Report } from "./report.ts";

export function mntr(report: Report): string {
  let text = "";
  for (const metric of metrics(report)) {
    for (const [key, value] of valuesOf(metric))
      text += `zk_${key}\t${typeof value === "string" ? value : formatMetricValue(value)}\n`;
  }
  return text;
}

/** A value, and whether it is printed with a point even when it is whole. */
export type MetricValue = { readonly value: number; readonly decimal: boolean };

/** The keys and values that `mntr` and the admin port's `monitor` show for a metric. A summary has several keys. */
export function* valuesOf(metric: Metric): Generator<readonly [key: string, value: string | MetricValue]> {
  const name = metric.key === undefined ? metric.name : `${metric.key}_${metric.name}`;
  if (metric.kind === "text") yield [name, metric.value];
  else if (metric.kind !== "summary") yield [name, { value: metric.value, decimal: metric.decimal === true }];
  else {
    const { average, min, max, count, sum } = metric.value;
    yield [`avg_${name}`, { value: average, decimal: true }];
    yield [`min_${name}`, whole(Math.floor(min))];
    yield [`max_${name}`, whole(Math.ceil(max))];
    yield [`cnt_${name}`, whole(count)];
    yield [`sum_${name}`, whole(Math.round(sum))];
    if (metric.quantiles === undefined) return;
    for (const [prefix, percent] of PERCENTILES)
      yield [`${prefix}_${name}`, whole(Math.round(metric.quantiles.percentileMs(percent)))];
  }
}

function whole(value: number): MetricValue {
  return { value, decimal: false };
}

/** Prints a number as Java prints a Long or a Double. */
export function formatMetricValue({ value, decimal }: MetricValue): string {
  return decimal ? javaAverage(value) : `${value}`;
}

const PERCENTILES = [
  ["p50", 50],
  ["p95", 95],
  ["p99", 99],
  ["p999", 99.9],
] as const;
