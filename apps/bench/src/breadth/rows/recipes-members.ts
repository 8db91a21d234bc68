/** Caches, groups, discovery and partitions. `curator/MemberRows.java` has Curator's under the same names. */
import { once } from "node:events";
import type { Client } from "@rookery/client";
import {
  ChildrenCache,
  Group,
  GroupMember,
  HashRing,
  jsonInstances,
  NodeCache,
  Party,
  PersistentNode,
  ServiceDiscovery,
  SetPartitioner,
  type Strategy,
  serviceInstance,
  strategies,
  TreeCache,
} from "@rookery/recipes";
import { childOf, children, createAll } from "../fixtures.ts";
import { inTurn, type Row, type Run, range, SMALL, type Stage, times } from "../row.ts";
import { type Shape, VALUE, withClient } from "./client.ts";

const NO_PEER = "Curator has no such recipe";
const SERVICE = "mail";
const CACHED: Shape = { sizes: [10, 10_000], isLinear: true, given: children };

function instanceOf(id: number | string) {
  return serviceInstance({ name: SERVICE, id: `id-${id}`, address: "10.0.0.1", port: 25 });
}

const INSTANCES: Shape = {
  sizes: [10, 1000],
  async given({ setup, path, size }) {
    await setup.ensurePath(`${path}/${SERVICE}`);
    await createAll(
      setup,
      size,
      (at) => `${path}/${SERVICE}/id-${at}`,
      (at) => jsonInstances.encode(instanceOf(at)),
    );
  },
};

/** A run of calls that do not wait. */
function atOnce(act: (at: number) => unknown): Run {
  return (repeats) => {
    for (let at = 0; at < repeats; at++) act(at);
    return repeats;
  };
}

async function providerOf(zk: Client, { path, later }: Stage, strategy?: Strategy) {
  const provider = later(new ServiceDiscovery(zk, path)).provider(SERVICE, { strategy });
  await provider.ready();
  return provider;
}

function choosing(name: string, strategy: () => Strategy, more?: Partial<Shape>): Row {
  return withClient(`ServiceProvider.get among #, ${name}`, { ...INSTANCES, ...more }, async (zk, stage) => {
    const provider = await providerOf(zk, stage, strategy());
    return atOnce(() => provider.use("key")?.release());
  });
}

function loading(name: string, open: (zk: Client, path: string) => ChildrenCache | TreeCache): Row {
  return withClient(`${name} loads #`, CACHED, (zk, { path }) =>
    inTurn(async () => {
      await using cache = open(zk, path);
      await cache.ready();
    }),
  );
}

export const MEMBER_ROWS: readonly Row[] = [
  loading("TreeCache", (zk, path) => new TreeCache(zk, path)),
  loading("ChildrenCache", (zk, path) => new ChildrenCache(zk, path)),
  withClient("TreeCache of #, a change", { ...CACHED, isLinear: false }, async (zk, { path, size, later }) => {
    const cache = later(new TreeCache(zk, path));
    await cache.ready();
    return inTurn((at) => Promise.all([once(cache.events, "change"), zk.set(childOf(path, at % size), SMALL)]));
  }),
  withClient("NodeCache of # B, a change", VALUE, async (zk, { path, size, later }) => {
    const cache = later(new NodeCache(zk, path));
    const data = Buffer.alloc(size, "v");
    await cache.ready();
    return inTurn(() => Promise.all([once(cache.events, "change"), zk.set(path, data)]));
  }),
  withClient("PersistentNode of # B, from its start to its close", VALUE, (zk, { path, size }) => {
    const data = Buffer.alloc(size, "v");
    return inTurn(async () => {
      await using node = new PersistentNode(zk, `${path}/node`, { data });
      await node.ready();
    });
  }),
  withClient("GroupMember joins # others, and leaves", { ...CACHED, sizes: [10, 1000] }, (zk, { path }) =>
    inTurn(async () => {
      await using member = new GroupMember(zk, path, "own");
      await member.ready();
    }),
  ),
  withClient("Group.members of #", CACHED, async (zk, { path, later }) => {
    const group = later(new Group(zk, path));
    await group.ready();
    return atOnce(() => group.members());
  }),
  withClient(
    "Party.join and leave, beside # members",
    { sizes: [10, 1000], given: children, alone: NO_PEER },
    (zk, { path }) =>
      inTurn(async () => {
        await using party = new Party(zk, path, "own");
        await party.join();
      }),
  ),
  withClient("ServiceDiscovery.register, beside # instances", INSTANCES, (zk, { path, later, fresh }) => {
    let discovery: ServiceDiscovery | undefined;
    later({ close: () => discovery?.close() });
    return {
      async before() {
        await discovery?.close();
        discovery = new ServiceDiscovery(zk, path);
      },
      run: inTurn(() => discovery?.register(instanceOf(fresh().slice(-8)))),
    };
  }),
  withClient("ServiceDiscovery.query of #", { ...INSTANCES, isLinear: true }, (zk, { path }) => {
    const discovery = new ServiceDiscovery(zk, path);
    return inTurn(() => discovery.query(SERVICE));
  }),
  choosing("with strategies.roundRobin", strategies.roundRobin),
  choosing("random", strategies.random),
  choosing("sticky", strategies.sticky),
  choosing("leastConnections", strategies.leastConnections, { alone: NO_PEER }),
  choosing("weighted", () => strategies.weighted(({ port }) => port ?? 0), { isLinear: true, alone: NO_PEER }),
  choosing("consistentHash", strategies.consistentHash, { alone: NO_PEER }),
  withClient(
    "ServiceCache of #, a change and the next get with consistentHash",
    { ...INSTANCES, isLinear: true, alone: NO_PEER },
    async (zk, stage) => {
      const provider = await providerOf(zk, stage, strategies.consistentHash());
      const path = `${stage.path}/${SERVICE}/id-new`;
      const change = async (write: Promise<unknown>) => {
        await Promise.all([once(provider.cache.events, "change"), write]);
        provider.get("key");
      };
      const both = inTurn(async () => {
        await change(zk.create(path, jsonInstances.encode(instanceOf("new"))));
        await change(zk.delete(path));
      });
      return async (repeats) => 2 * (await both(repeats));
    },
  ),
  {
    name: "a new HashRing of #",
    sizes: [10, 1000],
    isLinear: true,
    alone: NO_PEER,
    prepare: ({ size }) => atOnce(() => new HashRing(range(size), { id: String })),
  },
  withClient(
    "SetPartitioner of # items",
    { sizes: [10, 1000], isLinear: true, alone: NO_PEER, varies: "it waits for the members to settle" },
    (zk, { fresh, size }) => {
      const items = range(size).map((at) => `item-${at}`);
      return (repeats) =>
        times(repeats, async () => {
          await using partitioner = new SetPartitioner(zk, fresh(), items, { settleMs: 1, identifier: "own" });
          await partitioner.acquired();
        });
    },
  ),
];
