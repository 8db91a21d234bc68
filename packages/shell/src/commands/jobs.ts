/** The command `jobs`, which lists and changes the jobs of a queue of the recipes. */
import type { Acl } from "@rookery/client";
import {
  clientStore,
  findJob,
  getJob,
  IDS,
  infoOf,
  isItem,
  isQueuePaused,
  JOB_STATUSES,
  type JobInfo,
  listJobs,
  type QueueStore,
  queuePaths,
  REFUSAL_TEXTS,
  removeJob,
  retryJob,
  setPaused,
} from "@rookery/recipes/internal";
import type { Command, Run } from "../command.ts";
import { dataJson } from "../data-text.ts";
import { Failure } from "../failure.ts";
import { hasMask } from "../tree-entry.ts";
import { checkPath } from "./paths.ts";

const LIMIT = 100;
const PAGE_MAX = 1000;
const PATH_OPTIONS = ["locks-path", "failed-path"];

interface Verb {
  readonly takesId: boolean;
  readonly writes: boolean;
  readonly options: readonly string[];
  run(run: Run, store: QueueStore, id: string): Promise<object>;
}

const VERBS: ReadonlyMap<string, Verb> = new Map<string, Verb>([
  ["list", { takesId: false, writes: false, options: ["state", "limit", "after"], run: list }],
  ["get", { takesId: true, writes: false, options: [], run: get }],
  ["pause", { takesId: false, writes: true, options: [], run: (run, store) => pause(run, store, true) }],
  ["resume", { takesId: false, writes: true, options: [], run: (run, store) => pause(run, store, false) }],
  ["retry", { takesId: true, writes: true, options: ["force"], run: changing(retryJob, "Retrying") }],
  ["remove", { takesId: true, writes: true, options: ["force"], run: changing(removeJob, "Removed") }],
]);

export const jobs: Command = {
  name: "jobs",
  usage:
    "list|get|pause|resume|retry|remove [--state state] [--limit count] [--after cursor] [--force] [--locks-path path] [--failed-path path] queue [id]",
  summary: "list a queue's jobs, pause it, and retry or remove a job",
  options: {
    state: { value: "state", help: `list only these: ${JOB_STATUSES.join(", ")}`, choices: JOB_STATUSES },
    limit: { value: "count", help: `list at most this many, by default ${LIMIT}` },
    after: { value: "cursor", help: "go on where an earlier list has ended" },
    force: { help: "retry or remove a job that is running: its worker aborts it" },
    "locks-path": { value: "path", help: "the queue's locksPath, if the service sets one" },
    "failed-path": { value: "path", help: "the queue's failedPath, if the service sets one" },
  },
  examples: {
    "jobs list --state active /jobs/mail": "who runs what, and since when",
    "jobs get /jobs/mail order-17": "with its last error and its data",
    "jobs pause /jobs/mail": "",
    "jobs retry --force /jobs/mail order-17": "interrupt a stuck job, and run it again",
  },
  notes: [
    "It reads the jobs of a JobQueue, a Queue and a PriorityQueue. Dead letters are listed with --state failed.",
    "An id is a jobId, or the name or path of a job's znode.",
  ],
  argumentsMin: 2,
  argumentsMax: 3,
  async run(run) {
    const [name = "", path = "", id] = run.words;
    const verb = VERBS.get(name);
    if (verb === undefined) throw new Failure(`jobs ${jobs.usage}`);
    if (verb.takesId !== (id !== undefined))
      throw new Failure(`jobs ${name} takes a queue${verb.takesId ? " and the id of a job" : ", and no id"}`);
    const foreign = [...run.options.keys()].find((each) => ![...PATH_OPTIONS, ...verb.options].includes(each));
    if (foreign !== undefined) throw new Failure(`jobs ${name} has no option --${foreign}`);
    const store = await storeOf(run, path, verb.writes);
    if (name !== "pause" && name !== "resume") await refuseOtherLayout(store);
    return { path, ...(await verb.run(run, store, id ?? "")) };
  },
};

/** New znodes get the ACL of the queue, and a restored job that of its dead letter, never the shell's open default. */
async function storeOf({ zk, signal, options }: Run, path: string, writes: boolean): Promise<QueueStore> {
  const [locksPath, failedPath] = PATH_OPTIONS.map((name) => options.get(name));
  const paths = queuePaths(path, { locksPath, failedPath });
  for (const each of Object.values(paths)) checkPath(each);
  await zk.sync("/", { signal });
  if ((await zk.exists(path, { signal })) === undefined)
    throw new Failure(`Node does not exist: ${path}`, { code: "NO_NODE", path });
  const aclFor = async (of: string): Promise<readonly Acl[]> => {
    const { acl } = await zk.getAcl(of, { signal });
    if (!hasMask(acl)) return acl;
    const hint = "Without the admin permission, the hashes of a digest ACL are masked, and cannot be copied.";
    throw new Failure(`Insufficient permission : ${of}`, { code: "NO_AUTH", path: of, hint });
  };
  return { ...clientStore({ ...paths, client: zk, acl: writes ? await aclFor(path) : undefined }, signal), aclFor };
}

/** Otherwise such a queue would seem to be empty. */
async function refuseOtherLayout(store: QueueStore): Promise<void> {
  const [first = ""] = await store.names(store.path, IDS.prefix, 1);
  if (isItem(IDS, first))
    throw new Failure(`${store.path} is a DelayQueue or an IdQueue, whose items are no jobs. List them with ls.`);
}

async function list({ options, output, item, note }: Run, store: QueueStore): Promise<object> {
  const wanted = options.get("state");
  const state = JOB_STATUSES.find((each) => each === wanted);
  if (state !== wanted) throw new Failure(`--state is ${wanted}: it must be one of ${JOB_STATUSES.join(", ")}`);
  const given = options.get("limit") ?? String(LIMIT);
  if (!/^[1-9]\d*$/.test(given)) throw new Failure(`--limit is ${given}: it must be a positive whole number`);
  const limit = Number(given);
  const isPaused = await isQueuePaused(store);
  if (isPaused) note(`${store.path} is paused.`);
  let next = options.get("after");
  let count = 0;
  do {
    const page = await listJobs(store, { state, after: next, limit: Math.min(limit - count, PAGE_MAX) });
    for (const job of page.jobs) await item(job, output.part(rowOf(job)));
    count += page.jobs.length;
    next = page.next;
  } while (next !== undefined && count < limit);
  if (next !== undefined) note(`More may follow: --after ${next}`);
  else if (count === 0) note(state === undefined ? "No jobs." : `No ${state} jobs.`);
  return { isPaused, count, next };
}

async function get({ line, note, output }: Run, store: QueueStore, id: string): Promise<object> {
  const { job, data: bytes } = (await getJob(store, id)) ?? {};
  if (job === undefined) throw new Failure(REFUSAL_TEXTS.missing, { code: "NO_NODE" });
  const data = bytes && dataJson(bytes);
  const { lastError, ...fields } = job;
  for (const [name, value] of Object.entries(fields)) line(output.part(fieldText(name, value, " = ")));
  if (data === undefined) note("The job's data cannot be read.");
  else line(output.part(`data = ${typeof data === "string" ? data : JSON.stringify(data)}`));
  if (lastError !== undefined) line(`lastError = ${lastError}`);
  return { job: { ...job, data } };
}

async function pause({ line }: Run, store: QueueStore, isPaused: boolean): Promise<object> {
  await setPaused(store, isPaused);
  line(isPaused ? `Paused ${store.path}. Running jobs go on.` : `Resumed ${store.path}.`);
  return { isPaused };
}

/** The id is resolved first, so that the change concerns that very job, be it a dead letter. */
function changing(change: typeof retryJob, done: string): Verb["run"] {
  return async ({ options, line }, store, id) => {
    const found = await findJob(store, id);
    const job = found && infoOf(store, found, store.nowMs());
    const outcome = job === undefined ? "missing" : await change(store, job, options.has("force"));
    if (outcome !== "done") {
      const remedy = outcome === "active" ? " Add --force to interrupt it." : "";
      throw new Failure(`${REFUSAL_TEXTS[outcome]}${remedy}`, { code: outcome === "missing" ? "NO_NODE" : "FAILED" });
    }
    line(`${done} ${id}.`);
    return { job };
  };
}

function rowOf(job: JobInfo): string {
  const names = ["attempts", "worker", "startedMs", "dueMs", "tickMs", "failedMs"] as const;
  const fields = names.flatMap((name) => (job[name] === undefined ? [] : fieldText(name, job[name], "=")));
  const error = job.lastError === undefined ? [] : [`lastError=${JSON.stringify(job.lastError.split("\n", 1)[0])}`];
  // An id is any text, and must not begin a row of its own.
  const id = /\p{Cc}/u.test(job.id) ? JSON.stringify(job.id) : job.id;
  return [job.state.padEnd(8), id, ...fields, ...error].join("  ");
}

/** Times are printed in UTC, under their names without the unit. */
function fieldText(name: string, value: string | number, separator: string): string {
  if (!name.endsWith("Ms")) return `${name}${separator}${value}`;
  return `${name.slice(0, -2)}${separator}${new Date(value).toJSON() ?? value}`;
}
