/** The kinds of noise of `noisy`. */
import {
  existsRequest,
  getChildrenRequest,
  type JuteWriter,
  multiRequest,
  OpCode,
  setDataRequest,
} from "@rookery/protocol/client";

export const NOISY_PATH = "/noisy";
/** Two directories, so that a server cannot answer from one cached list. */
export const LIST_PATHS = ["/list-0", "/list-1"] as const;

export interface Flood {
  readonly about: string;
  readonly connections: number;
  /** How many requests each connection has in flight. */
  readonly depth: number;
  readonly opcode: number;
  /** Writes the body of the nth request. */
  encode(out: JuteWriter, n: number): void;
}

const SMALL_WRITE = { path: NOISY_PATH, data: Buffer.from("x"), version: -1 };

export const FLOODS = {
  reads: {
    about: "8 connections with 1,000 reads in flight each",
    connections: 8,
    depth: 1000,
    opcode: OpCode.exists,
    encode: (out) => existsRequest.encode(out, { path: NOISY_PATH, watch: false }),
  },
  writes: {
    about: "8 connections with 1,000 small writes each",
    connections: 8,
    depth: 1000,
    opcode: OpCode.setData,
    encode: (out) => setDataRequest.encode(out, SMALL_WRITE),
  },
  large: {
    about: "4 connections with 8 writes of 500 KB each",
    connections: 4,
    depth: 8,
    opcode: OpCode.setData,
    encode: (out) => setDataRequest.encode(out, { ...SMALL_WRITE, data: Buffer.alloc(500_000) }),
  },
  multis: {
    about: "1 connection with 10 multis of 2,000 writes",
    connections: 1,
    depth: 10,
    opcode: OpCode.multi,
    encode(out) {
      const operations = Array.from({ length: 2000 }, () => ({ type: OpCode.setData, request: SMALL_WRITE }));
      multiRequest.encode(out, { operations });
    },
  },
  lists: {
    about: "16 connections that list two long directories",
    connections: 16,
    depth: 2,
    opcode: OpCode.getChildren,
    encode: (out, n) => getChildrenRequest.encode(out, { path: LIST_PATHS[n % 2] as string, watch: false }),
  },
} as const satisfies Readonly<Record<string, Flood>>;

export type FloodName = keyof typeof FLOODS;
