/**
 * Servers begin just below 2³¹, and then just below 2³²: in both clocks, in the log's index, and in a znode's version.
 * They must work across that limit, and then recover from what they have written beyond it.
 */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type Client, connect } from "@rookery/client";
import { Counter, Mutex } from "@rookery/recipes";
import { outputOf, until } from "@rookery/testkit/process";
import { rookeryCommand } from "@rookery/testkit/server";
import { importOldData } from "./old-data.ts";
import { preloading } from "./probes.ts";
import { Site, type SiteOptions, TIMEOUT_MS } from "./site.ts";

/** From the set-up until the clocks reach the limit. If the servers are not ready by then, the next one is tried. */
const LEADS_MS = [20_000, 60_000, 180_000];
/** The clients work for so long on each side of that. */
const SPAN_MS = 3000;
/** An import skips 1,000 epochs. */
const EPOCH = 2n ** 31n - 2000n;
const ENTRIES_LEFT = 100;
const VERSIONS_LEFT = 20;
/** Of three increments each, with three entries for each. That passes both of those. */
const ROUNDS_MIN = 15;

export async function runBornOld(options: SiteOptions): Promise<void> {
  for (const bits of [31, 32]) {
    let hasCrossed = false;
    for (const leadMs of LEADS_MS) {
      const directory = join(options.directory, `${bits}-bits-${leadMs}`);
      hasCrossed ||= await cross({ ...options, directory, memoryMib: 0 }, 2 ** bits, leadMs);
    }
    assert(hasCrossed, "the servers were never ready before their clocks reached the limit");
    console.log(`  passed 2^${bits}`);
  }
}

/** Returns false if the machine was too slow to begin before the limit. */
async function cross(options: SiteOptions, limit: number, leadMs: number): Promise<boolean> {
  const env: NodeJS.ProcessEnv = { NODE_OPTIONS: preloading("old-clocks.cjs"), AGE_LIMIT: `${limit}` };
  // The certificates would have expired by those clocks.
  const settings = {
    sslQuorum: false,
    secureClientPort: undefined,
    secureClientPortAddress: undefined,
    "client.portUnification": false,
  };
  const crossingMs = Date.now() + leadMs;
  const site = await Site.plan(options, () => ({ settings, env: { ...env, AGE_CROSSING_MS: `${crossingMs}` } }));
  const zxid = (EPOCH << 32n) + BigInt(limit - ENTRIES_LEFT);
  await importOldData(site.server(1), { "/count": { data: "0", version: limit - VERSIONS_LEFT } }, zxid);
  for (const id of [2, 3] as const) writeFileSync(join(site.server(id).dataDir, "initialize"), "");
  await site.start();
  const timeouts = { sessionTimeoutMs: TIMEOUT_MS, connectTimeoutMs: TIMEOUT_MS };
  const clients = await Promise.all(site.servers.map(({ address }) => connect(address, timeouts)));
  try {
    const [zk] = clients as [Client];
    await sleep(Math.max(0, crossingMs - SPAN_MS - Date.now()));
    await leaveExpiring(site);
    if (Date.now() >= crossingMs) return false;

    const sessions = clients.map(({ sessionId }) => sessionId);
    const work = new Work(clients);
    for (let round = 0; round < ROUNDS_MIN || Date.now() < crossingMs + SPAN_MS; round++) await work.round();
    await assertExpiries(site, zk, limit);
    await recover(site, work);
    assert.deepEqual(
      clients.map(({ sessionId }) => sessionId),
      sessions,
      "a live session has expired",
    );
    return true;
  } finally {
    await Promise.allSettled(clients.map((client) => client.close()));
    await site.kill();
  }
}

/** A session and a TTL that begin before the limit and end soon after it, and a TTL that must outlast the run. */
async function leaveExpiring(site: Site): Promise<void> {
  const zk = await connect(site.server(2).address, { sessionTimeoutMs: 10_000, connectTimeoutMs: TIMEOUT_MS });
  await Promise.all([
    zk.create("/ephemeral", "", { mode: "ephemeral" }),
    zk.create("/short", "", { mode: "ttl", ttlMs: 2 * SPAN_MS }),
    zk.create("/long", "", { mode: "ttl", ttlMs: 2 ** 32 + 1 }),
  ]);
  zk.detach();
}

async function assertExpiries(site: Site, zk: Client, limit: number): Promise<void> {
  const processes = site.servers.map((server) => server.process);
  for (const path of ["/ephemeral", "/short"])
    await until(`${path} to expire`, processes, async () => (await zk.exists(path)) === undefined);
  const before = await zk.get("/long");
  const after = await zk.set("/long", "");
  assert(before.stat.ctimeMs < 1000 * limit && after.mtimeMs > 1000 * limit, "the wall clock has not passed the limit");
}

/** From the log, from a snapshot and from a backup. */
async function recover(site: Site, work: Work): Promise<void> {
  await site.makeLeader(3);
  for (const losesDisk of [false, true]) {
    await site.server(3).kill();
    if (losesDisk) site.wipe(3);
    site.server(3).start();
    await site.serving();
    await work.round();
  }
  const backups = await site.backUp(3, "full");
  await outputOf(rookeryCommand(["restore", backups, "--clone", "--data-dir", join(site.directory, "restored")]));
}

/** A client of each server increments one counter under one lock. No increment may be lost, and tokens must rise. */
class Work {
  readonly #clients: readonly Client[];
  #count = 0;
  #token = 0n;

  constructor(clients: readonly Client[]) {
    this.#clients = clients;
  }

  async round(): Promise<void> {
    await Promise.all(this.#clients.map((client) => this.#increment(client)));
  }

  #increment(client: Client): Promise<void> {
    const limits = { timeoutMs: TIMEOUT_MS };
    return new Mutex(client, "/lock").withLock(async ({ token }) => {
      assert(token > this.#token, `the token ${token} follows ${this.#token}`);
      this.#token = token;
      assert.equal(Number(await new Counter(client, "/count").increment(limits)), ++this.#count);
    }, limits);
  }
}
