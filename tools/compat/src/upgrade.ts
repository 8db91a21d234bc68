/**
 * Upgrades servers of the previous release to this checkout, and rolls them back: an ensemble while clients write and
 * hold sessions, and a standalone server by kills. An ensemble of an earlier format must be refused, and the remedies
 * must work.
 */
import { readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { CreateFlag, OpCode } from "@rookery/protocol/client";
import { ConnectionLost, type RawClient } from "@rookery/testkit/client";
import { checkoutOf } from "@rookery/testkit/history";
import { until } from "@rookery/testkit/process";
import { modeOf, type Program, rookery, type Server, type Settings } from "@rookery/testkit/server";
import { type Context, DEFAULTS, mainOf, SESSION_TIMEOUT_MS, SUPER, serverLines } from "./context.ts";
import { fill } from "./data/fill.ts";
import { formatOf } from "./data/make.ts";
import { childrenOf, create, differences, dump } from "./data/tree.ts";
import { HeldSession } from "./held-session.ts";
import type { Release } from "./releases.ts";
import type { Check } from "./runner.ts";
import { expectNewSessionsToMove, expectSecretPasswords } from "./session-passwords.ts";

const WRITERS = 4;
/** The writers need not saturate the machine to have requests in flight. */
const WRITE_PAUSE_MS = 5;
/** With default settings, each direction of an upgrade waits for one session to expire, so the timeout is short. */
const SHORT_SESSION_TIMEOUT_MS = 15_000;
/** The format of the checkout. A rolling upgrade needs it. */
const FORMAT = 6;
/** A server that cannot join names both remedies. */
const REFUSAL = /finish_upgrade.*stop all servers/;

interface Upgrade {
  /** The main.js of the release. */
  readonly earlier: string;
  /** Between the servers. */
  readonly hasTls?: boolean;
  /** The servers' timeouts are the default ones, and sessions can expire. */
  readonly hasDefaults?: boolean;
}

export function upgradeChecks(releases: readonly Release[]): Check[] {
  const builds = new Map<string, Promise<string>>();
  async function mainOfRelease(commit: string): Promise<string> {
    const built = builds.get(commit) ?? checkoutOf(commit, "server");
    builds.set(commit, built);
    return mainOf(await built);
  }
  const previous = releases.find(({ isPrevious }) => isPrevious)?.commit as string;
  return releases.flatMap(({ commit, format, isPrevious, repeatsFormat }): Check[] => {
    const name = `upgrade/${commit}`;
    const upgrade = async (more?: Partial<Upgrade>) => ({ earlier: await mainOfRelease(commit), ...more });
    if (!isPrevious) {
      if (format === FORMAT || repeatsFormat === true) return [];
      const isExhaustive = format < FORMAT - 1;
      return [
        { name: `${name}/all-stopped`, isExhaustive, run: async (context) => upgradeAtOnce(context, await upgrade()) },
        {
          name: `${name}/through-previous`,
          isExhaustive,
          run: async (context) => upgradeThrough(context, await upgrade(), await mainOfRelease(previous)),
        },
      ];
    }
    return [
      {
        name,
        async run(context) {
          await upgradeEnsemble(context, await upgrade());
          await upgradeStandalone(context, await upgrade());
        },
      },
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
  const { hasDefaults } = upgrade;
  const earlier = rookery(upgrade.earlier);
  const timeoutMs = hasDefaults ? SHORT_SESSION_TIMEOUT_MS : SESSION_TIMEOUT_MS;
  const { servers, ports, load } = await startEarlier(context, upgrade, timeoutMs);

  async function afterRestart(restarts: number): Promise<void> {
    await Promise.all(load.sessions.map((session) => session.returnHome()));
    if (restarts < servers.length) await expectNewSessionsToMove(context, ports);
    // The leader now has a follower of each release.
    if (hasDefaults && restarts === 1) await outlastSession(context, ports, timeoutMs);
  }
  const steps = {
    "rolling upgrade": async () => {
      await roll(context, servers, rookery(mainOf(context.root)), afterRestart);
      await expectSecretPasswords(context, ports);
    },
    "disk replacement": () => replaceDisk(servers),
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

/** An ensemble of the earlier release under load. */
async function startEarlier(
  context: Context,
  upgrade: Upgrade,
  timeoutMs = SESSION_TIMEOUT_MS,
): Promise<{ servers: Server[]; ports: number[]; load: Load }> {
  const servers = await planEnsemble(context, upgrade);
  for (const server of servers) server.program = rookery(upgrade.earlier);
  await Promise.all(servers.map((server) => server.start().serving()));
  const ports = servers.map(({ port }) => port);
  const load = await startLoad(context, ports, timeoutMs);
  await until("a write", [], async () => load.acknowledged.length > 0);
  return { servers, ports, load };
}

/** Starts the checkout in the place of a follower. It must wait, and name the remedies. */
async function expectRefusal(context: Context, servers: readonly Server[]): Promise<Server> {
  const modes = await Promise.all(servers.map(({ port }) => modeOf(port, 30_000)));
  const server = servers[modes.indexOf("follower")] as Server;
  await server.stop();
  server.program = rookery(mainOf(context.root));
  server.start();
  await until("the remedy in the log", [server.process], async () => REFUSAL.test(server.process.output));
  const { stdout, stderr } = await context.run(["status", `127.0.0.1:${server.port}`]);
  if (!REFUSAL.test(stdout + stderr)) context.report(`status names no remedy: ${stdout}${stderr}`);
  return server;
}

async function expectUpgraded(context: Context, ports: readonly number[], load: Load): Promise<void> {
  for (const port of ports) await until(`format ${FORMAT}`, [], async () => (await formatOf(port)) === FORMAT);
  const before = load.acknowledged.length;
  await until("a write", [], async () => load.acknowledged.length > before);
  await expectNoLoss(context, ports, load);
  await Promise.all(load.sessions.map((session) => session.end()));
}

/** The rolling upgrade is refused, and the operator stops all servers. */
async function upgradeAtOnce(context: Context, upgrade: Upgrade): Promise<void> {
  const { servers, ports, load } = await startEarlier(context, upgrade);
  await expectRefusal(context, servers);
  await Promise.all(servers.map((server) => server.kill()));
  for (const server of servers) server.program = rookery(mainOf(context.root));
  await Promise.all(servers.map((server) => server.start().serving()));
  await expectUpgraded(context, ports, load);
}

/** The rolling upgrade is refused in the rollback window of the previous release, and works once that is closed. */
async function upgradeThrough(context: Context, upgrade: Upgrade, previousMain: string): Promise<void> {
  const { servers, ports, load } = await startEarlier(context, upgrade);
  const previous = rookery(previousMain);
  const returnHome = async () => void (await Promise.all(load.sessions.map((session) => session.returnHome())));
  await roll(context, servers, previous, returnHome);
  context.step = "in the rollback window";
  const refused = await expectRefusal(context, servers);
  await expectNoLoss(
    context,
    ports.filter((port) => port !== refused.port),
    load,
  );

  context.step = "the remedy";
  await refused.stop();
  refused.program = previous;
  await refused.start().serving();
  const adminPort = await context.ports(servers.length);
  for (const [at, server] of servers.entries()) {
    await server.stop();
    await server.start("--admin-enable-server=true", `--admin-server-port=${adminPort + at}`).serving();
  }
  const finish = { method: "POST", headers: { authorization: `digest ${SUPER}` } };
  // Only the leader accepts it.
  await until("finish_upgrade to change the format", [], async () => {
    for (const at of servers.keys()) await fetch(`http://127.0.0.1:${adminPort + at}/commands/finish_upgrade`, finish);
    return (await Promise.all(ports.map(formatOf))).every((format) => format === FORMAT);
  });
  await roll(context, servers, rookery(mainOf(context.root)), returnHome);
  await expectUpgraded(context, ports, load);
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

/** Empties a follower's data directory, and waits until it votes again. The next rolling restart needs that vote. */
async function replaceDisk(servers: readonly Server[]): Promise<void> {
  const modes = await Promise.all(servers.map(({ port }) => modeOf(port, 30_000)));
  const server = servers[modes.indexOf("follower")] as Server;
  await server.kill();
  for (const name of readdirSync(server.dataDir)) {
    if (name !== "myid") rmSync(join(server.dataDir, name), { recursive: true });
  }
  await server.start().serving();
  await until("the new disk to vote", [server.process], async () => (await modeOf(server.port, 30_000)) === "follower");
}

/** After a kill, the next program has to read the log as well as the state. */
async function upgradeStandalone(context: Context, upgrade: Upgrade): Promise<void> {
  const earlier = rookery(upgrade.earlier);
  const current = rookery(mainOf(context.root));
  const port = await context.ports();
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
  }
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
