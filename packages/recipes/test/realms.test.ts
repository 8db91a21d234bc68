/** Programs with a web front end run their tests with jsdom, which replaces Node's classes with its own. */
import { runInNewContext } from "node:vm";
import type { Client } from "@rookery/client";
import { afterEach, expect, it } from "vitest";
import {
  LeaderLatch,
  Mutex,
  PersistentNode,
  Queue,
  SetPartitioner,
  TransactionCoordinator,
  TransactionParticipant,
  TreeCache,
} from "../src/index.ts";
import { worldOfTest } from "./world.ts";

const { Uint8Array: bytes, AbortController: controller, AbortSignal: signal } = globalThis;

afterEach(() => {
  Object.assign(globalThis, { Uint8Array: bytes, AbortController: controller, AbortSignal: signal });
});

/** A signal as such a test environment makes it: Node's functions do not recognise it as an AbortSignal. */
class PageSignal extends EventTarget {
  aborted = false;
  reason: unknown;

  throwIfAborted(): void {
    if (this.aborted) throw this.reason;
  }
}

class PageController {
  readonly signal = new PageSignal();

  abort(reason: unknown = new Error("This operation was aborted")): void {
    if (this.signal.aborted) return;
    Object.assign(this.signal, { aborted: true, reason });
    this.signal.dispatchEvent(new Event("abort"));
  }
}

const USES: Readonly<Record<string, (zk: Client) => Promise<unknown>>> = {
  "data of znodes": (zk) => zk.create("/a", Buffer.from("hi")),
  "bytes of another realm": (zk) => zk.create("/a", runInNewContext("new Uint8Array([104, 105])")),
  credentials: (zk) => zk.addAuth("digest", Buffer.from("ann:secret")),
  transactions: (zk) => zk.transaction().create("/a", Buffer.from("hi")).commit(),
  "signals of calls": (zk) => zk.exists("/", { signal: new AbortController().signal }),
  locks: (zk) => new Mutex(zk, "/lock").withLock(() => "done", { signal: new AbortController().signal }),
  async elections(zk) {
    await using latch = new LeaderLatch(zk, "/leader");
    await latch.start();
    await latch.awaitLeadership({ timeoutMs: 10_000 });
  },
  async queues(zk) {
    const queue = new Queue(zk, "/queue");
    await queue.offer(Buffer.from("hi"));
    const done = new AbortController();
    await queue.consume(() => done.abort(), done);
  },
  async "znodes that are kept"(zk) {
    await using node = new PersistentNode(zk, "/node", { data: Buffer.from("hi") });
    await node.ready();
  },
  async caches(zk) {
    await using cache = new TreeCache(zk, "/");
    await cache.ready();
  },
  async partitions(zk) {
    await using partitioner = new SetPartitioner(zk, "/parts", ["a"], { settleMs: 10 });
    await partitioner.acquired();
  },
  async "two-phase commits"(zk) {
    const stock = { prepare() {}, commit() {}, rollback() {} };
    await using participant = new TransactionParticipant(zk, "/commits", "stock", stock);
    await participant.start();
    const coordinator = new TransactionCoordinator(zk, "/commits");
    expect(await coordinator.run(["stock"])).toMatchObject({ decision: "commit" });
  },
};

it.each(Object.keys(USES))("recipes work with the globals of a browser page: %s", async (name) => {
  const zk = await (await worldOfTest()).client();
  Object.assign(globalThis, {
    Uint8Array: runInNewContext("Uint8Array"),
    AbortController: PageController,
    AbortSignal: PageSignal,
  });
  await USES[name]?.(zk);
});
