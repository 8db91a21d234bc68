/**
 * Lists a znode's children in a lasting order, for callers that show them one page at a time. A page costs the
 * same whether there are ten children or ten million.
 */
import { pageOrder } from "@rookery/protocol/internal";
import type { KeyRange, StateReader } from "@rookery/storage";
import { childRange, keyAfter, nameInKey, nodeKey, TABLE } from "../store/schema.ts";
import { longNameOf, type Znode } from "../znode.ts";

/** Where a page begins: behind a name, or at the first name that is not before `from`. */
export type PageStart = { readonly after: string } | { readonly from: string };

/** At most `limit` names from `start` on, in the order of their bytes. Names whose key is a hash come first. */
export function pageOf(store: StateReader, node: Znode, start: PageStart, limit: number): string[] {
  if (node.numChildren === 0) return [];
  if (node.children !== undefined) return firstOf(node.children, start, limit);
  const { childChanges: newer, childChangesCommitting: older } = node;
  const changes = (newer?.size ?? 0) + (older?.size ?? 0);
  const hasChanged = (name: string) => changes > 0 && (newer?.get(name) ?? older?.get(name)) !== undefined;
  const unchanged: string[] = [];
  const hashed: Uint8Array[] = [];
  store.scanKeys(TABLE.node, pageRange(node, start, limit + changes), (key) => {
    const name = nameInKey(key);
    if (name === undefined) hashed.push(Uint8Array.from(key));
    else if (!hasChanged(name)) unchanged.push(name);
    return unchanged.length < limit;
  });
  // The store's order is the page's.
  if (changes === 0 && hashed.length === 0) return unchanged;
  for (const key of hashed) {
    const value = store.get(TABLE.node, key);
    const name = value === undefined ? undefined : longNameOf(value);
    if (name !== undefined && !hasChanged(name)) unchanged.push(name);
  }
  return firstOf(unchanged.concat(createdBelow(node)), start, limit);
}

/** The children that the store may lack. */
function createdBelow({ childChanges: newer, childChangesCommitting: older }: Znode): string[] {
  const names: string[] = [];
  for (const [name, exists] of newer ?? []) {
    if (exists) names.push(name);
  }
  for (const [name, exists] of older ?? []) {
    if (exists && newer?.get(name) === undefined) names.push(name);
  }
  return names;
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
