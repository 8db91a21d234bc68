/** The kinds of load that comparisons are made of. */
import type { MODES } from "./generator.ts";

export interface Case {
  readonly name: string;
  readonly connections: number;
  /** Unanswered requests on each connection. */
  readonly depth: number;
  /** Of 100 requests, how many read. */
  readonly reads: number;
  /** What is asked, if it is not reads and writes of data. */
  readonly mode?: (typeof MODES)[number];
  /** Bytes of a value and znodes, where the case itself sets them. */
  readonly size?: number;
  readonly keys?: number;
  /** Requests a second, whether or not the server keeps up. */
  readonly rate?: number;
}

export const CASES = {
  reads: { name: "pipelined reads", connections: 16, depth: 16, reads: 100 },
  writes: { name: "pipelined writes", connections: 16, depth: 16, reads: 0 },
  single: { name: "unpipelined writes", connections: 16, depth: 1, reads: 0 },
  mixed: { name: "mixed, 90 % reads", connections: 63, depth: 16, reads: 90 },
} as const satisfies Readonly<Record<string, Case>>;

/** What a lock or an election sees: the latency of one write. */
export const ONE_WRITER: Case = { name: "one writer", connections: 1, depth: 1, reads: 0 };

/** Of 100 requests, how many read, at each point of the curve. */
const READ_SHARES = [0, 25, 50, 75, 90, 100] as const;
/** Connections and unanswered requests on each, from next to no load to more than anybody has. */
const LOADS = [
  [1, 1],
  [4, 1],
  [16, 1],
  [16, 4],
  [16, 16],
  [60, 16],
] as const;

/** Each name stands for one case, or for all points of a curve. */
export const WORKLOADS: Readonly<Record<string, readonly Case[]>> = {
  ...Object.fromEntries(Object.entries(CASES).map(([name, one]) => [name, [one]])),
  one: [ONE_WRITER],
  ratio: READ_SHARES.map((reads) => ({
    name: `${reads} % reads, 1 KB`,
    connections: 60,
    depth: 16,
    reads,
    size: 1024,
  })),
  load: LOADS.map(([connections, depth]) => ({
    name: `${connections * depth} writes on their way`,
    connections,
    depth,
    reads: 0,
  })),
  churn: [{ name: "creates and deletes", connections: 16, depth: 16, reads: 0, mode: "churn" }],
  list: [{ name: "lists of 10,000", connections: 4, depth: 1, reads: 100, mode: "list", keys: 10_000, size: 0 }],
  multi: [{ name: "multi of ten writes", connections: 16, depth: 4, reads: 0, mode: "multi" }],
  open: [{ name: "10,000 a second, 50 % reads", connections: 16, depth: 256, reads: 50, rate: 10_000 }],
};

/** Whether a generator that only knows reads and writes can make this load. */
export function isPlain({ mode, rate }: Case): boolean {
  return mode === undefined && rate === undefined;
}

/** Whether a case sends a kind of request that no earlier one did, so that the server's code for it is cold. */
export function hasNewRequests(what: Case, earlier: readonly Case[]): boolean {
  const known = earlier.flatMap(requestsOf);
  return requestsOf(what).some((kind) => !known.includes(kind));
}

function requestsOf({ mode, reads }: Case): readonly string[] {
  if (mode !== undefined) return [mode];
  return [...(reads > 0 ? ["read"] : []), ...(reads < 100 ? ["write"] : [])];
}
