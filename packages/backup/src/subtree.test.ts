import { openMemoryEngine } from "@rookery/storage";
import { STATE_TABLES } from "@rookery/tree";
import { ZkTree } from "@rookery/zookeeper-files";
import { Scratch, spoolTree } from "@rookery/zookeeper-files/internal";
import { expect, it } from "vitest";
import { installTree } from "./import.ts";
import { subtreeOf } from "./subtree.ts";

it("a subtree comes depth first, and siblings by name, also long ones and those beyond ASCII", async () => {
  const paths = ["/a", "/a/b", "/a/b/z", "/a/b-", `/a/${"c".repeat(2000)}`, "/a/é", "/a/ā"];
  const tree = new ZkTree();
  for (const path of [...paths, "/other"]) tree.put(path, new ZkTree().root);
  await using engine = openMemoryEngine({ tables: STATE_TABLES });
  using scratch = new Scratch();
  await installTree(engine, await spoolTree(scratch, tree));
  expect([...subtreeOf(engine.state, "/a")].map(({ path }) => path)).toEqual(paths);
  expect([...subtreeOf(engine.state, "/absent")]).toEqual([]);
});
