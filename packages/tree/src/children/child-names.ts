/** The names of a znode's children, for long work that visits each child. */
import { JuteReader } from "@rookery/protocol/client";
import type { Tree } from "../tree.ts";

/** The names as of the last step. None if the znode is gone. */
export function* namesOf(tree: Tree, path: string): Generator<undefined, Iterable<string>> {
  const node = tree.find(path);
  if (node === undefined) return [];
  if (!tree.isLongList(node)) return [...tree.childrenOf(node)];
  return decoded((yield* tree.listing(node))?.names ?? []);
}

function* decoded(pieces: readonly Buffer[]): Iterable<string> {
  for (const piece of pieces) {
    for (const input = new JuteReader(piece); input.remaining > 0;) yield input.text();
  }
}
