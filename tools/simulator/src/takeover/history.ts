/** Transactions of the modelled ensembles. Each points to the one before it, so a log is its last transaction, and a fork shows at once. */
import type { Mark } from "@rookery/takeover";
import { hex, type Order, type Status, type View } from "@rookery/takeover/internal";

/** The session of an ephemeral znode. */
export interface Owner {
  /** Whether a leader that has served since this time would have expired it. */
  isExpired(sinceMs: number): boolean;
}

/** The control znodes. Other data needs no model: a transaction stands for itself. */
export interface Znodes {
  readonly view: View;
  readonly owners: ReadonlyMap<number, Owner>;
}

export interface Transaction extends Znodes {
  readonly previous: Transaction | undefined;
  readonly index: number;
  readonly epoch: number;
  readonly zxid: bigint;
}

/** Returns undefined if its condition does not hold. */
export type Change = (before: Znodes, zxid: bigint, timeMs: number) => Znodes | undefined;

const NO_ZNODES: View = {
  mark: undefined,
  order: undefined,
  orderZxid: 0n,
  orderMs: 0,
  question: undefined,
  statuses: new Map(),
  versions: { mark: 0, order: 0 },
};

export const GENESIS: Transaction = {
  previous: undefined,
  index: 0,
  epoch: 0,
  zxid: 0n,
  view: NO_ZNODES,
  owners: new Map(),
};

export function firstZxid(epoch: number): bigint {
  return BigInt(epoch) << 32n;
}

/** The last transaction of this log at or below a zxid. */
export function upTo(last: Transaction, zxid: bigint): Transaction {
  let found = last;
  while (found.zxid > zxid && found.previous !== undefined) found = found.previous;
  return found;
}

export function contains(last: Transaction, transaction: Transaction): boolean {
  return upTo(last, transaction.zxid) === transaction;
}

export const CLIENT_WRITE: Change = (before) => before;

export const ASK: Change = ({ view, owners }, zxid) => view.mark && { owners, view: { ...view, question: hex(zxid) } };

export function createMark(mark: Pick<Mark, "secret" | "blank">): Change {
  return ({ view, owners }, zxid, timeMs) =>
    view.mark === undefined ? { owners, view: { ...view, mark: { ...mark, zxid: hex(zxid), timeMs } } } : undefined;
}

export function renewMark(mark: Pick<Mark, "secret" | "blank">, seen: View): Change {
  return ({ view, owners }, zxid, timeMs) => {
    if (!isUnchanged(view, seen)) return undefined;
    const versions = { mark: view.versions.mark + 1, order: view.versions.order + 1 };
    const order = { order: undefined, orderZxid: zxid, orderMs: timeMs };
    return { owners, view: { ...view, ...order, versions, mark: { ...mark, zxid: hex(zxid), timeMs } } };
  };
}

export function giveOrder(order: Order, seen: View): Change {
  return ({ view, owners }, orderZxid, orderMs) => {
    if (!isUnchanged(view, seen)) return undefined;
    const versions = { ...view.versions, order: view.versions.order + 1 };
    return { owners, view: { ...view, order, orderZxid, orderMs, versions } };
  };
}

export function setStatus(status: Status, owner: Owner): Change {
  return ({ view, owners }) =>
    view.mark && {
      view: { ...view, statuses: new Map(view.statuses).set(status.id, status) },
      owners: new Map(owners).set(status.id, owner),
    };
}

export function removeStatus(id: number): Change {
  const without = <T>(all: ReadonlyMap<number, T>) => new Map([...all].filter(([key]) => key !== id));
  return ({ view, owners }) => ({ view: { ...view, statuses: without(view.statuses) }, owners: without(owners) });
}

function isUnchanged({ mark, versions }: View, seen: View): boolean {
  return mark !== undefined && versions.mark === seen.versions.mark && versions.order === seen.versions.order;
}
