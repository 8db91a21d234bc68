/** An operator follows the manual on a large, busy ensemble with default settings. */
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { freePort, HOST } from "@rookery/testkit/ports";
import { until } from "@rookery/testkit/process";
import type { Server } from "@rookery/testkit/server";
import { EPHEMERALS, HELD, Load } from "./load.ts";
import { demand, timed } from "./report.ts";
import { leaderOf, Site, TIMEOUT_MS, wipe } from "./site.ts";
import { Steps } from "./steps.ts";
import { compareTree, type Expected, fill, WIDE, WIDE_CHILDREN, withClient } from "./tree.ts";

export interface SizeOptions {
  readonly directory: string;
  readonly znodes: number;
  readonly serverMib: number;
  readonly backupIntervalSeconds: number;
}

/** More than the default `logBytesMax` and a segment. The load alone would take an hour for that. */
const BURST = { values: 1300, bytes: 500_000 };

export async function runOperation(options: SizeOptions): Promise<void> {
  const site = new Site(options.directory, options.znodes, options.serverMib);
  const servers = [await site.plan("1", 1), await site.plan("2", 2), await site.plan("3", 3)];
  const lines: Record<string, string> = { initLimit: "10", syncLimit: "5" };
  for (const id of [1, 2, 3]) lines[`server.${id}`] = await peerAddress();
  for (const server of servers) server.configure(lines);
  await Promise.all(servers.map((server) => server.start().serving()));
  const addresses = servers.map(({ address }) => address).join();
  const checksum = await fill(addresses, options.znodes);
  // Each server compacts a growing state once. The check begins when the tree has settled.
  const isSettled = async () =>
    (await Promise.all(servers.map((server) => site.metric(server, "compacting")))).every((value) => value === 0);
  await timed("the servers compact it", () => until("the compactions", [], isSettled, { timeoutMs: TIMEOUT_MS }));
  await site.trim();
  const load = await Load.start(addresses, options.znodes);
  await new Operation({ site, servers, lines, addresses, load, checksum }).run(options);
}

interface Ensemble {
  readonly site: Site;
  readonly servers: Server[];
  /** The settings that all servers share. */
  readonly lines: Record<string, string>;
  readonly addresses: string;
  readonly load: Load;
  /** What {@link compareTree} has returned for the new tree. */
  readonly checksum: number;
}

class Operation {
  readonly #ensemble: Ensemble;
  readonly #site: Site;
  readonly #backups: string;

  constructor(ensemble: Ensemble) {
    this.#ensemble = ensemble;
    this.#site = ensemble.site;
    this.#backups = join(ensemble.site.directory, "backups/");
  }

  async run({ backupIntervalSeconds }: SizeOptions): Promise<void> {
    const { servers, load } = this.#ensemble;
    const steps = new Steps(load);
    const backedUp = await leaderOf(servers);
    const [away, replaced] = servers.filter((server) => server !== backedUp) as [Server, Server];
    const dueMs = Date.now() + 1000 * backupIntervalSeconds;
    await steps.run("the nightly backup", () => this.#backUp(backedUp, "--keep", "14"));
    await steps.run("export and import", () => this.#exportAndImport(away));
    const between = new Date();
    // With a large tree these steps outlast the interval, and together they might outlast the log.
    const backUpIfDue = async () => {
      if (Date.now() > dueMs) await steps.run("a backup that is due", () => this.#backUp(backedUp, "--incremental"));
    };
    await backUpIfDue();
    await steps.run("a new disk", () => this.#replaceDisk(replaced));
    await backUpIfDue();
    await steps.run("deleteall", () => this.#deleteWide());
    await steps.run("compaction", () => this.#compact());
    await this.#site.trim();
    await steps.run("the rest of the backups' interval", () => sleep(Math.max(0, dueMs - Date.now())));
    await steps.run("the incremental backup, and verify", () => this.#backUpIncrementally(backedUp));
    await steps.run("a restore to a time in between", () => this.#restore(between));
    await steps.run("a follower misses more than the log holds", () => this.#outrunLog(away));
    await steps.run("a backup after that", () => this.#backUpWithGap(backedUp));
    await this.#site.trim();
    await steps.run("an added server, by a rolling restart", () => this.#addServer());
    await steps.run("a killed leader", () => this.#killLeader());
    await steps.finish();
    const expected = load.expected();
    await timed("every server has the same tree", () =>
      Promise.all(servers.map((server) => this.#compare(server, expected, { wide: undefined, ephemerals: 0 }))),
    );
    console.log("  the backup of a stopped server");
    await Promise.all(servers.map((server) => server.stop()));
    await this.#site.command(["backup", "stopped.backup", "--config", away.config], "`backup` of a stopped");
    // Only the files have the output of the processes before a restart.
    const logs = servers.map((_, at) => join(this.#site.directory, `${at + 1}.log`));
    const stalled = logs.find((log) => readFileSync(log, "utf8").includes("SNAPSHOT_STALLED"));
    demand(stalled === undefined, `${stalled} has SNAPSHOT_STALLED`);
    // The next part needs the disk space.
    for (const server of servers) await this.#site.discard(server);
  }

  #backUp({ config }: Server, ...flags: readonly string[]) {
    return this.#site.command(["backup", this.#backups, "--config", config, "--compress", ...flags]);
  }

  async #backUpIncrementally(server: Server): Promise<void> {
    const { stdout } = await this.#backUp(server, "--incremental");
    demand(stdout.includes("-increment.backup"), `the backup is not incremental: ${stdout}`);
    const verified = await this.#site.command(["verify", this.#backups]);
    demand(!verified.stdout.includes("missing"), `the backups have a gap: ${verified.stdout}`);
  }

  /** The server has outrun its log. The operator must learn of that, and must keep the older backups. */
  async #backUpWithGap(server: Server): Promise<void> {
    const before = readdirSync(this.#backups);
    const flags = ["--config", server.config, "--compress", "--incremental", "--full-every", "24h", "--keep", "1"];
    const { stderr } = await this.#site.command(["backup", this.#backups, ...flags], undefined, 1);
    demand(stderr.includes("the backups have a gap"), `the command does not report the gap: ${stderr}`);
    const pruned = before.filter((name) => !existsSync(join(this.#backups, name)));
    demand(pruned.length === 0, `the forced full backup has pruned ${pruned}`);
    const isReported = async () => (await this.#site.metric(server, "last_backup_gap_timestamp_seconds")) > 0;
    await until("the metric of the gap", [server.process], isReported);
  }

  async #restore(time: Date): Promise<void> {
    const copy = await this.#site.plan("restored");
    const flags = ["--clone", "--config", copy.config, "--to-time", time.toISOString()];
    await this.#site.command(["restore", this.#backups, ...flags]);
    const expected = this.#ensemble.load.expected(({ timeMs }) => timeMs <= time.getTime());
    await this.#compareCopy(copy, expected);
  }

  async #exportAndImport({ config }: Server): Promise<void> {
    const { stdout } = await this.#site.command(["export", "exported", "--config", config]);
    const last = BigInt(/up to zxid (0x[0-9a-f]+)/.exec(stdout)?.[1] ?? 0);
    const copy = await this.#site.plan("imported");
    await this.#site.command(["import", "exported", "--without-log", "--config", copy.config]);
    rmSync(join(this.#site.directory, "exported"), { recursive: true });
    const expected = this.#ensemble.load.expected(({ zxid }) => zxid <= last);
    await this.#compareCopy(copy, expected);
  }

  async #replaceDisk(server: Server): Promise<void> {
    await server.kill();
    wipe(server);
    await this.#start(server);
  }

  async #deleteWide(): Promise<void> {
    await this.#site.command(["shell", "-q", "-server", this.#ensemble.addresses, "deleteall", WIDE]);
  }

  async #compact(): Promise<void> {
    const site = this.#site;
    await site.command(["compact", ...this.#ensemble.servers.map((server) => site.adminAddress(server))]);
  }

  async #outrunLog(follower: Server): Promise<void> {
    await follower.stop();
    await withClient(this.#ensemble.addresses, async (client) => {
      await client.create("/burst");
      for (let at = 0; at < BURST.values; at++) await client.set("/burst", Buffer.alloc(BURST.bytes, `${at}`));
    });
    await this.#start(follower);
    const snapshots = follower.process.output.split("SNAPSHOT_INSTALLED").length - 1;
    demand(snapshots === 1, `it has installed ${snapshots} snapshots`);
  }

  /** As ensemble.md says for a server that votes. The leader restarts last. */
  async #addServer(): Promise<void> {
    const { servers, lines } = this.#ensemble;
    const added = await this.#site.plan("4", 4);
    lines["server.4"] = await peerAddress();
    for (const server of [...servers, added]) server.configure(lines);
    const leader = await leaderOf(servers);
    for (const server of [...servers.filter((one) => one !== leader), leader]) {
      await server.stop();
      await server.start().serving({ timeoutMs: TIMEOUT_MS });
    }
    writeFileSync(join(added.dataDir, "initialize"), "");
    servers.push(added);
    await this.#start(added);
  }

  async #killLeader(): Promise<void> {
    const leader = await leaderOf(this.#ensemble.servers);
    await leader.kill();
    await leaderOf(this.#ensemble.servers);
    await this.#start(leader);
  }

  /** Starts a server, and waits until the ensemble tolerates a failure again. */
  async #start(server: Server): Promise<void> {
    await server.start().serving({ timeoutMs: TIMEOUT_MS });
    const isTolerant = async () =>
      (await this.#site.metric(await leaderOf(this.#ensemble.servers), "failure_tolerance")) >= 1;
    await until("a failure tolerance of 1", [server.process], isTolerant, { timeoutMs: TIMEOUT_MS });
  }

  /** Both copies are from before the large directory was deleted. */
  async #compareCopy(copy: Server, expected: Expected): Promise<void> {
    await copy.start().serving();
    await this.#compare(copy, expected, { wide: WIDE_CHILDREN, ephemerals: HELD });
    await this.#site.discard(copy);
  }

  #compare(server: Server, expected: Expected, children: { wide: number | undefined; ephemerals: number }) {
    return withClient(server.address, async (client) => {
      await client.sync();
      // In a copy, the ephemerals go with their sessions' timeout.
      const ephemerals = (await client.exists(EPHEMERALS))?.numChildren;
      const wide = (await client.exists(WIDE))?.numChildren;
      demand(ephemerals === children.ephemerals, `${server.address} has ${ephemerals} ephemerals`);
      demand(wide === children.wide, `${WIDE} has ${wide} children on ${server.address}`);
      const checksum = await compareTree(client, expected);
      demand(checksum === this.#ensemble.checksum, `the Stats on ${server.address} differ from the original's`);
    });
  }
}

async function peerAddress(): Promise<string> {
  return `${HOST}:${await freePort()}:${await freePort()}`;
}
