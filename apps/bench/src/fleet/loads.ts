/** The requests of clients that send as fast as they are answered. */
import { CreateFlag, ErrorCode } from "@rookery/protocol/client";
import { stream } from "@rookery/stage/chance";
import type { Client } from "./client.ts";
import { creation, deletion, getChildren, getData, multi, single, update, type Write } from "./requests.ts";
import type { Load } from "./scenario.ts";
import { range } from "./writer.ts";

interface Operation {
  readonly request: Uint8Array;
  readonly onApplied?: () => void;
  readonly onAnswered?: () => void;
}

export interface Traffic {
  /** The znodes that it needs below its root, one level of the tree after the other. */
  readonly levels: readonly (readonly Write[])[];
  next(client?: Client): Operation;
}

const SMALL = Buffer.alloc(100);
const ENTRY = Buffer.alloc(200);
const TABLES = 200;
/** A table's oldest part is removed when it has more. */
const PARTS_MAX = 20;

export function trafficOf({ requests, clients, depth, size = 0 }: Load, root: string): Traffic {
  const target = `${root}/target`;
  const repeat = (request: Uint8Array): Traffic => ({ levels: [[creation(target, SMALL)]], next: () => ({ request }) });
  switch (requests) {
    case "reads":
      return repeat(getData(target, false));
    case "writes":
      return repeat(single(update(target, SMALL)));
    case "large":
      return repeat(single(update(target, Buffer.alloc(size))));
    case "multis":
      return repeat(multi(range(size).map(() => update(target, Buffer.alloc(1)))));
    case "lists":
      return lists(root, size);
    case "inserts":
      return inserts(root);
    case "replicas":
      return replicas(root, clients * depth);
    case "keeper-bench":
      return keeperBench(root);
  }
}

/** Keeps requests in flight on a client, across reconnects. */
export class Sender {
  readonly client: Client;
  /** Successful requests so far. */
  answered = 0;
  readonly #traffic: Traffic;
  #depth = 0;
  #inFlight = 0;

  constructor(client: Client, traffic: Traffic) {
    this.client = client;
    this.#traffic = traffic;
    client.onConnected = () => this.#fill();
  }

  /** 0 stops it. */
  keepInFlight(depth: number): void {
    this.#depth = depth;
    this.#fill();
  }

  #fill(): void {
    for (; this.#inFlight < this.#depth && this.client.isConnected; this.#inFlight++) {
      const { request, onApplied, onAnswered } = this.#traffic.next(this.client);
      this.client.send(request, (code) => {
        this.#inFlight--;
        if (code === ErrorCode.OK) {
          this.answered++;
          onApplied?.();
        }
        onAnswered?.();
        this.#fill();
      });
    }
  }
}

/** Two lists in turn, so that a server cannot answer from the last reply. */
function lists(root: string, children: number): Traffic {
  const parents = [`${root}/0`, `${root}/1`];
  const requests = parents.map((parent) => getChildren(parent, false));
  let sent = 0;
  return {
    levels: [
      parents.map((parent) => creation(parent)),
      parents.flatMap((parent) => range(children).map((i) => creation(`${parent}/item-${i}`))),
    ],
    next: () => ({ request: requests[sent++ % requests.length] as Uint8Array }),
  };
}

/** ClickHouse commits a part with one multi: the block's hash, a log entry, the part and the log pointer. */
function inserts(root: string): Traffic {
  const tables = range(TABLES).map((i) => ({ path: `${root}/table-${i}`, parts: [] as string[][] }));
  let number = 0;
  return {
    levels: [
      tables.map(({ path }) => creation(path)),
      tables.flatMap(({ path }) => ["blocks", "log", "parts", "pointer"].map((name) => creation(`${path}/${name}`))),
    ],
    next() {
      const { path, parts } = tables[++number % TABLES] as (typeof tables)[number];
      const part = [`${path}/blocks/${`${number}`.padStart(50, "0")}`, `${path}/parts/all_${number}_${number}_0`];
      const oldest = (parts.length > PARTS_MAX ? parts.shift() : undefined) ?? [];
      const request = multi([
        ...part.map((path) => creation(path, SMALL)),
        creation(`${path}/log/log-`, ENTRY, CreateFlag.PERSISTENT_SEQUENTIAL),
        update(`${path}/pointer`, Buffer.from(`${number}`)),
        ...oldest.map(deletion),
      ]);
      return { request, onApplied: () => parts.push(part) };
    },
  };
}

/** Replicated tables, each with one request in flight. A table stays with its client, which reads what it wrote. */
function replicas(root: string, count: number): Traffic {
  const tables = range(count).map((i) => `${root}/${`${i}`.padStart(36, "0")}`);
  const unused = tables.map(insertsInto);
  const idle = new Map<Client | undefined, typeof unused>();
  const levels = [
    [""],
    ["/blocks", "/log", "/block_numbers", "/replicas"],
    ["/block_numbers/202601", "/replicas/r1", "/replicas/r2"],
    ["r1", "r2"].flatMap((replica) => ["parts", "queue", "log_pointer"].map((name) => `/replicas/${replica}/${name}`)),
  ];
  return {
    levels: levels.map((ends) => tables.flatMap((table) => ends.map((end) => creation(table + end)))),
    next(client) {
      const own = idle.get(client) ?? [];
      idle.set(client, own);
      const table = (own.pop() ?? unused.pop()) as (typeof unused)[number];
      return { request: table.next().value, onAnswered: () => own.push(table) };
    },
  };
}

/**
 * An insert locks a block number and commits its part. A second replica pulls the log entry, and adds the part. Old
 * znodes go in batches. It predicts the sequence numbers, so it does not survive a lost request.
 */
function* insertsInto(table: string, seed: number): Generator<Uint8Array, never> {
  const chance = stream(seed, "replicas");
  const r1 = `${table}/replicas/r1`;
  const r2 = `${table}/replicas/r2`;
  const lock = `${table}/block_numbers/202601/block-`;
  const queued = (prefix: string) => creation(prefix, ENTRY, CreateFlag.PERSISTENT_SEQUENTIAL);
  const old: string[][] = [];
  for (let n = 0; ; n++) {
    const suffix = `${n}`.padStart(10, "0");
    const block = `${table}/blocks/202601_${`${chance.unit()}`.slice(2).padEnd(31, "0")}${suffix}`;
    const part = `parts/202601_${n}_${n}_0`;
    const entry = `${table}/log/log-${suffix}`;
    yield multi([creation(block), deletion(block), creation(lock, undefined, CreateFlag.EPHEMERAL_SEQUENTIAL)]);
    const committed = [creation(block, Buffer.from(part)), creation(`${r1}/${part}`, SMALL)];
    yield multi([queued(`${table}/log/log-`), deletion(lock + suffix), ...committed]);
    yield* [getData(`${r2}/log_pointer`, false), getChildren(`${table}/log`, false), getData(entry, false)];
    yield multi([queued(`${r2}/queue/queue-`), update(`${r2}/log_pointer`, Buffer.from(`${n + 1}`))]);
    yield getData(`${r1}/${part}`, false);
    yield multi([creation(`${r2}/${part}`, SMALL)]);
    yield single(deletion(`${r2}/queue/queue-${suffix}`));
    if (old.push([block, entry, `${r1}/${part}`, `${r2}/${part}`]) > 20 + (seed % 80))
      yield multi(old.splice(0, 10).flat().map(deletion));
  }
}

/** 70 % multis of two writes, 20 % lists and 10 % single writes. Half of the writes create a znode. */
function keeperBench(root: string): Traffic {
  const chance = stream(0, "keeper-bench");
  const few = range(10).map((i) => `${root}/few-${i}`);
  let number = 0;
  const write = () =>
    chance.happens(0.5) ? creation(`${root}/new/${`${++number}`.padEnd(50, "_")}`) : update(chance.one(few), SMALL);
  return {
    levels: [[`${root}/new`, ...few].map((path) => creation(path))],
    next() {
      const share = chance.unit();
      if (share < 0.7) return { request: multi([write(), write()]) };
      return { request: share < 0.9 ? getChildren(chance.one(few), false) : single(write()) };
    },
  };
}
