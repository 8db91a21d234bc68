import type { Znode } from "@rookery/tree";
import { expect, it } from "vitest";
import { rig } from "../../test/harness.ts";
import { consolePortOf } from "./console-port.ts";
import { Report } from "./report.ts";

it("a page of children must wait while very many of them have come or gone since the last commit", async () => {
  const { member, runtime } = await rig();
  const port = consolePortOf(new Report(member, runtime));
  const root = member.base.tree.find("/") as Znode;
  const { childChanges } = root;
  // So many real ones would take this test seconds.
  root.childChanges = { size: 20_001 } as typeof childChanges;
  expect(() => port.names("/", { from: "" }, 10)).toThrow("ask again");
  expect(() => port.children("/", { from: "" }, 10)).toThrow("ask again");
  root.childChanges = childChanges;
  expect(port.names("/", { from: "" }, 10)).toEqual(["zookeeper"]);
});
