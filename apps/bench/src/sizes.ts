/** The four ways in which a server's state gets large, and what is measured of each. */
import { readFileSync } from "node:fs";
import { existsRequest, getChildrenRequest, OpCode, requestHeader, setDataRequest } from "@rookery/protocol/client";
import { Connection, settle } from "./connection.ts";
import { payload } from "./requests.ts";
import type { Server } from "./servers.ts";
import { askAll, create, fill, pathOf } from "./tree.ts";

/** A server for one measurement. */
export interface Bench {
  readonly name: string;
  readonly server: Server;
  /** Notes the seconds that the work takes. */
  time(label: string, work: () => Promise<unknown>): Promise<void>;
  /** Notes the memory that the server has taken since its start. */
  weigh(): Promise<void>;
  /** Stops the server, and notes the seconds until the next one has answered for this znode. */
  restart(path: string): Promise<void>;
}

export interface Size {
  readonly unit: string;
  /** Ten times the usual amount. */
  readonly large: number;
  measure(bench: Bench, amount: number): Promise<void>;
}

export const SIZES: Readonly<Record<string, Size>> = {
  znodes: { unit: "znodes", large: 10_000_000, measure: znodes },
  sessions: { unit: "sessions", large: 50_000, measure: sessions },
  watches: { unit: "watches", large: 1_000_000, measure: watches },
  children: { unit: "children", large: 1_000_000, measure: children },
};

/** No session ends during a measurement, and none needs a ping. */
export const SESSION_TIMEOUT_MS = 3_600_000;
const OPEN_TIMEOUT_MS = 60_000;
/** ZooKeeper's port keeps 50 connections waiting. The system tries a further one again only after a second. */
const OPENED_AT_ONCE = 50;
/** Linux searches ever longer for a free port when one address has more than 14,000 connections, open or just closed. */
const FROM_ONE_ADDRESS = 2000;
const WATCHERS = 100;
const EPHEMERAL = 1;
const OTHER_FILES = 1000;

async function znodes({ name, server, time, weigh, restart }: Bench, nodes: number): Promise<void> {
  await time("create", () => fill(server, name, { nodes, size: 100 }));
  await weigh();
  await restart(pathOf(nodes - 1));
}

/** Each session has an ephemeral. Sessions beyond the limit of open files live without their connections. */
async function sessions({ server, time, weigh }: Bench, amount: number): Promise<void> {
  const kept: Connection[] = [];
  const keptMax = connectionsMax();
  let next = 0;
  const openSome = async () => {
    while (next < amount) {
      const index = next++;
      const connection = await open(server, `127.0.1.${1 + Math.floor(index / FROM_ONE_ADDRESS)}`);
      await create(connection, 1, () => `/s${index}`, { flags: EPHEMERAL });
      if (index < keptMax) kept.push(connection);
      else connection.drop();
    }
  };
  try {
    await time("open", () => Promise.all(Array.from({ length: OPENED_AT_ONCE }, openSome)));
    await weigh();
  } finally {
    for (const connection of kept) connection.drop();
  }
}

export function connectionsMax(): number {
  const limit = /^Max open files\s+(\d+)/m.exec(readFileSync("/proc/self/limits", "latin1"))?.[1];
  return Math.min(50_000, Number(limit ?? Number.POSITIVE_INFINITY) - OTHER_FILES);
}

/** A hundred sessions watch the same znodes. Then each znode changes. */
async function watches({ server, time, weigh }: Bench, amount: number): Promise<void> {
  const keys = Math.ceil(amount / WATCHERS);
  const writer = await open(server);
  await create(writer, keys, (key) => `/w${key}`);
  const watchers = await Promise.all(Array.from({ length: WATCHERS }, () => open(server)));
  const watchAll = (watcher: Connection) =>
    askAll(watcher, keys, (out, key) => {
      requestHeader.encode(out, { xid: key + 1, type: OpCode.exists });
      existsRequest.encode(out, { path: `/w${key}`, watch: true });
    });
  await time("set", () => Promise.all(watchers.map(watchAll)));
  await weigh();
  const { promise: told, resolve, reject } = settle<void>();
  let left = keys * WATCHERS;
  for (const watcher of watchers) {
    watcher.onLost = reject;
    watcher.onEvent = () => (--left === 0 ? resolve() : undefined);
  }
  const change = () =>
    askAll(writer, keys, (out, key) => {
      requestHeader.encode(out, { xid: key + 1, type: OpCode.setData });
      setDataRequest.encode(out, { path: `/w${key}`, data: payload(1), version: -1 });
    });
  await time("fire", () => Promise.all([change(), told]));
  for (const connection of [writer, ...watchers]) connection.drop();
}

async function children({ server, time, weigh }: Bench, amount: number): Promise<void> {
  const connection = await open(server);
  await create(connection, 1, () => "/parent");
  await time("create", () => create(connection, amount, (i) => `/parent/c${String(i).padStart(10, "0")}`));
  await weigh();
  await time("list", () =>
    askAll(connection, 1, (out) => {
      requestHeader.encode(out, { xid: 1, type: OpCode.getChildren });
      getChildrenRequest.encode(out, { path: "/parent", watch: false });
    }),
  );
  connection.drop();
}

function open({ address }: Server, from?: string): Promise<Connection> {
  return new Connection(address, SESSION_TIMEOUT_MS, from).open({ waitMs: OPEN_TIMEOUT_MS });
}
