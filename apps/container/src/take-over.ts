/**
 * Takes over a volume on which ZooKeeper has its data. ZooKeeper's files are only read. A server refuses the folder until `log` is in it,
 * so that name comes last, and a start that was cut off begins anew.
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
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { Refusal } from "./container.ts";

export interface Volume {
  readonly dataDir: string;
  /** The folders in which ZooKeeper may have had its log. */
  readonly logDirs: readonly string[];
  readonly myid: string;
  /** The server whose data counts. Undefined if nobody has said which of an ensemble that is. */
  readonly source: string | undefined;
}

/** Has the names of ZooKeeper's logs at the time of the import. ZooKeeper begins a new log with its first write after a start. */
const TAKEN = "taken-over";
const DRAFT = "taking-over";

/** @param rookery - Runs the binary with these words, and throws if it fails. */
export function takeOver(
  { dataDir, logDirs, myid, source }: Volume,
  rookery: (words: readonly string[]) => void,
): void {
  const at = (...names: string[]) => join(dataDir, ...names);
  if (!existsSync(at("version-2"))) return;
  const logDir = [...logDirs, dataDir].find((folder) => logsIn(folder).length > 0);
  const logs = logDir === undefined ? [] : logsIn(logDir);
  const names = readdirSync(dataDir);
  if (names.includes("log") && !["meta", "state", TAKEN].some((name) => names.includes(name))) {
    throw new Refusal(
      `${at("log")} is from ZooKeeper's time, and Rookery needs that name. Rename the folder. If it is the dataLogDir, change that setting, too`,
    );
  }
  // While a server moves its log to another disk, the log has another name for a moment.
  if (names.includes("log") || (names.includes("meta") && !names.includes(DRAFT))) {
    rmSync(at(DRAFT), { recursive: true, force: true });
    if (!names.includes(TAKEN)) writeFileSync(at(TAKEN), logs.join("\n"), { flush: true });
    const known = readFileSync(at(TAKEN), "utf8").split("\n");
    if (logs.every((name) => known.includes(name))) return;
    throw new Refusal(
      `ZooKeeper has written to ${dataDir} since Rookery took it over. For Rookery's tree, remove ${at(TAKEN)}. For ZooKeeper's, remove log, state* and meta there, and log in dataLogDir`,
    );
  }
  if (source === undefined) {
    throw new Refusal(
      `${dataDir} holds the data of a ZooKeeper ensemble. Stop all its servers, and give all new ones ZOO_IMPORT_FROM=N, where N is the server that led last`,
    );
  }
  rmSync(at(DRAFT), { recursive: true, force: true });
  if (source === myid) {
    // Snapshots alone would give an old tree, and nobody would be told.
    if (logDir === undefined) {
      throw new Refusal(
        `${dataDir} holds ZooKeeper's snapshots, and its log is in none of ${[...logDirs, dataDir].join(", ")}. Mount the volume with the log. To begin with an empty tree, remove ${at("version-2")}`,
      );
    }
    rookery(["import", dataDir, "--log-dir", logDir, "--data-dir", at(DRAFT), "--myid", myid]);
  } else {
    mkdirSync(at(DRAFT, "log"), { recursive: true });
    writeFileSync(at(DRAFT, "initialize"), "");
  }
  writeFileSync(at(DRAFT, TAKEN), logs.join("\n"), { flush: true });
  for (const name of readdirSync(at(DRAFT)).filter((each) => each !== "log" && each !== "myid")) {
    rmSync(at(name), { recursive: true, force: true });
    renameSync(at(DRAFT, name), at(name));
  }
  sync(dataDir);
  renameSync(at(DRAFT, "log"), at("log"));
  sync(dataDir);
  rmSync(at(DRAFT), { recursive: true });
}

function logsIn(folder: string): readonly string[] {
  const own = join(folder, "version-2");
  return existsSync(own) ? readdirSync(own).filter((name) => name.startsWith("log.")) : [];
}

function sync(folder: string): void {
  const descriptor = openSync(folder, "r");
  try {
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}
