/**
 * Every command that copies a server's data, against every state of its source. The result has every acknowledged write
 * that the source holds, or the command fails and leaves nothing to start from.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { cp, lstat, mkdir, mkdtemp, readdir, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { type Contents, restore as restoreInto } from "@rookery/backup";
import { contentsOfState, Scratch, spoolSnapshot } from "@rookery/backup/internal";
import { connect } from "@rookery/client";
import { encodePeerMessage } from "@rookery/protocol/peer";
import { type RunningServer, STATE_TABLES, startServer } from "@rookery/server";
import { openMemoryEngine, type StorageEngine } from "@rookery/storage";
import { openLmdbEngine } from "@rookery/storage-lmdb";
import { type Host, runTakeover } from "@rookery/takeover";
import { giveBackHere, importBase, readRecord } from "@rookery/takeover/internal";
import { ENSEMBLE_DEFAULTS } from "@rookery/testkit/ensemble-options";
import { reservePorts } from "@rookery/testkit/ports";
import { testDirectory } from "@rookery/testkit/vitest";
import { pino } from "pino";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { backup } from "../backup/backup.ts";
import { partAt } from "../backup/location.ts";
import { recover } from "../backup/recover.ts";
import { type RestoreRequest, restore } from "../backup/restore.ts";
import { BackupService, type Control, openControl } from "../control/control.ts";
import { takeSnapshot } from "../control/snapshots.ts";
import { withContents } from "../inspect/stored.ts";
import { configurationOf, type ReadSettings } from "../read-settings.ts";
import { hostOf } from "../takeover/host.ts";
import { exportData } from "../zookeeper-data/export.ts";
import { importData } from "../zookeeper-data/import.ts";
import type { Accepted } from "./losses.ts";

const signal = new AbortController().signal;
const WRITES = 20;
const ALONE: Accepted = { withoutNewerWrites: true };

/** Resolves to the paths in the copy. `work` is an empty directory, in which `copy` must not outlive a failure. */
type Copy = (source: string, work: string, accepted?: Accepted) => Promise<readonly string[]>;

async function pathsOf({ znodes }: Contents): Promise<string[]> {
  const paths = [];
  for await (const { path } of znodes()) paths.push(path);
  return paths;
}

async function pathsOfSnapshot(path: string): Promise<string[]> {
  return pathsOf((await spoolSnapshot(new Scratch(), path)).contents());
}

async function backUp(directory: string, target: string, incremental = false): Promise<void> {
  const { problem } = await backup({ directory, target, incremental, compress: false, keep: undefined, signal });
  if (problem !== undefined) throw new Error(problem);
}

async function restored(from: string, work: string, changes: Partial<RestoreRequest> = {}): Promise<string[]> {
  const directory = join(work, "copy");
  const rest = { until: {}, clusterId: undefined, sid: undefined, storageEngine: undefined, signal };
  await restore({ directory, from: [from], intent: { isClone: true }, ...rest, ...changes });
  return withContents(directory, pathsOf);
}

/** Copies a directory as a power cut leaves it. A temporary file may be renamed meanwhile. */
async function copyFiles(from: string, to: string): Promise<void> {
  const filter = async (path: string) => !/\.(tmp|unused)$/.test(path) && !(await lstat(path)).isSocket();
  await cp(from, to, { recursive: true, filter });
}

const exported: Copy = async (directory, work, accepted = {}) => {
  const target = join(work, "copy");
  await exportData({ directory, logDirectory: undefined, target, accepted });
  return withContents(target, pathsOf);
};

/** The settings and disks of a host on which no ZooKeeper runs, as `rookery serve` and `rookery takeover` have them. */
async function hostWith(work: string, lines: readonly string[]): Promise<Host> {
  const configPath = join(work, "zoo.cfg");
  await writeFile(configPath, ["clientPort=2181", "preAllocSize=64", "extendedTypesEnabled=true", ...lines].join("\n"));
  const request = { flags: {}, numberedFlags: {}, configPath };
  const configuration = (await configurationOf(request)) as ReadSettings;
  const host = await hostOf(request, configuration, pino({ level: "silent" }), new Promise(() => {}));
  return {
    ...host,
    old: { ...host.old, find: async () => undefined, isRunning: async () => false, stop: async () => {} },
    say() {},
    tryStart: async () => {},
    // The takeover ends when it has the vote.
    startMember: async () => 0,
    async importBase(wanted) {
      await using engine = await host.openEngine();
      return await importBase(engine, host.settings, wanted);
    },
  };
}

/** Takes over a stopped standalone ZooKeeper. After a failure, only ZooKeeper can start from its directory. */
async function takeOver(dataDir: string, dataLogDir: string | undefined, work: string): Promise<Host> {
  const host = await hostWith(work, [`dataDir=${dataDir}`, ...(dataLogDir ? [`dataLogDir=${dataLogDir}`] : [])]);
  try {
    await runTakeover(host, signal);
    return host;
  } catch (error) {
    expect(await readRecord(dataDir)).toMatchObject({ stage: "following" });
    expect((await readRecord(dataDir))?.base).toBeUndefined();
    throw error;
  }
}

async function expectOutcome(copying: Promise<readonly string[]>, work: string, outcome: readonly string[] | RegExp) {
  if (!(outcome instanceof RegExp)) return expect(await copying).toEqual(expect.arrayContaining([...outcome]));
  await expect(copying).rejects.toThrow(outcome);
  const left = existsSync(join(work, "copy")) ? await readdir(join(work, "copy")) : [];
  expect(left.filter((name) => name !== "lock")).toEqual([]);
}

// kills mutation: unconfirmed-backup-has-log
// kills mutation: increment-leaves-no-tail
// kills mutation: export-has-whole-log
// kills mutation: snapshot-needs-leader
// kills mutation: loss-needs-flag
// kills mutation: newer-survivor-counts
// kills mutation: export-hears-all-voters
// kills mutation: stopped-backup-asks-others
// kills mutation: restore-asks-first
// kills mutation: restore-finds-predecessor
describe("a copy of a Rookery server", { timeout: 120_000 }, () => {
  const ALL = Array.from({ length: WRITES }, (_, at) => `/${at}`);
  interface Server {
    readonly directory: string;
    readonly engine: StorageEngine;
    readonly running: RunningServer;
    readonly backups: BackupService;
    readonly control: Control;
  }
  const servers = new Map<number, Server>();
  let root: string;
  let ports: Awaited<ReturnType<typeof reservePorts>>;
  const at = (name: string) => join(root, name);
  const serverOf = (sid: number) => servers.get(sid) as Server;

  async function start(sid: number, directory: string): Promise<void> {
    const members = [1, 2, 3].map((id) => {
      const [peerPort = 0, electionPort = 0] = ports.ports.slice(2 * id - 2);
      return { sid: id, host: "127.0.0.1", peerPort, electionPort, role: "participant", weight: 1, group: 0 } as const;
    });
    await mkdir(directory, { recursive: true });
    await writeFile(join(directory, "myid"), `${sid}\n`);
    const engine = await openLmdbEngine({ directory, tables: STATE_TABLES, sid, segmentBytes: 65_536 });
    const running = await startServer(engine, { clientPort: 0, ensemble: { ...ENSEMBLE_DEFAULTS, sid, members } });
    // A server that is alone has no leader to wait for.
    const backups = new BackupService(engine, (ms) => running.commitConfirmed(servers.size > 1 ? ms : 50));
    servers.set(sid, { directory, engine, running, backups, control: await openControl(directory, backups) });
  }

  async function stop(...sids: readonly number[]): Promise<void> {
    for (const sid of sids) {
      const { control, running } = serverOf(sid);
      servers.delete(sid);
      await control.close();
      await running.stop();
    }
  }

  /** For the commands that change their source. A server that runs keeps its directory, and they must refuse it. */
  async function ownCopyOf(source: string, work: string): Promise<string> {
    if ([...servers.values()].some(({ directory }) => directory === source)) return source;
    await copyFiles(source, join(work, "source"));
    return join(work, "source");
  }

  /** Runs `takeover return --here`, and imports the files that ZooKeeper would start from. */
  async function rolledBack(dataDir: string, work: string): Promise<string[]> {
    const lines = [1, 2, 3].map((id) => `server.${id}=127.0.0.1:${ports.ports[2 * id - 2]}:${ports.ports[2 * id - 1]}`);
    await giveBackHere(await hostWith(work, [`dataDir=${dataDir}`, ...lines]), "return");
    await importData({ dataDir, directory: join(work, "copy"), sid: undefined, signal });
    return withContents(join(work, "copy"), pathsOf);
  }

  const COMMANDS = {
    async backup(source, work) {
      await backUp(source, join(work, "full.backup"));
      return restored(join(work, "full.backup"), work);
    },
    async "backup --incremental"(source, work) {
      await cp(at("earlier"), join(work, "backups"), { recursive: true });
      await backUp(source, join(work, "backups/"), true);
      return restored(join(work, "backups/"), work);
    },
    export: exported,
    async recover(source, work, accepted = {}) {
      const directory = await ownCopyOf(source, work);
      await recover({ directory, isDryRun: false, isClone: false, accepted, signal });
      return withContents(directory, pathsOf);
    },
    rollback: async (source, work) => rolledBack(await ownCopyOf(source, work), work),
  } satisfies Record<string, Copy>;
  type Outcomes = Record<keyof typeof COMMANDS, readonly string[] | RegExp>;
  const every = (outcome: readonly string[] | RegExp): Outcomes => ({
    backup: outcome,
    "backup --incremental": outcome,
    export: outcome,
    recover: outcome,
    rollback: outcome,
  });

  const IN_USE = { recover: /is in use/, rollback: /Two at once would destroy it/ };
  /** The export goes on only with a flag, since it cannot know what the stopped servers have. */
  const ALL_STOPPED = { ...every(ALL), export: /is stopped, unreachable or without.*--without-newer-writes/ };

  function check(state: string, source: () => string, outcomes: Outcomes): void {
    it.each(Object.keys(COMMANDS) as (keyof Outcomes)[])(`%s of a server that ${state}`, async (name) => {
      const work = testDirectory();
      await expectOutcome(COMMANDS[name](source(), work), work, outcomes[name]);
    });
  }

  let leader = 0;
  let follower = 0;

  beforeAll(async () => {
    root = await mkdtemp(join(tmpdir(), "rookery-"));
    ports = await reservePorts(6);
    await Promise.all([1, 2, 3].map((sid) => start(sid, at(`${sid}`))));
    await Promise.all([1, 2, 3].map((sid) => serverOf(sid).running.serving));
    await serverOf(3).running.commitConfirmed(60_000);
    await stop(3);
    await using zk = await connect(`127.0.0.1:${serverOf(1).running.address.port}`, { connectTimeoutMs: 60_000 });
    await backUp(at("1"), at("earlier/"));
    await serverOf(2).running.commitConfirmed(60_000);
    leader = serverOf(1).engine.meta.acceptedLeader;
    follower = 3 - leader;
    // Both servers of the quorum log each write. No later entry tells their logs that the last one is committed.
    for (const path of ALL) await zk.create(path);
    await copyFiles(at(`${leader}`), at("crashed-leader"));
    await copyFiles(at(`${follower}`), at("crashed-follower"));
    await copyFiles(at("crashed-leader"), at("no-log"));
    await rm(at("no-log/log"), { recursive: true });
  }, 120_000);

  afterAll(async () => {
    await stop(...servers.keys());
    await ports.release();
    await rm(root, { recursive: true, force: true });
  });

  describe("while the ensemble serves", () => {
    check("is healthy", () => at(`${follower}`), { ...every(ALL), ...IN_USE });
    check("was stopped before the writes", () => at("3"), {
      ...every(/has newer writes/),
      "backup --incremental": /has newer writes|No leader confirm/,
      recover: /has a quorum/,
      // ZooKeeper's election compares the logs.
      rollback: [],
    });

    it("restore fails without --clone, also if the backup has every write so far", async () => {
      const work = testDirectory();
      await backUp(at(`${leader}`), join(work, "full.backup"));
      const restoring = restored(join(work, "full.backup"), work, { intent: { replaces: true }, sid: 3 });
      await expectOutcome(restoring, work, /^Server 1, 2 is serving clients.*--clone/);
    });

    it("recover asks the stored addresses too, if the lines name new machines", async () => {
      const unused = await reservePorts(6);
      onTestFinished(() => unused.release());
      const config = join(testDirectory(), "zoo.cfg");
      const lineOf = (id: number) => `server.${id}=127.0.0.1:${unused.ports[id - 1]}:${unused.ports[id + 2]}\n`;
      await writeFile(config, `dataDir=${at("3")}\nclientPort=2181\n${[1, 2, 3].map(lineOf).join("")}`);
      const said = await recover({ directory: at("3"), config, isDryRun: true, isClone: false, signal });
      expect(said.join()).toContain("has a quorum: server 1, 2 is serving");
    });
  });

  describe("after a crash of all servers", () => {
    beforeAll(() => stop(1, 2), 60_000);
    check("crashed as leader", () => at("crashed-leader"), ALL_STOPPED);
    check("crashed as follower", () => at("crashed-follower"), ALL_STOPPED);
    check("was stopped in order", () => at(`${leader}`), ALL_STOPPED);
    check("has lost its log", () => at("no-log"), {
      ...every(/log of .* are missing.*--without-log/),
      backup: /log of .* are missing/,
      "backup --incremental": /log of .* are missing|No leader confirm/,
      rollback: /log .* missing/,
    });

    it.each(["crashed-leader", "crashed-follower"])(
      "with the flag, the export of %s has its whole log",
      async (name) => {
        const work = testDirectory();
        await expectOutcome(exported(at(name), work, ALONE), work, ALL);
      },
    );

    it("the export of a member fails beside voters whose disks are empty", async () => {
      onTestFinished(() => stop(...servers.keys()));
      await Promise.all([follower, 3].map((sid) => start(sid, at(`emptied-${sid}`))));
      const work = testDirectory();
      await expectOutcome(exported(at("crashed-leader"), work), work, /without this ensemble's data/);
    });

    it("the export of a member does not claim to have everything", async () => {
      const request = { directory: at("3"), logDirectory: undefined, target: testDirectory(), accepted: ALONE };
      const said = await exportData(request);
      expect(said).toContain("Exported this server's data up to zxid");
    });

    it("recover names the reason for which another server refuses its question", async () => {
      const refusal = encodePeerMessage({ type: "helloReject", reason: "an old release" });
      await using peer = createServer((socket) => socket.on("error", () => {}).once("data", () => socket.end(refusal)));
      await once(peer.listen(ports.ports[0], "127.0.0.1"), "listening");
      await expect(COMMANDS.recover(at("3"), testDirectory())).rejects.toThrow(
        /server 1 was refused: .*an old release/,
      );
    });

    it("the backup of a stopped member fails beside a running server that cannot be asked", async () => {
      await using peer = createServer((socket) => socket.on("error", () => {}).resume());
      await once(peer.listen(ports.ports[0], "127.0.0.1"), "listening");
      const file = join(testDirectory(), "full.backup");
      await expect(backUp(at("3"), file)).rejects.toThrow(/Server 1 did not answer, but is running.*--config/);
      expect(existsSync(file)).toBe(true);
    });

    describe("with the log in dataLogDir", () => {
      beforeAll(async () => {
        for (const name of ["mounted", "returned", "unmounted"]) {
          await copyFiles(at("crashed-leader"), at(name));
          const options = { directory: at(name), logFolder: at(`${name}-log`), sid: leader };
          const engine = await openLmdbEngine({ ...options, tables: STATE_TABLES, segmentBytes: 65_536 });
          await cp(at(`${name}/meta`), at("meta"));
          await engine.close();
          // As if the server had been killed.
          await cp(at("meta"), at(`${name}/meta`));
        }
        await rm(at("unmounted-log"), { recursive: true });
      }, 60_000);
      it.each(Object.keys(COMMANDS) as (keyof Outcomes)[])("%s follows the link", async (name) => {
        const [lost, work] = [testDirectory(), testDirectory()];
        const inPlace: Copy = async (directory) => {
          await recover({ directory, isDryRun: false, isClone: false, signal });
          return withContents(directory, pathsOf);
        };
        const copy: Copy = name === "recover" ? inPlace : name === "rollback" ? rolledBack : COMMANDS[name];
        await expectOutcome(copy(at("unmounted"), lost, ALONE), lost, /[Mm]ount/);
        await expectOutcome(copy(at(name === "rollback" ? "returned" : "mounted"), work, ALONE), work, ALL);
      });
    });

    it.each(["export", "recover"] as const)("%s goes on without the log if a flag says so", async (name) => {
      expect(await COMMANDS[name](at("no-log"), testDirectory(), { ...ALONE, withoutLog: true })).toContain("/");
    });
  });

  describe("beside one server that runs without a leader", () => {
    beforeAll(async () => {
      await stop(...servers.keys());
      await start(follower, at("crashed-follower"));
    }, 60_000);
    check("is cut off", () => at("crashed-follower"), { ...every(/No leader confirm/), ...IN_USE });
    check("has older data", () => at("3"), {
      ...every(/has newer writes.*--without-newer-writes/),
      rollback: [],
      backup: /has newer writes/,
      "backup --incremental": /has newer writes|No leader confirm/,
    });

    it("the admin command snapshot fails", async () => {
      const taking = takeSnapshot(testDirectory(), serverOf(follower).backups);
      await expect(taking.then(({ path }) => pathsOfSnapshot(path))).rejects.toThrow("No leader confirms");
    });

    it("the file that a failed backup keeps has every write of that server", async () => {
      const file = join(testDirectory(), "full.backup");
      await expect(backUp(at("crashed-follower"), file)).rejects.toThrow("No leader confirmed");
      const engine = openMemoryEngine({ tables: STATE_TABLES });
      await restoreInto(engine, [partAt(file)], {}, undefined, undefined, { isClone: true });
      expect(await pathsOf(contentsOfState(engine.state.snapshot()))).toEqual(expect.arrayContaining(ALL));
    });

    it("restore of an older backup as a replacement needs a flag for the loss", async () => {
      const work = testDirectory();
      const intent = { replaces: true };
      const restoring = (accepted: Accepted) => restored(at("earlier/"), work, { intent, sid: 3, accepted });
      await expectOutcome(restoring({}), work, new RegExp(`Server ${follower} has newer writes`));
      expect(await restoring(ALONE)).toContain("/");
    });

    // kills mutation: restore-needs-intent
    it("restore of an ensemble's backup must say whether it replaces that ensemble", async () => {
      const work = testDirectory();
      const restoring = restored(at("earlier/"), work, { intent: {}, sid: 3, accepted: ALONE });
      await expectOutcome(restoring, work, /With --replace .* stop .* With --clone .* goes on/);
    });

    it("restore under the id of that server fails", async () => {
      const work = testDirectory();
      const restoring = restored(at("earlier/"), work, { intent: { replaces: true }, sid: follower });
      await expectOutcome(restoring, work, new RegExp(`Server ${follower} is still running`));
    });
  });

  describe("beside a recovered ensemble that serves", () => {
    beforeAll(async () => {
      await stop(...servers.keys());
      await recover({ directory: at("crashed-follower"), isDryRun: false, isClone: false, signal });
      await Promise.all([start(follower, at("crashed-follower")), start(leader, at("empty"))]);
      await serverOf(follower).running.serving;
    }, 120_000);

    it("export and restore --replace of the data from before fail", async () => {
      const work = testDirectory();
      await expectOutcome(exported(at("3"), work), work, /has newer writes/);
      await expectOutcome(
        restored(at("earlier/"), work, { intent: { replaces: true }, sid: 3 }),
        work,
        /has newer writes/,
      );
    });
  });
});

// kills mutation: import-needs-log
// kills mutation: copy-of-current-side
describe("a copy of ZooKeeper's files", { timeout: 120_000 }, () => {
  const GOLDEN = fileURLToPath(new URL("../../../../packages/zookeeper-files/test/golden/version-2", import.meta.url));
  const ALL = ["/a", "/a/c", "/later2", "/later3"];
  const LOGS = ["log.1", "log.9", "log.c"];
  const NO_LOG = /writes after zxid .* are missing.*--log-dir.*--without-log/;

  it.runIf(process.platform === "linux")("fails while ZooKeeper runs on them, except up to a zxid", async () => {
    const work = testDirectory();
    const dataDir = join(work, "data");
    await cp(GOLDEN, join(dataDir, "version-2"), { recursive: true });
    const args = ["-c", "read _", "org.apache.zookeeper.server.ZooKeeperServerMain", "2181", dataDir];
    const server = spawn("sh", args, { argv0: "java" });
    onTestFinished(() => void server.kill());
    await once(server, "spawn");
    const request = { dataDir, directory: join(work, "copy"), sid: undefined, signal };
    await expectOutcome(importData(request), work, /ZooKeeper is running.*Stop it first/);
    expect((await importData({ ...request, until: 0xcn })).join()).toContain("Imported");
  });

  /** A copy of the files, of which some are in another directory. */
  async function filesWith(moved: readonly string[], work: string) {
    const [dataDir, elsewhere] = [join(work, "data"), join(work, "elsewhere")];
    await cp(GOLDEN, join(dataDir, "version-2"), { recursive: true });
    for (const name of moved) {
      await cp(join(GOLDEN, name), join(elsewhere, "version-2", name));
      await rm(join(dataDir, "version-2", name));
    }
    return { dataDir, elsewhere };
  }

  type Conversion = (
    dataDir: string,
    dataLogDir: string | undefined,
    work: string,
    accepted?: Accepted,
  ) => Promise<string>;

  /** Each resolves to the directory that has the copy. */
  const COMMANDS = {
    async import(dataDir, dataLogDir, work, accepted = {}) {
      await importData({ dataDir, dataLogDir, directory: join(work, "copy"), sid: undefined, accepted, signal });
      return join(work, "copy");
    },
    async export(directory, logDirectory, work, accepted = {}) {
      await exportData({ directory, logDirectory, target: join(work, "copy"), accepted });
      return join(work, "copy");
    },
    takeover: (dataDir, dataLogDir, work) => takeOver(dataDir, dataLogDir, work).then(() => dataDir),
  } satisfies Record<string, Conversion>;

  describe.each(Object.keys(COMMANDS) as (keyof typeof COMMANDS)[])("by %s", (name) => {
    const missing = name === "takeover" ? /writes may be missing.*dataLogDir.*--without-log/ : NO_LOG;
    it.each([
      { state: "is intact", moved: [], outcome: ALL },
      { state: "is elsewhere, and named", moved: LOGS, isNamed: true, outcome: ALL },
      { state: "is elsewhere", moved: LOGS, outcome: missing },
      {
        state: "is elsewhere, like all but the first snapshot",
        moved: [...LOGS, "snapshot.8.snappy", "snapshot.b.gz"],
        outcome: missing,
      },
      { state: "is elsewhere, except for an old file", moved: LOGS.slice(1), outcome: missing },
    ])("whose log $state", async ({ moved, isNamed, outcome }) => {
      const work = testDirectory();
      const { dataDir, elsewhere } = await filesWith(moved, work);
      const copying = COMMANDS[name](dataDir, isNamed === true ? elsewhere : undefined, work);
      await expectOutcome(
        copying.then((copy) => withContents(copy, pathsOf)),
        work,
        outcome,
      );
    });
  });

  it.each(["import", "export"] as const)("%s goes on without the log if a flag says so", async (name) => {
    const work = testDirectory();
    const copy = await COMMANDS[name]((await filesWith(LOGS, work)).dataDir, undefined, work, { withoutLog: true });
    expect(await withContents(copy, pathsOf)).toContain("/later2");
  });

  it("during a takeover, only the side that has the vote is copied", async () => {
    const work = testDirectory();
    const { dataDir } = await filesWith([], work);
    const host = await takeOver(dataDir, undefined, work);
    {
      await using server = await startServer(await host.openEngine(), { clientPort: 0 });
      await using zk = await connect(`127.0.0.1:${server.address.port}`);
      await zk.create("/since");
    }
    await expect(COMMANDS.import(dataDir, undefined, testDirectory())).rejects.toThrow("may have newer writes");
    await giveBackHere(host, "return");
    const copy = await COMMANDS.import(dataDir, undefined, testDirectory());
    expect(await withContents(copy, pathsOf)).toEqual(expect.arrayContaining([...ALL, "/since"]));
    for (const copyOfRookerys of [
      () => exported(dataDir, work),
      () => recover({ directory: dataDir, isDryRun: false, isClone: false, signal }),
    ])
      await expect(copyOfRookerys()).rejects.toThrow("ZooKeeper may have newer writes");
    // A schedule that goes on must not record that nothing was written since.
    await expect(backUp(dataDir, join(work, "backups/"))).rejects.toThrow("ZooKeeper may have newer writes");
    await expect(backUp(dataDir, join(work, "backups/"), true)).rejects.toThrow("ZooKeeper may have newer writes");
  });
});
