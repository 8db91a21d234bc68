import { expect, it } from "vitest";
import { metricsReference } from "./metrics.ts";
import { scrapeMetrics } from "./scrape.ts";

it("every metric of a running leader has a description, and is in the reference", async () => {
  const exposition = await scrapeMetrics();
  const reference = metricsReference(exposition);
  const names = [...exposition.matchAll(/^# TYPE (\S+)/gm)].map(([, name]) => name);
  expect(names).toContain("quota_count_limit_per_namespace");
  expect(names.filter((name) => !new RegExp(`\`${name}[\`{]`).test(reference))).toEqual([]);
});
