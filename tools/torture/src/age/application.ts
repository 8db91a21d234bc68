/**
 * An application that never restarts. Its recipes and its abort signal live as long as the process. For each line of
 * input it loses its connection or its session, does some jobs, and prints the outcome.
 */
import { createInterface } from "node:readline";
import { connect } from "@rookery/client";
import * as recipes from "@rookery/recipes";

const JOBS = 5;
const TIMEOUT_MS = 60_000;

const servers = process.argv[2] as string;
const zk = await connect(servers, { sessionTimeoutMs: TIMEOUT_MS, connectTimeoutMs: TIMEOUT_MS });
const { signal } = new AbortController();
const locks = new recipes.Locks(zk, "/app/locks");
const semaphore = new recipes.Semaphore(zk, "/app/semaphore", { limit: 2 });
const counter = new recipes.Counter(zk, "/app/counter");
const queue = new recipes.JobQueue(zk, "/app/queue", { codec: recipes.textCodec });
const discovery = new recipes.ServiceDiscovery(zk, "/app/services");
const config = new recipes.Config(zk, "/app/config", { schema: { job: recipes.setting.number({ default: 0 }) } });
const views = [
  config,
  discovery.provider("worker"),
  new recipes.TreeCache(zk, "/app"),
  new recipes.GroupMember(zk, "/app/group", "only"),
];
await Promise.all(views.map((view) => view.ready()));
await new recipes.LeaderLatch(zk, "/app/latch").start();
void queue.consume(() => {}, { signal });

let rounds = 0;
let jobs = 0;
for await (const _ of createInterface(process.stdin)) {
  try {
    await interrupt(rounds++ % 2 === 0 ? "connection" : "session");
    for (let left = JOBS; left > 0; left--) await work(jobs++);
    console.log("outcome: done");
  } catch (error) {
    console.log(`outcome: ${error}`);
  }
}

/** Another client takes the session over, so the server closes this one's connection. */
async function interrupt(loss: "connection" | "session"): Promise<void> {
  const twin = await connect(servers, { session: zk.credentials, sessionTimeoutMs: TIMEOUT_MS });
  if (loss === "connection") twin.detach();
  else await twin.close();
  // The first call may meet the lost connection, and the second the lost session.
  for (let calls = 0; calls < 2; calls++) await zk.sync().catch(() => {});
}

async function work(job: number): Promise<void> {
  const options = { signal, timeoutMs: TIMEOUT_MS };
  const instance = recipes.serviceInstance({ name: "worker", id: `${job}`, address: "127.0.0.1", port: 1 });
  await Promise.all([
    locks.withLock(`job-${job}`, () => counter.increment(options), options),
    semaphore.withLock(() => config.set("job", job, options), options),
    queue.add("work", { jobId: `job-${job}` }),
    discovery.register(instance).finally(() => discovery.unregister(instance)),
  ]);
}
