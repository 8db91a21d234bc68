/** Finds the heaviest subtrees and the largest znodes, for operators whose disk is nearly full. */
import type { StateReader } from "@rookery/storage";
import { ALL_KEYS, type Scanner } from "../store/scanner.ts";
import { nameInKey, parentInKey, TABLE } from "../store/schema.ts";
import { dataLengthIn, hasChildrenIn, idIn, longNameOf } from "../znode.ts";

/** The weight of a znode and everything below it. */
export interface Weight {
  readonly path: string;
  znodes: number;
  /** Bytes of data. */
  bytes: number;
}

/** One znode without what is below it. */
export interface Size {
  readonly path: string;
  /** Bytes of data. */
  readonly bytes: number;
}

/**
 * The heaviest znodes, among those one and two levels below the root that have children. This is one walk over the
 * store, with some rows per step. A znode's row comes before those of its children, since each new id is greater than
 * all earlier ones.
 */
export function* weigh(state: StateReader, scanner: Scanner, count: number): Generator<undefined, Weight[]> {
  const weights: Weight[] = [];
  /** By id of each znode that has children: the weights that its children add to. */
  const groups = new Map<number, readonly Weight[]>();
  yield* scanner.rows(state, TABLE.node, ALL_KEYS, (key, value) => {
    const above = groups.get(parentInKey(key));
    // The parent had no children when the walk passed it.
    if (above === undefined && parentInKey(key) !== 0) return;
    let group = above ?? [];
    if (above !== undefined && above.length < LEVELS && hasChildrenIn(value)) {
      const name = nameInKey(key) ?? longNameOf(value);
      const weight = { path: `${above[0]?.path ?? ""}/${name}`, znodes: 0, bytes: 0 };
      weights.push(weight);
      group = [weight, ...above];
    }
    for (const weight of group) {
      weight.znodes++;
      weight.bytes += dataLengthIn(value);
    }
    if (hasChildrenIn(value)) groups.set(idIn(value), group);
  });
  return weights.sort(heaviestFirst).slice(0, count);
}

/**
 * The znodes with the most data. The first walk over the store finds them. The second one finds the names above them,
 * so that no walk has to keep the names of all znodes.
 */
export function* measure(state: StateReader, scanner: Scanner, count: number): Generator<undefined, Size[]> {
  const found: { readonly parent: number; readonly name: string; readonly bytes: number }[] = [];
  let leastBytes = 0;
  const cut = () => {
    found.sort((a, b) => b.bytes - a.bytes);
    found.length = Math.min(found.length, count);
    if (found.length === count) leastBytes = found.at(-1)?.bytes ?? 0;
  };
  /** The parent's id, by the id of each znode that has children. */
  const parents = new Map<number, number>();
  yield* scanner.rows(state, TABLE.node, ALL_KEYS, (key, value) => {
    if (hasChildrenIn(value)) parents.set(idIn(value), parentInKey(key));
    const bytes = dataLengthIn(value);
    if (bytes <= leastBytes) return;
    found.push({ parent: parentInKey(key), name: nameInKey(key) ?? longNameOf(value), bytes });
    if (found.length >= 2 * count) cut();
  });
  cut();
  const names = new Map<number, string>();
  for (const { parent } of found) {
    for (let id = parent; id !== 0 && !names.has(id); id = parents.get(id) ?? 0) names.set(id, "");
  }
  let missing = names.size;
  yield* scanner.rows(state, TABLE.node, ALL_KEYS, (key, value) => {
    if (!hasChildrenIn(value) || !names.has(idIn(value))) return missing > 0;
    names.set(idIn(value), nameInKey(key) ?? longNameOf(value));
    return --missing > 0;
  });
  return found.flatMap(({ parent, name, bytes }) => {
    let path = `/${name}`;
    // The root's name is empty, and it is above everything.
    for (let id = parent; id !== 0 && parents.get(id) !== 0; id = parents.get(id) ?? 0) {
      // An ancestor was created or deleted during the walks.
      if (!names.get(id) || !parents.has(id)) return [];
      path = `/${names.get(id)}${path}`;
    }
    return [{ path, bytes }];
  });
}

/** How many levels below the root are weighed. */
const LEVELS = 2;

function heaviestFirst(a: Weight, b: Weight): number {
  return b.bytes - a.bytes || b.znodes - a.znodes;
}
