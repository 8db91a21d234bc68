/**
 * Upgrades servers of a release to this checkout, and rolls them back: an ensemble while clients write and hold
 * sessions, and a standalone server by kills.
 */
import { readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { CreateFlag, OpCode } from "@rookery/protocol/client";
import { ConnectionLost, type RawClient } from "@rookery/testkit/client";
import { checkoutOf } from "@rookery/testkit/history";
import { until } from "@rookery/testkit/process";
import { modeOf, type Program, rookery, type Server, type Settings } from "@rookery/testkit/server";
import { type Context, DEFAULTS, mainOf, SESSION_TIMEOUT_MS, SUPER, serverLines } from "./context.ts";
import { fill } from "./data/fill.ts";
import { formatOf, newestFormat } from "./data/make.ts";
import { childrenOf, create, differences, dump } from "./data/tree.ts";
import { HeldSession } from "./held-session.ts";
import type { Release } from "./releases.ts";
import type { Check } from "./runner.ts";

const WRITERS = 4;
/** The writers need not saturate the machine to have requests in flight. */
const WRITE_PAUSE_MS = 5;
/** With default settings, each direction of an upgrade waits for one session to expire, so the timeout is short. */
const SHORT_SESSION_TIMEOUT_MS = 15_000;
/** From this format on, the log has side files. A release that does not know them would lose entries. */
const SIDE_FILES_FORMAT = 4;
/** From this format on, the log's files end in `.wal`. */
const WAL_FORMAT = 6;
/** From this format on, an empty disk gets the vote of a lost one by itself. */
const DISKS_FORMAT = 4;
/** Upgrades from releases with this format or a newer one are checked with a disk replacement. */
const REPLACED_FROM_FORMAT = 3;

interface Upgrade {
  /** The main.js of the release. */
  readonly earlier: string;
  readonly format: number;
  /** Between the servers. */
  readonly hasTls?: boolean;
  /** The servers' timeouts are the default ones, and sessions can expire. */
  readonly hasDefaults?: boolean;
}

export function upgradeChecks(releases: readonly Release[]): Check[] {
  const oldestFormat = Math.min(...releases.map(({ format }) => format));
  return releases.flatMap(({ commit, format, isPrevious, repeatsFormat }): Check[] => {
    const name = `upgrade/${commit}`;
    let built: Promise<string> | undefined;
    async function upgrade(more?: Partial<Upgrade>): Promise<Upgrade> {
      built ??= checkoutOf(commit, "server");
      return { earlier: mainOf(await built), format, ...more };
    }
    const plain: Check = {
      name,
      isExhaustive: !isPrevious && (repeatsFormat === true || format > oldestFormat),
      async run(context) {
        await upgradeEnsemble(context, await upgrade());
        await upgradeStandalone(context, await upgrade());
      },
    };
    if (!isPrevious) return [plain];
    return [
      plain,
      { name: `${name}/tls`, run: async (context) => upgradeEnsemble(context, await upgrade({ hasTls: true })) },
      { name: `${name}/backups`, run: async (context) => continueBackups(context, await upgrade()) },
      ...[false, true].map(
        (hasTls): Check => ({
          name: `${name}/${hasTls ? "defaults-tls" : "defaults"}`,
          isExhaustive: true,
          runsAlone: true,
          run: async (context) => upgradeEnsemble(context, await upgrade({ hasTls, hasDefaults: true })),
        }),
      ),
    ];
  });
}

async function upgradeEnsemble(context: Context, upgrade: Upgrade): Promise<void> {
  const { format, hasDefaults } = upgrade;
  const earlier = rookery(upgrade.earlier);
  const servers = await planEnsemble(context, upgrade);
  for (const server of servers) server.program = earlier;
  await Promise.all(servers.map((server) => server.start().serving()));
  const ports = servers.map(({ port }) => port);
  const timeoutMs = hasDefaults ? SHORT_SESSION_TIMEOUT_MS : SESSION_TIMEOUT_MS;
  const load = await startLoad(context, ports, timeoutMs);

  async function afterRestart(restarts: number): Promise<void> {
    await Promise.all(load.sessions.map((session) => session.returnHome()));
    // The leader now has a follower of each release.
    if (hasDefaults && restarts === 1) await outlastSession(context, ports, timeoutMs);
  }
  const steps = {
    "rolling upgrade": () => roll(context, servers, rookery(mainOf(context.root)), afterRestart),
    ...(format >= REPLACED_FROM_FORMAT && { "disk replacement": () => replaceDisk(servers, format < DISKS_FORMAT) }),
    "rolling rollback": () => roll(context, servers, earlier, afterRestart),
  };
  for (const [step, take] of Object.entries(steps)) {
    context.step = step;
    const before = load.acknowledged.length;
    await take();
    await expectNoLoss(context, ports, load);
    if (load.acknowledged.length === before) context.report("nothing was written meanwhile");
  }
  await Promise.all(load.sessions.map((session) => session.end()));
  // The writes are complete, and the sessions are left to expire.
  await expectNoLoss(context, ports, { ...load, sessions: [] });
  await Promise.all(servers.map((server) => server.kill()));
}

async function planEnsemble(context: Context, { hasTls, hasDefaults }: Upgrade): Promise<Server[]> {
  const ids = [1, 2, 3];
  const first = await context.ports(10);
  if (hasTls) await context.output(["certs", "--dir", "certs", ...ids.map((id) => `--server=${id}=localhost`)]);
  return ids.map((id) => {
    const tls: Settings = {
      sslQuorum: true,
      "ssl.quorum.keyStore.location": context.path(`certs/server-${id}.pem`),
      "ssl.quorum.trustStore.location": context.path("certs/ca.pem"),
    };
    const settings = { ...serverLines(first), ...(hasTls && tls), ...(hasDefaults && DEFAULTS) };
    return context.server(`${id}`, first + id, settings, id);
  });
}

interface Load {
  readonly sessions: readonly HeldSession[];
  /** The names of the children of `/load` whose creation has succeeded, without their sequence numbers. */
  readonly acknowledged: readonly string[];
}

/**
 * Gives each server a writer or two, and a session that only pings. The writers create sequential znodes, so a write
 * that is applied twice leaves two.
 */
async function startLoad(context: Context, ports: readonly number[], timeoutMs: number): Promise<Load> {
  await create(await context.client(ports[0] as number), "/load");
  const acknowledged: string[] = [];
  let count = 0;
  async function write(client: RawClient): Promise<void> {
    const name = `${count++}`;
    await create(client, `/load/${name}.`, name, CreateFlag.PERSISTENT_SEQUENTIAL);
    acknowledged.push(name);
    await sleep(WRITE_PAUSE_MS);
  }
  const sessions = Array.from({ length: WRITERS + ports.length }, (_, at) => {
    const home = ports[at % ports.length] as number;
    const work = at < WRITERS ? write : undefined;
    return HeldSession.open(context, { path: `/${work ? "writer" : "idle"}-${at}`, ports, home, timeoutMs, work });
  });
  return { sessions: await Promise.all(sessions), acknowledged };
}

/** Every server has each acknowledged write once, and the ephemeral znode of each session. */
async function expectNoLoss(context: Context, ports: readonly number[], load: Load): Promise<void> {
  for (const [at, port] of ports.entries()) {
    const written = [...load.acknowledged];
    const { children, owners } = await read(context, port, async (client) => ({
      children: await childrenOf(client, "/load"),
      owners: await Promise.all(load.sessions.map(({ path }) => ownerOf(client, path))),
    }));
    const names = children.map((name) => name.slice(0, name.indexOf(".")));
    const present = new Set(names);
    if (present.size < names.length) {
      context.report(`server ${at + 1} applied ${names.length - present.size} writes twice`);
    }
    const lost = written.filter((name) => !present.has(name));
    if (lost.length > 0) context.report(`server ${at + 1} lost ${lost.length} writes, such as ${lost[0]}`);
    const orphans = load.sessions.filter(({ id }, index) => owners[index] !== id).map(({ path }) => path);
    if (orphans.length > 0) context.report(`server ${at + 1} lost the ephemeral znodes ${orphans.join(", ")}`);
  }
}

const READ_TRIES_MAX = 10;

/** Reads after a `sync`. An election may close the connection, and it then begins again. */
async function read<T>(context: Context, port: number, ask: (client: RawClient) => Promise<T>): Promise<T> {
  for (let tries = 1; ; tries++) {
    const client = await context.client(port);
    try {
      await client.call(OpCode.sync, { path: "/" });
      return await ask(client);
    } catch (error) {
      if (!(error instanceof ConnectionLost) || tries === READ_TRIES_MAX) throw error;
    } finally {
      await client.close();
    }
  }
}

/** The session that owns an ephemeral znode. Undefined if there is no such znode. */
async function ownerOf(client: RawClient, path: string): Promise<bigint | undefined> {
  const reply = await client.exists(path);
  if (reply === undefined) throw await client.closed;
  return reply.value?.stat.ephemeralOwner;
}

/**
 * Abandons a new session, and waits until it has expired. The older sessions have the same timeout, so they survive
 * that only if the leader learns of their pings.
 */
async function outlastSession(context: Context, ports: readonly number[], timeoutMs: number): Promise<void> {
  const path = "/abandoned";
  const home = ports[0] as number;
  await (await HeldSession.open(context, { path, ports, home, timeoutMs })).end();
  const hasExpired = async (client: RawClient) => (await ownerOf(client, path)) === undefined;
  await read(context, home, (client) => until("an abandoned session to expire", [], () => hasExpired(client)));
}

/** Restarts one server after the other with this program, the leader last. */
async function roll(
  context: Context,
  servers: readonly Server[],
  program: Program,
  afterRestart: (restarts: number) => Promise<void>,
): Promise<void> {
  const modes = await Promise.all(servers.map(({ port }) => modeOf(port, 30_000)));
  const leaders = servers.filter((_, at) => modes[at] === "leader");
  for (const [at, server] of [...servers.filter((server) => !leaders.includes(server)), ...leaders].entries()) {
    const { status } = await server.stop();
    if (status !== 0) context.report(server.process.error(`stopped with ${status}`).message);
    server.program = program;
    await server.start().serving();
    await afterRestart(at + 1);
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
async function upgradeStandalone(context: Context, upgrade: Upgrade): Promise<void> {
  const { format } = upgrade;
  const earlier = rookery(upgrade.earlier);
  const current = rookery(mainOf(context.root));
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

/** A schedule of incremental backups continues through an upgrade and its rollback, and both releases restore it. */
async function continueBackups(context: Context, { earlier }: Upgrade): Promise<void> {
  const current = mainOf(context.root);
  const server = context.server("1", await context.ports());
  const directory = `${context.mkdir("backups")}/`;
  const mains = [earlier, earlier, current, earlier];
  for (const [at, main] of mains.entries()) {
    context.step = `backup ${at + 1}`;
    server.program = rookery(main);
    await server.start().serving();
    await fill(context, server.port, `/at-${at}`);
    const printed = await context.output(["backup", directory, "--data-dir", "1", "--incremental"], { main });
    if (at > 0 && !printed.includes("-increment.backup")) context.report(`it is not incremental: ${printed}`);
    await server.stop();
  }
  const expected = await read(context, (await server.start().serving()).port, dump);
  for (const [name, main] of Object.entries({ current, earlier })) {
    context.step = `restored by the ${name} release`;
    await context.output(["restore", directory, "--data-dir", name], { main });
    const restored = context.server(name, await context.ports());
    restored.program = rookery(main);
    await restored.start().serving();
    for (const line of differences(expected, await read(context, restored.port, dump))) context.report(line);
  }
}
