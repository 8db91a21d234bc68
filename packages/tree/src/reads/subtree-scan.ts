/**
 * Visits the stored znodes below a path in the order of their keys. A key begins with the parent's id, and a znode's id
 * is greater than its parent's. So one pass from front to back meets each znode before its children, and the children
 * of neighbouring parents share one scan of the store.
 */
import type { StateReader } from "@rookery/storage";
import type { Scanner } from "../store/scanner.ts";
import { childRange, keyAfter, nodeKey, parentInKey, TABLE } from "../store/schema.ts";
import { hasChildrenIn, idIn } from "../znode.ts";
import { IdQueue } from "./id-queue.ts";

/** Reading so many bytes of other subtrees' records takes as long as beginning another scan behind them. */
const PASSED_BYTES_MAX = 2048;

/** With so many parents whose children are still to come, the subtrees of half of them are finished first. */
const PARENTS_MAX = 8192;

type Visit<T> = (record: Uint8Array, key: Uint8Array, ofParent: T) => T;

/**
 * Its memory grows with the depth of the subtree, and not with its width.
 * @param visit - Gets the value that it has returned for the znode's parent, or `ofTop`.
 * @param leave - Gets that value when all children of the parent have been visited.
 */
export function* scanningBelow<T>(
  state: StateReader,
  path: string,
  scanner: Scanner,
  ofTop: T,
  visit: Visit<T>,
  leave: (ofParent: T) => void = () => {},
): Generator<undefined, void> {
  const top = storedIdOf(state, path);
  if (top === undefined) return;
  const parents = new IdQueue(leave);
  parents.push(top, ofTop);
  yield* scanningSubtrees(state, scanner, parents, visit);
}

function* scanningSubtrees<T>(
  state: StateReader,
  scanner: Scanner,
  parents: IdQueue<T>,
  visit: Visit<T>,
): Generator<undefined, void> {
  /** Where the scan has stopped for too many parents. */
  let next: Uint8Array | undefined;
  for (let first = parents.least; first !== undefined; first = parents.least) {
    const last = parents.highest;
    let passedBytes = 0;
    const range = { from: next ?? childRange(first).from, to: childRange(last).to };
    next = undefined;
    yield* scanner.rows(state, TABLE.node, range, (key, record) => {
      const parent = parentInKey(key);
      parents.dropBelow(parent);
      if (parents.least !== parent) {
        passedBytes += record.length;
        return passedBytes <= PASSED_BYTES_MAX;
      }
      passedBytes = 0;
      const value = visit(record, key, parents.value);
      if (!hasChildrenIn(record)) return true;
      const id = idIn(record);
      if (id <= parent) throw new Error(`the state holds the id ${id} below the id ${parent}`);
      parents.push(id, value);
      if (parents.size >= PARENTS_MAX) next = keyAfter(key);
      return next === undefined;
    });
    if (next !== undefined) yield* scanningSubtrees(state, scanner, parents.split(), visit);
    else if (passedBytes <= PASSED_BYTES_MAX) parents.dropBelow(last + 1);
  }
}

/** The id of the znode at a path as the store has it. */
function storedIdOf(state: StateReader, path: string): number | undefined {
  const root = state.get(TABLE.node, nodeKey(0, "").key);
  let id = root === undefined ? undefined : idIn(root);
  for (let start = 1; id !== undefined && start < path.length;) {
    const slash = path.indexOf("/", start);
    const end = slash < 0 ? path.length : slash;
    const value = state.get(TABLE.node, nodeKey(id, path.slice(start, end)).key);
    id = value === undefined ? undefined : idIn(value);
    start = end + 1;
  }
  return id;
}
