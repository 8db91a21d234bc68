/**
 * Locks on three servers under seeded faults. The callers pause between their calls, so that locks are often free and
 * often contended, and the servers keep deleting empty paths. With `FAULT_PAIRS` in the environment there are more
 * faults. `PROPERTY_SEED` chooses the seed.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { type Client, connect, isCoordinationError } from "@rookery/client";
import { startTestEnsemble, type TestEnsemble } from "@rookery/server/testing";
import { Chance } from "@rookery/testkit/chance";
import { expect, it } from "vitest";
import { type Lease, type Lock, Locks, Mutex, ReadWriteLock } from "../src/index.ts";
import { ifExists } from "../src/support/calls.ts";
import { breakOneWay } from "./faults.ts";
import { canRestart, OPCODE } from "./world.ts";

const SEED = Number(process.env.PROPERTY_SEED ?? 1);
const FAULTS = process.env.FAULT_PAIRS === undefined ? 40 : 500;
const EXISTS = 3;
const CREATE_CONTAINER = 19;
const OPCODES = [CREATE_CONTAINER, OPCODE.create, EXISTS, OPCODE.getData, OPCODE.delete, OPCODE.multi];

it.runIf(canRestart)(
  "locks on three servers have no second holder and no late grant under faults, and keys leave no znode",
  { timeout: 900_000 },
  async () => {
    await using ensemble = await startTestEnsemble({ servers: 3, containerCheckIntervalMs: 200 });
    const open = () => connect(ensemble.connectString, { sessionTimeoutMs: 40_000 });
    const clients = await Promise.all([open(), open(), open(), open()]);
    const resources = new Resources();
    let isOver = false;
    const callers = [...clients, ...clients].map(async (client, at) => {
      const chance = Chance.stream(SEED, `caller ${at}`);
      for (; !isOver; await sleep(chance.between(0, 20))) await call(client, chance, resources);
    });
    const faults = async () => {
      const chance = Chance.stream(SEED, "faults");
      for (let count = 0; count < FAULTS && !isOver; count++) {
        await inject(ensemble, chance.one(clients), chance);
        const before = resources.grants;
        await expect.poll(() => resources.grants, { interval: 10, timeout: 120_000 }).toBeGreaterThan(before + 10);
      }
      for (const server of ensemble.servers) server.heal();
      isOver = true;
    };
    try {
      await Promise.all([faults(), ...callers]);
      await expect.poll(async () => (await ifExists(clients[0].getChildren("/keys")))?.children ?? []).toEqual([]);
    } finally {
      isOver = true;
      await Promise.all(clients.map((client) => client.close()));
    }
  },
);

async function call(client: Client, chance: Chance, resources: Resources): Promise<void> {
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
  await sleep(chance.between(0, 5));
  await lease.release();
}

class Resources {
  grants = 0;
  private readonly holders = new Map<string, Lease>();

  onGrant(path: string, lease: Lease): void {
    const last = this.holders.get(path);
    expect(last?.signal.aborted ?? true, `a second holder of ${path}, with seed ${SEED}`).toBe(true);
    expect(lease.token).toBeGreaterThan(last?.token ?? 0n);
    this.holders.set(path, lease);
    this.grants++;
  }
}

async function inject(ensemble: TestEnsemble, client: Client, chance: Chance): Promise<void> {
  const { servers } = ensemble;
  const server = chance.one(servers);
  const restart = async (victim: typeof server) => {
    await victim.kill();
    await sleep(chance.between(0, 100));
    await victim.start();
  };
  // As with a real expiry, the client has lost its connection first.
  const expire = async () => {
    for (const each of servers) each.refuseConnections(true);
    await Promise.all(servers.map((each) => each.dropConnections()));
    await expect.poll(() => client.state, { interval: 1 }).not.toBe("connected");
    // The session may have ended already.
    await server.expireSession(client.sessionId).catch(() => {});
    for (const each of servers) each.refuseConnections(false);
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
    expire,
  ])();
}
