/**
 * A test file's name decides how it runs: `NAME[.isolated][.integration|.soak].test.ts`. CONTRIBUTING.md says which
 * tests belong where. Files share a worker process, which halves their start-up time. An `isolated` file has its own.
 */
import { availableParallelism } from "node:os";
import { fileURLToPath } from "node:url";
import { configDefaults, defineConfig, type TestProjectInlineConfiguration } from "vitest/config";

/** Siblings are read from their sources, so that tests wait for no build. */
const conditions = ["@rookery/source"];

/** Unit tests keep a core busy. Integration tests mostly wait, and it takes three workers to fill a core. */
const cores = availableParallelism();
const TIERS = [
  { name: "unit", suffix: "", exclude: ["**/*.{integration,soak}.test.ts"], maxWorkers: cores + 1 },
  { name: "integration", suffix: ".integration", exclude: [], maxWorkers: Math.max(6, cores) },
  { name: "soak", suffix: ".soak", exclude: [], maxWorkers: cores },
];

/** The suites' downloads are in these directories, and searching them would take half a minute. */
const NO_TESTS = [...configDefaults.exclude, "**/.cache/**", "**/temp/**"];

const projects = TIERS.flatMap(({ name, suffix, exclude, maxWorkers }, groupOrder) =>
  [false, true].map(
    (isolate): TestProjectInlineConfiguration => ({
      extends: true,
      test: {
        name: isolate ? `${name}-isolated` : name,
        include: [`{packages,apps,tools}/*/**/*${isolate ? ".isolated" : ""}${suffix}.test.ts`],
        exclude: [...NO_TESTS, ...exclude, ...(isolate ? [] : ["**/*.isolated.*"])],
        isolate,
        maxWorkers,
        sequence: { groupOrder },
      },
    }),
  ),
);

export default defineConfig({
  resolve: { conditions },
  ssr: { resolve: { conditions } },
  test: {
    /** These only catch hangs. A busy machine takes many times as long as a quiet one. */
    testTimeout: 120_000,
    hookTimeout: 120_000,
    /** vitest.setup.ts gives `vi.waitFor` the same. */
    expect: { poll: { timeout: 30_000 } },
    setupFiles: [fileURLToPath(new URL("vitest.setup.ts", import.meta.url))],
    ...(process.env.CI === "true" && { reporters: ["default", "./tools/tidy/src/test-times.mjs"] }),
    projects,
  },
});
