/** "What is stored, and who uses it?": the tree beside the open znode. */
import { useCallback, useEffect } from "preact/hooks";
import { type Address, go, treeHash } from "../shared/address.ts";
import { Empty, Loading, Problem } from "../shared/notes.tsx";
import { Refused } from "../shared/server.ts";
import { PathBox } from "./path-box.tsx";
import { TreeList } from "./tree-list.tsx";
import { useTree } from "./use-tree.ts";
import { ZnodePanel } from "./znode.tsx";

export function TreeScreen({ address: { path, query } }: { readonly address: Address }) {
  const tree = useTree();
  const { reveal } = tree;
  useEffect(() => {
    if (path !== undefined) void reveal(path);
  }, [path, reveal]);
  const open = useCallback((target: string) => go(treeHash(target)), []);
  const isEmpty =
    tree.isLoaded &&
    tree.lines.some(({ path }) => path === "/zookeeper") &&
    tree.lines.every(({ path }) => /^\/(zookeeper(\/.*)?)?$/.test(path));
  // The open znode's panel explains this refusal.
  const isRepeated =
    path !== undefined && tree.problem instanceof Refused && tree.problem.refusal.code === "not admitted";
  return (
    <main class={path === undefined ? "tree-screen" : "tree-screen has-open"}>
      <section class="tree-side" aria-label="Tree">
        <PathBox path={path} onGo={open} />
        {tree.problem !== undefined && !tree.isLoaded && !isRepeated && <Problem error={tree.problem} />}
        {tree.problem === undefined && !tree.isLoaded && <Loading shown what="the tree" />}
        {isEmpty && (
          <p class="empty-tree">
            No znode here yet. In a shell, <code>create /x</code> makes one; here, open <a href={treeHash("/")}>/</a>{" "}
            and create a child.
          </p>
        )}
        {tree.isLoaded && <TreeList tree={tree} selected={path} onOpen={open} />}
      </section>
      {path === undefined ? (
        <div class="znode-panel nothing">
          {!isEmpty && tree.isLoaded && (
            <Empty>Choose a znode to see what it holds, who may change it, and who waits for it.</Empty>
          )}
        </div>
      ) : (
        // The key closes a form that was opened for another znode.
        <ZnodePanel key={path} path={path} query={query} onChanged={tree.again} />
      )}
    </main>
  );
}
