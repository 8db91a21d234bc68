/**
 * What an operator does to a queue: pause it, and retry or remove a job. The library, the shell and the console all do
 * that here. Each change is one transaction, planned from a current read, and planned again after a conflict.
 */
import { CoordinationError } from "@rookery/client";
import { encodeState, statePath } from "./attempt-record.ts";
import { failedName, originalName } from "./dead-letter-format.ts";
import { addDiscard, addRemoval, addReturn, addUnlocked } from "./item-writes.ts";
import { type DeadJob, type FoundJob, HIDDEN, type LiveJob, pathOf, recordOf, visible } from "./job-info.ts";
import { findExactly, findJob, type JobReference, readDead, readLive } from "./job-lookup.ts";
import { JOBS } from "./layout.ts";
import { PAUSED } from "./pause-flag.ts";
import { idPathOf } from "./queue-context.ts";
import type { QueueStore } from "./queue-store.ts";
import { type Revocation, revokedLock, runIdOf, workerOf } from "./run-label.ts";

/**
 * - `active`: a worker runs the job, and it was not to be forced.
 * - `pending`: the job has yet to run, so there is nothing to retry.
 * - `duplicate`: another job has the dead letter's `jobId` now.
 */
export type Outcome = "done" | "missing" | "active" | "pending" | "duplicate";

/** How often a change is planned before its conflicts are reported. */
const TRIES_MAX = 100;
/** A worker gets ten seconds to give a job up. */
const POLL_MS = 100;
const POLLS_MAX = 100;

/** @throws CoordinationError `NO_NODE`; `BAD_ARGUMENTS` if the queue's znode holds other data. */
export function setPaused(store: QueueStore, isPaused: boolean): Promise<Outcome> {
  const { path } = store;
  return untilDecided(path, async () => {
    const found = await store.current(() => store.get(path));
    if (found === undefined && isPaused) throw new CoordinationError("NO_NODE", `There is no queue ${path}.`, { path });
    if (found === undefined || (found.data.toString() === PAUSED) === isPaused) return "done";
    if (isPaused && found.data.length > 0) {
      const text = `${path} cannot be paused, since its znode holds data. Move that data to another znode.`;
      throw new CoordinationError("BAD_ARGUMENTS", text, { path });
    }
    return doneIf(await store.commit((steps) => steps.set(path, isPaused ? PAUSED : "", versionOf(found.stat))));
  });
}

/** Restores a dead letter, ends a backoff or, if `force`, has an active run interrupted. */
export function retryJob(store: QueueStore, id: JobReference, force: boolean): Promise<Outcome> {
  return untilDecided(store.path, async () => {
    const job = await store.current(() => findJob(store, id));
    if (job === undefined) return "missing";
    if (job.kind === "dead") return restore(store, job);
    if (job.lock === undefined) return job.state === undefined ? "pending" : endBackoff(store, job);
    return force ? doneIf(await revoke(store, job, "retry")) : "active";
  });
}

/** Deletes a job. If `force`, an active run is interrupted for that. */
export function removeJob(store: QueueStore, id: JobReference, force: boolean): Promise<Outcome> {
  let find = (): Promise<FoundJob | undefined> => findExactly(store, id);
  let ifMissing: Outcome = "missing";
  return untilDecided(store.path, async () => {
    const job = await store.current(find);
    if (job === undefined) return ifMissing;
    if (job.kind === "dead")
      return doneIf(await store.commit((steps) => addDiscard(steps, pathOf(store, job), job.reason !== undefined)));
    if (job.lock === undefined) return removeIdle(store, job);
    if (!force) return "active";
    if (!(await revoke(store, job, "remove"))) return undefined;
    // The run may have failed before it saw the revocation. And the id may belong to a new job by now.
    const letter = failedName(job.name, readable(job.lock, job, store).stat.czxid);
    find = async () => (await readLive(store, job.name)) ?? readDead(store, letter);
    ifMissing = "done";
    return undefined;
  });
}

/** @param attempt - Resolves with undefined if it must be made again. */
async function untilDecided(path: string, attempt: () => Promise<Outcome | undefined>): Promise<Outcome> {
  for (let tries = 0; tries < TRIES_MAX; tries++) {
    const outcome = await attempt();
    if (outcome !== undefined) return outcome;
  }
  throw new CoordinationError("BAD_VERSION", `${path} keeps changing. Pause the queue, and try again.`, { path });
}

async function removeIdle(store: QueueStore, job: LiveJob): Promise<Outcome | undefined> {
  const { name, item, state } = job;
  const idPath = idPathOf({ path: store.path, layout: JOBS }, name);
  const hasId = idPath !== undefined && (await store.stat(idPath)) !== undefined;
  const removal = {
    name,
    version: readable(item, job, store).version,
    stateVersion: state === HIDDEN ? -1 : state?.stat.version,
    idPath: hasId ? idPath : undefined,
  };
  return doneIf(await store.commit((steps) => addRemoval(steps, { ...store, acl: undefined }, removal)));
}

async function restore(store: QueueStore, job: DeadJob): Promise<Outcome | undefined> {
  const path = pathOf(store, job);
  const name = originalName(job.name) as string;
  const idPath = idPathOf({ path: store.path, layout: JOBS }, name);
  const isTaken = idPath !== undefined && (await store.stat(idPath)) !== undefined;
  const letter = await store.get(path);
  if (letter === undefined) return undefined;
  if (isTaken) return "duplicate";
  const acl = await store.aclFor(path);
  const isDone = await store.commit((steps) => {
    addDiscard(steps, path, job.reason !== undefined);
    addReturn(steps, { ...store, acl }, name, letter.data, idPath);
  });
  return doneIf(isDone);
}

async function endBackoff(store: QueueStore, job: LiveJob): Promise<Outcome | undefined> {
  const state = readable(job.state, job, store);
  const record = recordOf(job, store.nowMs());
  if (state === undefined || record === undefined || record.notBeforeMs === 0) return "done";
  const queue = await store.get(store.path);
  if (queue === undefined) return undefined;
  const isDone = await store.commit((steps) => {
    addUnlocked(steps, { ...store, acl: undefined }, job.name);
    steps.set(statePath(store, job.name), encodeState({ ...record, notBeforeMs: 0 }), versionOf(state.stat));
    // mutation: job-backoff-ended
    steps.set(store.path, queue.data, versionOf(queue.stat));
  });
  return doneIf(isDone);
}

/**
 * Asks the worker to end its run, and waits until the lock has gone. False after a conflict. Deleting the lock would
 * let another worker begin before this one is told.
 */
async function revoke(store: QueueStore, job: LiveJob, revocation: Revocation): Promise<boolean> {
  const path = pathOf(store, job);
  const lockPath = `${store.locksPath}/${job.name}`;
  const item = readable(job.item, job, store);
  const lock = readable(job.lock, job, store);
  if (lock === undefined) return false;
  const worker = workerOf(runIdOf(lock.data));
  if (worker === undefined) {
    const text = `${path} is run by a worker that cannot be interrupted, such as one of release 1.8. Stop its process.`;
    throw new CoordinationError("BAD_ARGUMENTS", text, { path });
  }
  // The last listed run holds the lock. The lock's own data may be a late revocation of the run before.
  const runId = recordOf(job, store.nowMs())?.runs.at(-1) ?? runIdOf(lock.data);
  const state = visible(job.state);
  const isAsked = await store.commit((steps) => {
    steps.check(path, versionOf(item));
    // The state and the lock were read one after the other, and a run may have begun in between.
    if (state !== undefined) steps.check(statePath(store, job.name), versionOf(state.stat));
    steps.set(lockPath, revokedLock(runId, revocation), versionOf(lock.stat));
  });
  if (!isAsked) return false;
  for (let polls = 0; polls < POLLS_MAX; polls++) {
    await store.sleep(POLL_MS);
    if ((await store.stat(lockPath))?.czxid !== lock.stat.czxid) return true;
  }
  const text = `The worker ${worker} has not given ${path} up yet. It will when it responds. Otherwise stop its process, and try again.`;
  throw new CoordinationError("TIMEOUT", text, { path, outcome: "unknown" });
}

function readable<T>(znode: T | typeof HIDDEN, job: FoundJob, store: QueueStore): T {
  if (znode !== HIDDEN) return znode;
  const path = pathOf(store, job);
  throw new CoordinationError("NO_AUTH", `The ACL of a znode of ${path} does not allow to read it.`, { path });
}

function versionOf({ version }: { readonly version: number }) {
  return { version };
}

function doneIf(isDone: boolean): Outcome | undefined {
  return isDone ? "done" : undefined;
}
