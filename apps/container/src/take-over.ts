/**
 * Imports a volume with ZooKeeper's data, whose files are only read. A server refuses the directory until it contains
 * `log`. So `log` is moved in last, and an interrupted import starts over. `rookery serve` handles the volume of a
 * running ensemble.
 */
import {
  closeSync,
  existsSync,
  fsyncSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { Refusal } from "./container.ts";

export interface Volume {
  readonly dataDir: string;
  /** The server's setting. */
  readonly dataLogDir: string | undefined;
  /** The directories in which ZooKeeper may have had its log. */
  readonly logDirs: readonly string[];
  readonly myid: string;
  /** The server whose data is imported. Undefined for an ensemble without ZOO_IMPORT_FROM. */
  readonly source: string | undefined;
  /** Whether `takeover.credentials` is set. Without it, a changed image begins no takeover of an ensemble. */
  readonly hasCredentials: boolean;
}

/**
 * The file that lists ZooKeeper's logs at the time of the import. ZooKeeper begins a new log with its first write after
 * a start.
 */
const IMPORT_RECORD = "taken-over";
const DRAFT = "taking-over";
/**
 * `rookery serve` writes these two: the stage of its takeover, and a log that keeps ZooKeeper from ever starting again.
 */
const STAGE = "takeover/stage.json";
const FENCE = "log.7fffffffffffffff";

/** @param rookery - Runs the binary with these arguments, and throws if it fails. */
export function takeOver(volume: Volume, rookery: (args: readonly string[]) => void): void {
  const { dataDir, logDirs, myid, source } = volume;
  const at = (...names: string[]) => join(dataDir, ...names);
  if (!existsSync(at("version-2"))) return;
  if (existsSync(at(STAGE))) {
    if (!wasRolledBack(volume)) return;
    rookery(["takeover", "finish", "--here"]);
  }
  const logDir = [...logDirs, dataDir].find((directory) => logsIn(directory).length > 0);
  const logs = logDir === undefined ? [] : logsIn(logDir);
  if (logs.includes(FENCE)) return;
  const names = readdirSync(dataDir);
  if (names.includes("log") && !["meta", "state", IMPORT_RECORD].some((name) => names.includes(name))) {
    throw new Refusal(
      `${at("log")} predates Rookery, which needs that name. Rename the directory. If it is the dataLogDir, also change that setting`,
    );
  }
  // The log directory has a temporary name while a server moves it to another disk.
  if (names.includes("log") || (names.includes("meta") && !names.includes(DRAFT))) {
    rmSync(at(DRAFT), { recursive: true, force: true });
    if (!names.includes(IMPORT_RECORD)) {
      // An empty file, as a power cut could leave one, would report that ZooKeeper has written here since.
      writeFileSync(at(`${IMPORT_RECORD}.tmp`), logs.join("\n"), { flush: true });
      renameSync(at(`${IMPORT_RECORD}.tmp`), at(IMPORT_RECORD));
      sync(dataDir);
    }
    const known = readFileSync(at(IMPORT_RECORD), "utf8").split("\n");
    if (logs.every((name) => known.includes(name))) return;
    throw new Refusal(
      `ZooKeeper has written to ${dataDir} since Rookery took it over. For Rookery's tree, remove ${at(IMPORT_RECORD)}. For ZooKeeper's, remove log, state* and meta there, and log in dataLogDir`,
    );
  }
  if (source === undefined) {
    checkRollingTakeover(volume, logDir);
    return;
  }
  rmSync(at(DRAFT), { recursive: true, force: true });
  if (source === myid) {
    // Importing snapshots without the log would silently lose the latest writes.
    if (logDir === undefined) {
      throw new Refusal(
        `${dataDir} holds ZooKeeper's snapshots, and its log is in none of ${[...logDirs, dataDir].join(", ")}. Mount the volume with the log. To start with an empty tree, remove ${at("version-2")}`,
      );
    }
    rookery(["import", dataDir, "--log-dir", logDir, "--data-dir", at(DRAFT), "--myid", myid]);
  } else {
    mkdirSync(at(DRAFT, "log"), { recursive: true });
    writeFileSync(at(DRAFT, "initialize"), "", { flush: true });
  }
  writeFileSync(at(DRAFT, IMPORT_RECORD), logs.join("\n"), { flush: true });
  for (const name of readdirSync(at(DRAFT)).filter((each) => each !== "log" && each !== "myid")) {
    rmSync(at(name), { recursive: true, force: true });
    renameSync(at(DRAFT, name), at(name));
  }
  sync(dataDir);
  renameSync(at(DRAFT, "log"), at("log"));
  sync(dataDir);
  rmSync(at(DRAFT), { recursive: true });
}

/**
 * Whether the takeover recorded on the volume was rolled back, and ZooKeeper has run since. ZooKeeper's image cannot
 * clear that record.
 */
function wasRolledBack({ dataDir, source }: Volume): boolean {
  const path = join(dataDir, STAGE);
  const { stage } = JSON.parse(readFileSync(path, "utf8")) as { readonly stage: string };
  if (!["reading", "following", "returned"].includes(stage)) return false;
  if (source !== undefined && stage !== "returned") return true;
  // ZooKeeper writes this file whenever it finds a leader. Before that, the container was merely restarted, and must
  // not begin a new takeover.
  const epoch = statSync(join(dataDir, "version-2/currentEpoch"), { throwIfNoEntry: false });
  return epoch !== undefined && epoch.mtimeMs > statSync(path).mtimeMs;
}

function checkRollingTakeover(
  { dataDir, dataLogDir = dataDir, hasCredentials }: Volume,
  logDir: string | undefined,
): void {
  if (!hasCredentials) {
    throw new Refusal(
      `${dataDir} holds the data of a ZooKeeper ensemble. To take it over one server after the other, set ROOKERY_TAKEOVER_CREDENTIALS=rookery:PASSWORD. ` +
        "Or stop all its servers, and give all new ones ZOO_IMPORT_FROM=N, where N is the server that led last",
    );
  }
  // ZooKeeper makes the directory at its start, and a log only with the first write.
  const isUnwritten = logDir === undefined && dataLogDir !== dataDir && existsSync(join(dataLogDir, "version-2"));
  // Stop now: the next server would lack its log too, and ZooKeeper would then have lost its quorum.
  if (logDir !== dataLogDir && !isUnwritten) {
    throw new Refusal(
      `${dataDir} holds the data of a ZooKeeper ensemble, and its log is not in ${dataLogDir}. A takeover needs the log on a volume that outlives the container, with the dataLogDir that ZooKeeper had`,
    );
  }
}

function logsIn(directory: string): readonly string[] {
  const own = join(directory, "version-2");
  return existsSync(own) ? readdirSync(own).filter((name) => name.startsWith("log.")) : [];
}

function sync(directory: string): void {
  // Windows, where only the tests run this, cannot flush a directory.
  if (process.platform === "win32") return;
  const descriptor = openSync(directory, "r");
  try {
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}
