/**
 * Locks on three servers under seeded faults. The callers pause between their calls, so that locks are often free and
 * often contended, and the servers keep deleting empty paths. With `FAULT_PAIRS` in the environment there are more
 * faults. `PROPERTY_SEED` chooses the seed. `lease-timeout.isolated.integration.test.ts` has the faults that need a
 * virtual clock, such as a holder that is busy while the servers go on.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { type Client, connect, isCoordinationError } from "@rookery/client";
import { startTestEnsemble, startTestGate, type TestEnsemble, type TestGate } from "@rookery/server/testing";
import { type Stream, stream } from "@rookery/stage/chance";
import { expect, it, onTestFinished } from "vitest";
import { type Lease, type Lock, Locks, Mutex, ReadWriteLock } from "../src/index.ts";
import { ifExists } from "../src/support/calls.ts";
import { breakOneWay } from "./faults.ts";
import { canRestart, OPCODE, untilAborted } from "./world.ts";

const SEED = Number(process.env.PROPERTY_SEED ?? 1);
const FAULTS = process.env.FAULT_PAIRS === undefined ? 40 : 500;
const EXISTS = 3;
const CREATE_CONTAINER = 19;
const OPCODES = [CREATE_CONTAINER, OPCODE.create, EXISTS, OPCODE.getData, OPCODE.delete, OPCODE.multi];

/** With shorter sessions, a busy machine grants no lease. */
const SESSION_MS = 10_000;
/** Sessions really expire once in this many faults, three at a time. */
const EXPIRY_INTERVAL = 40;

/** A client, with a gate of its own in front of each server. */
interface Process {
  readonly client: Client;
  readonly gates: readonly TestGate[];
}

it.runIf(canRestart)(
  "locks on three servers have no second holder and no late grant under faults, and keys leave no znode",
  { timeout: 900_000 },
  async () => {
    await using ensemble = await startTestEnsemble({ servers: 3, containerCheckIntervalMs: 200 });
    const open = async (): Promise<Process> => {
      const gates = await Promise.all(ensemble.servers.map(({ port }) => startTestGate({ server: port })));
      onTestFinished(async () => void (await Promise.all(gates.map((gate) => gate.stop()))));
      const servers = gates.map(({ connectString }) => connectString);
      return { client: await connect(servers, { sessionTimeoutMs: SESSION_MS }), gates };
    };
    const processes = await Promise.all([open(), open(), open(), open()]);
    const clients = processes.map(({ client }) => client);
    const resources = new Resources();
    let isOver = false;
    const callers = [...processes, ...processes].map(async (caller, at) => {
      const chance = stream(SEED, `caller ${at}`);
      for (; !isOver; await sleep(chance.uniform(0, 20))) await call(caller, chance, resources);
    });
    const faults = async () => {
      const chance = stream(SEED, "faults");
      for (let count = 0; count < FAULTS && !isOver; count++) {
        if (count % EXPIRY_INTERVAL === EXPIRY_INTERVAL / 2) {
          await outlastSessions(chance.shuffled(processes).slice(1), chance, resources);
        }
        await inject(ensemble, chance);
        const before = resources.grants;
        await expect.poll(() => resources.grants, { interval: 10, timeout: 120_000 }).toBeGreaterThan(before + 10);
      }
      for (const server of ensemble.servers) server.heal();
      isOver = true;
    };
    try {
      await Promise.all([faults(), ...callers]);
      await using observer = await connect(ensemble.connectString);
      await expect.poll(async () => (await ifExists(observer.getChildren("/keys")))?.children ?? []).toEqual([]);
    } finally {
      isOver = true;
      await Promise.all(clients.map((client) => client.close()));
    }
  },
);

async function call({ client }: Process, chance: Stream, resources: Resources): Promise<void> {
  const shared = `${chance.below(3)}`;
  const lock = chance.one<Lock>([
    new Mutex(client, `/shared/${shared}`),
    new ReadWriteLock(client, `/shared/${shared}`).write,
    new Locks(client, "/shared").get(shared),
    new Locks(client, "/keys").get(`${chance.below(1e9)}`),
  ]);
  const timeoutMs = chance.one([3, 30, 120_000]);
  const acquiring = lock[chance.one(["acquire", "acquire", "tryAcquire"] as const)]({ timeoutMs });
  // This timer is due after the call's own, and cannot fire between a grant and its delivery.
  let isLate = false;
  const timer = setTimeout(() => {
    isLate = true;
  }, timeoutMs);
  const lease = await acquiring.catch((error) => {
    if (!isCoordinationError(error, "TIMEOUT")) throw error;
  });
  clearTimeout(timer);
  if (lease === undefined) return;
  expect(isLate, `a late grant, with seed ${SEED}`).toBe(false);
  resources.onGrant(lock.path, lease);
  await sleep(chance.uniform(0, 5));
  if (chance.below(20) === 0) {
    blockEventLoop(chance.uniform(0, 30));
  }
  await lease.release();
}

function blockEventLoop(ms: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
}

class Resources {
  grants = 0;
  private readonly holders = new Map<string, Lease>();

  holderOf(path: string): Lease | undefined {
    return this.holders.get(path);
  }

  onGrant(path: string, lease: Lease): void {
    const last = this.holders.get(path);
    expect(last?.signal.aborted ?? true, `a second holder of ${path}, with seed ${SEED}`).toBe(true);
    expect(lease.token).toBeGreaterThan(last?.token ?? 0n);
    this.holders.set(path, lease);
    this.grants++;
  }
}

/** Each victim takes a lock, and keeps it until another client has got it: its link fails until its session expires. */
async function outlastSessions(victims: readonly Process[], chance: Stream, resources: Resources): Promise<void> {
  const taking = victims.map(async (victim, at) => {
    const path = `/shared/${at}`;
    const lease = await new Mutex(victim.client, path).acquire();
    resources.onGrant(path, lease);
    return { ...victim, path, lease };
  });
  await Promise.all((await Promise.all(taking)).map((holder) => outlastSession(holder, chance, resources)));
}

async function outlastSession(
  { gates, path, lease }: Process & { path: string; lease: Lease },
  chance: Stream,
  resources: Resources,
) {
  const way = chance.one(["requests", "replies"] as const);
  const isReset = chance.below(2) === 0;
  for (const gate of gates) {
    gate.pause(way);
    if (isReset) {
      await gate.dropConnections();
    }
  }
  await untilAborted(lease.signal);
  await expect.poll(() => resources.holderOf(path) === lease, { interval: 10, timeout: 120_000 }).toBe(false);
  for (const gate of gates) {
    gate.heal();
  }
  await lease.release();
}

async function inject(ensemble: TestEnsemble, chance: Stream): Promise<void> {
  const { servers } = ensemble;
  const server = chance.one(servers);
  const restart = async (target: typeof server) => {
    await target.kill();
    await sleep(chance.uniform(0, 100));
    await target.start();
  };
  const loseReply = () => void server.loseNextReply({ opcode: chance.one(OPCODES) }).catch(() => {});
  await chance.one<() => unknown>([
    () => restart(server),
    async () => restart(await ensemble.leader()),
    () => server.dropConnections(),
    () => breakOneWay(server, chance, 60),
    () => server.delayReplies(chance.below(5)),
    loseReply,
    loseReply,
  ])();
}
