/** The tree of the size check: what is in it, how it is made, and whether a server has exactly that. */
import { crc32 } from "node:zlib";
import { type Client, connect, type GetResult, isCoordinationError } from "@rookery/client";
import { inSlots } from "@rookery/testkit/fault-injection";
import { reporting, timed } from "./report.ts";

export const DATA_BYTES = 100;
export const WIDE = "/wide";
export const WIDE_CHILDREN = 150_000;
/** So many znodes share a parent, and a request. */
export const BATCH = 1000;
const BATCHES_IN_FLIGHT = 4;
const ATTEMPTS = 5;

/** What each znode must look like, by its number. */
export interface Expected {
  readonly versions: Uint32Array;
  /** 0 for a znode that was never changed. */
  readonly mzxids: BigUint64Array;
}

export function pathOf(znode: number): string {
  return `${parentOf(Math.floor(znode / BATCH))}/znode-${znode % BATCH}`;
}

export function dataOf(znode: number, version: number): Buffer {
  return Buffer.alloc(DATA_BYTES, `${znode}.${version} `);
}

/** Runs `use` in a session of its own, with the longest timeout that the servers grant. */
export async function withClient<T>(servers: string, use: (client: Client) => Promise<T>): Promise<T> {
  const client = await connect(servers, { connectTimeoutMs: 120_000, sessionTimeoutMs: 3_600_000 });
  try {
    return await use(client);
  } finally {
    await client.close();
  }
}

/** Creates the tree, and returns its checksum by {@link compareTree}. */
export function fill(servers: string, znodes: number): Promise<number> {
  const unchanged = { versions: new Uint32Array(znodes), mzxids: new BigUint64Array(znodes) };
  return withClient(servers, async (client) => {
    await timed("the tree is created", () => createTree(client, znodes));
    return timed("and read", () => compareTree(client, unchanged));
  });
}

/** Creates the znodes that the load changes, and the large directory. */
export async function createTree(client: Client, znodes: number): Promise<void> {
  await createBatches(znodes, (batch) => {
    const all = client.transaction().create(parentOf(batch), "");
    for (const znode of numbersOf(batch)) all.create(pathOf(znode), dataOf(znode, 0));
    return all.commit();
  });
  await client.create(WIDE);
  await createBatches(WIDE_CHILDREN, (batch) => {
    const all = client.transaction();
    for (const child of numbersOf(batch)) all.create(`${WIDE}/child-${child}`, dataOf(child, 0));
    return all.commit();
  });
}

/**
 * Reads every znode that the load changes, and rejects if one differs from what is expected.
 * @returns A checksum of the fields that the load leaves alone. Each copy must have the original's.
 */
export async function compareTree(client: Client, { versions, mzxids }: Expected): Promise<number> {
  let checksum = 0;
  await client.sync();
  await inBatches(versions.length, async (batch) => {
    const results: readonly (GetResult | Error)[] = await withRetries(() => {
      const reads = client.reads();
      for (const znode of numbersOf(batch)) reads.get(pathOf(znode));
      return reads.commit();
    });
    if (results.length !== BATCH) throw new Error(`${parentOf(batch)}: ${results.length} of ${BATCH} results`);
    for (const [at, result] of results.entries()) {
      const znode = batch * BATCH + at;
      if (result instanceof Error) throw new Error(`${pathOf(znode)}: ${result.message}`);
      const { version, mzxid, czxid, ctimeMs, cversion, aversion, pzxid, ephemeralOwner } = result.stat;
      if (version !== versions[znode] || mzxid !== (mzxids[znode] || czxid)) {
        throw new Error(
          `${pathOf(znode)} has version ${version} and mzxid ${mzxid}; ${versions[znode]} and ${mzxids[znode]} were acknowledged`,
        );
      }
      if (!result.data.equals(dataOf(znode, version))) throw new Error(`${pathOf(znode)} has wrong data`);
      checksum += crc32(`${znode} ${czxid} ${ctimeMs} ${cversion} ${aversion} ${pzxid} ${ephemeralOwner}`);
      checksum >>>= 0;
    }
  });
  return checksum;
}

/** A batch is atomic, so it can be sent again. */
function createBatches(count: number, create: (batch: number) => Promise<unknown>): Promise<unknown> {
  return inBatches(count, (batch) =>
    withRetries((isRetry) =>
      create(batch).catch((error) => {
        if (!isRetry || !isCoordinationError(error, "NODE_EXISTS")) throw error;
      }),
    ),
  );
}

/** A server whose heap is filling up may pause for long. */
async function withRetries<T>(call: (isRetry: boolean) => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await call(attempt > 1);
    } catch (error) {
      if (attempt === ATTEMPTS || !isCoordinationError(error, "CONNECTION_LOSS")) throw error;
    }
  }
}

function inBatches(count: number, act: (batch: number) => Promise<unknown>): Promise<unknown> {
  const batches = Array.from({ length: count / BATCH }, (_, batch) => batch);
  let done = 0;
  return reporting(
    () => `${done.toLocaleString("en")} of ${count.toLocaleString("en")} znodes`,
    () =>
      inSlots(batches, BATCHES_IN_FLIGHT, async (batch) => {
        await act(batch);
        done += BATCH;
      }),
  );
}

function numbersOf(batch: number): number[] {
  return Array.from({ length: BATCH }, (_, at) => batch * BATCH + at);
}

function parentOf(batch: number): string {
  return `/part-${batch}`;
}
