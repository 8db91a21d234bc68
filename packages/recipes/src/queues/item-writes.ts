/** The operations by which an item leaves its queue, or returns to it, without a consumer. No I/O happens here. */
import type { Acl } from "@rookery/client";
import { statePath } from "./attempt-record.ts";
import { REASON } from "./dead-letter-format.ts";
import { prefixOf } from "./layout.ts";
import type { QueuePaths, Write } from "./queue-context.ts";

interface Versioned {
  readonly version?: number | undefined;
}

interface CreateStep {
  readonly mode?: "ephemeral" | undefined;
  readonly sequential?: boolean | undefined;
  readonly acl?: readonly Acl[] | undefined;
}

/** The part of a client's transaction that these writes need. Each call adds an operation. */
export interface Steps {
  create(path: string, data?: Uint8Array | string, options?: CreateStep): unknown;
  set(path: string, data: Uint8Array | string, options?: Versioned): unknown;
  delete(path: string, options?: Versioned): unknown;
  check(path: string, options?: Versioned): unknown;
}

export function stepsOf(write: (steps: Steps) => void): Write {
  return (transaction) => {
    write(transaction);
    return transaction;
  };
}

type Queue = QueuePaths & { readonly acl: readonly Acl[] | undefined };

/** Fails if a consumer holds the item's lock, because the lock is created and deleted. */
export function addUnlocked(steps: Steps, { locksPath, acl }: Queue, name: string): void {
  steps.create(`${locksPath}/${name}`, undefined, { mode: "ephemeral", acl });
  steps.delete(`${locksPath}/${name}`);
}

export interface Removal {
  readonly name: string;
  readonly version: number;
  /** Undefined if the item has no state. */
  readonly stateVersion: number | undefined;
  /** The znode that reserves the item's id, if it exists. */
  readonly idPath: string | undefined;
}

/** Deletes an item that is not locked, or replaces its data with `rest`. */
export function addRemoval(steps: Steps, queue: Queue, removal: Removal, rest?: Uint8Array): void {
  const { name, version, stateVersion, idPath } = removal;
  addUnlocked(steps, queue, name);
  if (stateVersion !== undefined) steps.delete(statePath(queue, name), { version: stateVersion });
  if (idPath !== undefined) steps.delete(idPath);
  if (rest === undefined) steps.delete(`${queue.path}/${name}`, { version });
  else steps.set(`${queue.path}/${name}`, rest, { version });
}

/** Reserves a job's id. The znode holds the beginning of the job's name, so that the job is found without a listing. */
export function addReservation(steps: Steps, idPath: string, prefix: string, acl: Queue["acl"]): void {
  steps.create(idPath, prefix, { acl });
}

export function addDiscard(steps: Steps, letterPath: string, hasReason: boolean): void {
  if (hasReason) steps.delete(`${letterPath}/${REASON}`);
  steps.delete(letterPath);
}

/** Puts a dead letter's item at the end of the queue. Fails if its id is taken. @param name - Its former name. */
export function addReturn(steps: Steps, queue: Queue, name: string, data: Buffer, idPath: string | undefined): void {
  const { path, acl } = queue;
  if (idPath !== undefined) addReservation(steps, idPath, prefixOf(name), acl);
  steps.create(`${path}/${prefixOf(name)}`, data, { sequential: true, acl });
}
