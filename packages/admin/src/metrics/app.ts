/** `/metrics`, on the admin port and on a port of its own. */
import { type Context, Hono } from "hono";
import type { AdminEnv, Attached, Standby } from "../env.ts";
import { guard } from "../guard.ts";
import type { MetricsOptions } from "../options.ts";
import { textOf } from "../turns.ts";
import { processSamples } from "./process.ts";
import { CONTENT_TYPE, metricsText } from "./text.ts";

/** Answers also while no client is served, when the metrics matter most. */
export function answerMetrics({ port, standby }: Attached, exportProcess: boolean): Response {
  const samples = exportProcess ? processSamples() : [];
  return new Response(textOf(metricsText(port?.metrics() ?? withoutMember(standby?.().figures), samples)), {
    headers: { "Content-Type": CONTENT_TYPE },
  });
}

function withoutMember(figures: Standby["figures"] | undefined) {
  return Object.entries({ serving: 0, ...figures }).map(([name, value]) => ({ name, kind: "gauge", value }) as const);
}

export function makeMetricsApp({ hosts, exportProcess }: MetricsOptions, attached: Attached): Hono<AdminEnv> {
  const app = new Hono<AdminEnv>();
  app.use(guard(hosts, () => false));
  app.get("/metrics", () => answerMetrics(attached, exportProcess));
  app.options("/metrics", (context) => context.text(""));
  app.notFound((context: Context<AdminEnv>) => context.text("Nothing is here but /metrics.\n", 404));
  return app;
}
