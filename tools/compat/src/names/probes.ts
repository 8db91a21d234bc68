/**
 * A probe collects names from a checkout. A release's list for it is in `names/`, and has only what that release added.
 */
import { gitInstall, packages } from "../api/check.ts";
import type { Context } from "../context.ts";
import type { Release } from "../releases.ts";
import type { Check } from "../runner.ts";
import { chart, helm } from "./chart.ts";
import { commands } from "./commands.ts";
import { autoJoin, ensemble } from "./ensemble.ts";
import { extensions } from "./extensions.ts";
import { image } from "./image.ts";
import { listOf, Names } from "./names.ts";
import { scripts } from "./scripts.ts";
import { standalone } from "./standalone.ts";
import { takeover } from "./takeover.ts";

export interface Probe extends Pick<Check, "name" | "needsAll"> {
  /** Whether two runs may find different names. */
  readonly isTimingDependent?: boolean;
  collect(context: Context, names: Names, releases: readonly Release[]): Promise<void>;
}

export const PROBES: readonly Probe[] = [
  { name: "api/git-install", collect: gitInstall },
  { name: "api/packages", collect: packages },
  { name: "names/takeover", collect: takeover, isTimingDependent: true, needsAll: true },
  { name: "names/commands", collect: commands },
  { name: "names/standalone", collect: standalone, isTimingDependent: true },
  { name: "names/ensemble", collect: ensemble, isTimingDependent: true },
  { name: "names/auto-join", collect: autoJoin, isTimingDependent: true },
  { name: "names/extensions", collect: extensions, isTimingDependent: true },
  { name: "names/image", collect: image },
  { name: "names/scripts", collect: scripts },
  { name: "names/helm", collect: helm },
  { name: "names/chart", collect: chart },
];

export function nameChecks(releases: readonly Release[]): Check[] {
  return PROBES.map((probe) => ({
    ...probe,
    releases: releases
      .filter((release) => probe.name.startsWith("api/") || `${listOf(release, probe)}` !== "")
      .map(({ commit }) => commit),
    async run(context) {
      if (releases.every((release) => `${listOf(release, probe)}` === ""))
        context.report("no release has a list of these names, so there is nothing to compare");
      const found = new Names();
      await probe.collect(context, found, releases);
      for (const release of releases) {
        for (const line of listOf(release, probe).missingIn(found)) context.report(`${release.commit}: ${line}`);
      }
    },
  }));
}
