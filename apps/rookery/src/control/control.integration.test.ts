import { join } from "node:path";
import type { Readable } from "node:stream";
import { type Part, restore, verify } from "@rookery/backup";
import { connect } from "@rookery/client";
import { STATE_TABLES, startServer } from "@rookery/server";
import { openMemoryEngine, StorageError } from "@rookery/storage";
import { testDirectory } from "@rookery/testkit/vitest";
import { beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { backup } from "../backup/backup.ts";
import { askForBackup, askForSnapshot, BackupService, openControl } from "./control.ts";

let directory: string;

beforeEach(() => {
  directory = testDirectory();
});

it("a server with a full disk provides a backup at once, with every acknowledged write", {
  timeout: 60_000,
}, async () => {
  const engine = openMemoryEngine({ tables: STATE_TABLES });
  const server = await startServer(engine, { clientPort: 0 });
  const control = await openControl(directory, new BackupService(engine, () => server.commitConfirmed()));
  const zk = await connect(`127.0.0.1:${server.address.port}`);
  await zk.create("/in-the-state");
  const before = await asked();
  const { commit } = engine.state;
  engine.state.commit = () => Promise.reject(new StorageError("FULL", "no room"));
  await zk.create("/in-the-log");

  const restored = openMemoryEngine({ tables: STATE_TABLES });
  await restore(restored, [await asked()]);
  // An incremental backup needs the state. The command takes a full backup instead.
  await expect(askForBackup(directory, (await verify(before)).end)).rejects.toMatchObject({ code: "TRIMMED" });
  await expect(askForSnapshot(directory)).rejects.toThrow("the disk of the data is full");

  engine.state.commit = commit;
  await zk.close();
  await control.close();
  await server.stop();
  await using copy = await startServer(restored, { clientPort: 0 });
  const reader = await connect(`127.0.0.1:${copy.address.port}`);
  expect([...(await reader.getChildren("/")).children].sort()).toEqual(["in-the-log", "in-the-state", "zookeeper"]);
  await reader.close();
});

describe("an incomplete backup", () => {
  async function serving(commit = async () => true) {
    const engine = openMemoryEngine({ tables: STATE_TABLES });
    const server = await startServer(engine, { clientPort: 0 });
    const control = await openControl(directory, new BackupService(engine, commit));
    onTestFinished(async () => {
      await control.close();
      await server.stop();
    });
    const zk = await connect(`127.0.0.1:${server.address.port}`);
    await zk.create("/first");
    const end = { ...engine.log.last };
    for (const name of ["a", "b", "c", "d", "e"]) await zk.create(`/${name}`, Buffer.alloc(900_000));
    await zk.close();
    await server.commit();
    return { engine, control, end };
  }

  it("an incomplete backup reports that the server was stopped", async () => {
    const { control } = await serving();
    const bytes = (await askForBackup(directory, undefined)) as Readable;
    const pieces = bytes[Symbol.asyncIterator]();
    await pieces.next();
    await control.close();
    await expect(
      (async () => {
        while ((await pieces.next()).done !== true);
      })(),
    ).rejects.toThrow("The server closed the connection before the transfer was complete");
  });

  it("an incomplete backup reports the fault in the server's data", async () => {
    const { engine, end } = await serving();
    const { read } = engine.log;
    let reads = 0;
    engine.log.read = (...how) =>
      ++reads > 2 ? Promise.reject(new StorageError("CORRUPT", "the log is corrupt")) : read.apply(engine.log, how);
    await expect(
      (async () => {
        for await (const _ of (await askForBackup(directory, end)) as Readable);
      })(),
    ).rejects.toThrow("The server could not complete the transfer: the log is corrupt");
  });

  it("a backup can be aborted, also while it waits for the server", async () => {
    const stop = new AbortController();
    await serving(() => new Promise(() => stop.abort()));
    const request = {
      directory,
      target: join(directory, "backups/"),
      incremental: false,
      compress: false,
      keep: undefined,
    };
    await expect(backup({ ...request, signal: stop.signal })).rejects.toThrow("aborted");
  });

  it("a backup times out if the server hangs in the middle of it", async () => {
    const { engine, end } = await serving();
    const read = engine.log.read.bind(engine.log);
    const hung = new Promise<void>((resolve) => onTestFinished(() => resolve()));
    let reads = 0;
    engine.log.read = (...how) => (++reads > 2 ? hung.then(() => read(...how)) : read(...how));
    const bytes = (await askForBackup(directory, end, 1500)) as Readable;
    await expect(bytes.toArray()).rejects.toThrow("does not respond");
  });

  it("a backup times out if the server hangs", async () => {
    await serving(() => new Promise(() => {}));
    await expect(askForBackup(directory, undefined, 100)).rejects.toThrow("does not respond");
  });
});

async function asked(): Promise<Part> {
  const pieces: Buffer[] = [];
  for await (const piece of (await askForBackup(directory, undefined)) ?? []) pieces.push(piece as Buffer);
  return {
    name: "a backup",
    async *open() {
      yield* pieces;
    },
  };
}
