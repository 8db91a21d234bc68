/**
 * Lists a znode's children in a lasting order, for callers that show them one page at a time. A page costs the
 * same whether there are ten children or ten million.
 */
import { pageOrder } from "@rookery/protocol/internal";
import type { KeyRange, StateReader } from "@rookery/storage";
import { childRange, isHashed, keyAfter, nameInKey, nodeKey, TABLE } from "../store/schema.ts";
import { longNameOf, type Znode } from "../znode.ts";

/** Where a page begins: behind a name, or at the first name that is not before `from`. */
export type PageStart = { readonly after: string } | { readonly from: string };

/** At most `limit` names from `start` on, in the order of their bytes. Names whose key is a hash come first. */
export function pageOf(store: StateReader, node: Znode, start: PageStart, limit: number): string[] {
  if (node.numChildren === 0) return [];
  if (node.children !== undefined) return firstOf(node.children, start, limit);
  const created: string[] = [];
  const deleted = new Set<string>();
  for (const changes of [node.childChangesCommitting, node.childChanges]) {
    if (changes === undefined) continue;
    for (const [name, exists] of changes) {
      if (exists) deleted.delete(name);
      else deleted.add(name);
      if (exists) created.push(name);
    }
  }
  const names = new Set<string>();
  const hashed: Uint8Array[] = [];
  store.scanKeys(TABLE.node, pageRange(node, start, limit + deleted.size), (key) => {
    if (isHashed(key)) hashed.push(Uint8Array.from(key));
    else names.add(nameInKey(key) as string);
  });
  for (const key of hashed) {
    const value = store.get(TABLE.node, key);
    if (value !== undefined) names.add(longNameOf(value));
  }
  for (const name of created) names.add(name);
  for (const name of deleted) names.delete(name);
  return firstOf(names, start, limit);
}

/** The stored keys of a page. */
export function pageRange(node: Znode, start: PageStart, limit: number): KeyRange {
  const from = "after" in start ? keyAfter(nodeKey(node.id, start.after).key) : nodeKey(node.id, start.from).key;
  return { from, to: childRange(node.id).to, limit };
}

/**
 * The first `limit` of many names. The list is cut while names arrive, so that no more than twice as many are ever
 * sorted.
 */
function firstOf(names: Iterable<string>, start: PageStart, limit: number): string[] {
  const isBehind = "after" in start;
  const begin = pageOrder(isBehind ? start.after : start.from);
  let best: { readonly order: string; readonly name: string }[] = [];
  let last: string | undefined;
  const cut = () => {
    best.sort((a, b) => (a.order < b.order ? -1 : 1));
    best = best.slice(0, limit);
    if (best.length === limit) last = best.at(-1)?.order;
  };
  for (const name of names) {
    const order = pageOrder(name);
    if (isBehind ? order <= begin : order < begin) continue;
    if (last !== undefined && order > last) continue;
    best.push({ order, name });
    if (best.length >= 2 * limit) cut();
  }
  cut();
  return best.map(({ name }) => name);
}
