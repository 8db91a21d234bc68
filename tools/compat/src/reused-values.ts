/**
 * Renders the checkout's chart as `helm upgrade --reuse-values` does: with the defaults of the installed release in
 * place of its own. The result must be that of a new installation, whatever the user sets on top.
 */
import { cpSync } from "node:fs";
import { join } from "node:path";
import { git, resolveCommit } from "@rookery/testkit/history";
import { run } from "@rookery/testkit/process";
import { CHART, fetchHelm } from "./chart/helm.ts";
import type { Context } from "./context.ts";
import type { Release } from "./releases.ts";
import type { Check } from "./runner.ts";

/** Together they reach every template. Each sets as little as it can, so that the defaults count. */
const UPGRADES = {
  "nothing new": [],
  "backups to a volume, with alerts": [
    "backup.claimName=backups",
    "monitoring.serviceMonitor=true",
    "monitoring.alerts=true",
    "monitoring.dashboard=true",
  ],
  "a restore from a bucket, with TLS": [
    "restore.enabled=true",
    "restore.from=s3://bucket/zk/",
    "restore.replace=true",
    "tls.enabled=true",
    "tls.issuerRef.name=ca",
  ],
};

/** Null is how Helm removes a default. Each of these values, set to null, takes this text out of the result. */
const REMOVALS = { "networkPolicy.enabled": "kind: NetworkPolicy", "image.pullPolicy": "IfNotPresent" };

export function reusedValuesChecks(releases: readonly Release[]): Check[] {
  return releases
    .filter(({ hasChart }) => hasChart)
    .map(({ commit }) => ({
      name: `chart/${commit}`,
      isExhaustive: true,
      async run(context) {
        const reused = context.path("reused");
        cpSync(join(context.root, CHART), reused, { recursive: true, dereference: true });
        context.write("reused/values.yaml", await git("show", `${await resolveCommit(commit)}:${CHART}/values.yaml`));
        for (const [name, values] of Object.entries(UPGRADES)) {
          context.step = name;
          const fresh = await render(context, join(context.root, CHART), values);
          const upgraded = await render(context, reused, values);
          const at = fresh.findIndex((line, each) => line !== upgraded[each]);
          if (at >= 0) context.report(`renders ${upgraded[at]?.trim()}, and a new installation ${fresh[at]?.trim()}`);
        }
        for (const [value, text] of Object.entries(REMOVALS)) {
          context.step = `${value}=null`;
          const lines = await render(context, reused, [context.step]);
          if (lines.some((line) => line.includes(text))) context.report(`still renders ${text}`);
        }
      },
    }));
}

async function render(context: Context, chart: string, values: readonly string[]): Promise<string[]> {
  const flags = ["--kube-version=1.31.0", `--set=${["image.repository=rookery", ...values].join()}`];
  const env = { HOME: context.directory };
  const { status, stdout, stderr } = await run([await fetchHelm(), "template", "zk", chart, ...flags], { env });
  if (status !== 0) throw new Error(`helm ended with ${status}: ${stderr}`);
  return stdout.split("\n");
}
