import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { ROOT, UNIT_TESTS } from "./common.mjs";
import { FULL } from "./full.mjs";
import { GATE } from "./gate.mjs";
import { keysOf } from "./inputs.mjs";
import { commandOf, IMAGE_NODE, type Load, nextStep, type Step, uses } from "./steps.mjs";

describe("the queue on two cores", () => {
  /** A word is a load, and what the step holds after a colon. */
  const stepsOf = (words: string): Step[] =>
    (words.match(/\S+/g) ?? []).map((name) => {
      const [load, holds] = name.split(":");
      return { name, load: load as Load, minutes: 1, command: "", ...(holds && { holds }) };
    });

  it.each([
    ["", "alone busy", "alone"],
    ["alone", "waiting", undefined],
    ["waiting", "alone busy", undefined],
    ["busy", "wide busy", "busy"],
    ["busy busy", "busy waiting", "waiting"],
    ["wide", "busy waiting", "waiting"],
    ["waiting waiting", "waiting wide", "wide"],
    ["wide waiting waiting", "busy waiting background", "background"],
    ["background background", "background wide", "wide"],
    ["background", "alone", undefined],
    ["busy:ports", "waiting:ports busy:files", "busy:files"],
  ])("with [%s] running and [%s] pending starts %s", (running, pending, next) => {
    expect(nextStep(stepsOf(pending), stepsOf(running), 2)?.name).toBe(next);
  });
});

describe("a change of one file", () => {
  function staleAfter(path: string): string[] {
    const [before, after] = ["1", "2"].map((digest) => keysOf(FULL.steps, "", new Map([[path, digest]])));
    return FULL.steps.map(({ name }) => name).filter((name) => before?.get(name) !== after?.get(name));
  }

  it.each([
    ["packages/consensus/src/leader.ts", "seeds/tier1 faults/replica torture/ensemble", "interop/kafka image model"],
    ["packages/storage-lmdb/src/log/log.ts", "faults/io faults/kills compat/data seeds/tier2", "takeover/ways debian"],
    ["packages/storage/src/medium-log.ts", "faults/io faults/kills compat/data", "takeover/ways"],
    ["packages/storage-lmdb/package.json", "faults/io faults/kills compat/data storage/churn", "takeover/ways"],
    ["packages/credentials/src/der.ts", "certificates/chains interop/kerberos", "seeds/tier1"],
    ["packages/protocol/src/client/operations.ts", "fuzz interop/java interop/kafka", "model storage/churn"],
    ["packages/recipes/src/locks/mutex.ts", "faults/recipes interop/recipes lock-recovery age/busy", "seeds/tier2"],
    ["packages/recipes/src/queues/job-runner.ts", "soak/recipes soak/leases", "soak/client soak/others compat/data"],
    ["packages/recipes/src/log/log.ts", "properties/recipes", "properties/others"],
    ["packages/recipes/src/caches/cache.ts", "interop/recipes-on-zookeeper", "interop/client"],
    ["packages/client/src/index.ts", "interop/client interop/recipes-on-zookeeper", "properties/others"],
    ["packages/client/src/errors.ts", "interop/client interop/runtimes", "compat/others"],
    ["packages/client/src/client.ts", "soak/client soak/recipes faults/client", "soak/others compat/data image"],
    ["packages/client/src/auth/sasl.ts", "interop/authentication interop/sasl", "interop/start-scripts"],
    ["packaging/bin/zkEnv.sh", "interop/start-scripts debian", "interop/authentication"],
    ["packages/recipes/test/recipe-faults.test.ts", "faults/recipes", "interop/recipes faults/client"],
    ["packages/recipes/src/locks/mutex.ts", "slow/library-tests slow/oldest-node", "slow/tests slow/kazoo"],
    ["packages/admin/src/app.ts", "slow/tests", "slow/library-tests"],
    ["tools/interop/go/run.sh", "interop/go", "interop/java"],
    ["pnpm-lock.yaml", "image debian node/oldest interop/install", "seeds/tier1"],
    ["apps/docs/pages/takeover.md", "site takeover/observer kubernetes/takeover", "bench interop/kafka"],
    ["packaging/helm/rookery/values.yaml", "kubernetes/chart compat/others", "soak/others"],
  ])("such as %s outdates %s, and not %s", (path, dependent, independent) => {
    const stale = staleAfter(path);
    expect(stale).toEqual(expect.arrayContaining(dependent.split(" ")));
    const others = FULL.steps.map(({ name }) => name).filter((name) => !stale.includes(name));
    expect(others).toEqual(expect.arrayContaining(independent.split(" ")));
  });

  it.each(["packages/storage-lmdb/test/open-log.ts", "packages/tree/bench/a.ts", "tools/testkit/src/ports.mjs"])(
    "outdates nothing if it is a helper of tests, or a benchmark: %s",
    (path) => {
      expect(staleAfter(path)).toEqual([]);
    },
  );
});

it("runs the random searches before all other steps, at normal priority", () => {
  const steps = FULL.steps.filter(({ isRequired }) => !isRequired);
  const searches = steps.filter((step) => uses(step, "seed"));
  expect(steps.slice(0, searches.length)).toEqual(searches);
  expect(searches.filter(({ load }) => load === "background")).toEqual([]);
});

it.each([GATE, FULL])("$script has steps with distinct names", ({ steps }) => {
  expect(new Set(steps.map(({ name }) => name)).size).toBe(steps.length);
});

it("runs the unit tests on the machine's Node and on the oldest, and the rest of the gate on the image's", () => {
  const read = (path: string) => readFileSync(join(ROOT, path), "utf8");
  const own = GATE.steps.filter(({ node }) => node !== undefined);
  const oldest = /[\d.]+/.exec(JSON.parse(read("package.json")).engines.node)?.[0];
  expect(own).toMatchObject([
    { name: "test", node: "machine" },
    { name: "oldest-node", node: oldest },
  ]);
  expect(FULL.steps).toContainEqual(expect.objectContaining({ command: UNIT_TESTS, node: oldest }));
  expect(read("README.md")).toContain(commandOf(own[0] as Step, { seed: 1, scale: 1 }));
  expect(read("Dockerfile")).toContain(`/node:${IMAGE_NODE.split(".")[0]}-`);
});
