/** Records a commit as a release: the archives that its build writes, and the names that its user docs show. */
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { temporaryDirectory } from "@rookery/testkit/cleanup";
import { checkoutOf, resolveCommit } from "@rookery/testkit/history";
import { archiveMakers, newestFormat } from "./data/make.ts";
import { writeDocumented } from "./documented.ts";
import { type Release, readReleases } from "./releases.ts";
import { type Check, runChecks } from "./runner.ts";

/** @returns The exit code. Nothing is written unless all succeeds. */
export async function addRelease(revision: string, parent: string, jobs: number): Promise<number> {
  const commit = (await resolveCommit(revision)).slice(0, 7);
  const target = join(parent, commit);
  if (existsSync(target)) throw new Error(`${target} exists, and a release is never rewritten`);
  const earlier = readReleases(parent);
  console.log(`building ${commit}`);
  const root = await checkoutOf(commit, "everything");
  const directory = temporaryDirectory("rookery-release-");
  mkdirSync(join(directory, "data"));
  await writeDocumented(root, directory);

  const format: Check = {
    name: "format",
    async run(context) {
      const format = await newestFormat(context);
      const repeatsFormat = earlier.some((release) => release.format === format);
      const { version } = JSON.parse(readFileSync(join(root, "apps/rookery/package.json"), "utf8"));
      const description: Partial<Release> = { version, format, hasChart: true, repeatsFormat };
      writeFileSync(join(directory, "release.json"), `${JSON.stringify(description, null, 2)}\n`);
    },
  };
  const makers = archiveMakers(commit, join(directory, "data"));
  const failed = await runChecks([...makers.filter(({ skipped }) => !skipped), format], root, jobs);
  if (failed.length > 0) {
    console.log(`FAILED: ${failed.join(", ")}. Nothing was written. Rerun: pnpm compat add ${commit}`);
    return 1;
  }

  cpSync(directory, target, { recursive: true });
  const skipped = makers.flatMap(({ name, skipped }) => (skipped ? [`; skipped: ${name} (${skipped})`] : []));
  console.log(`ok: wrote ${target}${skipped.join("")}. Check it: pnpm compat --all ${commit}`);
  return 0;
}
