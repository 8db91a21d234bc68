/**
 * Fails each write, flush, rename, removal and LMDB commit of a piece of work in turn. `IO_FAULT_SEEDS=20 SEED=7` tries
 * more errors and partial effects at each of them.
 */
import { cpSync, readdirSync, realpathSync, rmSync } from "node:fs";
import { basename, join, relative, sep } from "node:path";
import { type Stream, stream } from "@rookery/stage/chance";
import { GENESIS, type LogEntry, type StateChange, type StorageEngine, StorageError } from "@rookery/storage";
import { entriesAfter } from "@rookery/storage/conformance";
import { testDirectory } from "@rookery/testkit/vitest";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { type Call, type Fault, IoFaults } from "../test/io-faults.ts";
import { differences, keyOf } from "../test/small-disk.ts";
import { openLmdbEngine, readLmdbEngine } from "./index.ts";
import { missingOf } from "./log/recovery.ts";
import { segmentNumberOf } from "./log/segment-names.ts";
import type { LmdbMedium } from "./medium.ts";

const faults = new IoFaults();
vi.mock("lmdb", async (original) => {
  const lmdb = await original<typeof import("lmdb")>();
  const open = (options: import("lmdb").RootDatabaseOptionsWithPath) => {
    // LMDB must not enlarge its mapping while its descriptors are broken.
    const root = lmdb.open({ ...options, mapSize: 2 ** 26 });
    if (!options.readOnly) faults.intercept(root, realpathSync(join(options.path as string, "data.mdb")));
    return root;
  };
  return { ...lmdb, open };
});

const FIRST_SEED = Number(process.env.SEED ?? 1);
const SEEDS = Array.from({ length: Number(process.env.IO_FAULT_SEEDS ?? 1) }, (_, at) => FIRST_SEED + at);
const KEYS = 120;
/** How many entries the directory has before the work begins. */
const PREPARED = 12;
const RUN_LIMITS = { runsMax: 2, inPlaceLeaves: 0, stepLeaves: 8 };
const SNAPSHOT = { index: 100, epoch: 9, counter: 9, chain: 9 };

/** Entry `index` overwrites a quarter of the rows. */
function changesOf(index: number): StateChange[] {
  return Array.from({ length: KEYS / 4 }, (_, at) => ({
    table: 0,
    // With such keys, few rows share a leaf.
    key: Buffer.from(keyOf(4 * at + (index % 4)).padEnd(900)),
    value: Buffer.alloc(3000, `${index} `),
  }));
}

function rowsAt(index: number): Map<string, Buffer> {
  const changes = [3, 2, 1, 0].filter((back) => index > back).flatMap((back) => changesOf(index - back));
  return new Map(changes.map(({ key, value }) => [String(key), value as Buffer]));
}

const payloadOf = (index: number) => Buffer.alloc(5000, `entry ${index} `);

/** An engine, and what it has acknowledged. */
class Subject {
  engine: StorageEngine | undefined;
  failure: Error | undefined;
  logged = PREPARED;
  committed = PREPARED;
  /** True from the point at which an installation can no longer be given up. */
  isReplacing = false;
  /** Entries up to here were in a segment that the work has deleted. Only the state has them. */
  lostIndex = 0;

  constructor(readonly directory: string) {}

  async open(): Promise<StorageEngine> {
    const sizes = { segmentBytes: 16_384, lowBytes: 256 * 1024, spaceIntervalMs: 0, runLimits: RUN_LIMITS };
    this.engine = await openLmdbEngine({ directory: this.directory, tables: ["t"], files: faults.files, ...sizes });
    this.engine.onFailure = (error) => {
      this.failure = error;
    };
    return this.engine;
  }

  async append(): Promise<void> {
    const { log } = this.engine as StorageEngine;
    const index = log.last.index + 1;
    await log.append(
      entriesAfter(log.last, 1, () => payloadOf(index)),
      0,
    );
    this.logged = index;
  }

  async write(): Promise<void> {
    const { log, state } = this.engine as StorageEngine;
    await this.append();
    await state.commit(changesOf(log.last.index), log.last);
    this.committed = this.logged;
  }

  async close(): Promise<void> {
    await this.engine?.close();
    this.engine = undefined;
  }
}

interface Work {
  /** Begins with an open engine, unless it has `prepare`. */
  run(subject: Subject, engine: StorageEngine): Promise<unknown>;
  /** Changes the copy of the prepared directory. */
  prepare?(subject: Subject): Promise<void>;
  /** Whether this fault may end the engine, or its start. */
  isFatal(fault: Fault, subject: Subject): boolean;
  /** The kinds of calls that must have been failed. */
  readonly calls: readonly string[];
}

/** The writes that acknowledgements rest on. Runs, the files of a copy, and all removals are none of them. */
function isEssential({ call, path }: Fault, subject: Subject): boolean {
  const [top] = relative(subject.directory, path).split(sep);
  return (
    call !== "remove" &&
    (top === "log" || top === "meta" || (call === "commit" && path === mediumOf(subject).statePath))
  );
}

const WORK: Record<string, Work> = {
  "commits to runs, their sweep, and the reuse of segments": {
    async run(subject, { log }) {
      await log.trim(PREPARED);
      for (let count = 0; count < 4; count++) {
        await subject.write();
        await mediumOf(subject).state.sweep();
      }
    },
    isFatal: isEssential,
    calls: ["commit", "create", "flush", "remove", "rename", "write"],
  },
  "a compaction beside commits": {
    async run(subject, engine) {
      const compacting = engine.compact?.();
      await subject.write().finally(() => compacting);
    },
    isFatal: isEssential,
    calls: ["commit", "flush", "mkdir", "remove", "write"],
  },
  "a snapshot transfer": {
    async run(subject, engine) {
      const installation = await engine.install(SNAPSHOT);
      const rows = [...rowsAt(SNAPSHOT.index)]
        .sort()
        .map(([key, value]) => ({ table: 0, key: Buffer.from(key), value }));
      const puts = await Promise.allSettled([0, 40, 80].map((at) => installation.put(rows.slice(at, at + 40))));
      if (puts.some(({ status }) => status === "rejected")) return installation.abort();
      subject.isReplacing = true;
      await installation.finish();
      subject.logged = SNAPSHOT.index;
      subject.committed = SNAPSHOT.index;
    },
    isFatal: ({ call }, { isReplacing }) => isReplacing && call !== "remove",
    calls: ["commit", "flush", "mkdir", "remove", "rename", "write"],
  },
  "a slow backup, which moves to a copy": {
    async run(subject, engine) {
      const snapshot = engine.state.snapshot({ onExpired: () => {} });
      try {
        for (let count = 0; count < 8; count++) await subject.write();
      } finally {
        // The copy needs a few more iterations of the event loop, and is removed when the snapshot is closed.
        while (mediumOf(subject).readers.isCopying) await new Promise(setImmediate);
        expect(differences(snapshot, rowsAt(PREPARED))).toEqual([]);
        snapshot.close();
      }
    },
    isFatal: isEssential,
    calls: ["commit", "flush", "mkdir", "remove", "rename", "write"],
  },
  "a trim": {
    async run(_, { log }) {
      await log.trim(PREPARED / 2);
      await log.trim(PREPARED);
    },
    isFatal: () => false,
    calls: ["flush", "remove"],
  },
  "the repair of a vanished segment": {
    async run(subject) {
      const { log } = mediumOf(subject);
      await log.prepare();
      const directory = join(subject.directory, "log");
      rmSync(
        join(
          directory,
          readdirSync(directory)
            .filter((name) => segmentNumberOf(name) !== undefined)
            .sort()
            .at(-2) as string,
        ),
      );
      subject.lostIndex = PREPARED;
      await log.checkFiles();
    },
    isFatal: isEssential,
    calls: ["create", "flush", "remove", "rename", "write"],
  },
  "the compaction of a state whose data file was deleted": {
    async run(subject, engine) {
      await loseState(subject, mediumOf(subject).statePath);
      // A fault that does not end the engine leaves the second attempt alone.
      if ((await engine.compact?.()) !== undefined && subject.failure === undefined) await engine.compact?.();
      await regainState(subject);
    },
    isFatal: isEssential,
    calls: ["commit", "flush", "mkdir", "remove", "write"],
  },
  "the sweep of a deleted run": {
    async run(subject) {
      const { state } = mediumOf(subject);
      await loseState(subject, state.runSet.list.at(-1)?.path as string);
      await state.sweep();
      await regainState(subject);
    },
    isFatal: isEssential,
    calls: ["commit", "remove"],
  },
  "a recovery": {
    /** A copy of an open directory is what a kill leaves. */
    async prepare(subject) {
      await subject.open();
      await subject.append();
      await subject.append();
      const killed = `${subject.directory}.killed`;
      copy(subject.directory, killed);
      await subject.close();
      copy(killed, subject.directory);
    },
    run: (subject) => subject.open(),
    isFatal: () => true,
    calls: ["create", "flush", "remove", "write"],
  },
};

/** Deletes a file of the state. A start would now have to rebuild the state from the log. */
async function loseState(subject: Subject, path: string): Promise<void> {
  rmSync(path);
  subject.committed = 0;
  await mediumOf(subject).fileWatch?.checkOwnFiles();
  await expect(subject.append()).rejects.toMatchObject({ code: "FULL" });
}

async function regainState(subject: Subject): Promise<void> {
  if (subject.failure !== undefined) return;
  await mediumOf(subject).fileWatch?.checkOwnFiles();
  expect(subject.engine?.space).toBe("ok");
  subject.committed = PREPARED;
}

function mediumOf({ engine }: Subject): LmdbMedium {
  return (engine as unknown as { readonly medium: LmdbMedium }).medium;
}

function copy(from: string, to: string): void {
  rmSync(to, { recursive: true, force: true });
  cpSync(from, to, { recursive: true, filter: (path) => basename(path) !== "lock" });
}

/** Opens the directory again, without faults. It must have everything that was acknowledged, and take more. */
async function verify(subject: Subject): Promise<void> {
  const engine = await subject.open().catch((error: Error) => {
    // An engine that ended before it had left a lost segment is refused. Its state must still be there for a backup.
    if (subject.lostIndex === 0 || subject.failure === undefined || !missingOf(error)) throw error;
    return readLmdbEngine({ folder: subject.directory, tables: ["t"], mayLackLog: true });
  });
  const { log, state } = engine;
  expect(log.last.index).toBeGreaterThanOrEqual(subject.logged);
  expect(state.applied.index).toBeGreaterThanOrEqual(subject.committed);
  expect(differences(state, rowsAt(state.applied.index))).toEqual([]);
  expect(log.firstIndex).toBeLessThanOrEqual(state.applied.index + 1);
  if (engine !== subject.engine) return engine.close();
  for (let index = Math.max(log.firstIndex, subject.lostIndex + 1); index <= log.last.index; index++) {
    const [entry] = await log.read(index, { entriesMax: 1, bytesMax: 1 });
    expect(payloadOf(index).equals((entry as LogEntry).payload)).toBe(true);
  }
  await subject.append();
  await subject.close();
  expect(readdirSync(subject.directory).filter((name) => /^(state|reader)/.test(name))).toHaveLength(1);
}

/** Resolves to the fault, or to undefined if the work did not make that call. */
async function failCall(
  work: Work,
  subject: Subject,
  target: Call | undefined,
  chance: Stream,
): Promise<Fault | undefined> {
  await (work.prepare ?? ((opened: Subject) => opened.open()))(subject);
  faults.arm(target, chance);
  const error = await work.run(subject, subject.engine as StorageEngine).then(
    () => undefined,
    (reason: Error) => reason,
  );
  const { fault } = faults;
  if (error !== undefined && (fault === undefined || !(error instanceof StorageError || "code" in error))) throw error;
  const hasEnded = subject.failure !== undefined || subject.engine === undefined;
  if (hasEnded) expect(fault !== undefined && work.isFatal(fault, subject), "the engine has ended").toBe(true);
  else if (fault !== undefined && !work.isFatal(fault, subject)) await subject.append();
  // Removals in the background end with the engine, and may meet the fault too.
  await subject.close();
  faults.disarm();
  expect(faults.openPaths).toEqual([]);
  await verify(subject);
  return faults.fault;
}

describe.runIf(process.platform === "linux").each(SEEDS)("a fault at every I/O call, seed %i,", (seed) => {
  // kills mutation: draft-awaits-appends
  // kills mutation: staging-fails-alone
  // kills mutation: lost-state-refuses-entries
  // kills mutation: notice-lost-run
  it.each(Object.entries(WORK))(
    "a fault at any I/O call of %s loses nothing, and stops no more than it must",
    { timeout: 600_000 },
    async (name, work) => {
      const unhandled: unknown[] = [];
      const onUnhandled = (reason: unknown) => void unhandled.push(reason);
      process.on("unhandledRejection", onUnhandled);
      // lmdb-js prints each failed commit.
      const printing = vi.spyOn(console, "error").mockImplementation(() => {});
      onTestFinished(() => {
        process.off("unhandledRejection", onUnhandled);
        printing.mockRestore();
      });
      const directory = testDirectory();
      faults.openPaths.length = 0;
      const prepared = new Subject(join(directory, "prepared"));
      expect((await prepared.open()).log.last).toEqual(GENESIS);
      for (let count = 0; count < PREPARED; count++) await prepared.write();
      await prepared.close();
      const failed = new Set<string>();
      // The first run has no fault. Every run adds the calls that no earlier one has made.
      const targets = new Map<string, Call | undefined>([["no call", undefined]]);
      for (const [label, target] of targets) {
        const subject = new Subject(join(directory, "subject"));
        copy(prepared.directory, subject.directory);
        const fault = await failCall(work, subject, target, stream(seed, `${name} ${label}`)).catch(async (cause) => {
          faults.disarm();
          await subject.close();
          throw new Error(`${label}: ${JSON.stringify(faults.fault)}`, { cause });
        });
        expect(unhandled, JSON.stringify(fault)).toEqual([]);
        if (fault !== undefined) failed.add(fault.call);
        for (const made of faults.calls)
          targets.set(`${made.call} ${made.nth} of ${relative(directory, made.path)}`, made);
      }
      expect([...failed]).toEqual(expect.arrayContaining([...work.calls]));
    },
  );
});
