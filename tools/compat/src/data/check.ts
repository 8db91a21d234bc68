/**
 * Opens each archive with the servers and commands of the checkout, and compares what they find with what the release
 * stored.
 */
import { readdirSync } from "node:fs";
import { until } from "@rookery/testkit/process";
import { modeOf, type Server, type Settings } from "@rookery/testkit/server";
import { SUPER, serverLines } from "../context.ts";
import type { Release } from "../releases.ts";
import type { Check } from "../runner.ts";
import { archivesOf, type Kind, unpack, whySkipped } from "./archive.ts";
import { Opened } from "./opened.ts";
import { checkQueues } from "./queues.ts";
import { checkRecipes } from "./recipes.ts";
import { TAKEOVERS } from "./takeover.ts";
import { differences, dump } from "./tree.ts";

/** The ports of the ensembles whose headers name none. */
const LEGACY_PORTS = { first: 26_400, stride: 10 };

export function dataChecks(releases: readonly Release[]): Check[] {
  return releases.flatMap((release) =>
    archivesOf(release).map((archive) => ({
      name: `data/${archive.name}`,
      needsAll: archive.kind in TAKEOVERS,
      isExhaustive: release.repeatsFormat === true && !release.isPrevious,
      skipped: whySkipped(archive),
      async run(context) {
        const ids = archive.kind === "tree" ? [] : await unpack(context, archive);
        await KINDS[archive.kind](new Opened(context, archive), ids);
      },
    })),
  );
}

const KINDS: Record<Kind, (opened: Opened, ids: readonly number[]) => Promise<void>> = {
  ...TAKEOVERS,

  async folders(opened, ids) {
    if (ids.length === 1) return standalone(opened, "stop");
    const servers = await ensemble(opened, ids);
    await serve(servers);
    await opened.expectTree(servers);
    await opened.expectContinuity(servers.at(-1) as Server);
  },

  /** A backup of the stopped server must see the entries in the log's side files. */
  async alone(opened) {
    await opened.context.output(["backup", "stopped.backup", "--data-dir", "1"]);
    const paths = await pathsIn(opened, "stopped.backup");
    for (const { path } of opened.compared(opened.znodes)) {
      if (!paths.includes(path)) opened.context.report(`a backup of the stopped server lacks ${path}`);
    }
    await standalone(opened, "kill");
  },

  /** Only the replaced disk has the last writes here, and server 2 has no quorum without its vote. */
  async replaced(opened, ids) {
    const [one, two, three] = (await ensemble(opened, ids)) as [Server, Server, Server];
    opened.context.step = "server 2 and the new disk";
    await serve([two, three]);
    await opened.expectTree([two, three]);
    await opened.write(two);
    opened.context.step = "with server 1 again";
    await serve([one]);
    await opened.expectTree([one]);
    await opened.expectContinuity(three);
  },

  async zookeeper(opened) {
    await opened.context.output(["import", "zookeeper", "--data-dir", "1", "--without-log"]);
    await standalone(opened, "stop");
  },

  async backups(opened) {
    const { context } = opened;
    const { zxid = "", count } = opened.archive.until ?? {};
    await context.output(["verify", "backups/"]);
    await context.output(["restore", "backups/", "--clone", "--data-dir", "earlier", "--to-zxid", zxid]);
    const paths = await pathsIn(opened, "earlier");
    if (paths.length !== count || !paths.includes("/later") || paths.includes("/last"))
      context.report(`restored up to ${zxid}, it has ${paths.length} znodes, and had ${count}`);
    await context.output(["restore", "backups/", "--clone", "--data-dir", "1"]);
    await standalone(opened, "stop");
  },

  async encrypted(opened) {
    const key = ["--identity", `${opened.archive.base}.key`];
    await opened.context.output(["verify", "backups/", ...key]);
    await opened.context.output(["restore", "backups/", "--clone", "--data-dir", "1", ...key]);
    await standalone(opened, "stop");
  },

  /** One directory has the backups of several ensembles. */
  async histories(opened) {
    const { context } = opened;
    const { ensembles = [], moments = {} } = opened.archive;
    const { stdout } = await context.run(["verify", "backups/"]);
    for (const id of ensembles) {
      if (!stdout.includes(id)) context.report(`verify does not name the ensemble ${id}`);
    }
    if ((await context.run(["restore", "backups/", "--clone", "--data-dir", "any"])).status !== 1)
      context.report("restore is not refused, although the directory has backups of two ensembles");
    for (const [at, [name, flags]] of Object.entries(moments).entries()) {
      context.step = name;
      const znodes = opened.znodes.flatMap(({ moment, ...znode }) => (moment === name ? [znode] : []));
      await opened.expectRestored(`restored-${at}`, flags, znodes);
    }
    context.step = "after a further incremental backup";
    const before = readdirSync(context.path("backups"));
    await opened.write(await context.standalone("second"));
    await context.output(["backup", "backups/", "--data-dir", "second", "--incremental"]);
    const after = readdirSync(context.path("backups"));
    for (const name of before) {
      if (!after.includes(name)) context.report(`${name} was removed`);
    }
    await opened.expectRestored("newest", ["--ensemble", ...ensembles.slice(-1)]);
  },

  /** A file of the shell's `cp` becomes znodes again. */
  async tree({ context, archive }) {
    const { port, address } = await context.standalone("1");
    const input = `addauth digest ${SUPER}\ncp ${archive.base}.json /copied\ndiff ${archive.base}.json /copied\n`;
    await context.output(["shell", "--server", address, "-q"], { input });
    for (const line of differences(archive.znodes, await dump(await context.client(port), "/copied")))
      context.report(line);
  },
};

/** Serves the data directory `1`, writes to it, and opens it again. */
async function standalone(opened: Opened, ending: "stop" | "kill"): Promise<void> {
  const { context, archive } = opened;
  const server = await context.standalone("1", {
    storageEngine: archive.engine,
    dataLogDir: archive.disk && context.path(archive.disk),
  });
  await opened.expectTree([server]);
  await opened.expectContinuity(server);
  if (archive.recipes !== undefined) await checkRecipes(context, server.address, archive.recipes);
  if (archive.queues !== undefined) await checkQueues(context, server.address, archive.queues);
  await opened.write(server);
  const { status } = await server[ending]();
  if (ending === "stop" && status !== 0) throw server.process.error(`stopped with ${status}`);
  context.step = "after a write and a restart";
  await opened.expectTree([await server.start().serving()]);
}

/** The servers, configured as they were when the archive was written. */
async function ensemble({ context, archive }: Opened, ids: readonly number[]): Promise<Server[]> {
  const { first, stride } = archive.first === undefined ? LEGACY_PORTS : { first: archive.first, stride: 3 };
  await context.claim(first + 1, 3 * stride);
  return ids.map((id) => {
    const lines = serverLines(first, archive.members?.[id], stride);
    // The first release's ensembles were static, and their lines had no client ports.
    const isStatic = archive.first === undefined && archive.members === undefined;
    const settings: Settings = isStatic
      ? Object.fromEntries(Object.entries(lines).map(([key, line]) => [key, line.replace(/:participant.*/, "")]))
      : { ...lines, reconfigEnabled: true, clientPort: undefined };
    return context.server(`${id}`, first + id, settings, id);
  });
}

async function serve(servers: readonly Server[]): Promise<void> {
  for (const server of servers) server.start();
  const votes = async ({ port }: Server) => /leader|follower/.test((await modeOf(port)) ?? "");
  await Promise.all(
    servers.map((server) => until(`a voter on port ${server.port}`, [server.process], () => votes(server))),
  );
}

async function pathsIn({ context }: Opened, data: string): Promise<string[]> {
  const lines = (await context.output(["state", data, "--json"])).trimEnd().split("\n");
  return lines.flatMap((line) => JSON.parse(line).path ?? []);
}
