/** `/metrics`, on the admin port and on a port of its own. */
import type { Metric } from "@rookery/server";
import { type Context, Hono } from "hono";
import { guard } from "../cross-origin-guard.ts";
import type { MetricsOptions } from "../options.ts";
import type { AdminEnv, Attached, Standby } from "../route-context.ts";
import { textOf } from "../time-slices.ts";
import { beanSamples, valuesOf } from "./jmx-beans.ts";
import { jvmSamples } from "./jmx-jvm.ts";
import { processSamples, type Sample } from "./process.ts";
import { CONTENT_TYPE, metricsText } from "./text.ts";

/** Answers also while no client is served, when the metrics matter most. */
export function answerMetrics({ api, standby }: Attached, options: MetricsOptions): Response {
  let metrics: Iterable<Metric> = api?.metrics() ?? withoutMember(standby?.().figures);
  metrics = withHttps(metrics, "certificate_expiry_timestamp_seconds", options.certificateExpiryMs?.());
  metrics = withHttps(metrics, "certificate_renewal_timestamp_seconds", options.certificateRenewalMs?.());
  return new Response(textOf(metricsText(metrics, samplesOf(api, options))), {
    headers: { "Content-Type": CONTENT_TYPE },
  });
}

/** Lowers a timestamp to that of HTTPS. The member knows only the certificates for its clients and its peers. */
function* withHttps(metrics: Iterable<Metric>, name: string, ms = Number.POSITIVE_INFINITY): Generator<Metric> {
  let value = Math.floor(ms / 1000);
  for (const metric of metrics) {
    if (metric.name === name && metric.kind === "gauge") value = Math.min(value, metric.value);
    else yield metric;
  }
  if (Number.isFinite(value)) yield { name, kind: "gauge", value };
}

/** The metrics that `/metrics` has and `mntr` lacks. */
function samplesOf(api: Attached["api"], options: MetricsOptions): Sample[] {
  const { exportProcess, jmxNames = "off", lastBackupSeconds, lastBackupGapSeconds } = options;
  const samples = exportProcess ? [...processSamples()] : [];
  if (lastBackupSeconds !== undefined) {
    const help =
      "When a backup of this server last succeeded, in seconds since 1970. 0 if none has run, and 1 if all have failed.";
    samples.push({ name: "last_backup_timestamp_seconds", type: "gauge", help, value: lastBackupSeconds() });
  }
  if (lastBackupGapSeconds !== undefined) {
    const help =
      "When the newest gap in point-in-time recovery ended, as this server's last backup found it, in seconds since 1970. 0 if there is none.";
    samples.push({ name: "last_backup_gap_timestamp_seconds", type: "gauge", help, value: lastBackupGapSeconds() });
  }
  if (jmxNames === "off" || api === undefined) return samples;
  const values = valuesOf(api.metrics());
  return [...samples, ...beanSamples(api, values, jmxNames), ...(exportProcess ? jvmSamples(values) : [])];
}

function withoutMember(figures: Standby["figures"] | undefined) {
  return Object.entries({ serving: 0, ...figures }).map(([name, value]) => ({ name, kind: "gauge", value }) as const);
}

export function makeMetricsApp(options: MetricsOptions, attached: Attached): Hono<AdminEnv> {
  const app = new Hono<AdminEnv>();
  app.use(guard(options.hosts, () => false));
  app.get("/metrics", () => answerMetrics(attached, options));
  app.options("/metrics", (context) => context.text(""));
  app.notFound((context: Context<AdminEnv>) => context.text("Nothing is here but /metrics.\n", 404));
  return app;
}
