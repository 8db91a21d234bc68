import { readFileSync } from "node:fs";
import { STATE_TABLES, startServer } from "@rookery/server";
import { openMemoryEngine } from "@rookery/storage";
import { runReadmeExample, testDirectory } from "@rookery/testkit/vitest";
import { expect, it, onTestFinished } from "vitest";
import * as backup from "../src/index.ts";

const README = new URL("../README.md", import.meta.url);

it("the README's example runs and prints what it says", async () => {
  const { printed, expected } = await runReadmeExample(README);
  expect(printed).toEqual([expected]);
});

it("the README's backup directory can be restored", async () => {
  const [, example = ""] = /## Backup directories[\s\S]*?```ts\n([\s\S]*?)```/.exec(readFileSync(README, "utf8")) ?? [];
  const directory = testDirectory();
  const engine = openMemoryEngine({ tables: STATE_TABLES });
  const server = await startServer(engine, { clientPort: 0 });
  onTestFinished(() => server.stop());
  await server.commit();
  const body = example
    .replace(/^import (.*) from .*/, "const $1 = backup;")
    .replace('"/backups"', JSON.stringify(directory))
    .replace("await restoreFromDirectory", "return restoreFromDirectory");
  const scope = { backup, engine, openMemoryEngine, STATE_TABLES };
  const restored = await new Function(...Object.keys(scope), `return (async () => {${body}})()`)(
    ...Object.values(scope),
  );
  expect(restored.rows).toBeGreaterThan(0);
});
