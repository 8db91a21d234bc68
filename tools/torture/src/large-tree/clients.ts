/** Clients that create a large tree, and that then use it at random. A lost connection or a wrong result rejects. */
import { setTimeout as sleep } from "node:timers/promises";
import { OPEN_ACL, OpCode } from "@rookery/protocol/client";
import type { Stream } from "@rookery/stage/chance";
import { RawClient } from "@rookery/testkit/client";

export const CHILDREN = 1000;
const DATA_BYTES = 100;
const WRITERS = 4;

/** Completes a tree that an earlier run has begun. */
export async function createTree(port: number, parents: number, onParent: (count: number) => void): Promise<void> {
  let next = 0;
  const write = async (): Promise<void> => {
    const client = await open(port);
    while (next < parents) {
      const parent = next++;
      if ((await client.exists(parentOf(parent)))?.error === 0) continue;
      const children = Array.from({ length: CHILDREN }, (_, child) => pathOf(parent, child));
      const operations = [parentOf(parent), ...children].map((path) => ({
        type: OpCode.create,
        request: { path, data: dataOf(path), acl: OPEN_ACL, flags: 0 },
      }));
      const { results } = await client.call(OpCode.multi, { operations });
      if (results.some(({ type }) => type === OpCode.error)) throw new Error(`${parentOf(parent)} was refused`);
      onParent(parent + 1);
    }
    await client.close();
  };
  await Promise.all(Array.from({ length: WRITERS }, write));
}

interface Kind {
  /** Clients on each server, and the pause of each between two requests. */
  readonly clients: number;
  readonly pauseMs: number;
  run(client: RawClient, path: () => string): Promise<unknown>;
}

export const kindsOf = (watches: number): Readonly<Record<string, Kind>> => ({
  "cached read": { clients: 1, pauseMs: 50, run: (client) => client.call(OpCode.exists, { path: "/", watch: false }) },
  "random read": {
    clients: 8,
    pauseMs: 10,
    async run(client, randomPath) {
      const path = randomPath();
      const { data } = await client.call(OpCode.getData, { path, watch: false });
      if (data === null || !dataOf(path).equals(data)) throw new Error(`${path} has wrong data`);
    },
  },
  "random write": {
    clients: 2,
    pauseMs: 50,
    run(client, randomPath) {
      const path = randomPath();
      return client.call(OpCode.setData, { path, data: dataOf(path), version: -1 });
    },
  },
  [`list of ${CHILDREN}`]: {
    clients: 1,
    pauseMs: 2000,
    async run(client, randomPath) {
      const path = randomPath().replace(/\/[^/]*$/, "");
      const { children } = await client.call(OpCode.getChildren, { path, watch: false });
      if (children?.length !== CHILDREN) throw new Error(`${path} has ${children?.length} children`);
    },
  },
  [`${watches} watches`]: {
    clients: 1,
    pauseMs: 30_000,
    run(client, randomPath) {
      const dataWatches = Array.from({ length: watches }, randomPath);
      return client.call(OpCode.setWatches, {
        relativeZxid: 1n << 62n,
        dataWatches,
        existWatches: [],
        childWatches: [],
      });
    },
  },
});

/** Resolves to the latencies, in milliseconds. */
export async function use(port: number, kind: Kind, parents: number, chance: Stream, ms: number): Promise<number[]> {
  const client = await open(port);
  const latencies: number[] = [];
  for (const untilMs = performance.now() + ms; performance.now() < untilMs;) {
    const beganMs = performance.now();
    await kind.run(client, () => pathOf(chance.below(parents), chance.below(CHILDREN)));
    latencies.push(performance.now() - beganMs);
    await sleep(Math.min(kind.pauseMs, Math.max(0, untilMs - performance.now())));
  }
  await client.close();
  return latencies;
}

async function open(port: number): Promise<RawClient> {
  return (await RawClient.open(port, { timeoutMs: 40_000 })).keepAlive();
}

function parentOf(parent: number): string {
  return `/ledgers-${parent}`;
}

function pathOf(parent: number, child: number): string {
  return `${parentOf(parent)}/L${child}`;
}

function dataOf(path: string): Buffer {
  return Buffer.alloc(DATA_BYTES, path);
}
