/**
 * Applies committed transactions to the state, in the same way on every member. The results that only the answering
 * member needs are collected separately. A long transaction can be applied over several time slices. It is still one
 * transaction, since nothing reads the tree until it is done.
 */
import { OpCode } from "@rookery/protocol/client";
import type { LogPosition } from "@rookery/storage";
import type { TreeSession } from "../session.ts";
import { endOf, Pace } from "../steps.ts";
import type { Tree } from "../tree.ts";
import { KIND, STAT, type Znode } from "../znode.ts";
import { countedBy } from "./quotas.ts";
import { type CreateChange, type Operation, sessionIdOf, type Transaction } from "./transaction.ts";

/** The outcome of one operation of a multi. `stat` is from right after the operation. */
export interface OperationResult {
  /** The result's opcode on the wire, or −1 for an error. */
  readonly type: number;
  readonly code: number;
  readonly path: string | undefined;
  readonly stat: Buffer | undefined;
}

/**
 * Applies one transaction. Throws only if the state contradicts the transaction.
 * That means corruption or a bug: the member must stop.
 * @param results - Receives the results of a multi's operations, if a client waits for them.
 */
export function applyTransaction(
  tree: Tree,
  position: LogPosition,
  transaction: Transaction,
  results?: OperationResult[],
): void {
  begin(tree, position, transaction);
  try {
    applyChange(tree, transaction, results);
  } finally {
    finish(tree, transaction);
  }
}

function begin(tree: Tree, position: LogPosition, { tallies }: Transaction): void {
  tree.begin(position);
  // mutation: adopt-tallies
  if (tallies !== undefined) tree.tallies.adopt(tallies);
}

function finish(tree: Tree, { tallies }: Transaction): void {
  if (tallies !== undefined) tree.tallies.trim();
  tree.finish();
}

/** A tree that has no more znodes than this many steps handle is counted in one time slice. */
const COUNTED_AT_ONCE_STEPS = 10;
/** A transaction that cannot cause more events than this for each znode of a step is applied in one time slice. */
const EVENTS_AT_ONCE = 100;
/** An event counts as so many written bytes. */
const EVENT_BYTES = 64;

/**
 * Like {@link applyTransaction}, but a long transaction is only begun. The caller takes its steps, a few per time
 * slice, until the iterator is done. Until then {@link Tree.busy} is true, and reads, prepares and commits are
 * forbidden.
 * @returns Undefined when everything is applied.
 */
export function applyInTurns(
  tree: Tree,
  position: LogPosition,
  transaction: Transaction,
  results?: OperationResult[],
): Iterator<undefined, void> | undefined {
  const { change } = transaction;
  if (!isLong(tree, transaction)) {
    applyTransaction(tree, position, transaction, results);
    return undefined;
  }
  begin(tree, position, transaction);
  return change.type === "closeSession"
    ? closingAndFinishing(tree, sessionIdOf(transaction), change.paths)
    : applying(tree, transaction, results);
}

function isLong(tree: Tree, transaction: Transaction): boolean {
  const { change } = transaction;
  // A leader of 1.8 sends no tallies, so this member counts.
  const mayCountLong = transaction.tallies === undefined && tree.nodeCount > COUNTED_AT_ONCE_STEPS * tree.step;
  switch (change.type) {
    case "create":
      return mayCountLong && countedBy(change.path) !== undefined;
    case "multi":
      return (
        takesSteps(tree, change.operations.length) ||
        (mayCountLong && change.operations.some((one) => one.type === "create" && countedBy(one.path) !== undefined))
      );
    case "closeSession": {
      const held = tree.sessions.get(sessionIdOf(transaction))?.ephemerals.size ?? 0;
      return takesSteps(tree, Math.max(held, change.paths.length));
    }
    default:
      return false;
  }
}

/** Whether so many changes are too many for a time slice, or may notify too many watchers. */
function takesSteps({ step, watches }: Tree, changes: number): boolean {
  if (changes > step) return true;
  const eventsMax = EVENTS_AT_ONCE * step;
  // Counting the watchers would cost more than a few changes do.
  if (changes * EVENTS_AT_ONCE <= step || changes * watches.count <= eventsMax) return false;
  return changes * watches.summary().watchers > eventsMax;
}

/**
 * Paces changes together with their events. The function that is returned counts a change, and returns whether a step
 * is full.
 */
function paceOf(tree: Tree): () => boolean {
  const pace = new Pace(tree.step, tree);
  const events = () => {
    const { created, deleted, changed, children } = tree.watches.fired;
    return created.sum + deleted.sum + changed.sum + children.sum;
  };
  let counted = events();
  return () => {
    const before = counted;
    counted = events();
    // An operator may reset the counts.
    return pace.isStep(EVENT_BYTES * Math.max(0, counted - before));
  };
}

function* applying(
  tree: Tree,
  transaction: Transaction,
  results: OperationResult[] | undefined,
): Generator<undefined, void> {
  const { change } = transaction;
  const operations = change.type === "multi" ? change.operations : [change as CreateChange];
  const isStep = paceOf(tree);
  for (const operation of operations) {
    const counted = operation.type === "create" ? countedBy(operation.path) : undefined;
    if (counted !== undefined) yield* tree.tallies.counting(counted, true);
    applyOperation(tree, operation, transaction, results);
    if (!isStep()) continue;
    tree.rest();
    yield;
  }
  finish(tree, transaction);
}

function applyChange(tree: Tree, transaction: Transaction, results: OperationResult[] | undefined): void {
  const { change, timeMs } = transaction;
  switch (change.type) {
    case "setData":
      tree.setData(change.path, change.data, change.version, timeMs);
      return;
    case "create":
      create(tree, change, transaction);
      return;
    case "delete":
      tree.deleteNode(change.path);
      return;
    case "setAcl":
      tree.setAcl(change.path, tree.aclOf(change.acl), change.aversion, change.unconfirmed);
      return;
    case "multi":
      for (const operation of change.operations) applyOperation(tree, operation, transaction, results);
      return;
    case "createSession":
      tree.createSession(sessionIdOf(transaction), change.timeoutMs, change.passwordHash);
      return;
    case "closeSession":
      endOf(closing(tree, sessionIdOf(transaction), change.paths));
      return;
    case "format":
      if (change.fromMs === undefined) tree.setFormat(change.format);
      if (change.leaseMs !== undefined) tree.setLeaseMs(change.leaseMs);
      return;
    case "failure":
      return;
    default:
      change satisfies never;
  }
}

function create(tree: Tree, change: CreateChange, transaction: Transaction): Znode {
  const owner = change.kind === KIND.ephemeral ? sessionIdOf(transaction) : 0n;
  return tree.createNode(
    change.path,
    change.data,
    tree.aclOf(change.acl),
    change.kind,
    owner,
    change.ttlMs,
    change.parentCversion,
    transaction.timeMs,
  );
}

const DELETED: OperationResult = { type: OpCode.delete, code: 0, path: undefined, stat: undefined };
const CHECKED: OperationResult = { type: OpCode.check, code: 0, path: undefined, stat: undefined };

/** A member on which no client waits makes no results. */
function applyOperation(
  tree: Tree,
  operation: Operation,
  transaction: Transaction,
  results: OperationResult[] | undefined,
): void {
  switch (operation.type) {
    case "create": {
      const node = create(tree, operation, transaction);
      const { withStat, path } = operation;
      results?.push({
        type: withStat ? OpCode.create2 : OpCode.create,
        code: 0,
        path,
        stat: withStat ? copyStat(node) : undefined,
      });
      return;
    }
    case "delete":
      tree.deleteNode(operation.path);
      results?.push(DELETED);
      return;
    case "setData": {
      const node = tree.setData(operation.path, operation.data, operation.version, transaction.timeMs);
      results?.push({ type: OpCode.setData, code: 0, path: undefined, stat: copyStat(node) });
      return;
    }
    case "setAcl": {
      const node = tree.setAcl(operation.path, tree.aclOf(operation.acl), operation.aversion, operation.unconfirmed);
      results?.push({ type: OpCode.setACL, code: 0, path: undefined, stat: copyStat(node) });
      return;
    }
    case "check":
      results?.push(CHECKED);
      return;
    case "failure":
      results?.push({ type: -1, code: operation.code, path: undefined, stat: undefined });
  }
}

function* closingAndFinishing(tree: Tree, id: bigint, named: readonly string[]): Generator<undefined, void> {
  yield* closing(tree, id, named);
  tree.finish();
}

/** The session ends first, so its set of paths stays as it is for whoever is still going over it. */
function* closing(tree: Tree, id: bigint, named: readonly string[]): Generator<undefined, void> {
  const isStep = paceOf(tree);
  const large = closedInBulk(tree, id, named);
  if (large !== undefined) return yield* tree.closingInBulk(large, isStep);
  const paths = pathsToClose(tree, id, named);
  tree.closeSession(id);
  for (const path of paths) {
    deleteOwn(tree, id, path);
    if (!isStep()) continue;
    tree.rest();
    yield;
  }
}

/**
 * The session, if the close deletes all its ephemerals, and they are more than one step handles. None may show a
 * quota's usage: the other deletes must find and change that, and a close in bulk hides all rows from its start.
 */
export function closedInBulk(tree: Tree, id: bigint, named: readonly string[]): TreeSession | undefined {
  const session = tree.sessions.get(id);
  if (session === undefined || named.length > 0 || session.ephemerals.size <= tree.step) return undefined;
  return tree.quotas.hasUsageIn(session.ephemerals) ? undefined : session;
}

/**
 * If no path is named, there were too many for a record. All ephemerals of the session then go. They
 * are the same on every member.
 */
export function pathsToClose(tree: Tree, id: bigint, named: readonly string[]): Iterable<string> {
  return named.length > 0 ? named : (tree.sessions.get(id)?.ephemerals ?? []);
}

/**
 * Deletes a path if it is still this session's. Another transaction may have removed it, or a later session may hold
 * it.
 */
function deleteOwn(tree: Tree, id: bigint, path: string): void {
  const node = tree.find(path);
  if (node !== undefined && node.kind === KIND.ephemeral && node.owner === id) tree.deleteNode(path);
}

function copyStat(node: Znode): Buffer {
  return Buffer.from(node.wire.subarray(node.wire.length - STAT.bytes));
}
