/** The pages that come from the built binary. `pnpm generate` runs this file with `--update`, which rewrites them. */
import { outputOf } from "@rookery/testkit/process";
import { rookeryCommand } from "@rookery/testkit/server";
import { expect, it } from "vitest";
import { commandsPage } from "./commands.ts";
import { metricsPage } from "./metrics.ts";
import { scrapeMetrics } from "./scrape.ts";

// It starts a process for each command.
it("the committed commands.md has the help of every command", { timeout: 600_000 }, async () => {
  const page = await commandsPage((args) => outputOf(rookeryCommand(args)));
  await expect(page).toMatchFileSnapshot("../../pages/commands.md");
});

it("the committed metrics.md has every metric of a running leader, with a description", async () => {
  const exposition = await scrapeMetrics();
  const page = metricsPage(exposition);
  const names = [...exposition.matchAll(/^# TYPE (\S+)/gm)].map(([, name]) => name);
  expect(names).toContain("quota_count_limit_per_namespace");
  expect(names.filter((name) => !new RegExp(`\`${name}[\`{]`).test(page))).toEqual([]);
  await expect(page).toMatchFileSnapshot("../../pages/metrics.md");
});
