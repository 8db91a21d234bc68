/** Writes the archives of a new release with the servers and commands of its build. */
import { cpSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { OpCode } from "@rookery/protocol/client";
import type { RawClient } from "@rookery/testkit/client";
import { outputOf, until } from "@rookery/testkit/process";
import { fourLetterWord, modeOf, type Server } from "@rookery/testkit/server";
import { generateIdentity, identityToRecipient } from "age-encryption";
import { type Context, SUPER, serverLines } from "../context.ts";
import type { Check } from "../runner.ts";
import { type Header, SQLITE, whySkipped } from "./archive.ts";
import { fill } from "./fill.ts";
import { createHosts, type Host } from "./host.ts";
import { writeQueues } from "./queues.ts";
import { writeRecipes } from "./recipes.ts";
import { create, dump, type Znode } from "./tree.ts";

interface Made extends Header {
  /** What to pack of the context's directory. */
  readonly paths: readonly string[];
  readonly znodes: readonly Znode[];
}

/** Below the ports that the test kit hands out, so that a stored ensemble never waits for a test's ports. */
const ENSEMBLE_PORTS = 26_340;
const TAKEOVER_PORTS = 26_350;
/**
 * Encrypted bytes do not compress, and each release's archive stays in the repository. This is just enough for the full
 * backup to span two of age's chunks of 64 KiB.
 */
const ENCRYPTED_LARGE_BYTES = 64 * 1024;

const MAKERS: Record<string, (context: Context, base: string) => Promise<Made>> = {
  stopped: (context) => standalone(context, {}, (server) => server.stop()),
  killed: (context) => standalone(context, {}, (server) => server.kill()),
  elsewhere: (context) => standalone(context, { disk: "disk" }, (server) => server.kill()),
  sqlite: (context) => standalone(context, { engine: SQLITE }, (server) => server.kill()),

  /** Two sorted runs that are not swept, with values, deletions, and a marker for a value in the base. */
  async runs(context) {
    const server = await context.standalone("1");
    const format = await newestFormat(context);
    await until(`format ${format}`, [server.process], async () => (await formatOf(server.port)) === format);
    const paths = Array.from({ length: 1200 }, (_, at) => `/scattered-${`${at}`.padStart(4, "0")}`);
    /** A clean stop commits the state. */
    const commit = async (change: (client: RawClient, path: string, at: number) => Promise<unknown> | false) => {
      const client = await context.client(server.port);
      await Promise.all(paths.map((path, at) => change(client, path, at)));
      await client.close();
      await server.stop();
      await server.start().serving();
    };
    const set = (client: RawClient, path: string, bytes: number) =>
      client.call(OpCode.setData, { path, data: Buffer.alloc(bytes, `${path} ${bytes} `), version: -1 });
    await commit((client, path) => create(client, path, Buffer.alloc(900, path)));
    await commit((client, path, at) => at % 4 === 0 && set(client, path, 100));
    await commit((client, path, at) => {
      if (at % 6 === 0) return set(client, path, at === 0 ? 20_000 : 200);
      return at % 20 === 4 && client.call(OpCode.delete, { path, version: -1 });
    });
    const seen = await observe(context, server.port, [await fill(context, server.port, "/tail")]);
    await server.kill();
    const runs = readdirSync(context.path("1/state")).filter((name) => name.endsWith(".run"));
    if (runs.length < 2) throw new Error(`the state has ${runs.length} sorted runs, and the archive needs two`);
    return { ...seen, paths: ["1"] };
  },

  async recipes(context) {
    const server = await context.standalone("1");
    const recipes = await writeRecipes(context, server.address);
    const queues = await writeQueues(context, server.address);
    const znodes = await dump(await context.client(server.port));
    await server.stop();
    return { paths: ["1"], znodes, recipes, queues };
  },

  async zookeeper(context) {
    const made = await standalone(context, {}, () => context.output(["export", "zookeeper", "--data-dir", "1"]));
    return { ...made, kind: "zookeeper", paths: ["zookeeper"] };
  },

  backups: (context) => backups(context, []),

  async encrypted(context, base) {
    const identity = await generateIdentity();
    writeFileSync(`${base}.key`, `# Made for encrypted.tar.xz. It protects nothing else.\n${identity}\n`);
    const flags = ["--encrypt-to", await identityToRecipient(identity)];
    return { ...(await backups(context, flags, ENCRYPTED_LARGE_BYTES)), kind: "encrypted" };
  },

  async tree(context, base) {
    const { port, address } = await context.standalone("1");
    const client = await context.client(port);
    await fill(context, port, "/copied");
    await client.call(OpCode.delete, { path: "/copied/large", version: -1 });
    await context.output(["shell", "--server", address, "-q"], {
      input: `addauth digest ${SUPER}\ncp /copied tree.json\n`,
    });
    cpSync(context.path("tree.json"), `${base}.json`);
    const persistent = (await dump(client, "/copied")).filter(({ owner }) => owner === "0");
    return { kind: "tree", paths: [], znodes: persistent.map(({ path, data, acl }) => ({ path, data, acl })) };
  },

  /** All three are killed at once, and one of them is behind. */
  async ensemble(context) {
    const first = ENSEMBLE_PORTS;
    await context.claim(first + 1, 9);
    const settings = { ...serverLines(first), reconfigEnabled: true, clientPort: undefined };
    const servers = [1, 2, 3].map((id) => context.server(`${id}`, first + id, settings, id));
    await Promise.all(servers.map((server) => server.start().serving()));
    const modes = await Promise.all(servers.map(({ port }) => modeOf(port, 30_000)));
    const { port } = servers[modes.indexOf("leader")] as Server;
    const owners = [await fill(context, port, "/everywhere")];
    servers[modes.indexOf("follower")]?.process.signal("SIGSTOP");
    owners.push(await fill(context, port, "/while-one-lagged"));
    const seen = await observe(context, port, owners);
    await Promise.all(servers.map((server) => server.kill()));
    return { ...seen, paths: ["1", "2", "3"], first };
  },

  /** `takeover go` has run, and `takeover finish` has not. */
  async taken(context) {
    const first = TAKEOVER_PORTS;
    await context.claim(first + 1, 9);
    const hosts = await createHosts(context, first, [1, 2, 3]);
    const one = hosts[0] as Host;
    await Promise.all(hosts.map((host) => host.startZooKeeper().servedBy("ZooKeeper")));
    const owners = [await fill(context, one.port, "/before")];
    for (const host of hosts) host.serve();
    await one.ready();
    await one.takeover("go");
    owners.push(await fill(context, one.port, "/since"));
    const seen = await observe(context, one.port, owners);
    await Promise.all(hosts.map(({ server }) => server?.kill()));
    return {
      ...seen,
      kind: "taken",
      paths: ["1", "2", "3"],
      first,
      places: { folder: context.directory, java: one.java },
    };
  },
};

export function archiveMakers(commit: string, directory: string): Check[] {
  return Object.entries(MAKERS).map(([name, make]) => ({
    name: `data/${commit}/${name}`,
    skipped: name === "sqlite" ? whySkipped({ engine: SQLITE }) : undefined,
    async run(context) {
      const base = join(directory, name);
      const { paths, znodes, ...header } = await make(context, base);
      const lines = [{ written: commit, ...header }, ...znodes].map((line) => `${JSON.stringify(line)}\n`);
      writeFileSync(`${base}.jsonl`, lines.join(""));
      if (paths.length === 0) return;
      // Zeros become holes, so that unpacking does not write them.
      await outputOf(["cp", "-r", "--sparse=always", ...paths, context.mkdir("packed")], { cwd: context.directory });
      const flags = [
        "--sort=name",
        "--owner=0",
        "--group=0",
        "--numeric-owner",
        "--sparse",
        "--exclude=jars",
        "--exclude=*.out",
      ];
      await outputOf(["tar", ...flags, "-cJf", `${base}.tar.xz`, ...paths], { cwd: context.path("packed") });
    },
  }));
}

export async function formatOf(port: number): Promise<number> {
  return Number(/^zk_format\t(\d+)$/m.exec(await fourLetterWord(port, "mntr"))?.[1]);
}

/** The newest storage format that the checkout knows. */
export async function newestFormat(context: Context): Promise<number> {
  const script = 'console.log((await import("@rookery/protocol/internal/peer")).FORMAT)';
  return Number(
    await outputOf([process.execPath, "--input-type=module", "--eval", script], { cwd: context.directory }),
  );
}

/** A server with one part of its data in the state, and another part only in the log. */
async function standalone(context: Context, header: Header, end: (server: Server) => Promise<unknown>): Promise<Made> {
  const { engine, disk } = header;
  const server = await context.standalone("1", { storageEngine: engine, dataLogDir: disk && context.mkdir(disk) });
  const format = await newestFormat(context);
  await until(`format ${format}`, [server.process], async () => (await formatOf(server.port)) === format);
  const owners = [await fill(context, server.port, "/committed")];
  // A clean stop commits the state.
  await server.stop();
  await server.start().serving();
  owners.push(await fill(context, server.port, "/tail"));
  const seen = await observe(context, server.port, owners);
  await end(server);
  return { ...header, ...seen, paths: ["1", disk ?? []].flat() };
}

/** A full backup, an incremental one, and a compressed incremental one. */
async function backups(context: Context, flags: readonly string[], largeBytes?: number): Promise<Made> {
  const { port } = await context.standalone("1");
  const directory = `${context.mkdir("backups")}/`;
  const backUp = (...more: string[]) => context.output(["backup", directory, "--data-dir", "1", ...flags, ...more]);
  const client = await context.client(port);
  const owners = [await fill(context, port, "/full", largeBytes)];
  await backUp();
  await create(client, "/later");
  const until = { zxid: `0x${client.zxid.toString(16)}`, count: (await dump(client)).length };
  await backUp("--incremental");
  await create(client, "/last");
  owners.push(await fill(context, port, "/incremental", largeBytes));
  await backUp("--incremental", "--compress");
  return { ...(await observe(context, port, owners)), kind: "backups", paths: ["backups"], until };
}

/** The tree, the sessions that own its ephemerals, and the next names of its sequential znodes. */
async function observe(context: Context, port: number, owners: readonly RawClient[]): Promise<Omit<Made, "paths">> {
  const znodes = await dump(await context.client(port));
  const sessions = owners.map(({ id, session, timeoutMs }) => {
    return { id: `${id}`, password: Buffer.from(session.password ?? []).toString("hex"), timeoutMs };
  });
  const next = znodes
    .filter(({ path }) => /^\/[\w-]+\/(queue|emptied)$/.test(path))
    .map(({ path, cversion, numChildren }) => {
      // `cversion` counts creations and deletions.
      const created = (Number(cversion) + Number(numChildren)) / 2;
      return [`${path}/job-`, `${path}/job-${`${created}`.padStart(10, "0")}`] as const;
    });
  return { znodes, sessions, next };
}
