/** The methods of the Node client. `curator/ClientRows.java` and `callback-client.ts` have the peers' under the same names. */
import { type Client, OPEN_ACL } from "@rookery/client";
import { childOf, children, clientOf, createAll, inTransactions, open, value, znode } from "../fixtures.ts";
import { byCallers, inTurn, type Round, type Row, range, SMALL, type Stage, times } from "../row.ts";

export type Shape = Omit<Row, "name" | "prepare">;

/** A row with one measured client. */
export function withClient(
  name: string,
  shape: Shape,
  prepare: (zk: Client, stage: Stage) => Promise<Round> | Round,
): Row {
  return { name, ...shape, prepare: async (stage) => prepare(await clientOf(stage), stage) };
}

export const VALUE: Shape = { sizes: [100, 1_000_000], isLinear: true, given: value };
const IN_FLIGHT: Shape = { sizes: [10, 500], given: znode };
const CHILDREN: Shape = { sizes: [10, 50_000], isLinear: true, given: children };
const BATCH: Shape = { sizes: [10, 1000], isLinear: true, given: children };
const LEVELS: Shape = { sizes: [6, 60], isLinear: true };

export function levels(count: number): string {
  return "/level".repeat(count - 1);
}

/** Each repetition deletes a new znode with as many children as the row's size. */
export function deleting({ setup, size, fresh }: Stage, remove: (path: string) => Promise<unknown>): Round {
  let paths: string[] = [];
  return {
    before(repeats) {
      paths = range(repeats).map(fresh);
      return times(repeats, (at) => children({ setup, size, path: paths[at] as string }));
    },
    run: inTurn((at) => remove(paths[at] as string)),
  };
}

function ignore(): void {}

const PAGES = "a list of any length in the memory of one page";

export const CLIENT_ROWS: readonly Row[] = [
  withClient(
    "get of # B",
    { ...VALUE, buys: "Node's ordinary sockets, whose pieces of 64 KiB must be copied into one value" },
    (zk, { path }) => inTurn(() => zk.get(path)),
  ),
  withClient("set of # B", VALUE, (zk, { path, size }) => {
    const data = Buffer.alloc(size, "v");
    return inTurn(() => zk.set(path, data));
  }),
  withClient("createOrSet of # B", VALUE, (zk, { path, size }) => {
    const data = Buffer.alloc(size, "v");
    return inTurn(() => zk.createOrSet(path, data));
  }),
  withClient("create and delete of # B", VALUE, (zk, { path, size }) => {
    const data = Buffer.alloc(size, "v");
    return inTurn(async () => zk.delete((await zk.create(`${path}/new`, data)).path));
  }),
  withClient("get, # in flight", IN_FLIGHT, (zk, { path, size }) => byCallers(size, () => zk.get(path))),
  withClient("set, # in flight", IN_FLIGHT, (zk, { path, size }) => byCallers(size, () => zk.set(path, SMALL))),
  withClient("get with a signal and a timeout, # in flight", IN_FLIGHT, (zk, { path, size }) => {
    const { signal } = new AbortController();
    return byCallers(size, () => zk.get(path, { signal, timeoutMs: 60_000 }));
  }),
  withClient("get that finds nothing, # in flight", IN_FLIGHT, (zk, { path, size }) =>
    byCallers(size, () => zk.get(`${path}/missing`).catch(ignore)),
  ),
  withClient("exists, sync, whoAmI and getConfig, among # znodes", { ...BATCH, isLinear: false }, (zk, { path }) =>
    inTurn(async () => {
      await zk.exists(path);
      await zk.sync(path);
      await zk.whoAmI();
      await zk.getConfig();
    }),
  ),
  withClient("setAcl and getAcl of # entries", { sizes: [2, 200], isLinear: true, given: znode }, (zk, stage) => {
    const { path, size } = stage;
    const acl = [
      ...OPEN_ACL,
      ...range(size - 1).map((at) => ({ perms: 1, scheme: "ip", id: `10.0.${at >> 8}.${at & 255}` })),
    ];
    return inTurn(async () => {
      await zk.setAcl(path, acl);
      await zk.getAcl(path);
    });
  }),
  withClient("getChildren of #", CHILDREN, (zk, { path }) => inTurn(() => zk.getChildren(path))),
  withClient(
    "getChildren of # Chinese names",
    {
      sizes: [10, 10_000],
      isLinear: true,
      buys: "a string for each name, so that a name which is kept does not keep the whole list alive",
      async given({ setup, path, size }) {
        await setup.create(path);
        await createAll(setup, size, (at) => `${path}/服务注册-${at}`);
      },
    },
    (zk, { path }) => inTurn(() => zk.getChildren(path)),
  ),
  withClient("listChildren of #, which are childPages, sorted", { ...CHILDREN, buys: PAGES }, (zk, { path }) =>
    inTurn(async () => {
      for await (const _name of zk.listChildren(path));
    }),
  ),
  withClient("getAllChildrenNumber and getEphemerals of #", { ...BATCH, given: znode }, async (zk, { path, size }) => {
    await createAll(zk, size, (at) => childOf(path, at), undefined, { mode: "ephemeral" });
    return inTurn(async () => {
      await zk.getAllChildrenNumber(path);
      await zk.getEphemerals(path);
    });
  }),
  withClient(
    "get with a watch, for each of # znodes",
    { sizes: [10, 10_000], given: children },
    (zk, { path, size }) => {
      return (repeats) => times(repeats * size, (at) => zk.get(childOf(path, at % size), { watch: ignore }), 100);
    },
  ),
  withClient(
    "exists with a watch and unwatch, beside # watches",
    { sizes: [10, 10_000] },
    async (zk, { path, size }) => {
      await times(size, (at) => zk.exists(childOf(path, at), { watch: ignore }), 100);
      return inTurn(async () => {
        await zk.exists(path, { watch: ignore });
        await zk.unwatch(path, ignore);
      });
    },
  ),
  withClient(
    "watch, for each of # events at once",
    { ...BATCH, isLinear: false },
    async (zk, { path, size, later }) => {
      const events = later(await zk.watch(path, { recursive: true }))[Symbol.asyncIterator]();
      const change = inTurn(async () => {
        await inTransactions(zk, size, (steps, at) => steps.set(childOf(path, at), SMALL));
        await times(size, () => events.next());
      });
      return async (repeats) => size * (await change(repeats));
    },
  ),
  withClient("transaction of #", BATCH, (zk, { path, size }) =>
    inTurn(() => {
      const steps = zk.transaction();
      for (let at = 0; at < size; at++) steps.set(childOf(path, at), SMALL);
      return steps.commit();
    }),
  ),
  withClient(
    "reads of #",
    { ...BATCH, buys: "a copy of each value, so that one which is kept does not keep the whole reply alive" },
    (zk, { path, size }) =>
      inTurn(() => {
        const steps = zk.reads();
        for (let at = 0; at < size; at++) steps.get(childOf(path, at));
        return steps.commit();
      }),
  ),
  withClient(
    "ensurePath of # levels that exist",
    { ...LEVELS, given: ({ setup, path, size }) => setup.ensurePath(path + levels(size)) },
    (zk, { path, size }) => inTurn(() => zk.ensurePath(path + levels(size))),
  ),
  withClient("ensurePath of # new levels", LEVELS, (zk, { fresh, size }) =>
    inTurn(() => zk.ensurePath(fresh() + levels(size))),
  ),
  withClient("subtree of #", BATCH, (zk, { path }) =>
    inTurn(async () => {
      for await (const _path of zk.subtree(path));
    }),
  ),
  withClient("deleteRecursive of #", { sizes: [10, 1000], isLinear: true }, (zk, stage) =>
    deleting(stage, (path) => zk.deleteRecursive(path)),
  ),
  {
    name: "connect, addAuth, exists and close, # at once",
    sizes: [1, 20],
    prepare: ({ port, size }) =>
      byCallers(size, async () => {
        await using zk = await open(port);
        await zk.addAuth("digest", "bob:secret");
        await zk.exists("/");
      }),
  },
];
