/** What a rule of the table is, and what the checks of all rules share. */
import { type Client, isCoordinationError } from "@rookery/client";
import type { TestGate } from "@rookery/server/testing";
import type { Ending, Run, Scenario } from "@rookery/testkit/fault-injection";
import { expect } from "vitest";

/** A call under faults, and its check. The table supplies the server and the faults. */
export type Case<Result = unknown, Prepared = unknown> = Pick<
  Scenario<Client, Result, Prepared>,
  "prepare" | "act" | "check"
>;

/** A server behind a gate, with a chroot for one test. */
export interface Bench {
  readonly server: TestGate;
  /** @param gate - Default: `server`. */
  client(gate?: TestGate): Promise<Client>;
}

/** How a rule applies to one call of a recipe. */
export interface Cell {
  /** It runs with each fault of the harness at each of its requests. */
  readonly underFaults: Case;
  /** Checks with faults that only this rule has, such as a server that lags. */
  readonly checks?: Readonly<Record<string, (bench: Bench) => Promise<void>>>;
}

export interface Rule {
  /** By the name of the recipe, which a space and the name of the call may follow. */
  readonly cells: Readonly<Record<string, Cell>>;
  /** The recipes that the rule does not apply to, by the reason. */
  readonly exempt: Readonly<Record<string, readonly string[]>>;
}

export function cellsOf<Row>(
  rows: Readonly<Record<string, Row>>,
  cellOf: (row: Row, name: string) => Cell,
): Rule["cells"] {
  return Object.fromEntries(Object.entries(rows).map(([name, row]) => [name, cellOf(row, name)]));
}

/** Infers the types of a case, and then hides them. */
export function caseOf<Result, Prepared = undefined>(given: Case<Result, Prepared>): Case {
  return given as Case;
}

/** Whether the session and the caller have outlasted the faults of this run. */
export function isOnlyDisconnected({ injected }: Run<Client>): boolean {
  return injected.every((fault) => ["disconnect", "lost-reply", "outage"].includes(fault));
}

/** A call may fail only after a fault, and only with the code of one. */
export function expectInterrupted({ injected }: Run<Client>, told: Ending<unknown, unknown>["told"]): void {
  if (told.status === "rejected") {
    const codes = ["CONNECTION_LOSS", "SESSION_EXPIRED", "LEASE_LOST", "ABORTED", "TIMEOUT"] as const;
    expect(injected.length > 0 && isCoordinationError(told.reason, ...codes), String(told.reason)).toBe(true);
  }
}

export const QUEUES = ["DelayQueue", "IdQueue", "JobQueue", "PriorityQueue", "Queue"];
export const LOCKS = ["Locks", "MultiLock", "Mutex", "ReadWriteLock", "Semaphore"];
export const ELECTIONS = ["LeaderLatch", "LeaderSelector"];
export const BARRIERS = ["Barrier", "DoubleBarrier"];
export const CACHES = ["ChildrenCache", "Group", "NodeCache", "TreeCache"];
export const MEMBERS = ["GroupMember", "Party", "PersistentNode"];
export const VALUES = ["AtomicValue", "Config", "Counter", "SharedCount", "SharedValue"];
export const TRANSACTIONS = ["TransactionCoordinator", "TransactionParticipant"];
