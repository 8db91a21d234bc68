/**
 * Run by leak.soak.test.ts with --expose-gc: repeats what long-running programs do. Prints the heap's growth in bytes,
 * and the listeners, watches and znodes that are left while the client is still open.
 */
import { connect, isCoordinationError } from "@rookery/client";
import { growth } from "@rookery/stage/heap";
import { Barrier, LeaderLatch, Mutex, Queue, Semaphore, TreeCache } from "../src/index.ts";
import { listeners } from "./listeners.ts";
import { watches } from "./watches.ts";

const [port = "", chroot = ""] = process.argv.slice(2);
const zk = await connect(`127.0.0.1:${port}${chroot}`);
const other = await connect(`127.0.0.1:${port}${chroot}`);
const mutex = new Mutex(zk, "/mutex");
const barrier = new Barrier(zk, "/barrier");
const queue = new Queue(zk, "/queue");
const semaphore = new Semaphore(zk, "/semaphore", { limit: 2 });
await barrier.set();
await zk.create("/tree/a/b", "", { parents: true });
/** This signal lives as long as the program, so every listener on it must be removed again. */
const { signal } = new AbortController();

/**
 * An external server may be slow, so fewer rounds run there. They check what is left on the server, not this process's
 * memory.
 */
const SHARE = chroot === "" ? 1 : 0.1;

const grown = {
  locks: await growthOf(300, 2000, async () => {
    const lease = await mutex.acquire({ signal, timeoutMs: 60_000 });
    await lease.release();
  }),
  contended: await growthOf(100, 500, async () => {
    const lease = await mutex.acquire();
    const next = new Mutex(other, "/mutex").acquire({ signal });
    await givenUp((limits) => mutex.acquire(limits));
    await lease.release();
    await (await next).release();
  }),
  leases: await growthOf(100, 300, async () => {
    await (await semaphore.acquire({ signal })).release();
  }),
  latches: await growthOf(100, 300, async () => {
    await using latch = new LeaderLatch(zk, "/latch");
    await latch.start();
    await latch.awaitLeadership({ signal });
  }),
  caches: await growthOf(300, 2000, async () => {
    await using cache = new TreeCache(zk, "/tree");
    await cache.ready({ signal });
    await cache.changes({ signal }).return();
  }),
  waits: await growthOf(300, 2000, async () => {
    await Promise.all([givenUp((limits) => barrier.wait(limits)), givenUp((limits) => queue.take(limits))]);
  }),
};
// Pending watch removals are sent before this sync.
await zk.sync("/");
const left = {
  listeners: [zk, other].flatMap(listeners),
  watches: await watches(Number(port), chroot),
  ephemerals: await zk.getEphemerals(),
};
await Promise.all([zk.close(), other.close()]);
console.log(JSON.stringify({ grown, left }));

/** Starts a wait, and soon aborts it. */
async function givenUp(wait: (options: { readonly signal: AbortSignal }) => Promise<unknown>): Promise<void> {
  const stop = new AbortController();
  const waiting = wait({ signal: stop.signal }).catch((error) => {
    if (!isCoordinationError(error, "ABORTED")) throw error;
  });
  await zk.sync("/");
  stop.abort();
  await waiting;
}

function growthOf(warm: number, count: number, act: () => Promise<void>): Promise<number> {
  return growth(warm * SHARE, count * SHARE, act);
}
