/**
 * Runs hundreds of one client's callers on a lock, injects a fault among them, and checks three properties:
 *
 * 1. The bytes that the client exchanges grow linearly with the number of callers.
 * 2. The callers get the lock in the order of their calls.
 * 3. A `tryAcquire` ends while the holders keep their leases.
 */
import type { Client, ConnectOptions } from "@rookery/client";
import { expect } from "vitest";
import type { Lease, Lock } from "../src/index.ts";
import { Deferred } from "../src/support/deferred.ts";
import { inOrder } from "../src/support/ticket-names.ts";
import { OPCODE, type RecipeServer, worldOfTest } from "./world.ts";

export interface Subject {
  /** Each caller makes its own object. */
  lock(client: Client): Lock;
  /** The path of the queue in which the callers wait. */
  readonly queue: string;
  /** A lock that another client holds until the fault is over. Without it, the first callers are the holders. */
  rival?(client: Client): Lock;
  /** Whether callers get their turn together, so that only their tokens have an order. */
  readonly isShared?: boolean;
}

interface Crowd {
  readonly server: RecipeServer;
  readonly client: Client;
  /** Starts the next quarter of the callers. */
  wave(): void;
  /** Aborts every other caller that has started. */
  giveUp(): void;
  /** Resolves when the callers so far are in the queue. */
  queued(): Promise<void>;
  /** Deletes the znode of a waiter near the front, as an operator might. */
  deleteWaiter(): Promise<void>;
}

interface Fault {
  readonly options?: ConnectOptions;
  /** Whether the queue's path is missing at the start. */
  readonly isNew?: boolean;
  /** Injects the fault. Waves that it does not start itself begin afterwards. */
  inject(crowd: Crowd): Promise<unknown>;
}

export const LOCK_FAULTS = {
  "no fault": { inject: async () => {} },
  "a missing path": {
    isNew: true,
    // Each wave arrives one round trip further into the creation of the path.
    async inject({ client, wave }) {
      for (let count = 0; count < 3; count++) {
        wave();
        await client.exists("/");
      }
    },
  },
  "a lost reply": {
    async inject({ server, client, wave }) {
      const lost = server.loseNextReply({ opcode: OPCODE.create, session: client.sessionId });
      await whileDisconnected(client, wave, async () => {
        wave();
        wave();
        await lost;
      });
    },
  },
  "lost requests": {
    async inject({ server, client, wave }) {
      server.pause("requests");
      wave();
      wave();
      await whileDisconnected(client, wave, () => server.dropConnections({ session: client.sessionId }));
      server.resume();
    },
  },
  "a broken connection": {
    async inject({ server, client, wave, queued }) {
      wave();
      wave();
      await queued();
      await whileDisconnected(client, wave, () => server.dropConnections({ session: client.sessionId }));
    },
  },
  "an expired session": {
    async inject({ server, client, wave, queued }) {
      wave();
      wave();
      await queued();
      const expired = untilState(client, "expired");
      await whileDisconnected(client, wave, async () => {
        const { sessionId } = client;
        server.refuseConnections(true);
        await server.dropConnections({ session: sessionId });
        await server.expireSession(sessionId);
        server.refuseConnections(false);
      });
      await expired;
    },
  },
  "callers that give up during a pause": {
    async inject({ server, wave, giveUp }) {
      server.pause();
      for (let count = 0; count < 3; count++) wave();
      giveUp();
      server.resume();
    },
  },
  "callers that give up before a break": {
    async inject({ server, client, wave, giveUp }) {
      server.delayReplies(60_000);
      for (let count = 0; count < 3; count++) wave();
      giveUp();
      // When the server has answered this later request, it has applied all creates.
      const answered = server.loseNextReply({ opcode: OPCODE.setData, session: client.sessionId });
      client.set("/", "").catch(() => {});
      await answered;
      await server.dropConnections({ session: client.sessionId });
      server.delayReplies(0);
    },
  },
  "callers that give up in the queue": {
    async inject({ wave, giveUp, queued }) {
      for (let count = 0; count < 3; count++) wave();
      await queued();
      giveUp();
    },
  },
  "requests that time out": {
    options: { callTimeoutMs: 3000 },
    async inject({ server, client, wave }) {
      server.pause();
      wave();
      wave();
      await expect(client.exists("/")).rejects.toMatchObject({ code: "TIMEOUT" });
      wave();
      server.resume();
    },
  },
  "a deleted znode": {
    async inject({ wave, queued, deleteWaiter }) {
      wave();
      wave();
      await queued();
      await deleteWaiter();
    },
  },
} satisfies Record<string, Fault>;

/**
 * The bound on the bytes for each caller, whatever their number. A caller needs 1 to 3 kB. One listing of a queue of
 * 300 has 17 kB.
 */
const BYTES_PER_CALLER_MAX = 5000;
const WAVES = 4;
/** One caller in this many uses `tryAcquire`. */
const TRY_EVERY = 5;
const POLL_OPTIONS = { timeout: 60_000 };

export async function checkLock(subject: Subject, fault: Fault, count: number): Promise<void> {
  const { server, children, client: connect } = await worldOfTest();
  const long = { sessionTimeoutMs: 40_000 };
  const [client, other] = await Promise.all([connect({ ...long, ...fault.options }), connect(long)]);
  if (fault.isNew !== true) await other.ensurePath(subject.queue);
  const rival = fault.isNew === true ? undefined : await subject.rival?.(other).acquire();
  const over = new Deferred<void>();
  const calls: Promise<void>[] = [];
  const stops: AbortController[] = [];
  const served: { readonly at: number; readonly token: bigint }[] = [];
  let tries = 0;
  let waiters = 0;

  const call = async (at: number, { signal }: AbortController) => {
    const isTry = at % TRY_EVERY === TRY_EVERY - 1;
    if (isTry) tries++;
    else waiters++;
    let lease: Lease | undefined;
    try {
      lease = await subject.lock(client)[isTry ? "tryAcquire" : "acquire"]({ signal });
    } catch (error) {
      if (!signal.aborted) throw error;
    } finally {
      if (isTry) tries--;
      else waiters--;
    }
    if (lease === undefined) return;
    served.push({ at, token: lease.token });
    await over.promise;
    await lease.release();
  };
  const wave = () => {
    for (let left = count / WAVES; left > 0; left--) {
      const stop = new AbortController();
      calls.push(call(stops.push(stop) - 1, stop));
    }
  };
  const triesEnded = () => expect.poll(() => tries, { ...POLL_OPTIONS, message: "tries that wait" }).toBe(0);
  const queued = async () => {
    await triesEnded();
    const missing = async () => waiters - (await children(subject.queue)).length;
    await expect.poll(missing, POLL_OPTIONS).toBeLessThanOrEqual(0);
    await expect.poll(() => client.stats.inFlight, POLL_OPTIONS).toBe(0);
  };
  const giveUp = () => {
    for (const [at, stop] of stops.entries()) {
      if (at % 2 === 1) stop.abort();
    }
  };
  const deleteWaiter = async () => other.delete(`${subject.queue}/${inOrder(await children(subject.queue))[3]}`);

  await fault.inject({ server, client, wave, giveUp, queued, deleteWaiter });
  while (calls.length < count) wave();
  await triesEnded();
  over.resolve();
  await rival?.release();
  await Promise.all(calls);
  await expect.poll(() => children(subject.queue), POLL_OPTIONS).toEqual([]);

  const order = subject.isShared ? served.toSorted((a, b) => Number(a.token - b.token)) : served;
  expect(served.length).toBeGreaterThan(count / 3);
  expect(
    order.map(({ at }) => at),
    "the order",
  ).toEqual(served.map(({ at }) => at).sort((a, b) => a - b));
  const { bytesSent, bytesReceived } = client.stats;
  expect((bytesSent + bytesReceived) / count, "bytes for each caller").toBeLessThan(BYTES_PER_CALLER_MAX);
}

/** Breaks the connection with `cut`, and calls `act` as soon as the client has noticed. */
async function whileDisconnected(client: Client, act: () => void, cut: () => Promise<unknown>): Promise<void> {
  await Promise.all([untilState(client, "suspended").then(act), cut()]);
}

function untilState(client: Client, wanted: Client["state"]): Promise<void> {
  return new Promise((resolve) => {
    const onState = (state: Client["state"]) => {
      if (state !== wanted) return;
      client.events.off("state", onState);
      resolve();
    };
    client.events.on("state", onState);
  });
}
