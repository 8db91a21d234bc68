/**
 * Upgrades servers of a release to this checkout, and rolls them back: an ensemble while clients write, and a
 * standalone server by kills.
 */
import { readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { CreateFlag, OpCode } from "@rookery/protocol/client";
import { RawClient } from "@rookery/testkit/client";
import { checkoutOf } from "@rookery/testkit/history";
import { until } from "@rookery/testkit/process";
import { modeOf, type Program, rookery, type Server } from "@rookery/testkit/server";
import { type Context, mainOf, SUPER, serverLines } from "./context.ts";
import { formatOf, newestFormat } from "./data/make.ts";
import { childrenOf, create } from "./data/tree.ts";
import type { Release } from "./releases.ts";
import type { Check } from "./runner.ts";

const WRITERS = 4;
/** The writers need not saturate the machine to have requests in flight. */
const WRITE_PAUSE_MS = 5;
/** From this format on, the log has side files. A release that does not know them would lose entries. */
const SIDE_FILES_FORMAT = 4;
/** From this format on, the log's files end in `.wal`. */
const WAL_FORMAT = 6;
/** From this format on, an empty disk gets the vote of a lost one by itself. */
const DISKS_FORMAT = 4;
/** Upgrades from releases with this format or a newer one are checked with a disk replacement. */
const REPLACED_FROM_FORMAT = 3;

export function upgradeChecks(releases: readonly Release[]): Check[] {
  const oldestFormat = Math.min(...releases.map(({ format }) => format));
  return releases.map((release) => ({
    name: `upgrade/${release.commit}`,
    isExhaustive: !release.isPrevious && (release.repeatsFormat === true || release.format > oldestFormat),
    async run(context) {
      const earlier = rookery(mainOf(await checkoutOf(release.commit, "server")));
      const current = rookery(mainOf(context.root));
      await upgradeEnsemble(context, earlier, current, release.format);
      await upgradeStandalone(context, earlier, current, release.format);
    },
  }));
}

async function upgradeEnsemble(context: Context, earlier: Program, current: Program, format: number): Promise<void> {
  const first = await context.ports(10);
  const servers = [1, 2, 3].map((id) => context.server(`${id}`, first + id, serverLines(first), id));
  for (const server of servers) server.program = earlier;
  await Promise.all(servers.map((server) => server.start().serving()));
  await create(await context.client(first + 1), "/load");

  const acknowledged: string[] = [];
  const stopped = new AbortController();
  context.defer(() => stopped.abort());
  const writers = Array.from({ length: WRITERS }, (_, writer) => write(writer, first, acknowledged, stopped.signal));
  async function expectAllWrites() {
    for (const [at, { port }] of servers.entries()) {
      const written = [...acknowledged];
      const client = await context.client(port);
      await client.call(OpCode.sync, { path: "/" });
      const names = (await childrenOf(client, "/load")).map((name) => name.slice(0, name.indexOf(".")));
      const present = new Set(names);
      if (present.size < names.length)
        context.report(`server ${at + 1} applied ${names.length - present.size} writes twice`);
      const lost = written.filter((name) => !present.has(name));
      if (lost.length > 0) context.report(`server ${at + 1} lost ${lost.length} writes, such as ${lost[0]}`);
    }
  }
  const steps = {
    "rolling upgrade": () => roll(context, servers, current),
    ...(format >= REPLACED_FROM_FORMAT && { "disk replacement": () => replaceDisk(servers, format < DISKS_FORMAT) }),
    "rolling rollback": () => roll(context, servers, earlier),
  };
  for (const [step, take] of Object.entries(steps)) {
    context.step = step;
    const before = acknowledged.length;
    await take();
    await expectAllWrites();
    if (acknowledged.length === before) context.report("nothing was written meanwhile");
  }
  stopped.abort();
  await Promise.all(writers);
  await expectAllWrites();
  await Promise.all(servers.map((server) => server.kill()));
}

/**
 * Creates znodes until the signal, and moves to another server when its own is gone. They are sequential, so a write
 * that is applied twice leaves two.
 */
async function write(writer: number, first: number, acknowledged: string[], signal: AbortSignal): Promise<void> {
  let client: RawClient | undefined;
  for (let count = 0; !signal.aborted; count++) {
    try {
      client ??= (await RawClient.open(first + 1 + ((writer + count) % 3), { waitMs: 1000 })).keepAlive();
      await create(client, `/load/${writer}-${count}.`, `${count}`, CreateFlag.PERSISTENT_SEQUENTIAL);
      acknowledged.push(`${writer}-${count}`);
    } catch {
      client?.drop();
      client = undefined;
    }
    await sleep(WRITE_PAUSE_MS);
  }
  client?.drop();
}

/** Restarts one server after the other with this program, the leader last. */
async function roll(context: Context, servers: readonly Server[], program: Program): Promise<void> {
  const modes = await Promise.all(servers.map(({ port }) => modeOf(port, 30_000)));
  const leaders = servers.filter((_, at) => modes[at] === "leader");
  for (const server of [...servers.filter((server) => !leaders.includes(server)), ...leaders]) {
    const { status } = await server.stop();
    if (status !== 0) context.report(server.process.error(`stopped with ${status}`).message);
    server.program = program;
    await server.start().serving();
  }
}

/**
 * Empties a follower's data directory, and waits until it votes again. The next rolling restart needs that vote.
 * @param needsVouching - The rollback window is open, so the operator adds a file `initialize`.
 */
async function replaceDisk(servers: readonly Server[], needsVouching: boolean): Promise<void> {
  const modes = await Promise.all(servers.map(({ port }) => modeOf(port, 30_000)));
  const server = servers[modes.indexOf("follower")] as Server;
  await server.kill();
  for (const name of readdirSync(server.dataDir)) {
    if (name !== "myid") rmSync(join(server.dataDir, name), { recursive: true });
  }
  if (needsVouching) writeFileSync(join(server.dataDir, "initialize"), "");
  await server.start().serving();
  await until("the new disk to vote", [server.process], async () => (await modeOf(server.port, 30_000)) === "follower");
}

/** After a kill, the next program has to read the log as well as the state. */
async function upgradeStandalone(context: Context, earlier: Program, current: Program, format: number): Promise<void> {
  const port = await context.ports(2);
  const server = context.server("standalone", port);
  for (const [starts, program] of [earlier, current, earlier, current, earlier].entries()) {
    context.step = `standalone, start ${starts + 1}`;
    server.program = program;
    await server.start().serving();
    const client = await context.client(port);
    const count = (await childrenOf(client, "/")).filter((name) => name.startsWith("at-")).length;
    if (count !== 10 * starts) context.report(`there are ${count} znodes, not ${10 * starts}`);
    for (let at = 0; at < 10; at++) await create(client, `/at-${starts}-${at}`, "x".repeat(1000));
    await (starts === 1 ? server.stop() : server.kill());
    const files = readdirSync(server.dataDir, { recursive: true, encoding: "utf8" });
    if (format < SIDE_FILES_FORMAT && files.some((name) => /side-\d\.log$/.test(name)))
      context.report("the log has side files while a rollback is possible");
    if (format < WAL_FORMAT && files.some((name) => name.endsWith(".wal")))
      context.report("the log's files were renamed while a rollback is possible");
  }

  context.step = "after finish_upgrade";
  const newest = await newestFormat(context);
  server.program = current;
  // If the format does not rise, the log shows why.
  const flags = ["--admin-enable-server=true", `--admin-server-port=${port + 1}`, "--log-level=info"];
  await server.start(...flags).serving();
  const headers = { authorization: `digest ${SUPER}` };
  // The client port serves a moment before the admin port does. Until then, as in ZooKeeper, a command gets status 200
  // and an error.
  await until("finish_upgrade to be accepted", [server.process], async () => {
    const response = await fetch(`http://127.0.0.1:${port + 1}/commands/finish_upgrade`, { method: "POST", headers });
    if (!response.ok) throw new Error(`the answer is ${response.status}: ${await response.text()}`);
    return ((await response.json()) as { readonly error: unknown }).error === null;
  });
  await create(await context.client(port), "/last");
  await until(`format ${newest}`, [server.process], async () => (await formatOf(port)) === newest);
  await server.stop();
  server.program = earlier;
  if (format === newest) return void (await server.start().serving());
  // A release must refuse a format that it does not know.
  const serves = await server
    .start()
    .serving()
    .then(Boolean, () => false);
  if (serves || !server.process.output.includes(`format version ${newest}`))
    throw server.process.error(`does not refuse format ${newest}`);
}
