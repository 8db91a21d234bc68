/**
 * Servers 1 and 2 and an application never restart, and go through rounds of the same events while the tree keeps its
 * size. A round is a count of events, so a busy machine makes a run longer, and no less sensitive.
 */
import { rejects } from "node:assert/strict";
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { type Client, connect } from "@rookery/client";
import { RawClient } from "@rookery/testkit/client";
import { type Process, start, until } from "@rookery/testkit/process";
import { Probes } from "./probes.ts";
import { type Id, Site, type SiteOptions, TIMEOUT_MS } from "./site.ts";
import { Tally } from "./tally.ts";
import { assertNoGrowth, type Reading, type Sample, type Sizes } from "./verdict.ts";
import { Visitors } from "./visitors.ts";

const MIB = 2 ** 20;
/**
 * A quarter of the default run has 6 rounds. For each server, those are 6,000 connections, so a leak of 131 bytes for
 * each exceeds the heap's tolerance. So does one timer, descriptor or file for each round.
 */
const TOLERANCES: Sizes = {
  heap: 0.75 * MIB,
  buffers: MIB,
  anonymous: 16 * MIB,
  timers: 4,
  descriptors: 4,
  files: 4,
  disk: 16 * MIB,
};
/** `logBytesMax` of 128 MiB, and eight segments that are spare or wait to be trimmed. */
const LOG_BYTES_MAX = 160 * MIB;
/** In each of a round's two terms. */
const VISITS = { restless: 40, connectionsEach: 25, full: 6, failed: 12 };
/** The small writes of a round push the large ones out of the log's tail, which would otherwise blur the sample. */
const WRITES = { large: 5, small: 4096 };
const LARGE = Buffer.alloc(200_000, 1);
/** So many large writes take the log to its bound before the first round. */
const FILLING_WRITES = 700;
/** Sessions that last for the whole run. They make a leader's state large enough to show if it is not freed. */
const STANDING_SESSIONS = 1000;
const STANDING_ZNODES = 500;
/** Server 3 restarts, and the certificates are renewed, once in so many rounds. */
const RARE_ROUNDS = 6;
const AGEING = [1, 2] as const;

export interface BusyOptions extends SiteOptions {
  readonly rounds: number;
  /** Replaces `rounds`, unless it is 0. */
  readonly minutes: number;
  /** The least time from the start of a round to the start of the next. */
  readonly roundSeconds: number;
  readonly snapshots: boolean;
}

interface Scene {
  readonly site: Site;
  readonly zk: Client;
  readonly application: Process;
  readonly visitors: Visitors;
  readonly tally: Tally;
}

export async function runBusy(options: BusyOptions): Promise<void> {
  const probes = { 1: new Probes("server-1"), 2: new Probes("server-2"), application: new Probes("application") };
  const site = await Site.plan(options, (id) => (id === 3 ? {} : { env: probes[id].env }));
  const scene = await setUp(site, probes.application);
  const { tally } = scene;
  const samples: Sample[] = [];
  const beganMs = performance.now();
  for (let round = 1, progress = 0; progress < 1; round++) {
    const paced = sleep(options.roundSeconds * 1000);
    await playRound(scene, round);
    const seconds = Math.round((performance.now() - beganMs) / 1000);
    const wasWarm = progress >= 0.5;
    progress = options.minutes === 0 ? round / options.rounds : seconds / 60 / options.minutes;
    const takesSnapshots = options.snapshots && progress >= (wasWarm ? 1 : 0.5);
    const snapshots = takesSnapshots ? join(site.directory, `round-${round}`) : undefined;
    const reading: Reading = {
      ...(await probes[1].read(1, snapshots)),
      ...(await probes[2].read(2, snapshots)),
      ...(await probes.application.read(1, snapshots)),
      ...Object.fromEntries(AGEING.map((id) => [`server-${id}/data`, sizesOf(site.server(id).dataDir)])),
    };
    samples.push({ progress, reading });
    console.log(JSON.stringify({ round, seconds, reading, failed: tally.failed }));
    await paced;
  }
  await site.serving();
  tally.count("elections", Number(scene.zk.lastZxid >> 32n));
  await scene.application.kill();
  await scene.zk.close();
  await site.kill();
  console.log(`events: ${JSON.stringify(tally.done)}`);
  assertNoGrowth(samples, TOLERANCES);
  tally.assertFewFailures();
}

async function setUp(site: Site, { env }: Probes): Promise<Scene> {
  await site.start();
  const tally = new Tally();
  const zk = await connect(site.server(1).address, { sessionTimeoutMs: TIMEOUT_MS, connectTimeoutMs: TIMEOUT_MS });
  const standing = Array.from({ length: STANDING_ZNODES }, (_, at) => `/standing/${at}`);
  await Promise.all(["/app", "/value", "/standing", ...standing].map((path) => zk.create(path)));
  await tally.repeat("large writes", FILLING_WRITES, 16, () => zk.set("/value", LARGE));
  await tally.repeat("standing sessions", STANDING_SESSIONS, 50, async () => {
    const client = await RawClient.open(site.port(2, "client"), { timeoutMs: 2 ** 31 - 1 });
    client.drop();
  });
  const program = fileURLToPath(new URL("age-application.js", import.meta.url));
  const addresses = site.servers.map(({ address }) => address).join();
  const application = start([process.execPath, program, addresses], {
    env,
    logFile: join(site.directory, "application.txt"),
  });
  return { site, zk, application, tally, visitors: new Visitors(site) };
}

async function playRound(scene: Scene, round: number): Promise<void> {
  const { site, zk, application, tally } = scene;
  const isRare = round % RARE_ROUNDS === 1;
  const losesDisk = round % (2 * RARE_ROUNDS) === 1;
  if (isRare) await loseLeader(scene, losesDisk ? "stop" : "kill");
  await tally.repeat("large writes", WRITES.large, 2, () => zk.set("/value", LARGE));
  if (isRare) {
    // It then needs a snapshot.
    if (losesDisk) site.wipe(3);
    await site.server(3).start().serving();
    await tally.repeat("renewals", 1, 1, () => site.renewCertificates());
  }
  if (round % 2 === 1)
    await tally.repeat("backups", 1, 1, () => site.backUp(round % 4 === 1 ? 1 : 2, isRare ? "full" : "incremental"));
  for (const leader of AGEING) await playTerm(scene, leader, round);
  await tally.repeat("application rounds", 1, 1, async () => {
    application.write("\n");
    const [, outcome] = await application.waitFor(/^outcome: (.*)\n/m);
    if (outcome !== "done") throw new Error(outcome);
  });
  if (!application.isRunning) throw application.error("has ended");
  if (round % RARE_ROUNDS === 0) await letSessionsExpire(scene);
  await tally.repeat("small writes", WRITES.small, 500, () => zk.set("/value", "small"));
}

/** An election renews all sessions, and a term here is shorter than their timeout. Abandoned ones would pile up. */
async function letSessionsExpire({ site, zk }: Scene): Promise<void> {
  const processes = site.servers.map((server) => server.process);
  await until("the znodes of abandoned sessions to be deleted", processes, async () => {
    const { children } = await zk.getChildren("/");
    return !children.some((name) => name.startsWith("home-"));
  });
}

async function loseLeader({ site, tally }: Scene, how: "stop" | "kill"): Promise<void> {
  await site.makeLeader(3);
  await site.server(3)[how]();
  for (const id of AGEING) await site.server(id).serving();
  tally.count("restarts");
}

async function playTerm({ site, zk, visitors, tally }: Scene, leader: Id, round: number): Promise<void> {
  await site.makeLeader(leader);
  // No commit follows a refused write, so what the leader has noted on this znode stays in the cache beyond its term.
  const existing = `/standing/${round % STANDING_ZNODES}`;
  await tally.repeat("refused writes", 1, 1, () => rejects(zk.create(existing), { code: "NODE_EXISTS" }));
  const handshakes = tally.repeat("failed handshakes", VISITS.failed, VISITS.failed, () =>
    visitors.failedHandshake(leader),
  );
  for (const id of AGEING)
    await tally.repeat("full sessions", VISITS.full, VISITS.full, () => visitors.fullSession(id));
  await tally.repeat("restless sessions", VISITS.restless, VISITS.restless, async () => {
    await visitors.restlessSession(leader, VISITS.connectionsEach);
    tally.count("their connections", VISITS.connectionsEach);
  });
  await tally.repeat("scrapes", 1, 1, () => visitors.scrape(leader));
  await handshakes;
}

/** Without the log, whose trimming would hide other files that pile up. @throws If the log exceeds its bound. */
function sizesOf(directory: string): Sizes {
  const sizes = { files: 0, disk: 0 };
  let logBytes = 0;
  for (const name of readdirSync(directory, { recursive: true, encoding: "utf8" })) {
    const bytes = 512 * (statSync(join(directory, name), { throwIfNoEntry: false })?.blocks ?? 0);
    if (name.startsWith("log/")) logBytes += bytes;
    else {
      sizes.files++;
      sizes.disk += bytes;
    }
  }
  if (logBytes > LOG_BYTES_MAX) throw new Error(`the log in ${directory} has ${logBytes} bytes`);
  return sizes;
}
