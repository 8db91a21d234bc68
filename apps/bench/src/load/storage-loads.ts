/** The loads of `goals` that stress the storage: large trees, ClickHouse's inserts, large values, and paging. */
import {
  type GetChildrenPaginatedRequest,
  type GetChildrenPaginatedResponse,
  getChildrenPaginatedRequest,
  getChildrenPaginatedResponse,
  JuteWriter,
  OpCode,
  requestHeader,
} from "@rookery/protocol/client";
import type { Address } from "../commands/arguments.ts";
import { create, multi, remove, send, set } from "./bulk.ts";
import { Connection, nameOfError } from "./connection.ts";
import { xorshift } from "./generator.ts";
import { fillTree, scatteredWrites } from "./large-tree.ts";
import { payload } from "./requests.ts";

export interface StorageLoad {
  readonly name: string;
  /** What is compared, and the most that Rookery may take of it, as a multiple of ZooKeeper's. */
  readonly goals: Partial<Record<"ms" | "cpuUs" | "bytes", number>>;
  /** Apache ZooKeeper lacks the request. */
  readonly isOursOnly?: true;
  /**
   * Creates the znodes. Resolves to a function that runs the load once, and resolves to the number of its operations.
   */
  prepare(address: Address): Promise<() => Promise<number>>;
}

const LARGE_VALUES = 500;
const SEQUENTIAL = 2;
const TABLES = 208;
const PARTS_KEPT = 100;

/** A run has a fixed number of operations. By default it is large enough for ZooKeeper to write its snapshots. */
export function storageLoads(znodes: number): readonly StorageLoad[] {
  return [
    largeTree(znodes),
    inserts(Math.ceil(znodes / 5)),
    largeValues(64, Math.ceil(znodes / 100)),
    largeValues(500, Math.ceil(znodes / 500)),
    paging(Math.ceil(znodes / 10)),
  ];
}

function largeTree(znodes: number): StorageLoad {
  const tree = { znodes, size: 200 };
  return {
    name: `random writes on ${znodes.toLocaleString("en")} znodes`,
    goals: { ms: 0.5 },
    async prepare(address) {
      await fillTree(address, tree);
      const write = scatteredWrites(tree, xorshift());
      return () => send(address, Math.ceil(znodes / 5), 32, write);
    },
  };
}

/**
 * Each insert adds a block's hash, a part and a log entry to one table, and removes that table's oldest block and part.
 */
function inserts(count: number): StorageLoad {
  const [header, entry] = [payload(100), payload(200)];
  const tableOf = (number: number) => `/tables/t${number % TABLES}`;
  const hashOf = (number: number) => (Math.imul(number + 1, 0x9e3779b1) >>> 0).toString(36).padEnd(50, "_");
  const pathsOf = (number: number) => [
    `${tableOf(number)}/blocks/202601_${hashOf(number)}`,
    `${tableOf(number)}/parts/202601_${number}_${number}_0`,
  ];
  const insert = (out: JuteWriter, number: number) =>
    multi(out, [
      ...pathsOf(number).map((path) => create(path, header)),
      create(`${tableOf(number)}/log/log-`, entry, SEQUENTIAL),
      {
        type: OpCode.setData,
        request: { path: `${tableOf(number)}/pointer`, data: Buffer.from(`${number}`), version: -1 },
      },
      ...(number < TABLES * PARTS_KEPT ? [] : pathsOf(number - TABLES * PARTS_KEPT)).map(remove),
    ]);
  return {
    name: "ClickHouse-like inserts",
    goals: { cpuUs: 0.5, bytes: 1 },
    async prepare(address) {
      await send(address, 1, 1, (out) => multi(out, [create("/tables")]));
      await send(address, TABLES, 1, (out, table) =>
        multi(
          out,
          ["", "/blocks", "/parts", "/log", "/pointer"].map((name) => create(tableOf(table) + name)),
        ),
      );
      let done = 0;
      return async () => {
        // The number of tables is a multiple of the number of connections, so the inserts of a table keep their order.
        await send(address, count, 16, (out, at) => insert(out, done + at));
        done += count;
        return count;
      };
    },
  };
}

function largeValues(kibibytes: number, writes: number): StorageLoad {
  const data = payload(kibibytes * 1024);
  const keys = Math.min(LARGE_VALUES, writes);
  const pathOf = (key: number) => `/value-${kibibytes}-${key}`;
  return {
    name: `writes of ${kibibytes} KiB`,
    goals: { cpuUs: 1 },
    async prepare(address) {
      await send(address, keys, 1, (out, key) => multi(out, [create(pathOf(key), data)]));
      const random = xorshift();
      return () => send(address, writes, 2, (out) => set(out, pathOf(Math.floor(random() * keys)), data));
    },
  };
}

function paging(children: number): StorageLoad {
  return {
    name: `all pages of ${children.toLocaleString("en")} children`,
    goals: {},
    isOursOnly: true,
    async prepare(address) {
      await send(address, 1, 1, (out) => multi(out, [create("/paged")]));
      await send(address, children, 32, (out, at) => multi(out, [create(`/paged/message-${at}`, payload(100))]));
      return async () => {
        const connection = await new Connection(address).open();
        for (let start = { minCzxid: 0n, czxidOffset: 0 }; start.minCzxid !== -1n; ) {
          const page = await pageOf(connection, { path: "/paged", maxReturned: 2 ** 31 - 1, watch: false, ...start });
          start = { minCzxid: page.nextPageCzxid, czxidOffset: page.nextPageCzxidOffset };
        }
        await connection.close();
        return 1;
      };
    },
  };
}

function pageOf(connection: Connection, request: GetChildrenPaginatedRequest): Promise<GetChildrenPaginatedResponse> {
  const out = new JuteWriter();
  const mark = out.beginFrame();
  requestHeader.encode(out, { xid: 1, type: OpCode.getChildrenPaginated });
  getChildrenPaginatedRequest.encode(out, request);
  out.endFrame(mark);
  return new Promise((resolve, reject) => {
    connection.onLost = reject;
    connection.onReply = (_, error, body) =>
      error === 0
        ? resolve(getChildrenPaginatedResponse.decode(body))
        : reject(new Error(`a page of children failed with ${nameOfError(error)}`));
    connection.write(out.take());
  });
}
