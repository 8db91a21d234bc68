import { readFile } from "node:fs/promises";
import { openMemoryEngine } from "@rookery/storage";
import { freePort } from "@rookery/testkit/ports";
import { STATE_TABLES } from "@rookery/tree";
import { expect, it } from "vitest";
import { startServer } from "./server.ts";
import type { StartOptions } from "./start-options.ts";
import { checkedOptions } from "./start-options.ts";

const member = { sid: 1, host: "127.0.0.1", peerPort: 1 };

it.each<[unknown, string]>([
  [{ tickTime: 2000 }, "tickTime is not an option of startServer. Did you mean tickTimeMs?"],
  [{ skipAcl: "false" }, 'skipAcl is "false": it must be true or false.'],
  [{ ensemble: { members: [member] } }, "ensemble needs the option sid"],
  [{ ensemble: { sid: 1, members: [{ ...member, wieght: 2 }] } }, "ensemble.members[0]. Did you mean weight?"],
  [{ ensemble: { sid: 1, members: [{ ...member, role: "voter" }] } }, 'it must be "participant" or "observer"'],
  [{ ensemble: { sid: 1, members: [member, member] } }, "has sid 1 twice"],
])("startServer refuses %j", async (options, says) => {
  await expect(startServer(openMemoryEngine({ tables: STATE_TABLES }), options as StartOptions)).rejects.toThrow(says);
});

it("the README's ensemble elects a leader", async () => {
  const readme = await readFile(new URL("../README.md", import.meta.url), "utf8");
  const [, example = ""] = /## An ensemble[\s\S]*?```ts\n([\s\S]*?)```/.exec(readme) ?? [];
  const ports = [await freePort(), await freePort(), await freePort()];
  const body = example.replace(/zk\d\.example\.org/g, "127.0.0.1").replace(/2888/g, () => String(ports.shift()));
  const run = new Function(
    "startServer",
    "engine",
    "sid",
    `return (async () => { ${body.replace("2181", "0")}; return server; })()`,
  );
  const servers = await Promise.all(
    [1, 2, 3].map((sid) => run(startServer, openMemoryEngine({ tables: STATE_TABLES, sid }), sid)),
  );
  expect(new Set(servers.map(({ address }) => address.port)).size).toBe(3);
  await Promise.all(servers.map((server) => server.halt()));
});

it.each([
  ["dataFolder", "/old", "Use dataDirectory."],
  ["logFolder", "/old", "Use logDirectory."],
  ["rollbackWindowMs", 0, "Delete it"],
  ["wayBackMs", 5, "Delete it"],
])("startServer refuses the removed option %s, and names the remedy", (name, value, remedy) => {
  expect(() => checkedOptions({ [name]: value })).toThrow(`${name} is not an option of startServer. ${remedy}`);
});
