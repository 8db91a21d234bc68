/** The source of a copy: a running server, the data directory of a stopped one, or ZooKeeper's files. */
import { basename, dirname } from "node:path";
import { Readable } from "node:stream";
import { takeFull, takeIncremental } from "@rookery/backup";
import { replay, type Scratch, type Steps, spoolZooKeeper, type ZooKeeperRange } from "@rookery/backup/internal";
import { STATE_TABLES } from "@rookery/server";
import { othersIn } from "@rookery/server/internal";
import type { LogPosition, ReadOptions, StorageEngine } from "@rookery/storage";
import { askForBackup, isServed } from "../control/control.ts";
import { engineNameIn, readEngine } from "../engine.ts";
import { type Accepted, accept, type Loss } from "./losses.ts";
import { lostLogText, mayLackWrites, unmountedLogText } from "./lost-log.ts";
import { Refusal } from "./refusal.ts";
import { stageIn, writesOfRookery, writesOfZooKeeper } from "./takeover-sides.ts";

export interface Source {
  readonly bytes: Readable;
  /** Whether a running server gives the backup. */
  readonly online: boolean;
  /**
   * Set if files of a stopped server's log are missing, and the state has all their writes, or if the data is a
   * takeover's copy of ZooKeeper.
   */
  readonly note?: string | undefined;
  /** Set if writes may be lost with such files, or if a running server has or may have newer ones. */
  readonly problem?: string | undefined;
  close(): Promise<void>;
}

export interface SourceServer {
  /** The data directory. */
  readonly directory: string;
  /** The server's configuration file, with which its peers are asked if it is stopped. */
  readonly config?: string | undefined;
}

/** @param after - Where an earlier backup ends. The source then gives only what came since. */
export async function openSource(
  { directory, config }: SourceServer,
  after: LogPosition | undefined,
  signal?: AbortSignal,
): Promise<Source> {
  const bytes = await askForBackup(directory, after, undefined, signal);
  if (bytes !== undefined) return { bytes, online: true, close: async () => void bytes.destroy() };
  const [outdated] = await writesOfZooKeeper(directory);
  const engine = await readStopped(directory, { mayLackLog: true });
  const objection = await unmountedLogText(directory, engine);
  if (objection !== undefined) {
    await engine.close();
    throw new Refusal(`${objection} Nothing was changed.`);
  }
  const isAlone = await isOnlyVoterIn(engine);
  const now = Date.now();
  const isCurrent = outdated === undefined && !mayLackWrites(engine) && isAlone;
  const chunks =
    after === undefined ? takeFull(engine, now, true, isCurrent) : takeIncremental(engine, after, now, isCurrent);
  const lost = lostLogText(directory, engine);
  // The copy of a takeover that follows ZooKeeper is expected to lag, as a stopped member does.
  const isFollowing = (await stageIn(directory)) === "following";
  const newer = isFollowing ? undefined : (outdated?.text ?? (isAlone ? undefined : await newerText(engine, config)));
  const missing = mayLackWrites(engine) ? lost : newer;
  return {
    bytes: Readable.from(chunks, { objectMode: false }),
    online: false,
    ...(missing === undefined
      ? { note: outdated?.text ?? lost }
      : { problem: `${missing} The backup was written without those writes.` }),
    close: () => engine.close(),
  };
}

/** Names the running servers that have newer writes than this stopped one, or cannot be asked, if there are any. */
async function newerText(engine: StorageEngine, config: string | undefined): Promise<string | undefined> {
  const { askOthers, newerWrites } = await import("./other-servers.ts");
  const losses = newerWrites(await askOthers(engine, config), "Back up that server instead.");
  // mutation: stopped-backup-asks-others
  if (losses.length === 0) return undefined;
  return losses.map(({ text }) => text).join("\n");
}

/**
 * Opens the data directory of a stopped server for reading. Nothing is written there: what the log holds beyond the
 * state is applied in memory. In an ensemble, that is only what is known here to be committed.
 */
export async function readStopped(
  directory: string,
  how: Pick<ReadOptions, "mayLackLog" | "mustBeIntact"> = {},
): Promise<StorageEngine> {
  const owner = engineNameIn(directory);
  if (owner === undefined) {
    throw new Refusal(`${directory} is not a server's data directory. Specify one with --data-dir or --config.`);
  }
  const inUse = (why = "") =>
    new Refusal(
      `${directory} is in use: the server is still starting, has no control socket (see CONTROL_SOCKET_FAILED in its log), or this command requires a stopped server.${why}`,
    );
  // Not every engine detects by itself that a server has the directory open.
  if (await isServed(directory)) throw inUse();
  const engine = await readEngine(owner, { ...how, folder: directory, tables: STATE_TABLES }).catch((error) => {
    throw (error as { readonly code?: string }).code === "LOCKED" ? inUse(` (${error.message})`) : error;
  });
  try {
    await replay(engine, await committedIn(engine), true);
    return engine;
  } catch (error) {
    await engine.close();
    throw error;
  }
}

/** Reads ZooKeeper's files for a copy. @throws {@link Refusal} if acknowledged writes may be missing from them. */
export async function readAllOfZooKeeper(
  scratch: Scratch,
  range: ZooKeeperRange,
  accepted: Accepted | undefined,
  steps: Steps,
): ReturnType<typeof spoolZooKeeper> {
  const losses: Loss[] = [];
  let newer: readonly string[] = [];
  if (range.until === undefined) {
    const { serversOn } = await import("@rookery/takeover/internal");
    const dataDir = basename(range.dataDir) === "version-2" ? dirname(range.dataDir) : range.dataDir;
    const text = (pid: number) =>
      `ZooKeeper is running on ${dataDir} (pid ${pid}), and may acknowledge more writes. Stop it first.`;
    const running = (await serversOn(dataDir)).map(
      (pid): Loss => ({ text: text(pid), acceptedBy: "withoutNewerWrites" }),
    );
    newer = accept([...running, ...(await writesOfRookery(dataDir))], accepted);
  }
  const data = await spoolZooKeeper(scratch, range, { steps });
  if (data.missingLog !== undefined) losses.push({ text: data.missingLog, acceptedBy: "withoutLog" });
  if (data.isDigestRight === false) {
    const text = `The tree in ${range.dataDir} does not match the digest that ZooKeeper recorded, so writes are missing or corrupt. Use the data of another server.`;
    losses.push({ text, acceptedBy: "withoutDigest" });
  }
  accept(losses, accepted);
  return { ...data, warnings: [...newer, ...data.warnings] };
}

/** Whether this server is the only voter, so that no other can have acknowledged a write. */
export async function isOnlyVoterIn(engine: StorageEngine): Promise<boolean> {
  return (await othersIn(engine)).length === 0;
}

async function committedIn(engine: StorageEngine): Promise<number> {
  const { log, state, recovery } = engine;
  return (await isOnlyVoterIn(engine))
    ? log.last.index
    : Math.max(state.applied.index, Math.min(recovery.commitHint, log.last.index));
}
