/** The command itself, on lists and archives that were broken on purpose. It needs `pnpm build`. */
// needs: declarations
import { cpSync, mkdirSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { temporaryDirectory } from "@rookery/testkit/cleanup";
import { outputOf, run } from "@rookery/testkit/process";
import { expect, it } from "vitest";
import { RELEASES, REPOSITORY, readReleases } from "./releases.ts";

const SLOW = { timeout: 600_000 };
const OPTIONS = { cwd: REPOSITORY, timeoutMs: SLOW.timeout };
const compat = (...args: string[]) => run([process.execPath, "tools/compat/dist/main.js", ...args], OPTIONS);

it("names a documented name that the build lacks", SLOW, async () => {
  const releases = temporaryDirectory("rookery-releases-");
  mkdirSync(join(releases, "fdda97d"));
  writeFileSync(join(releases, "fdda97d/release.json"), "{}");
  writeFileSync(join(releases, "fdda97d/documented.txt"), "isTransient\nisNeverExported\n");

  const { status, stdout } = await compat("--releases", releases, "documented");
  expect(stdout).toContain("these names are gone: isNeverExported.");
  expect(stdout).toMatch(/FAILED: 1 of 1 .* Rerun: pnpm compat documented\/fdda97d\n$/);
  expect(status).toBe(1);
});

it("names an archive that the server cannot read, and passes the intact one beside it", SLOW, async () => {
  const releases = temporaryDirectory("rookery-releases-");
  cpSync(join(RELEASES, "ed334a1"), join(releases, "ed334a1"), { recursive: true });
  const archive = join(releases, "ed334a1/data/stopped.tar.xz");
  const cwd = temporaryDirectory("rookery-archive-");
  await outputOf(["tar", "-xJf", archive], { cwd });
  truncateSync(join(cwd, "1/meta"), 10);
  await outputOf(["tar", "--sparse", "-cJf", archive, "1"], { cwd });

  const { status, stdout } = await compat("--releases", releases, "data/stopped", "data/killed");
  expect(stdout).toMatch(/^FAIL data\/ed334a1\/stopped .*\n.* ended with 1 .*\n(?: +\{.*\n)*.*\n +1\/meta /m);
  expect(stdout).toMatch(/^ok +data\/ed334a1\/killed/m);
  expect(stdout).toMatch(/Rerun: pnpm compat data\/ed334a1\/stopped\n$/);
  expect(status).toBe(1);
});

it("leaves only the read-only and chart checks, repeated formats, and intermediate and timed upgrades out of --quick", async () => {
  const list = async (...args: string[]) => (await compat("--list", ...args)).stdout.trim().split("\n");
  const [all, quick] = await Promise.all([list(), list("--quick")]);
  const isUpgrade = (name: string) => name.startsWith("upgrade/");
  const releases = readReleases(RELEASES);
  const previous = releases.find(({ isPrevious }) => isPrevious)?.commit;
  const repeated = releases.flatMap(({ commit, repeatsFormat, isPrevious }) =>
    repeatsFormat && !isPrevious ? commit : [],
  );
  const isLeftOut = new RegExp(`^(upgrade|read-only|chart|data/(${repeated.join("|")}))/`);
  expect(repeated).toContain("c779c3f");
  expect(quick.filter((name) => !isUpgrade(name))).toEqual(all.filter((name) => !isLeftOut.test(name)));
  const upgrades = [
    ...["all-stopped", "through-previous"].map((way) => `bd49d5f/${way}`),
    previous,
    `${previous}/tls`,
    `${previous}/backups`,
  ].map((name) => `upgrade/${name}`);
  expect(quick.filter(isUpgrade).sort()).toEqual(upgrades.sort());
});

it.for([
  [["--all", "--quick"], "--all and --quick exclude each other"],
  [["data/nothing"], "no check matches data/nothing"],
  [["--jobs=0"], "--jobs must be from 1 to 99"],
  [["add", "441c09a"], "a release is never rewritten"],
  [["add", "no-such-commit"], "is no commit of this repository"],
] as const)("refuses %j", async ([args, message]) => {
  expect(await compat(...args)).toMatchObject({ status: 2, stderr: expect.stringContaining(message) });
});
