import { readFileSync } from "node:fs";
import { connect } from "@rookery/client";
import { Locks } from "@rookery/recipes";
import { startTestServer } from "@rookery/server/testing";
import { expect, it, vi } from "vitest";

const page = readFileSync(new URL("../pages/lock-in-node.md", import.meta.url), "utf8");
const [first = "", reentrant = ""] = [...page.matchAll(/```js\n([\s\S]*?)```/g)].map(([, code]) => code);

function run(code: string, names: Record<string, unknown>): Promise<void> {
  const body = `return (async () => {${code.replace(/^import .*/gm, "")}})()`;
  return new Function(...Object.keys(names), body)(...Object.values(names));
}

it("the re-entrant example of lock-in-node.md enters its key twice", async () => {
  await using server = await startTestServer();
  await using zk = await connect(server.connectString);
  const writeEntry = vi.fn();
  await run(reentrant, { zk, Locks, writeEntry });
  expect(writeEntry.mock.calls).toEqual([["7"]]);
});

it("the example of lock-in-node.md takes its lock", async () => {
  await using server = await startTestServer();
  const writeInvoice = vi.fn();
  await run(first.replace("127.0.0.1:2181", server.connectString), { connect, Locks, writeInvoice });
  expect(writeInvoice.mock.calls).toEqual([[{ token: expect.any(BigInt), signal: expect.any(AbortSignal) }]]);
});
