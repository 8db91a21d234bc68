/** `fleet`: thousands of clients on ZooKeeper and on Rookery, and whether Rookery serves all that ZooKeeper serves. */

import { type Flag, oneOf, readFlags, someOf, text, whether, wholeNumber } from "@rookery/testkit/flags";
import { SETTINGS } from "../commands/arguments.ts";
import { fromFreshStarts, START_FLAGS } from "../measure/pairs.ts";
import { progress } from "../report/progress.ts";
import { printFigures } from "../report/table.ts";
import type { System } from "./job.ts";
import { Launcher } from "./launcher.ts";
import { NAMES, namedScenarios } from "./named.ts";
import { describeScenario, type Scenario, scaled } from "./scenario.ts";
import { drawScenario, readSeeds } from "./seeds.ts";
import { type Comparison, readingsOfScenario, scenarioTable, summary } from "./table.ts";
import { exitCodeOf, hasIncidents, judge, type Outcome } from "./verdict.ts";

const SEEDS: Flag<readonly number[]> = {
  placeholder: "1..30",
  help: "seeds that draw a scenario each",
  fallback: [],
  read: readSeeds,
};

export const FLEET_FLAGS = {
  scenarios: {
    ...someOf("", NAMES, []),
    help: "scenarios, or the groups applications, floods, sizes and all (applications, unless --seeds is given)",
  },
  seeds: SEEDS,
  list: whether("describe the chosen scenarios, or all named ones, and run nothing"),
  systems: oneOf(
    "what runs; lazy runs ZooKeeper only after Rookery had an incident",
    ["both", "lazy", "rookery", "zookeeper"],
    "both",
  ),
  checkout: text("another built checkout, whose Rookery runs (this one)", "directory"),
  node: text("the Node that runs Rookery (this one)", "program"),
  set: SETTINGS,
  percent: wholeNumber("percent of each scenario's clients and unread znodes", 100, 1, 10_000),
  memory: override("memory limit of each server in MiB", 256, 1_000_000),
  warm: override("seconds of warm-up", 0, 3600),
  steady: wholeNumber("longest rehearsal of the steps, in seconds; it ends when the JVM is warm", 0, 0, 3600),
  patience: wholeNumber("seconds in which a step must converge", 60, 1, 3600),
  logs: text("directory in which the servers' logs are kept", "directory"),
  ...START_FLAGS,
  starts: wholeNumber("times that each scenario runs; a verdict on its speed needs 3", 1, 1, 99),
};
type Options = ReturnType<typeof readFlags<typeof FLEET_FLAGS>>;

export async function fleet(words: readonly string[]): Promise<number> {
  const options = readFlags(words, FLEET_FLAGS);
  const scenarios = chosenScenarios(options);
  if (options.list) {
    for (const one of scenarios) process.stdout.write(`${one.name}: ${one.about}\n  ${describeScenario(one)}\n`);
    return 0;
  }
  const launcher = await Launcher.prepare(options);
  const comparisons: Comparison[] = [];
  const figures = await fromFreshStarts(options.starts, async () => {
    for (const scenario of scenarios) {
      const comparison = await compare(launcher, scenario, options.systems);
      comparisons.push(comparison);
      (options.json ? process.stderr : process.stdout).write(scenarioTable(comparison));
    }
    return comparisons.slice(-scenarios.length).flatMap(readingsOfScenario);
  });
  if (!options.json) process.stdout.write(summary(comparisons));
  if (options.json || options.starts > 1)
    printFigures([{ name: "ZooKeeper" }, { name: `Rookery on Node ${launcher.nodeVersion}` }], figures, options.json);
  return exitCodeOf(comparisons.map(({ verdict }) => verdict));
}

function chosenScenarios({ scenarios, seeds, list, percent, memory, warm, steady }: Options): readonly Scenario[] {
  const names = scenarios.length + seeds.length > 0 ? scenarios : [list ? "all" : "applications"];
  return [...namedScenarios(names), ...seeds.map(drawScenario)].map((scenario) => ({
    ...scaled(scenario, percent),
    memoryMib: memory ?? scenario.memoryMib,
    warmSeconds: warm ?? scenario.warmSeconds,
    steadySeconds: steady,
  }));
}

async function compare(launcher: Launcher, scenario: Scenario, systems: Options["systems"]): Promise<Comparison> {
  const run = (system: System, other?: Outcome) => {
    progress(`${scenario.name} on ${system}`);
    return launcher.run(scenario, system, typeof other === "object" ? other : undefined);
  };
  // ZooKeeper is first, since its warm-up decides how many requests both get.
  let zookeeper = systems === "both" || systems === "zookeeper" ? await run("zookeeper") : undefined;
  const rookery = systems === "zookeeper" ? undefined : await run("rookery", zookeeper);
  if (systems === "lazy" && typeof rookery === "object" && hasIncidents(rookery)) zookeeper = await run("zookeeper");
  return { scenario, zookeeper, rookery, verdict: judge(zookeeper, rookery, scenario.sessionTimeoutMs) };
}

function override(help: string, min: number, max: number): Flag<number | undefined> {
  return { ...wholeNumber(help, min, min, max), help: `${help} (the scenario's)`, fallback: undefined };
}
