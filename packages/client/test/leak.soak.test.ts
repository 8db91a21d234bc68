import { startTestServer } from "@rookery/server/testing";
import { compile } from "@rookery/stage/compile";
import { run } from "@rookery/testkit/process";
import { expect, it } from "vitest";

it("memory is flat over ten thousand watches, calls, clients and failures", { timeout: 900_000 }, async () => {
  await using server = await startTestServer();
  const program = await compile(new URL("leak-program.ts", import.meta.url));
  const command = [process.execPath, "--expose-gc", program, server.connectString, "127.0.0.1:1"] as const;
  const { stdout, stderr } = await run(command, { timeoutMs: 900_000 });
  expect(stderr).toBe("");
  const grown = JSON.parse(stdout) as Record<string, number>;
  for (const [what, bytes] of Object.entries(grown)) expect(bytes, what).toBeLessThan(600_000);
  expect(Object.keys(grown)).toEqual(["watches", "calls", "clients", "failures", "waiting"]);
  expect(server.sessions).toEqual([]);
});
