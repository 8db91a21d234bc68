/**
 * Gives each setting in a release's `settings.tsv` as a flag, an environment variable and a line of zoo.cfg, and checks
 * its default.
 */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { StartOptions } from "@rookery/testkit/process";
import { type Context, serverLines } from "../context.ts";
import type { Release } from "../releases.ts";
import type { Check } from "../runner.ts";

/** Some settings count only in an ensemble. Nothing listens on its ports. */
export const SERVERS = serverLines(26_458);
const MODULE = "org.apache.zookeeper.server.auth.DigestLoginModule";
const JAAS = ["Zk", "QS", "QL"].map(
  (name) => `${name} { ${MODULE} required username="ann" password="secret" user_ann="secret" user_super="top"; };\n`,
);

export function settingsChecks(releases: readonly Release[]): Check[] {
  return releases
    .filter((release) => settingsOf(release).length > 0)
    .map((release) => ({
      name: `settings/${release.commit}`,
      run: (context) => checkSettings(context, settingsOf(release)),
    }));
}

/** Key, flag, environment variable, a value to try, and the default if it is a single value. */
export function settingsOf({ directory }: Release): string[][] {
  const file = join(directory, "settings.tsv");
  const lines = existsSync(file) ? readFileSync(file, "utf8").trimEnd().split("\n") : [];
  return lines.slice(1).map((line) => line.split("\t"));
}

/** Runs `serve --show-config`, and reports each of `expected` that it does not show. @returns All that it printed. */
export async function expectConfig(
  context: Context,
  args: readonly string[],
  expected: Readonly<Record<string, string | undefined>>,
  options?: StartOptions,
): Promise<string> {
  const { status, stdout, stderr } = await context.run(["serve", ...args, "--show-config"], options);
  if (status !== 0 || stderr !== "") context.report(`--show-config ended with ${status}: ${stderr}`);
  const shown = new Map([...stdout.matchAll(/^([^#\n][^=\n]*)=(.*)/gm)].map(([, key, value]) => [key, value]));
  for (const [key, value] of Object.entries(expected)) {
    if (shown.get(key) !== value && !stdout.includes(`\n# ${key}: hidden (`))
      context.report(`${key} is ${shown.get(key)}, not ${value}`);
  }
  return stdout;
}

async function checkSettings(context: Context, rows: readonly string[][]): Promise<void> {
  const listed = await context.output(["settings"]);
  for (const name of rows.flatMap((row) => row.slice(0, 3))) {
    if (!listed.includes(`\`${name}`)) context.report(`rookery settings does not list ${name}`);
  }
  const given = (column: number) => Object.fromEntries(rows.map((row) => [row[column], row[3]]));
  const assignments = (column: number) => Object.entries(given(column)).map((entry) => entry.join("="));
  const servers = Object.entries(SERVERS).map((entry) => entry.join("="));
  context.write("jaas.conf", JAAS.join(""));
  context.write("dynamic", [...servers, "version=100000000\n"].join("\n"));
  context.write("zoo.cfg", assignments(0).join("\n"));
  // The dynamic file is shown by the servers in it.
  const { dynamicConfigFile, ...values } = given(0);
  const expected = { ...values, ...SERVERS };
  const members =
    dynamicConfigFile === undefined
      ? ["--myid=2", ...servers.map((line) => line.replace(".", "=").replace(/^/, "--"))]
      : [];

  context.step = "as flags";
  await expectConfig(context, [...members, ...assignments(1)], expected);
  context.step = "as environment variables";
  await expectConfig(context, members, expected, { env: given(2) });
  context.step = "as lines of zoo.cfg";
  await expectConfig(context, members, expected, { env: { ROOKERY_CONFIG: "zoo.cfg" } });
  context.step = "";
  const defaults = (await expectConfig(context, [], {})) + (await expectConfig(context, members, {}));
  for (const [key, , , , value] of rows) {
    if (value && !defaults.includes(`\n# ${key}: ${value} (`))
      context.report(`the default of ${key} is no longer ${value}`);
  }
}
