/** Locks, elections and barriers. `curator/LockRows.java` has Curator's under the same names. */
import type { Client } from "@rookery/client";
import {
  Barrier,
  DoubleBarrier,
  LeaderLatch,
  LeaderSelector,
  Locks,
  MultiLock,
  Mutex,
  observeLeader,
  ReadWriteLock,
  requestRevocation,
  Semaphore,
} from "@rookery/recipes";
import { childOf, children, clientsOf, createAll } from "../fixtures.ts";
import { byCallers, inTurn, type Row, range, type Stage, times } from "../row.ts";
import { type Shape, withClient } from "./client.ts";

export const CALLERS: Shape = { sizes: [1, 100] };
const CLIENTS: Shape = { sizes: [2, 30] };
const ID = "bench";
const SWEPT = "unused keys are swept by a timer";

/** A row in which each of `size` clients makes one call in each repetition, all at once. */
export function byClients(name: string, shape: Shape, act: (zk: Client, stage: Stage) => () => Promise<unknown>): Row {
  return {
    name,
    ...shape,
    async prepare(stage) {
      const calls = (await clientsOf(stage, stage.size)).map((zk) => act(zk, stage));
      const all = inTurn(() => Promise.all(calls.map((call) => call())));
      return async (repeats) => stage.size * (await all(repeats));
    },
  };
}

/** Sequential znodes, as others' leases or places in an election. */
function contenders(below: string, name: string): Row["given"] & object {
  return async ({ setup, path, size }) => {
    await setup.ensurePath(path + below);
    await createAll(setup, size, () => `${path}${below}/_c_other-${name}`, undefined, {
      mode: "ephemeral",
      sequential: true,
    });
  };
}

function nothing(): void {}

export const LOCK_ROWS: readonly Row[] = [
  withClient("Mutex, # callers of one client", CALLERS, (zk, { path, size }) => {
    const mutex = new Mutex(zk, path, { id: ID });
    return byCallers(size, () => mutex.withLock(nothing));
  }),
  byClients("Mutex, # clients", CLIENTS, (zk, { path }) => {
    const mutex = new Mutex(zk, path, { id: ID });
    return () => mutex.withLock(nothing);
  }),
  withClient("Locks, # callers with a new key each", { ...CALLERS, varies: SWEPT }, (zk, { path, size, fresh }) => {
    const locks = new Locks(zk, path, { id: ID });
    return byCallers(size, () => locks.withLock(fresh().slice(-8), nothing));
  }),
  withClient("ReadWriteLock, # readers and a writer", CALLERS, (zk, { path, size }) => {
    const { read, write } = new ReadWriteLock(zk, path, { id: ID });
    const all = inTurn(() =>
      Promise.all([write, ...range(size).map(() => read)].map((lock) => lock.withLock(nothing))),
    );
    return async (repeats) => (size + 1) * (await all(repeats));
  }),
  withClient("MultiLock of #", { sizes: [2, 50], isLinear: true }, (zk, { path, size }) => {
    const all = new MultiLock(range(size).map((at) => new Mutex(zk, childOf(path, at), { id: ID })));
    return inTurn(() => all.withLock(nothing));
  }),
  withClient("requestRevocation, among # contenders", { sizes: [10, 1000], given: children }, (zk, { path }) =>
    inTurn(() => requestRevocation(zk, childOf(path, 0))),
  ),
  withClient("Semaphore of 5, # callers", CALLERS, (zk, { path, size }) => {
    const semaphore = new Semaphore(zk, path, { limit: 5, id: ID });
    return byCallers(size, () => semaphore.withLock(nothing));
  }),
  withClient(
    "Semaphore with # leases out",
    { sizes: [10, 10_000], isLinear: true, given: contenders("/leases", "lease-") },
    (zk, { path, size }) => {
      const semaphore = new Semaphore(zk, path, { limit: size + 5, id: ID });
      return inTurn(() => semaphore.withLock(nothing));
    },
  ),
  withClient("Semaphore, # leases at once", { sizes: [2, 100], isLinear: true }, (zk, { path, size }) => {
    const semaphore = new Semaphore(zk, path, { limit: size, id: ID });
    return inTurn(async () => Promise.all((await semaphore.acquireMany(size)).map((lease) => lease.release())));
  }),
  byClients("LeaderLatch, # clients in turn", CLIENTS, (zk, { path }) => async () => {
    await using latch = new LeaderLatch(zk, path, { id: ID });
    await latch.start();
    await latch.awaitLeadership();
  }),
  byClients("LeaderSelector, # clients in turn", CLIENTS, (zk, { path }) => async () => {
    await using selector = new LeaderSelector(zk, path, async () => {}, { id: ID });
    await selector.run();
  }),
  withClient(
    "observeLeader, the first of # candidates",
    { sizes: [10, 1000], isLinear: true, given: contenders("", "latch-") },
    (zk, { path }) =>
      inTurn(async () => {
        for await (const _leader of observeLeader(zk, path)) break;
      }),
  ),
  withClient("Barrier, for each of # waiters", CALLERS, (zk, { path, size }) => {
    const barrier = new Barrier(zk, path);
    const all = inTurn(async () => {
      await barrier.set();
      const waiting = times(size, () => new Barrier(zk, path).wait(), size);
      await barrier.isSet();
      await barrier.remove();
      await waiting;
    });
    return async (repeats) => size * (await all(repeats));
  }),
  {
    name: "DoubleBarrier, for each of # clients",
    ...CLIENTS,
    isLinear: true,
    varies: "the members' names are random, and decide who leaves last",
    async prepare(stage) {
      const clients = await clientsOf(stage, stage.size);
      const pass = async (zk: Client, path: string) => {
        const barrier = new DoubleBarrier(zk, path, stage.size);
        await barrier.enter();
        await barrier.leave();
      };
      const all = inTurn(() => {
        const path = stage.fresh();
        return Promise.all(clients.map((zk) => pass(zk, path)));
      });
      return async (repeats) => stage.size * (await all(repeats));
    },
  },
];
