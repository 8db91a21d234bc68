import { mkdir, readFile, writeFile } from "node:fs/promises";
import { format } from "node:util";
import { type Client, connect } from "@rookery/client";
import { expect, it } from "vitest";
import * as recipes from "../src/index.ts";
import { startServer } from "./world.ts";

const readme = await readFile(new URL("../README.md", import.meta.url), "utf8");

it("the README's example runs", async () => {
  await using server = await startServer();
  const [, example = ""] = /```ts\n([\s\S]*?)```/.exec(readme) ?? [];
  const [imports = "", ...rest] = example.split("\n\n");
  const directory = new URL("../temp/", import.meta.url);
  await mkdir(directory, { recursive: true });
  const body = rest.join("\n\n").replace("127.0.0.1:2181", server.connectString);
  const file = new URL("readme-example.ts", directory);
  await writeFile(
    file,
    `${imports}\n\nexport async function run(writeReport: (of: unknown) => Promise<void>) {\n${body}}\n`,
  );
  const { run } = (await import(/* @vite-ignore */ file.href)) as {
    run(writeReport: (of: unknown) => Promise<void>): Promise<void>;
  };
  const reports: unknown[] = [];
  await run(async (of) => {
    reports.push(of);
  });
  expect(reports).toEqual([{ signal: expect.any(AbortSignal), fencingToken: expect.stringMatching(/^\d+$/) }]);
});

const [, examples = ""] = /\n## Examples\n([\s\S]*?)\n## /.exec(readme) ?? [];
const families = [...examples.matchAll(/^### (.+)[\s\S]*?```ts\n([\s\S]*?)```/gm)].map(([, name = "", code = ""]) => ({
  name,
  code,
}));

it("the README has an example of every family", () => {
  expect(families).toHaveLength(14);
  const used = families.map(({ code }) => code).join();
  const missing = ["Mutex", "LeaderLatch", "Barrier", "Queue", "Counter", "Group", "TreeCache", "ServiceDiscovery"];
  expect(missing.filter((name) => !used.includes(name))).toEqual([]);
});

it.each(families)("the README's example runs and prints what it says: $name", async ({ name, code }) => {
  await using server = await startServer();
  await using zk = await connect(server.connectString);
  const names = Object.keys(recipes).filter((each) => new RegExp(`\\b${each}\\b`).test(code));
  const directory = new URL("../temp/", import.meta.url);
  await mkdir(directory, { recursive: true });
  const file = new URL(`readme-${name.toLowerCase().replaceAll(/\W+/g, "-")}.ts`, directory);
  const head = `import { setTimeout } from "node:timers/promises";\nimport { ${names.join(", ")} } from "../src/index.ts";\nimport type { Client } from "@rookery/client";\nimport type { Lease } from "../src/index.ts";`;
  await writeFile(
    file,
    `${head}\n\nexport async function run(zk: Client, console: Pick<Console, "log">) {\n${code}}\n`,
  );
  const { run } = (await import(/* @vite-ignore */ file.href)) as {
    run(zk: Client, console: Pick<Console, "log">): Promise<void>;
  };
  const said = [...code.matchAll(/console\.log.* \/\/ (.*)$/gm)].map(([, text]) => text);
  // The second run finds the znodes that the first has left.
  for (const _ of ["first", "second"]) {
    const printed: string[] = [];
    await run(zk, { log: (...of: unknown[]) => printed.push(format(...of)) });
    expect([...printed].sort()).toEqual([...said].sort());
  }
});

it("the README names every exported class", () => {
  const classes = Object.entries(recipes).filter(
    ([name, value]) =>
      typeof value === "function" &&
      /^class\b/.test(Function.prototype.toString.call(value)) &&
      !/^Base|Error$/.test(name),
  );
  const parts = ["ReadLock", "WriteLock", "QueueLock", "ServiceCache"];
  expect(
    classes.map(([name]) => name).filter((name) => !parts.includes(name) && !readme.includes(`\`${name}\``)),
  ).toEqual([]);
});
