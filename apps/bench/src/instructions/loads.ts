/** The loads whose instructions are counted. Each is sent in rounds, and a round is one step of the server's clock. */
import { trafficOf } from "../fleet/loads.ts";
import { creation, single } from "../fleet/requests.ts";
import { xorshift } from "../load/generator.ts";
import { keyPath, payload, setTape } from "../load/requests.ts";

export interface Load {
  readonly name: string;
  readonly servers: 1 | 3;
  /** In a round, each connection sends `depth` requests at once. */
  readonly connections: number;
  readonly depth: number;
  /** With one connection: how often a round repeats that, each time after the replies. */
  readonly repeats?: number;
  readonly traffic: () => Traffic;
}

export interface Traffic {
  /** Requests that create the znodes that it needs. Each list is sent after the replies to the one before. */
  readonly setup: readonly (readonly Uint8Array[])[];
  /** The frames of the next requests. */
  take(count: number): Buffer;
  /** Called when all requests so far have succeeded. */
  onApplied?(): void;
}

const SHAPE = { prefix: "/bench", size: 128, keys: 1000, depth: 16 };
const PIPELINED = { servers: 1, connections: 15, depth: SHAPE.depth } as const;

export const LOADS: Readonly<Record<string, Load>> = {
  ensemble: { ...PIPELINED, name: "pipelined writes", servers: 3, traffic: () => hotSet(0) },
  multis: { ...PIPELINED, name: "ClickHouse's multis", depth: 4, traffic: inserts },
  writes: { ...PIPELINED, name: "pipelined writes", traffic: () => hotSet(0) },
  one: {
    name: "one write at a time",
    servers: 1,
    connections: 1,
    depth: 1,
    repeats: 20,
    traffic: () => hotSet(0),
  },
  reads: { ...PIPELINED, name: "pipelined reads", traffic: () => hotSet(100) },
};

/** @param reads - Of 100 requests, how many read. */
function hotSet(reads: number): Traffic {
  const { prefix, keys, size } = SHAPE;
  const znodes = Array.from({ length: keys }, (_, key) => single(creation(keyPath(prefix, key), payload(size))));
  const { take } = setTape({ ...SHAPE, reads }, xorshift()).play(0);
  return { setup: [[single(creation(prefix))], znodes], take };
}

export function inserts(prefix = SHAPE.prefix): Traffic {
  const { levels, next } = trafficOf({ requests: "inserts", clients: 1, depth: 1 }, prefix);
  const unanswered: ReturnType<typeof next>[] = [];
  return {
    setup: [[creation(prefix)], ...levels].map((level) => level.map(single)),
    take(count) {
      const multis = Array.from({ length: count }, () => next());
      unanswered.push(...multis);
      return Buffer.concat(multis.map(({ request }) => request));
    },
    onApplied() {
      for (const multi of unanswered.splice(0)) multi.onApplied?.();
    },
  };
}
