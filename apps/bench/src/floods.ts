/** The kinds of noise of `noisy`. */
import type { Client } from "@rookery/client";

export const NOISY_PATH = "/noisy";
/** Two directories, so that a server cannot answer from one cached list. */
export const LIST_PATHS = ["/list-0", "/list-1"] as const;

export interface Flood {
  readonly about: string;
  readonly connections: number;
  /** How many requests each connection has in flight. */
  readonly depth: number;
  send(zk: Client, n: number): Promise<unknown>;
}

const LARGE = Buffer.alloc(500_000);

export const FLOODS = {
  reads: {
    about: "8 connections with 1,000 reads in flight each",
    connections: 8,
    depth: 1000,
    send: (zk) => zk.exists(NOISY_PATH),
  },
  writes: {
    about: "8 connections with 1,000 small writes each",
    connections: 8,
    depth: 1000,
    send: (zk) => zk.set(NOISY_PATH, "x"),
  },
  large: {
    about: "4 connections with 8 writes of 500 KB each",
    connections: 4,
    depth: 8,
    send: (zk) => zk.set(NOISY_PATH, LARGE),
  },
  multis: {
    about: "1 connection with 10 multis of 2,000 writes",
    connections: 1,
    depth: 10,
    send(zk) {
      const multi = zk.transaction();
      for (let left = 2000; left > 0; left--) multi.set(NOISY_PATH, "x");
      return multi.commit();
    },
  },
  lists: {
    about: "16 connections that list two long directories",
    connections: 16,
    depth: 2,
    send: (zk, n) => zk.getChildren(LIST_PATHS[n % 2] as string),
  },
} as const satisfies Readonly<Record<string, Flood>>;

export type FloodName = keyof typeof FLOODS;
