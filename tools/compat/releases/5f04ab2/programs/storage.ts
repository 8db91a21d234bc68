/** @rookery/storage and @rookery/storage-lmdb: the READMEs' examples, the engine in memory with its faults, the engine on disk. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  chainOf,
  EPOCH_START,
  type Flush,
  type FounderDisk,
  GENESIS,
  INSTALL_BYTES_MAX,
  INSTALL_PUTS_MAX,
  KEY_BYTES_MAX,
  type LogEntry,
  MemoryDisk,
  type MemoryEngine,
  type MemoryEngineOptions,
  openMemoryEngine,
  PINS_MAX,
  SNAPSHOTS_MAX,
  StorageError,
  type StorageErrorCode,
  type Survivors,
  TRANSACTION,
} from "@rookery/storage";
import { type LmdbEngineOptions, openLmdbEngine, realFiles } from "@rookery/storage-lmdb";
import { check, done, equal, failure, has, ok } from "../../support.js";

const entry = { index: 1, epoch: 1, counter: 1, kind: TRANSACTION, payload: Buffer.from("set /a") };
const appended: LogEntry = { ...entry, chain: chainOf(GENESIS.chain, entry) };

await check("the README's example", async () => {
  const engine = openMemoryEngine({ tables: ["nodes"] });
  await engine.log.append([appended], 0);
  await engine.state.commit([{ table: 0, key: Buffer.from("/a"), value: Buffer.from("1") }], appended);
  equal(`${engine.state.get(0, Buffer.from("/a"))}`, "1");
  await engine.close();
});

await check("constants and the chain, which logs hold", () => {
  equal(
    [GENESIS, TRANSACTION, EPOCH_START, KEY_BYTES_MAX, SNAPSHOTS_MAX, PINS_MAX, INSTALL_PUTS_MAX, INSTALL_BYTES_MAX],
    [{ index: 0, epoch: 0, counter: 0, chain: 0 }, 1, 2, 1900, 8, 16, 16, 1 << 20],
  );
  equal(
    [appended.chain, chainOf(7, { index: 2 ** 40, epoch: 3, counter: 4, kind: 2, payload: Buffer.alloc(100, 1) })],
    [4063315325, 2638297352],
    "chains",
  );
  const codes: readonly StorageErrorCode[] = ["FAILED", "FULL", "LOCKED", "CORRUPT", "NEWER_FORMAT", "UNUSABLE"];
  for (const code of codes)
    has(new StorageError(code, "text", { cause: 1 }), { name: "StorageError", code, message: "text", cause: 1 });
});

await check("an engine in memory: schedule, hold, release, failNext, setSpace, crash", async () => {
  const flushes: string[] = [];
  const schedule = (flush: Flush) => {
    flushes.push(`${flush.lane} ${flush.operation} ${flush.items} ${flush.bytes > 0}`);
    queueMicrotask(() => flush.complete());
  };
  const options: MemoryEngineOptions = {
    tables: ["a"],
    disk: new MemoryDisk(),
    sid: 2,
    clusterId: "00000000000000cd",
    nonce: 5,
    schedule,
  };
  const engine: MemoryEngine = openMemoryEngine(options);
  const founders: readonly FounderDisk[] = [{ sid: 2, nonce: 5 }];
  await engine.log.append([appended], 0);
  await engine.writeMeta({ ...engine.meta, founders });
  equal(flushes, ["log append 1 true", "meta meta 1 true"]);
  has(engine.meta, { sid: 2, clusterId: "00000000000000cd", nonce: 5, founders });
  const spaces: string[] = [];
  engine.onSpace = (space) => spaces.push(space);
  engine.setSpace("low");
  equal([engine.space, spaces], ["low", ["low"]]);
  engine.setSpace("ok");
  engine.hold();
  void engine.state.commit([{ table: 0, key: Buffer.from("k"), value: Buffer.from("v") }], appended).catch(() => {});
  await new Promise(setImmediate);
  equal(engine.pending.state?.operation, "commit");
  const survivors: Survivors = { log: 0, torn: false, state: true, meta: false, install: false };
  const next = engine.crash(survivors);
  equal(
    [`${next.state.get(0, Buffer.from("k"))}`, next.log.last.index, next.recovery.created, next.disk === engine.disk],
    ["v", 1, false, true],
  );
  next.failNext("meta");
  let failed: StorageError | undefined;
  next.onFailure = (error) => {
    failed = error;
  };
  has(await failure(() => next.writeMeta(next.meta)), { code: "FAILED" });
  equal(failed?.code, "FAILED");
  next.release();
});

await check("an engine on disk: options, recovery, an installation, the lock", async () => {
  const folder = join(mkdtempSync(join(tmpdir(), "compat-storage-")), "data");
  const said: string[] = [];
  const options: LmdbEngineOptions = {
    folder,
    tables: ["nodes", "children"],
    sid: 1,
    clusterId: "00000000000000ab",
    segmentBytes: 1 << 20,
    lowBytes: 1 << 20,
    spaceIntervalMs: 1000,
    files: realFiles,
    logger: { info: (_fields, message) => said.push(message), warn: () => {} },
  };
  try {
    const engine = await openLmdbEngine(options);
    has(engine.recovery, { created: true, replayEntries: 0, tornBytes: 0, tornAt: undefined });
    has(await failure(() => openLmdbEngine(options)), { name: "StorageError", code: "LOCKED" });
    await engine.log.append([appended], 0);
    const installation = await engine.install({ ...appended, index: 5 });
    await installation.put([{ table: 1, key: Buffer.from("a"), value: Buffer.from("b") }]);
    await installation.finish();
    equal([engine.state.applied.index, engine.log.last.index, engine.log.firstIndex], [5, 5, 6]);
    await engine.close();
    await using again = await openLmdbEngine({ folder, tables: ["nodes", "children"] });
    equal(
      [`${again.state.get(1, Buffer.from("a"))}`, again.state.applied.index, again.meta.clusterId],
      ["b", 5, "00000000000000ab"],
    );
    ok(
      again.sizes().stateBytes > 0 && again.sizes().logBytes > 0 && said.length > 0,
      "sizes, and lines for the logger",
    );
  } finally {
    rmSync(join(folder, ".."), { recursive: true });
  }
});
done();
