import { availableParallelism } from "node:os";
import { fileURLToPath } from "node:url";
import { configDefaults, defineConfig } from "vitest/config";
import { BaseSequencer, type TestSpecification } from "vitest/node";

/** Siblings are read from their sources, so that tests wait for no build. */
const conditions = ["@rookery/source"];

/**
 * Test files share a process with others, which halves the time that a file takes to begin. These have one to themselves: they replace a
 * module, wait for a warning that a process gives once, or count what their process holds.
 */
const alone = [
  "packages/client/src/errors.test.ts",
  "packages/client/src/reply-splitter.test.ts",
  "packages/client/test/conformance.test.ts",
  "packages/protocol/src/client/frames.test.ts",
  "packages/recipes/src/discovery/instance.test.ts",
  "packages/recipes/src/support/waiting.test.ts",
  "packages/server/src/peer/peer-mesh.test.ts",
  "packages/server/src/testing/test-ensemble.test.ts",
  "packages/server/src/testing/test-server.test.ts",
  "packages/storage-lmdb/src/folder.test.ts",
  "packages/storage-lmdb/src/parts.test.ts",
];

/** Files that take long, mostly since they wait for real servers. A fresh clone knows no durations, and would begin some of them last. */
const long = [
  "apps/rookery/src/statefulset.test.ts",
  "apps/examples/src/database/database.test.ts",
  "apps/rookery/src/pages.test.ts",
  "tools/simulator/src/members/world.test.ts",
  "packages/client/test/process.test.ts",
  "apps/examples/src/service/service.test.ts",
  "packages/backup/src/folder/thirty-days.test.ts",
  "packages/recipes/test/leak.test.ts",
  "apps/rookery/src/process.test.ts",
  "tools/simulator/src/simulator.test.ts",
];

class LongFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    // A worker is kept only while the next file can share it, so the files that are alone stay in front.
    const rank = ({ moduleId }: TestSpecification) => {
      const at = [...alone, ...long].findIndex((path) => moduleId.endsWith(path));
      return at < 0 ? alone.length + long.length : at;
    };
    return (await super.sort(files)).sort((a, b) => rank(a) - rank(b));
  }
}

/** A project's own number would count in place of `--maxWorkers`. With 0 it takes the number of the whole run. */
const inherited = { maxWorkers: 0 };

/** Where .ci/run wants the results as well. */
const results = process.env.VITEST_RESULTS;

export default defineConfig({
  resolve: { conditions },
  ssr: { resolve: { conditions } },
  test: {
    /** A hang is what this is for. A busy machine takes many times as long as a quiet one. */
    testTimeout: 120_000,
    hookTimeout: 120_000,
    /** `vi.waitFor` has the same, by the file of set-up. */
    expect: { poll: { timeout: 30_000 } },
    setupFiles: [fileURLToPath(new URL("vitest.setup.ts", import.meta.url))],
    /** By default two cores get one worker, which waits much of its time. It takes six to keep them busy. */
    maxWorkers: Math.max(6, availableParallelism() - 1),
    sequence: { sequencer: LongFirst },
    reporters: results === undefined ? ["default"] : ["default", ["json", { outputFile: results }]],
    projects: [
      {
        extends: true,
        test: {
          name: "together",
          include: ["{packages,apps,tools}/*/**/*.test.ts"],
          exclude: [...configDefaults.exclude, ...alone],
          isolate: false,
          ...inherited,
        },
      },
      { extends: true, test: { name: "alone", include: alone, ...inherited } },
    ],
  },
});
