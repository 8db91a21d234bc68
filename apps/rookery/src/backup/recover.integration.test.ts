import { once } from "node:events";
import { existsSync, lstatSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { cp, mkdir, rename } from "node:fs/promises";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import { connect } from "@rookery/client";
import { STATE_TABLES, startServer } from "@rookery/server";
import { sidOf } from "@rookery/server/internal";
import { ENSEMBLE_DEFAULTS } from "@rookery/testkit/ensemble-options";
import { reservePorts } from "@rookery/testkit/ports";
import { testDirectory } from "@rookery/testkit/vitest";
import { lineageIn } from "@rookery/tree/internal";
import { describe, expect, it, onTestFinished } from "vitest";
import { prepareDirectory } from "../data-directory.ts";
import { openEngine } from "../engine.ts";
import { readStopped } from "../stored-data/source.ts";
import { backup } from "./backup.ts";
import { type RecoverRequest, recover } from "./recover.ts";

/** Serves a data directory, creates a znode, and returns the cluster id and the names below the root. */
async function visit(directory: string, path: string, logFolder?: string) {
  await mkdir(directory, { recursive: true });
  const engine = await openEngine(undefined, {
    folder: directory,
    logFolder,
    tables: STATE_TABLES,
    segmentBytes: 1 << 20,
  });
  await using server = await startServer(engine, { clientPort: 0 });
  await using client = await connect(`127.0.0.1:${server.address.port}`);
  await client.create(path, "");
  return { clusterId: engine.meta.clusterId, names: [...(await client.getChildren("/")).children].sort() };
}

function recovered(directory: string, changes: Partial<RecoverRequest> = {}) {
  return recover({ directory, isDryRun: false, isClone: false, signal: new AbortController().signal, ...changes });
}

/** Runs a recovery, and interrupts it as soon as the old data has been moved. */
async function interrupted(directory: string, isClone: boolean): Promise<void> {
  const signal = Object.assign(new AbortController().signal, {
    throwIfAborted() {
      if (existsSync(join(directory, "recovering", "moved"))) throw new Error("interrupted");
    },
  });
  await expect(recovered(directory, { isClone, signal })).rejects.toThrow("interrupted");
}

/** Whether the restored data is recorded as a clone, which never replaces its source. */
async function isRecordedAsClone(directory: string): Promise<boolean | undefined> {
  const engine = await readStopped(directory);
  const isClone = lineageIn(engine.state)?.isClone;
  await engine.close();
  return isClone;
}

describe("rookery recover", () => {
  it("recover makes a new ensemble, and keeps the old data, its log in dataLogDir, and other files", async () => {
    const work = testDirectory();
    const directory = join(work, "data");
    const logs = join(work, "logs");
    const before = await visit(directory, "/kept", logs);
    writeFileSync(join(directory, "server.pem"), "");
    const copy = join(work, "copy");
    await cp(directory, copy, { recursive: true, filter: (path) => !lstatSync(path).isSocket() });
    await expect(recovered(copy, { isClone: true })).rejects.toThrow(/is a copy of .*Nothing was changed/);
    await recovered(directory);
    const after = await visit(directory, "/new", logs);
    expect(after.names).toEqual(["kept", "new", "zookeeper"]);
    expect(after.clusterId).not.toBe(before.clusterId);
    expect(existsSync(join(directory, "server.pem"))).toBe(true);
    const old = readdirSync(directory).find((name) => name.startsWith("before-recovery-")) ?? "";
    expect(await visit(join(directory, old), "/old")).toEqual({ ...before, names: ["kept", "old", "zookeeper"] });
  });

  it("recover changes nothing in a dry run, and completes an interrupted run, before which no server starts", async () => {
    const directory = join(testDirectory(), "data");
    const { clusterId } = await visit(directory, "/kept");
    const names = readdirSync(directory);
    expect((await recovered(directory, { isDryRun: true }))[0]).toContain(
      `ensemble ${clusterId} has the writes up to zxid 0x1`,
    );
    expect(readdirSync(directory)).toEqual(names);
    await interrupted(directory, false);
    expect(await prepareDirectory(directory, false)).toMatch(/unfinished recovery/);
    await recovered(directory);
    expect(await prepareDirectory(directory, false)).toBeUndefined();
    expect((await visit(directory, "/new")).names).toContain("kept");
  });

  it("recover refuses beside a peer that accepts connections and does not answer", async () => {
    const work = testDirectory();
    const directory = join(work, "data");
    const config = join(work, "zoo.cfg");
    await visit(directory, "/kept");
    await using peer = createServer((socket) => socket.destroy()).listen(0, "127.0.0.1");
    await once(peer, "listening");
    const lines = ["server.1=127.0.0.1:1:2", `server.0=127.0.0.1:${(peer.address() as AddressInfo).port}:3`];
    writeFileSync(config, [`dataDir=${directory}`, "clientPort=2181", ...lines].join("\n"));
    writeFileSync(join(directory, "myid"), "1\n");
    await expect(recovered(directory, { config })).rejects.toThrow(/^Server 0 did not answer.*--without-newer-writes/);
    expect(existsSync(join(directory, "recovering"))).toBe(false);
    expect(await recovered(directory, { config, accepted: { withoutNewerWrites: true } })).toContainEqual(
      expect.stringMatching(/^Recovered/),
    );
  });

  it.each([0, 300])("recover shows the id %i of a server that has no file myid", async (id) => {
    const directory = testDirectory();
    const { ports, release } = await reservePorts(2);
    onTestFinished(release);
    const [peerPort = 0, electionPort = 0] = ports;
    const sid = sidOf(id);
    const own = {
      sid,
      id,
      host: "127.0.0.1",
      peerPort,
      electionPort,
      role: "participant",
      weight: 1,
      group: 0,
    } as const;
    {
      const engine = await openEngine(undefined, {
        folder: directory,
        tables: STATE_TABLES,
        sid,
        segmentBytes: 1 << 20,
      });
      const ensemble = { ...ENSEMBLE_DEFAULTS, sid, members: [own], standaloneEnabled: false };
      await using server = await startServer(engine, { clientPort: 0, ensemble });
      await server.serving;
      await using client = await connect(`127.0.0.1:${server.address.port}`);
      await client.create("/kept", "");
    }
    for (const isDryRun of [true, false])
      expect((await recovered(directory, { isDryRun }))[0]).toContain(`Server ${id} of ensemble`);
  });

  it.each([
    { runs: [true, false], isClone: true },
    { runs: [false, true, false], isClone: true },
    { runs: [false, false], isClone: false },
  ])("recover makes a clone if any of its interrupted runs had --clone: $runs", async ({ runs, isClone }) => {
    const directory = join(testDirectory(), "data");
    await visit(directory, "/kept");
    for (const hasFlag of runs.slice(0, -1)) await interrupted(directory, hasFlag);
    const effect = isClone ? /original ensemble is not affected/ : /Old servers stop/;
    expect((await recovered(directory, { isDryRun: true }))[1]).toMatch(effect);
    expect((await recovered(directory))[1]).toMatch(effect);
    expect(await isRecordedAsClone(directory)).toBe(isClone);
  });

  it("recover refuses --clone if an interrupted run has already restored the data without it", async () => {
    const directory = join(testDirectory(), "data");
    await visit(directory, "/kept");
    await recovered(directory);
    // Undoes the last step.
    const old = readdirSync(directory).find((name) => name.startsWith("before-recovery-")) ?? "";
    await rename(join(directory, old), join(directory, "recovering"));
    await expect(recovered(directory, { isClone: true })).rejects.toThrow(/without --clone has already restored/);
    await recovered(directory);
    await recovered(directory, { isClone: true });
    expect(await isRecordedAsClone(directory)).toBe(true);
  });
});

describe("a state without its log", () => {
  /** A stopped server with the znode /kept, whose log is in dataLogDir. */
  async function stopped() {
    const work = testDirectory();
    const directory = join(work, "data");
    const logs = join(work, "logs");
    await visit(directory, "/kept", logs);
    return { work, directory, logs };
  }

  /** Makes the meta record what it is while a server runs, and so after a kill. */
  async function forgetOrderlyStop(directory: string): Promise<void> {
    const engine = await openEngine(undefined, { folder: directory, tables: STATE_TABLES, segmentBytes: 1 << 20 });
    const running = readFileSync(join(directory, "meta"));
    await engine.close();
    writeFileSync(join(directory, "meta"), running);
  }

  it("backup and recover use the state, and report that an orderly stop has left no write in the log alone", async () => {
    const { work, directory, logs } = await stopped();
    rmSync(logs, { recursive: true });
    const nothingLost = expect.stringMatching(/^Files of the log of .* are missing. No write of this server is lost/);
    for (const target of [join(work, "state.backup"), join(work, "backups/")]) {
      const request = { directory, target, incremental: false, compress: false, keep: undefined };
      const outcome = await backup({ ...request, signal: new AbortController().signal });
      expect(outcome).toMatchObject({ problem: undefined, note: nothingLost });
    }
    await expect(readStopped(directory)).rejects.toThrow("which is not there");
    expect(await recovered(directory)).toContainEqual(nothingLost);
    expect((await visit(directory, "/new", logs)).names).toEqual(["kept", "new", "zookeeper"]);
  });

  it("backup waits for a disk that may only be unmounted, and fails if acknowledged writes may be lacking", async () => {
    const { work, directory, logs } = await stopped();
    await forgetOrderlyStop(directory);
    const request = { directory, incremental: false, compress: false, keep: undefined };
    const backUp = (name: string) =>
      backup({ ...request, target: join(work, name), signal: new AbortController().signal });
    rmSync(logs, { recursive: true });
    await expect(backUp("state.backup")).rejects.toThrow(/Mount that disk.*rm .*log. Nothing was changed/);
    expect(readdirSync(work)).toEqual(["data"]);
    rmSync(join(directory, "log"));
    for (const name of ["state.backup", "backups/"]) {
      const { problem } = await backUp(name);
      expect(problem).toMatch(/writes after zxid 0x1\w+ are lost.*The backup was written/);
      expect(existsSync(join(work, name))).toBe(true);
    }
  });

  it("recover names the last zxid that a killed server keeps, and waits for a disk that may only be unmounted", async () => {
    const { directory, logs } = await stopped();
    await forgetOrderlyStop(directory);
    rmSync(logs, { recursive: true });
    await expect(recovered(directory)).rejects.toThrow(/Mount that disk.*rm .*log. Nothing was changed/);
    rmSync(join(directory, "log"));
    await expect(recovered(directory)).rejects.toThrow(/are lost.*--without-log. Nothing was changed/);
    expect(await recovered(directory, { accepted: { withoutLog: true } })).toContainEqual(
      expect.stringMatching(/writes after zxid 0x1\w+ are lost/),
    );
    expect((await visit(directory, "/new", logs)).names).toEqual(["kept", "new", "zookeeper"]);
  });
});
