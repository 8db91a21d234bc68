import { EventEmitter, once } from "node:events";
import type { Znode } from "@rookery/tree";
import { expect, it, vi } from "vitest";
import { rig } from "../../test/harness.ts";
import { consoleApiOf } from "./console-api.ts";
import { Report } from "./report.ts";

it("a page of children must wait while very many of them were created or deleted since the last commit", async () => {
  const { member, runtime } = await rig();
  const port = consoleApiOf(new Report(member, runtime));
  const root = member.base.tree.find("/") as Znode;
  const { childChanges } = root;
  // So many real ones would take this test seconds.
  root.childChanges = { size: 20_001 } as typeof childChanges;
  expect(() => port.names("/", { from: "" }, 10)).toThrow("ask again");
  expect(() => port.children("/", { from: "" }, 10)).toThrow("ask again");
  root.childChanges = childChanges;
  expect(port.names("/", { from: "" }, 10)).toEqual(["zookeeper"]);
});

it("a commit includes what was applied during an earlier caller's commit", async () => {
  const { member, runtime, connect } = await rig();
  const { tree, engine } = member.base;
  const port = consoleApiOf(new Report(member, runtime));
  const disk = new EventEmitter();
  const commit = engine.state.commit.bind(engine.state);
  vi.spyOn(engine.state, "commit").mockImplementationOnce((...args) => once(disk, "done").then(() => commit(...args)));
  await connect();
  const first = port.commit?.();
  await runtime.settle();
  await connect();
  const second = port.commit?.();
  expect(disk.emit("done")).toBe(true);
  await Promise.all([first, second]);
  expect(engine.state.applied.index).toBe(tree.applied.index);
});
