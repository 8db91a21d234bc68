/** Clients of the previous release and of this checkout share recipes, as they do while a service is deployed. */
import { once } from "node:events";
import { join } from "node:path";
import { setImmediate as nextIteration } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import type { Client } from "@rookery/client";
import type { Lease, SetPartitioner } from "@rookery/recipes";
import { checkoutOf } from "@rookery/testkit/history";
import { until } from "@rookery/testkit/process";
import { type Context, SESSION_TIMEOUT_MS } from "./context.ts";
import type { Release } from "./releases.ts";
import type { Check } from "./runner.ts";

/** A process of the service. */
interface Replica {
  readonly name: string;
  readonly zk: Client;
  readonly recipes: typeof import("@rookery/recipes");
}

/** Two replicas of the previous release, and two of the checkout. */
type Replicas = readonly [Replica, Replica, Replica, Replica];
type Lock = (replica: Replica, path: string, work: (lease: Lease) => Promise<void>) => Promise<void>;

const SECTIONS = 10;
const JOBS = 20;
const ITEMS = [..."abcdefgh"];

const LOCKS: Record<string, Lock> = {
  Mutex: ({ zk, recipes }, path, work) => new recipes.Mutex(zk, path).withLock(work),
  Locks: ({ zk, recipes }, path, work) => new recipes.Locks(zk, path).withLock("a key", work),
  ReadWriteLock: ({ zk, recipes }, path, work) => new recipes.ReadWriteLock(zk, path).write.withLock(work),
  Semaphore: ({ zk, recipes }, path, work) => new recipes.Semaphore(zk, path, { limit: 1 }).withLock(work),
  LeaderSelector: ({ zk, recipes }, path, work) => new recipes.LeaderSelector(zk, path, work).run(),
};

export function sharingChecks(releases: readonly Release[]): Check[] {
  return releases
    .filter(({ isPrevious }) => isPrevious)
    .map(({ commit }) => ({
      name: `sharing/${commit}`,
      async run(context) {
        const earlier = await checkoutOf(commit, "server");
        const { address } = await context.standalone("data");
        const roots = Object.entries({
          "old 1": earlier,
          "old 2": earlier,
          "new 1": context.root,
          "new 2": context.root,
        });
        const opening = roots.map(([name, root]) => openReplica(context, name, root, address));
        const replicas = (await Promise.all(opening)) as unknown as Replicas;
        for (const share of [shareLocks, shareQueues, shareItems]) {
          await share(context, replicas);
        }
      },
    }));
}

async function openReplica(context: Context, name: string, root: string, address: string): Promise<Replica> {
  const load = (directory: string) => import(pathToFileURL(join(root, "packages", directory, "dist/index.js")).href);
  const zk: Client = await (await load("client")).connect(address, { sessionTimeoutMs: SESSION_TIMEOUT_MS });
  context.defer(() => zk.close());
  return { name, zk, recipes: await load("recipes") };
}

/** The releases create different parents, so each of them creates a lock's path once. */
async function shareLocks(context: Context, replicas: Replicas): Promise<void> {
  for (const [kind, lock] of Object.entries(LOCKS)) {
    for (const first of [replicas[0], replicas[2]]) {
      context.step = `a ${kind} that ${first.name} has created`;
      const path = `/${kind} of ${first.name}/lock`;
      let holder: string | undefined;
      let lastToken = 0n;
      const section = (replica: Replica) =>
        lock(replica, path, async ({ token }) => {
          if (holder !== undefined) context.report(`${replica.name} holds the lock beside ${holder}`);
          if (token <= lastToken) context.report(`the token of ${replica.name} does not ascend`);
          holder = replica.name;
          lastToken = token;
          // A write takes long enough for the others to be granted the lock, if they wrongly can be.
          await replica.zk.set("/", "");
          holder = undefined;
        });
      await section(first);
      await Promise.all(
        replicas.map(async (replica) => {
          for (let count = 0; count < SECTIONS; count++) await section(replica);
        }),
      );
    }
  }
}

/** Every replica adds jobs and gets some. Each job must be done once. */
async function shareQueues(context: Context, replicas: Replicas): Promise<void> {
  for (const way of ["consume", "take"]) {
    context.step = `a JobQueue by ${way}`;
    const jobsOf = ({ name }: Replica) => Array.from({ length: JOBS }, (_, at) => `${at} of ${name}`);
    const queueOf = ({ zk, recipes }: Replica) => new recipes.JobQueue(zk, `/${way}`, { codec: recipes.textCodec });
    const expected = replicas.flatMap(jobsOf).sort();
    const done: string[] = [];
    const workers = new Set<Replica>();
    const stop = new AbortController();
    const work = async (replica: Replica, job: string) => {
      workers.add(replica);
      await until("each replica to get a job", [], () => workers.size === replicas.length);
      if (done.push(job) === expected.length) stop.abort();
    };
    const serve = async (replica: Replica) => {
      const queue = queueOf(replica);
      await Promise.all(jobsOf(replica).map((job) => queue.add(job, { jobId: job })));
      if (way === "consume") return queue.consume((job) => work(replica, job), stop);
      for (let count = 0; count < JOBS; count++) await work(replica, await queue.take());
    };
    await Promise.all(replicas.map(serve));
    if (String(done.sort()) !== String(expected)) context.report(`these jobs were done: ${done.join(", ")}`);
    const left = await queueOf(replicas[2]).size();
    if (left > 0) context.report(`${left} jobs are left`);
  }
}

/** Replaces the members one by one, and rolls one back. No item may have two owners, and each must get one. */
async function shareItems(context: Context, [old1, old2, new1, new2]: Replicas): Promise<void> {
  const owners = new Map<string, string>();
  const members = new Map<Replica, { readonly partitioner: SetPartitioner; readonly running: Promise<void> }>();
  const workOf = (name: string) => async (items: readonly string[], signal: AbortSignal) => {
    for (const item of items) {
      if (owners.has(item)) context.report(`${name} has ${item} beside ${owners.get(item)}`);
      owners.set(item, name);
    }
    if (!signal.aborted) await once(signal, "abort");
    await nextIteration();
    for (const item of items) owners.delete(item);
  };
  for (const replica of [old1, old2, new1, old1, new2, old2, old1, new1, new2, old1]) {
    const { name, zk, recipes } = replica;
    const member = members.get(replica);
    context.step = `a SetPartitioner that ${name} ${member === undefined ? "joins" : "leaves"}`;
    if (member === undefined) {
      const partitioner = new recipes.SetPartitioner(zk, "/shards", ITEMS, { identifier: name, settleMs: 20 });
      // On a busy machine a handover is slow, and reported.
      partitioner.events.on("problem", () => {});
      const running = partitioner.run(workOf(name)).catch((error) => context.report(String(error)));
      members.set(replica, { partitioner, running });
    } else {
      members.delete(replica);
      await Promise.all([member.partitioner.close(), member.running]);
    }
    const isDivided = () => new Set(owners.values()).size === members.size && owners.size === ITEMS.length;
    await until("the members to divide all items", [], () => members.size === 0 || isDivided());
  }
}
