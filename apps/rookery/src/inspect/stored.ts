/** Finds out what a path holds: data of Rookery's or of ZooKeeper's, in a directory or in one file of it. */
import { closeSync, createReadStream, existsSync, openSync, readdirSync, readSync, statSync } from "node:fs";
import { basename, join } from "node:path";
import { BackupDirectory, type Contents } from "@rookery/backup";
import {
  contentsOfBackup,
  contentsOfState,
  countersIn,
  type DescribedTransaction,
  describeEntry,
  describeZooKeeper,
  entriesOfDirectory,
  readBlocks,
  readLog,
  Scratch,
  Share,
  type SpooledTree,
  spoolSnapshot,
  spoolZooKeeper,
} from "@rookery/backup/internal";
import { DEFAULT_ENGINE } from "@rookery/config/internal";
import type { LogEntry } from "@rookery/storage";
import { readStoredLog } from "@rookery/storage-lmdb/internal";
import { IS_BACKUP, isBucket, isDirectoryName, type Keys, partAt, storeAt } from "../backup/location.ts";
import { engineNameIn } from "../engine.ts";
import type { Progress } from "../stored-data/progress.ts";
import { Refusal } from "../stored-data/refusal.ts";
import { readStopped } from "../stored-data/source.ts";

type Kind = "data" | "backup" | "backups" | "zookeeper" | "zookeeper snapshot" | "zookeeper log";

async function kindOf(path: string): Promise<Kind> {
  if (isBucket(path)) return (await isDirectoryName(path)) ? "backups" : "backup";
  const found = statSync(path, { throwIfNoEntry: false });
  if (found === undefined) throw new Refusal(`${path} does not exist.`);
  if (!found.isDirectory()) {
    const begins = magicOf(path);
    // A compressed file is known by its name alone.
    if (begins === "ZKSN" || /^snapshot\.[0-9a-f]+\.(gz|snappy)$/.test(basename(path))) return "zookeeper snapshot";
    return begins === "ZKLG" ? "zookeeper log" : "backup";
  }
  if (engineNameIn(path) !== undefined) return "data";
  if (existsSync(join(path, "version-2")) || basename(path) === "version-2") return "zookeeper";
  if (readdirSync(path).some((name) => IS_BACKUP.test(name))) return "backups";
  throw new Refusal(`${path} is neither a Rookery nor a ZooKeeper data directory, and has no backups.`);
}

/** The first four bytes, by which ZooKeeper's files are known. */
function magicOf(path: string): string {
  const file = openSync(path, "r");
  try {
    const bytes = Buffer.alloc(4);
    return bytes.toString("latin1", 0, readSync(file, bytes));
  } finally {
    closeSync(file);
  }
}

export interface Reading {
  readonly keys: Keys | undefined;
  readonly begin: Progress["begin"];
  /** Whether the progress goes on while the znodes are yielded. */
  readonly showsZnodes: boolean;
}

/** Gives the state at `path` to `use`, and closes it. */
export async function withContents<T>(
  path: string,
  use: (contents: Contents) => Promise<T>,
  { keys, begin, showsZnodes }: Reading = { keys: {}, begin: () => () => {}, showsZnodes: false },
): Promise<T> {
  using scratch = new Scratch();
  const shown = ({ sessions, znodes }: Contents, total: number): Contents => ({
    sessions,
    async *znodes() {
      const add = begin("reading the znodes");
      let done = 0;
      for await (const znode of znodes()) {
        add(znode.path.length + (znode.data?.length ?? 0), ++done / total);
        yield znode;
      }
    },
  });
  const useAll = (contents: Contents, { nodeCount }: { readonly nodeCount: number }) =>
    use(showsZnodes ? shown(contents, nodeCount) : contents);
  const useTree = (tree: SpooledTree) => useAll(tree.contents(), tree.totals);
  switch (await kindOf(path)) {
    case "data": {
      const engine = await readStopped(path);
      const snapshot = engine.state.snapshot();
      try {
        return await useAll(contentsOfState(snapshot), countersIn(snapshot));
      } finally {
        snapshot.close();
        await engine.close();
      }
    }
    case "backup": {
      const contents = await contentsOfBackup(scratch, partAt(path, keys), begin("reading the sessions and ACLs"));
      return await useAll(contents, contents.totals);
    }
    case "backups":
      throw new Refusal(`${path} is a backup directory: name one of its full backups.`);
    case "zookeeper":
      return await useTree((await spoolZooKeeper(scratch, { dataDir: path }, { steps: begin })).tree);
    case "zookeeper snapshot":
      return await useTree(await spoolSnapshot(scratch, path, begin));
    case "zookeeper log":
      throw new Refusal(`${path} is a log: rookery log ${path}`);
  }
}

/** The transactions at `path`, oldest first. @param note - Receives the gaps of a backup directory. */
export async function* transactionsAt(
  path: string,
  keys: Keys = {},
  note: (text: string) => void = () => {},
  begin: Progress["begin"] = () => () => {},
): AsyncGenerator<DescribedTransaction, void> {
  switch (await kindOf(path)) {
    case "data": {
      const add = begin(`reading ${path}`, logBytesIn(path));
      for await (const entry of entriesIn(path)) {
        add(entry.payload.length);
        yield describeEntry(entry);
      }
      return;
    }
    case "backup": {
      const add = begin(`reading ${path}`);
      const share = new Share();
      for await (const block of readBlocks(partAt(path, keys).open(), path)) {
        if (block.type === "rows")
          throw new Refusal(`${path} is a full backup, which holds a state: rookery state ${path}`);
        share.take(block);
        for (const entry of block.type === "entries" ? block.entries : []) {
          add(entry.payload.length, share.value);
          yield describeEntry(entry);
        }
      }
      return;
    }
    case "backups": {
      const directory = new BackupDirectory(await storeAt(path, keys));
      for await (const entry of entriesOfDirectory(directory, note, begin(`reading ${path}`)))
        yield describeEntry(entry);
      return;
    }
    case "zookeeper log": {
      const add = begin(`reading ${path}`, statSync(path).size);
      const file = createReadStream(path);
      let counted = 0;
      for await (const transaction of readLog(file, path)) {
        add(file.bytesRead - counted);
        counted = file.bytesRead;
        yield describeZooKeeper(transaction);
      }
      return;
    }
    case "zookeeper":
      throw new Refusal(`Name one of the files log.* in ${path}.`);
    case "zookeeper snapshot":
      throw new Refusal(`${path} is a snapshot: rookery state ${path}`);
  }
}

/** An upper bound, since the files have unused space. 0 for another engine. */
function logBytesIn(directory: string): number {
  const log = join(directory, "log");
  const names = engineNameIn(directory) === DEFAULT_ENGINE && existsSync(log) ? readdirSync(log) : [];
  return names.reduce((sum, name) => sum + (statSync(join(log, name), { throwIfNoEntry: false })?.size ?? 0), 0);
}

/**
 * The log in a data directory. The default engine's log is read directly, also if the engine would refuse to open it.
 */
async function* entriesIn(directory: string): AsyncGenerator<LogEntry, void> {
  if (engineNameIn(directory) === DEFAULT_ENGINE) return yield* readStoredLog(directory);
  const engine = await readStopped(directory);
  try {
    const { log } = engine;
    for (let next = log.firstIndex; next <= log.last.index;) {
      const entries = await log.read(next, { entriesMax: 1024, bytesMax: 4 << 20 });
      yield* entries;
      next += entries.length;
    }
  } finally {
    await engine.close();
  }
}
