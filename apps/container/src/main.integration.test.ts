import { spawnSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { GENERATED_HEADING } from "@rookery/config/internal/text";
import { testDirectory } from "@rookery/testkit/vitest";
import { expect, it } from "vitest";

const MAIN = fileURLToPath(new URL("../dist/main.js", import.meta.url));

function prepare(directory: string, variables: Record<string, string>) {
  const env = { ZOO_DATA_DIR: join(directory, "data"), ...variables };
  return spawnSync(process.execPath, [MAIN, "any", directory, join(directory, "memory")], { env, encoding: "utf8" });
}

it.each([
  ["ROOKERY_SERVERS", "1=a:1:2;5 2=b:1:2;5", "ROOKERY_MEMBERS"],
  ["ROOKERY_TAKEOVER_LOGIN", "rookery:secret", "ROOKERY_TAKEOVER_CREDENTIALS"],
])("%s is refused before any file is written", (name, value, remedy) => {
  const directory = testDirectory();
  const { status, stderr } = prepare(directory, { [name]: value });
  expect([status, stderr]).toEqual([2, expect.stringContaining(`${name} was removed: use ${remedy}`)]);
  expect(readdirSync(directory)).toEqual([]);
});

it("a removed key in zoo.cfg is refused before the data directory is touched", () => {
  const directory = testDirectory();
  writeFileSync(join(directory, "zoo.cfg"), `dataDir=${join(directory, "data")}\ntakeover.login=rookery:secret\n`);
  const { status, stderr } = prepare(directory, {});
  expect([status, stderr]).toEqual([2, expect.stringContaining("takeover.login was removed")]);
  expect(existsSync(join(directory, "data"))).toBe(false);
});

it("the variables of a Kubernetes service named rookery-servers are not refused", () => {
  const variables = { ROOKERY_SERVERS_PORT: "tcp://10.0.0.7:2181", ROOKERY_SERVERS_SERVICE_HOST: "10.0.0.7" };
  expect(prepare(testDirectory(), variables).status).toBe(0);
});

it("a zoo.cfg from the variables tells the server that its changes do not last", () => {
  const directory = testDirectory();
  prepare(directory, { ZOO_SERVERS: "server.1=a:2888:3888;2181" });
  expect(readFileSync(join(directory, "zoo.cfg"), "utf8").startsWith(GENERATED_HEADING)).toBe(true);
});
