/**
 * Reads the znodes of a transaction before it begins. Once it has begun, all reads wait for its end, and so for the
 * disk.
 */

import type { TreeSession } from "../session.ts";
import { STALL_BYTES } from "../steps.ts";
import { parentOf, type Tree } from "../tree.ts";
import { closedInBulk, pathsToClose } from "../writes/apply.ts";
import { type Operation, sessionIdOf, type Transaction } from "../writes/transaction.ts";

/** This many znodes are changed in one time slice even if they wait for the disk. */
const FEW = 4;
/** A step looks up this many znodes at most. */
const LOOKUPS_PER_STEP = 10_000;

/**
 * Takes the first step of reading what the transaction changes. No transaction may be applied between the steps.
 * @returns The other steps. Undefined if there are none, as when the znodes are in memory.
 */
export function fetchInTurns(tree: Tree, transaction: Transaction): Iterator<undefined, void> | undefined {
  const { change } = transaction;
  if (change.type === "closeSession") {
    const id = sessionIdOf(transaction);
    const large = closedInBulk(tree, id, change.paths);
    if (large !== undefined) return packing(tree, large);
    return begin(tree, withParents(pathsToClose(tree, id, change.paths)));
  }
  return change.type === "multi" && change.operations.length > FEW
    ? begin(tree, changedBy(change.operations))
    : undefined;
}

/** Whether a session's ephemerals are too many, or too slow to read, for one time slice. */
export function isLongClose(tree: Tree, paths: Iterable<string> & { readonly size: number }): boolean {
  return paths.size > tree.step || (paths.size > FEW && begin(tree, withParents(paths)) !== undefined);
}

function* packing(tree: Tree, session: TreeSession): Generator<undefined, void> {
  yield* tree.packingEphemerals(session);
}

function begin(tree: Tree, paths: Iterable<string>): Iterator<undefined, void> | undefined {
  const steps = finding(tree, paths);
  // mutation: slow-fetch
  if (steps.next().done !== true) return steps;
  return undefined;
}

function* finding(tree: Tree, paths: Iterable<string>): Generator<undefined, void> {
  let before = tree.fetchedBytes;
  let visits = 0;
  for (const path of paths) {
    tree.find(path);
    if (++visits % LOOKUPS_PER_STEP !== 0 && tree.fetchedBytes - before < STALL_BYTES) continue;
    yield;
    tree.shed();
    before = tree.fetchedBytes;
  }
}

function* withParents(paths: Iterable<string>): Iterable<string> {
  for (const path of paths) {
    yield parentOf(path);
    yield path;
  }
}

/** The existing znodes that these operations change. */
function changedBy(operations: readonly Operation[]): string[] {
  const paths: string[] = [];
  for (const one of operations) {
    if (one.type === "create" || one.type === "delete") paths.push(parentOf(one.path));
    if (one.type !== "create" && "path" in one) paths.push(one.path);
  }
  return paths;
}
