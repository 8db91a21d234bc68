/** The jobs of a queue. The recipes list and change them, as they do for the library and the shell. */
import { isCoordinationError } from "@rookery/client";
import {
  findJob,
  infoOf,
  isQueuePaused,
  JOB_STATUSES,
  listJobs,
  type Outcome,
  type QueueStore,
  REFUSAL_TEXTS,
  removeJob,
  retryJob,
  setPaused,
} from "@rookery/recipes/internal";
import { JOBS_MAX, type JobsAnswer } from "./api.ts";
import { visitorStore } from "./queue-store.ts";
import { Refused } from "./refusal.ts";
import { fieldsOf, oneOf, pathIn, textIn } from "./request-fields.ts";
import { allow, type TreeVisit } from "./tree.ts";

type Fields = Readonly<Record<string, unknown>>;

/** The longest id, path or cursor of a job, in characters. */
const REFERENCE_MAX = 4000;

export function jobs(visit: TreeVisit, query: Fields): Promise<JobsAnswer> {
  return withQueue(visit, query, async (store) => {
    const answer = { now: visit.nowMs, isPaused: await isQueuePaused(store) };
    if (query.id !== undefined) {
      const job = await findJob(store, referenceIn(query, "id"));
      return { ...answer, jobs: job === undefined ? [] : [infoOf(store, job, visit.nowMs)], next: undefined };
    }
    const state = query.state === undefined ? undefined : oneOf(query, "state", JOB_STATUSES);
    const after = query.after === undefined ? undefined : referenceIn(query, "after");
    return { ...answer, ...(await listJobs(store, { state, after, limit: JOBS_MAX })) };
  });
}

export function changeJobs(visit: TreeVisit, body: unknown): Promise<object> {
  const fields = fieldsOf(body);
  return withQueue(visit, fields, async (store) => {
    const outcome = await change(store, fields);
    if (outcome === "done") return {};
    throw new Refused(outcome === "missing" ? "missing" : "conflict", REFUSAL_TEXTS[outcome]);
  });
}

function change(store: QueueStore, fields: Fields): Promise<Outcome> {
  const action = oneOf(fields, "action", ["pause", "resume", "retry", "remove"]);
  if (action === "pause" || action === "resume") return setPaused(store, action === "pause");
  return (action === "retry" ? retryJob : removeJob)(
    store,
    { path: referenceIn(fields, "job") },
    fields.force === true,
  );
}

function referenceIn(fields: Fields, name: string): string {
  const text = textIn(fields, name, REFERENCE_MAX);
  if (text === "" || /\p{Surrogate}/u.test(text)) throw new Refused("bad request", `${name} names no job.`);
  return text;
}

async function withQueue<R>(visit: TreeVisit, fields: Fields, act: (store: QueueStore) => Promise<R>): Promise<R> {
  const path = pathIn(fields);
  if (path === "/") throw new Refused("bad request", "The root is no queue.");
  allow(visit, path, "READ");
  try {
    return await act(visitorStore(visit, path));
  } catch (error) {
    if (!isCoordinationError(error)) throw error;
    throw new Refused(error.code === "NO_AUTH" ? "denied" : "conflict", error.message);
  }
}
