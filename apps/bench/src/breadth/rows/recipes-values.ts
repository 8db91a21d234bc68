/** Counters, values, configurations, logs and transactions. `curator/ValueRows.java` has Curator's under the same names. */
import {
  AtomicValue,
  bytesCodec,
  Config,
  Counter,
  IdGenerator,
  Log,
  SharedCount,
  SharedValue,
  setting,
  TransactionCoordinator,
  TransactionParticipant,
} from "@rookery/recipes";
import { byCallers, inTurn, type Row, range, times } from "../row.ts";
import { type Shape, VALUE, withClient } from "./client.ts";
import { byClients, CALLERS } from "./recipes-locks.ts";

const NO_PEER = "Curator has no such recipe";
const GUARDED = "each write is applied once, and never to a znode that was deleted and created again";
const FORMAT = { format: "int64" } as const;
const ENTRY = "x".repeat(100);
/** Recipes guard their first writes to a znode further. */
const USED_VERSION = 20;

/** A counter that has been in use. */
const USED: Shape["given"] & object = ({ setup, path }) =>
  times(USED_VERSION, () => setup.createOrSet(path, Buffer.alloc(8)));

export const VALUE_ROWS: readonly Row[] = [
  withClient("Counter.increment, # callers of one client", { ...CALLERS, given: USED }, (zk, { path, size }) => {
    const counter = new Counter(zk, path, FORMAT);
    return byCallers(size, () => counter.increment());
  }),
  byClients(
    "Counter.increment, # clients",
    { sizes: [2, 20], isLinear: true, given: USED, varies: "clients that meet pause for a random time" },
    (zk, { path }) => {
      const counter = new Counter(zk, path, FORMAT);
      return () => counter.increment();
    },
  ),
  withClient(
    "a new Counter and four increments, # callers",
    { ...CALLERS, buys: GUARDED },
    (zk, { path, size, fresh }) =>
      byCallers(size, () => {
        const counter = new Counter(zk, `${path}/${fresh().slice(-8)}`, FORMAT);
        return times(4, () => counter.increment());
      }),
  ),
  withClient(
    "IdGenerator, for each id of a block of #",
    { sizes: [1, 1000], given: USED, buys: "a promise for each id, so that no call blocks the thread" },
    (zk, { path, size }) => {
      const ids = new IdGenerator(zk, path, { blockSize: size });
      return (repeats) => times(repeats * size, () => ids.next());
    },
  ),
  withClient(
    "AtomicValue.compareAndSet of # B",
    { ...VALUE, buys: "a current read, and a write that is applied once" },
    async (zk, { path, size }) => {
      const value = new AtomicValue(zk, path);
      const data = Buffer.alloc(size, "v");
      await times(USED_VERSION, () => zk.set(path, "used"));
      await zk.set(path, data);
      return inTurn(() => value.compareAndSet(data, data));
    },
  ),
  withClient(
    "SharedValue.set of # B",
    { ...VALUE, buys: "a write that is applied once, and a value that is read back" },
    async (zk, { path, size, later }) => {
      const data = Buffer.alloc(size, "v");
      const value = await later(new SharedValue(zk, path, { initial: data, codec: bytesCodec })).start();
      return inTurn(() => value.set(data));
    },
  ),
  withClient("SharedCount, a change for each of # followers", CALLERS, async (zk, { path, size, later }) => {
    const followers = range(size).map(() => later(new SharedCount(zk, path)));
    for (const follower of followers) await follower.start();
    const changes = followers.map((follower) => follower.changes());
    await Promise.all(changes.map((each) => each.next()));
    let count = 0;
    const change = inTurn(() => {
      const data = Buffer.alloc(4);
      data.writeInt32BE(++count);
      return Promise.all([zk.set(path, data), ...changes.map((each) => each.next())]);
    });
    return async (repeats) => size * (await change(repeats));
  }),
  withClient(
    "Config.set, among # values of a setting",
    { sizes: [10, 999], isLinear: true, alone: NO_PEER },
    async (zk, { path, size, later }) => {
      const schema = Object.fromEntries(range(size).map((at) => [`value${at}`, setting.number({ default: 0 })]));
      const config = later(new Config(zk, path, { schema }));
      await config.ready();
      let count = 100_000;
      return inTurn(() => config.set("value0", count++));
    },
  ),
  withClient("Log.append, # callers", { sizes: [1, 500], alone: NO_PEER }, (zk, { fresh, size }) => {
    const log = new Log(zk, fresh());
    return byCallers(size, () => log.append(ENTRY));
  }),
  withClient(
    "Log.read of #",
    {
      sizes: [10, 10_000],
      isLinear: true,
      alone: NO_PEER,
      given({ setup, path, size }) {
        const log = new Log(setup, path);
        return times(size, () => log.append(ENTRY), 500);
      },
    },
    (zk, { path, size }) => {
      const log = new Log(zk, path);
      return inTurn(() => log.read(0, { limit: size }));
    },
  ),
  withClient(
    "TransactionCoordinator.run with # of TransactionParticipant",
    { sizes: [2, 20], isLinear: true, alone: NO_PEER },
    async (zk, { fresh, size, later }) => {
      const path = fresh();
      const names = range(size).map((at) => `participant-${at}`);
      for (const name of names) {
        const participant = new TransactionParticipant(zk, path, name, { prepare() {}, commit() {}, rollback() {} });
        later({ close: () => participant.stop() });
        await participant.start();
      }
      const coordinator = new TransactionCoordinator(zk, path);
      return inTurn(() => coordinator.run(names));
    },
  ),
];
