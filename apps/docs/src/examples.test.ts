import { readFileSync } from "node:fs";
import { connect } from "@rookery/client";
import { Mutex } from "@rookery/recipes";
import { startTestServer } from "@rookery/server/testing";
import { expect, it, vi } from "vitest";

it("the example of lock-in-node.md takes its lock", async () => {
  const page = "../pages/lock-in-node.md";
  await using server = await startTestServer();
  const [, example = ""] = /```js\n([\s\S]*?)```/.exec(readFileSync(new URL(page, import.meta.url), "utf8")) ?? [];
  const body = example.replace(/^import .*/gm, "").replace("127.0.0.1:2181", server.connectString);
  const writeInvoice = vi.fn();
  await new Function("connect", "Mutex", "writeInvoice", `return (async () => {${body}})()`)(
    connect,
    Mutex,
    writeInvoice,
  );
  expect(writeInvoice.mock.calls).toEqual([[{ token: expect.any(BigInt), signal: expect.any(AbortSignal) }]]);
});
