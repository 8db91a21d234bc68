/** The command itself, on checkouts and archives that were broken on purpose. It needs `pnpm build`. */
// needs: declarations
import { cpSync, mkdirSync, readdirSync, readFileSync, symlinkSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { temporaryDirectory } from "@rookery/testkit/cleanup";
import { outputOf, run } from "@rookery/testkit/process";
import { expect, it } from "vitest";
import { RELEASES, REPOSITORY, readReleases } from "./releases.ts";

const SLOW = { timeout: 600_000 };
const OPTIONS = { cwd: REPOSITORY, timeoutMs: SLOW.timeout };
const compat = (...args: string[]) => run([process.execPath, "tools/compat/dist/main.js", ...args], OPTIONS);

it("names a removed export and a changed parameter type", SLOW, async () => {
  const checkout = temporaryDirectory("rookery-checkout-");
  const client = join(checkout, "packages/client");
  mkdirSync(client, { recursive: true });
  const siblings = readdirSync(join(REPOSITORY, "packages")).filter((name) => name !== "client");
  for (const path of [
    "apps",
    "node_modules",
    "packages/client/node_modules",
    ...siblings.map((name) => `packages/${name}`),
  ])
    symlinkSync(join(REPOSITORY, path), join(checkout, path));
  for (const name of ["package.json", "dist"])
    cpSync(join(REPOSITORY, "packages/client", name), join(client, name), { recursive: true });
  edit(join(client, "dist/index.d.ts"), /\bisTransient\b/, "isTransient as isTemporary");
  edit(
    join(client, "dist/client.d.ts"),
    "updateServers(servers: string | readonly string[])",
    "updateServers(servers: string)",
  );

  const { status, stdout } = await compat("--checkout", checkout, "api/packages");
  expect(stdout).toContain("5f04ab2: @rookery/client: the export isTransient was removed");
  expect(stdout).toContain(
    "441c09a: @rookery/client: Client.updateServers(servers) was string | readonly string[], is string",
  );
  expect(stdout).toMatch(/FAILED: 1 of 1 .* Rerun: pnpm compat api\/packages\n$/);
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
  expect(stdout).toMatch(/^FAIL data\/ed334a1\/stopped .*\n.* ended with 1 .*\n.*\n +1\/meta /m);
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
  const upgrades = ["5f04ab2", previous, `${previous}/tls`, `${previous}/backups`].map((name) => `upgrade/${name}`);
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

function edit(file: string, from: string | RegExp, to: string): void {
  const text = readFileSync(file, "utf8");
  expect(text).toMatch(from);
  writeFileSync(file, text.replace(from, to));
}
