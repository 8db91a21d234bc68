/** Compiles the user programs of a release against the built declarations, and runs them. */
import { cpSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import type { Context } from "./context.ts";
import { filesOf, RELEASES, type Release } from "./releases.ts";
import type { Check } from "./runner.ts";

/** A user's options: none of our export conditions. */
const COMPILER_OPTIONS = {
  target: "ES2022",
  lib: ["ES2023", "ESNext.Disposable"],
  types: ["node"],
  module: "NodeNext",
  strict: true,
  noUncheckedIndexedAccess: true,
  exactOptionalPropertyTypes: true,
  skipLibCheck: true,
};
/** A program gets this many ports, from the one in its argument on. */
const PORTS = 13;
const SUITE_CASES_MIN = 30;
const DEADLINE = { timeoutMs: 600_000 };

export function programChecks(releases: readonly Release[]): Check[] {
  return releases
    .filter((release) => filesOf(release, "programs", ".ts").length > 0)
    .map((release) => ({ name: `programs/${release.commit}`, run: (context) => runPrograms(context, release) }));
}

async function runPrograms(context: Context, release: Release): Promise<void> {
  const node = (...args: string[]) => context.spawn([process.execPath, ...args], { input: "" }).exit(DEADLINE);
  const directory = join(release.commit, "programs");
  cpSync(join(release.directory, "programs"), context.path(directory), { recursive: true });
  cpSync(join(RELEASES, "support.ts"), context.path("support.ts"));
  for (const name of ["@types", "typescript", "vitest"])
    symlinkSync(join(context.root, "node_modules", name), context.path("node_modules", name));
  context.write("tsconfig.json", JSON.stringify({ compilerOptions: COMPILER_OPTIONS }));
  const compiled = await node("node_modules/typescript/bin/tsc", "--pretty", "false");
  if (compiled.status !== 0) context.report(`tsc ended with ${compiled.status}:\n${compiled.stdout}${compiled.stderr}`);

  for (const name of filesOf(release, "programs", ".ts")) {
    const file = join(directory, `${name}.js`);
    context.step = name;
    if (name === "conformance") {
      // As the suite's README says, vitest runs it.
      context.write(
        "vitest.config.mjs",
        `export default { test: { include: ["${file}"], globals: true, testTimeout: 60000 } };`,
      );
      const { status, stdout, stderr } = await node("node_modules/vitest/vitest.mjs", "run");
      const passed = Number(/Tests .*?(\d+) passed/.exec(stdout)?.[1] ?? 0);
      if (status !== 0 || passed < SUITE_CASES_MIN) context.report(`${passed} cases passed:\n${stderr}`);
    } else {
      const { status, stdout, stderr } = await node(file, `${await context.ports(PORTS)}`);
      if (status !== 0) context.report(`ended with ${status}:\n${stdout}${stderr}`.trimEnd());
    }
  }
}
