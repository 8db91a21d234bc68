/**
 * Fills and empties the small disks of three servers, round after round. Between the two, a seed chooses a stalled
 * backup, a follower that is away and then slow, and kills. Nobody repairs anything: a killed server is started again,
 * and that is all.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { ErrorCode, type MultiOperation, OPEN_ACL, OpCode } from "@rookery/protocol/client";
import { stream } from "@rookery/stage/chance";
import { killAtExit } from "@rookery/testkit/cleanup";
import { RawClient } from "@rookery/testkit/client";
import { freePort } from "@rookery/testkit/ports";
import { succeeds, until } from "@rookery/testkit/process";
import { fourLetterWord, modeOf, planEnsemble, ROOKERY_MAIN, type Server } from "@rookery/testkit/server";
import { type FileSystem, mountVolume } from "./volumes.ts";

/** The free space of each volume. On btrfs, more than half of it is kept for a copy of the state. */
const DISK_MEBIBYTES: Record<FileSystem, number> = { tmpfs: 40, ext4: 40, xfs: 40, btrfs: 64 };
const SETTINGS = { diskReserveBytes: "8m", preAllocSize: 4096, logLevel: "info", electionTimeout: 6000 };
/** The rewritten znodes, which stay. */
const KEPT = { count: 200, bytes: 3000 };
/** How many znodes fill the disks depends on their size. The disks have space for some 25 MB. */
const SIZES = [100, 1250, 1500, 2100, 10_000, 300_000];
const PATIENCE_MS = 100_000;

export function canMountAt(directory: string): boolean {
  return succeeds("mount", "-t", "tmpfs", "-o", "size=1m", "tmpfs", directory) && succeeds("umount", directory);
}

export interface Round {
  readonly znodeBytes: number;
  readonly stallsBackup: boolean;
  readonly losesFollower: boolean;
  /** When one server is killed: with the disks full, in the middle of the deletes, or after them. */
  readonly kill: "full" | "deleting" | "emptied" | "never";
  /** Whether a server is then killed in a compaction that was requested. */
  readonly killsCompacting: boolean;
}

export function roundOf(seed: number): Round {
  const chance = stream(seed, "round");
  return {
    znodeBytes: chance.one(SIZES),
    stallsBackup: chance.happens(0.5),
    losesFollower: chance.happens(0.5),
    kill: chance.one(["full", "deleting", "emptied", "never"] as const),
    killsCompacting: chance.happens(0.5),
  };
}

export class SmallDisks {
  readonly #volumes: Disposable[] = [];
  readonly #adminPorts = new Map<Server, number>();
  #servers: readonly Server[] = [];
  #away: Server | undefined;
  #client: RawClient | undefined;
  #chance = stream(0);

  /** @param volumes - With 2, each server has its log on a volume of its own. */
  async start(directory: string, type: FileSystem, volumes: number): Promise<this> {
    const mount = (name: string): string => {
      const volume = mountVolume(join(directory, name), type, DISK_MEBIBYTES[type]);
      this.#volumes.push(volume);
      return volume.path;
    };
    for (const id of [1, 2, 3]) {
      mkdirSync(join(directory, `${id}`));
      symlinkSync(mount(`data-${id}`), join(directory, `${id}`, "data"));
    }
    this.#servers = await planEnsemble(3, { directory, settings: SETTINGS });
    for (const [at, server] of this.#servers.entries()) {
      if (volumes === 2) server.configure({ dataLogDir: mount(`log-${at + 1}`) });
      const port = await freePort();
      this.#adminPorts.set(server, port);
      server.configure({ "admin.enableServer": true, "admin.serverPort": port });
    }
    await Promise.all(this.#servers.map((server) => server.start().serving()));
    await this.#eventually("the first write", [
      create("/leak", 0),
      ...keptPaths().map((path) => create(path, KEPT.bytes)),
    ]);
    return this;
  }

  /** Rejects unless every server serves again, with the same znodes and disk space for more. */
  async run(
    seed: number,
    { znodeBytes, stallsBackup, losesFollower, kill, killsCompacting }: Round = roundOf(seed),
  ): Promise<void> {
    this.#chance = stream(seed, "choices");
    const batches = await this.#fill(znodeBytes);
    if (kill === "full") await this.#restartOne();
    // A third of the data goes. What is left does not fit on a disk twice.
    for (const batch of batches.splice(0, Math.ceil(batches.length / 3))) await this.#delete(batch);
    const backup = stallsBackup ? await this.#stalledBackup() : undefined;
    try {
      if (losesFollower) await this.#loseFollower();
      else await this.#rewrite(60);
      for (const [at, batch] of batches.entries()) {
        if (kill === "deleting" && at === batches.length >> 1) await this.#restartOne();
        await this.#delete(batch);
      }
    } finally {
      backup?.kill("SIGKILL");
    }
    if (kill === "emptied") await this.#restartOne();
    if (killsCompacting) await this.#killInCompaction();
    await this.#rewrite(3);
    for (const { port } of this.#servers) await this.#until(`the recovery of port ${port}`, () => hasRecovered(port));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#client?.drop();
    await Promise.all(this.#servers.map((server) => server.kill()));
    for (const volume of this.#volumes) volume[Symbol.dispose]();
  }

  /** Creates znodes until they are refused. Returns the paths of each multi that may have been applied. */
  async #fill(znodeBytes: number): Promise<string[][]> {
    const batches: string[][] = [];
    const count = Math.min(2000, Math.ceil(400_000 / znodeBytes));
    for (let refusals = 0; refusals < 3;) {
      const paths = Array.from({ length: count }, (_, at) => `/leak/${batches.length}-${at}`);
      const code = await this.#multi(paths.map((path) => create(path, znodeBytes)));
      if (code !== ErrorCode.SYSTEMERROR) batches.push(paths);
      else await sleep(300 * ++refusals);
    }
    return batches;
  }

  #delete(paths: readonly string[]): Promise<void> {
    return this.#eventually(
      "a delete",
      paths.map((path) => ({ type: OpCode.delete, request: { path, version: -1 } })),
    );
  }

  /** Each multi overwrites 400 KB in scattered pages. */
  async #rewrite(multis: number): Promise<void> {
    for (let count = 0; count < multis; count++) {
      const request = { data: Buffer.alloc(KEPT.bytes, count), version: -1 };
      const paths = this.#chance.shuffled(keptPaths()).slice(0, 130);
      await this.#eventually(
        "a write",
        paths.map((path) => ({ type: OpCode.setData, request: { ...request, path } })),
      );
    }
  }

  async #stalledBackup() {
    const { dataDir } = this.#chance.one(this.#servers);
    const backup = spawn(process.execPath, [ROOKERY_MAIN, "backup", "-", "--data-dir", dataDir], {
      stdio: ["ignore", "pipe", "ignore"],
    });
    // The kit's launcher would read the output, which must stay unread.
    if (backup.pid !== undefined) backup.once("exit", killAtExit(backup.pid));
    await once(backup.stdout, "readable");
    return backup;
  }

  /** A follower misses more than the log holds. It is paused while it receives the state, and writes go on. */
  async #loseFollower(): Promise<void> {
    const modes = await Promise.all(this.#servers.map(({ port }) => modeOf(port)));
    const away = this.#chance.one(this.#servers.filter((_, at) => modes[at] !== "leader"));
    this.#away = away;
    await away.kill();
    await this.#rewrite(60);
    away.start();
    await this.#until(
      "a snapshot",
      async () => away.process.output.includes("receiving a snapshot") || modeOf(away.port),
    );
    away.process.signal("SIGSTOP");
    await this.#rewrite(20).finally(() => away.process.signal("SIGCONT"));
    this.#away = undefined;
    await this.#until("the follower's return", () => modeOf(away.port));
  }

  /** The kill comes within milliseconds of the copy's first file, or after the compaction if that was quicker. */
  async #killInCompaction(): Promise<void> {
    const server = this.#chance.one(this.#servers);
    const states = () =>
      readdirSync(server.dataDir)
        .filter((name) => name.startsWith("state"))
        .join();
    const before = states();
    let isOver = false;
    const url = `http://127.0.0.1:${this.#adminPorts.get(server)}/commands/compact`;
    const request = { method: "POST", headers: { authorization: "ip" }, signal: AbortSignal.timeout(PATIENCE_MS) };
    const compacting = fetch(url, request)
      .catch(() => {})
      .finally(() => (isOver = true));
    while (!isOver && states() === before) await sleep(1);
    await sleep(this.#chance.below(30));
    await this.#restartOne(server);
    await compacting;
  }

  async #restartOne(server = this.#chance.one(this.#servers)): Promise<void> {
    await server.kill();
    await server.start().serving();
  }

  /** Repeats a multi until it is applied. If a reply was lost, the repetition finds the work done. */
  async #eventually(what: string, operations: readonly MultiOperation[]): Promise<void> {
    const done: readonly unknown[] = [ErrorCode.OK, ErrorCode.NONODE, ErrorCode.NODEEXISTS];
    const isDone = async () => done.includes(await this.#multi(operations));
    if (!(await isDone())) await this.#until(what, isDone);
  }

  /** The error code; undefined if the connection was lost. */
  async #multi(operations: readonly MultiOperation[]): Promise<number | undefined> {
    const ports = this.#servers.filter((server) => server !== this.#away).map(({ port }) => port);
    const client =
      this.#client ?? (await RawClient.openAny(this.#chance.shuffled(ports), { timeoutMs: 20_000 })).keepAlive();
    const reply = await client.request(OpCode.multi, { operations });
    this.#client = reply && client;
    const codes = reply?.value?.results.map((result) => (result.type === OpCode.error ? result.err : ErrorCode.OK));
    return codes?.find((code) => code !== ErrorCode.OK) ?? reply?.error;
  }

  /** Fails as well when a server has ended by itself. */
  async #until(what: string, check: () => Promise<unknown>): Promise<void> {
    const processes = this.#servers.filter((server) => server !== this.#away).map(({ process }) => process);
    await until(what, processes, async () => Boolean(await check()), { timeoutMs: PATIENCE_MS });
  }

  /** The end of each server's log, for a failure. */
  get logs(): string {
    return this.#servers.map(({ port, process }) => `port ${port}:\n${process.output.slice(-3000)}`).join("\n");
  }
}

async function hasRecovered(port: number): Promise<boolean> {
  const metrics = await fourLetterWord(port, "mntr");
  // An empty tree counts five znodes, and /leak stays.
  return /^zk_disk_low\t0$/m.test(metrics) && metrics.includes(`zk_znode_count\t${KEPT.count + 6}\n`);
}

function keptPaths(): string[] {
  return Array.from({ length: KEPT.count }, (_, at) => `/kept${at}`);
}

function create(path: string, bytes: number): MultiOperation {
  return { type: OpCode.create, request: { path, data: Buffer.alloc(bytes), acl: OPEN_ACL, flags: 0 } };
}
