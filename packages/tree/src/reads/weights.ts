/** Finds the heaviest subtrees and the largest znodes, for operators whose disk is nearly full. */
import type { StateReader } from "@rookery/storage";
import type { Scanner } from "../store/scanner.ts";
import { nameInKey, nodeKey, TABLE } from "../store/schema.ts";
import { dataLengthIn, hasChildrenIn, longNameOf } from "../znode.ts";
import { scanningBelow } from "./subtree-scan.ts";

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

/** How many levels below the root are weighed. */
const LEVELS = 2;

/** A weight that is complete when no parent in its subtree has children that are still to come. */
interface Growing {
  readonly weight: Weight;
  parents: number;
}

/** The heaviest znodes, among those one and two levels below the root that have children. */
export function* weigh(state: StateReader, scanner: Scanner, count: number): Generator<undefined, Weight[]> {
  let found: Weight[] = [];
  const heaviest = () => found.sort(heaviestFirst).slice(0, count);
  // Each parent has the weights that its children add to.
  const visit = (record: Uint8Array, key: Uint8Array, above: readonly Growing[]) => {
    const isParent = hasChildrenIn(record);
    let group = above;
    if (above.length < LEVELS && isParent) {
      const weight = { path: pathOf(record, key, above[0]?.weight.path ?? ""), znodes: 0, bytes: 0 };
      group = [{ weight, parents: 0 }, ...above];
    }
    for (const growing of group) {
      growing.weight.znodes++;
      growing.weight.bytes += dataLengthIn(record);
      if (isParent) growing.parents++;
    }
    return group;
  };
  yield* scanningBelow(state, "/", scanner, [], visit, (group) => {
    for (const growing of group) {
      if (--growing.parents === 0) found.push(growing.weight);
    }
    if (found.length > 2 * count) found = heaviest();
  });
  return heaviest();
}

/** The znodes with the most data. */
export function* measure(state: StateReader, scanner: Scanner, count: number): Generator<undefined, Size[]> {
  const root = state.get(TABLE.node, nodeKey(0, "").key);
  const rootBytes = root === undefined ? 0 : dataLengthIn(root);
  const found: Size[] = rootBytes > 0 ? [{ path: "/", bytes: rootBytes }] : [];
  let leastBytes = 0;
  const cut = () => {
    found.sort((a, b) => b.bytes - a.bytes);
    found.length = Math.min(found.length, count);
    if (found.length === count) leastBytes = found.at(-1)?.bytes ?? 0;
  };
  // Each parent has its path.
  yield* scanningBelow(state, "/", scanner, "", (record, key, above) => {
    const bytes = dataLengthIn(record);
    if (bytes > leastBytes) found.push({ path: pathOf(record, key, above), bytes });
    if (found.length >= 2 * count) cut();
    return hasChildrenIn(record) ? pathOf(record, key, above) : "";
  });
  cut();
  return found;
}

function pathOf(record: Uint8Array, key: Uint8Array, above: string): string {
  return `${above}/${nameInKey(key) ?? longNameOf(record)}`;
}

function heaviestFirst(a: Weight, b: Weight): number {
  return b.bytes - a.bytes || b.znodes - a.znodes || (a.path < b.path ? -1 : 1);
}
