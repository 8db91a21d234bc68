/** The command line of the commands for stored data. The code that does the work is loaded when a command is called. */
import { resolve } from "node:path";
import { parseArgs } from "node:util";
import { DEFAULT_DATA_DIR } from "@rookery/config/internal";
import { type Command, InvalidArgumentError, Option } from "commander";
import { printError, REASONS } from "../errors.ts";
import { FAILED, INTERRUPTED, INVALID_INVOCATION, OK, UNABLE_TO_ACCESS_DATADIR } from "../exit-codes.ts";
import { printLines } from "../inspect/print.ts";
import type { Accepted } from "../stored-data/losses.ts";
import { Refusal } from "../stored-data/refusal.ts";
import { type ServerFlags, settingsToCreate, settingsToRead } from "../stored-data/server-settings.ts";

export function addBackupCommands(program: Command, done: (code: number) => void): void {
  addCopyCommands(program, done);
  addRecover(program, done);
  addInspectionCommands(program, done);
}

/** For a `rookery backup` whose arguments were refused. Its alert must fire as for any other backup that cannot run. */
export async function recordRefusedBackup(words: readonly string[]): Promise<void> {
  const options = { "data-dir": { type: "string", short: "d" }, config: { type: "string", short: "c" } } as const;
  const { values } = parseArgs({ args: [...words], options, strict: false });
  const [dataDir, config] = [values["data-dir"], values.config];
  const server = await settingsToRead({
    ...(typeof dataDir === "string" && { dataDir }),
    ...(typeof config === "string" && { config }),
  });
  if (server !== undefined) await (await import("../backup/backup.ts")).expectBackups(server.directory);
}

function addRecover(program: Command, done: (code: number) => void): void {
  withDataOptions(program.command("recover"))
    .description("rebuild an ensemble that has lost its quorum from the data of this stopped server")
    .addOption(new Option("--dry-run", "show what this server has, and change nothing"))
    .addOption(new Option("--clone", "the data directory is a copy, and the original ensemble goes on"))
    .addOption(new Option("--force", "recover although the other servers still serve; that stops them"))
    .addOption(withoutLogOption())
    .addOption(withoutNewerWritesOption())
    .addHelpText("after", RECOVER_NOTES)
    .action(async (options: ServerFlags & Accepted & { dryRun?: true; clone?: true; force?: true }) => {
      const { recover } = await import("../backup/recover.ts");
      const server = await settingsToRead(options);
      if (server === undefined) return done(INVALID_INVOCATION);
      await run(done, async (signal) => {
        const { dryRun: isDryRun = false, clone: isClone = false, force: isForced, config } = options;
        const warn = (line: string) => void process.stderr.write(`${line}\n`);
        const request = { directory: server.directory, isDryRun, isClone, isForced, config, warn, signal };
        for (const line of await recover({ ...request, accepted: options })) say(line);
      });
    });
}

function addCopyCommands(program: Command, done: (code: number) => void): void {
  withDataOptions(program.command("backup"))
    .description("back up a running or stopped server to a file, a backup directory or a bucket")
    .argument("<target>", "a file, a directory, s3://BUCKET/PREFIX, or - for standard output")
    .addOption(new Option("-i, --incremental", "back up only the changes since the newest backup in the directory"))
    .addOption(
      new Option(
        "--full-every <duration>",
        "with --incremental or a span: take a full backup if the newest is this old, such as 24h",
      ).argParser(duration),
    )
    .addOption(new Option("-z, --compress", "compress with gzip; implied by a file name that ends in .gz"))
    .addOption(
      new Option("--encrypt-to <key>", "encrypt to an age public key (age1…); can be repeated").argParser(
        (key: string, others: string[] = []) => [...others, key],
      ),
    )
    .addOption(
      new Option(
        "-k, --keep <span>",
        "keep every point in time of a span such as 14d, with full and incremental backups as needed; a plain number retains so many full backups",
      ).argParser(retention),
    )
    .addHelpText("after", BACKUP_NOTES)
    .action(async (target: string, options: BackupOptions) => {
      const { backup, expectBackups } = await import("../backup/backup.ts");
      const server = await settingsToRead(options);
      if (server === undefined) return done(INVALID_INVOCATION);
      await expectBackups(server.directory);
      await run(done, async (signal) => {
        const { incremental = false, compress = false, encryptTo = [], fullEvery: fullEveryMs } = options;
        const how = { incremental, compress, keep: undefined, ...options.keep, encryptTo, fullEveryMs };
        const { line, problem, note } = await backup({
          directory: server.directory,
          config: options.config,
          target,
          ...how,
          signal,
        });
        if (line !== "") say(line);
        if (note !== undefined) process.stderr.write(`${note}\n`);
        if (problem !== undefined) throw new Refusal(problem);
      });
    });
  withDataOptions(program.command("restore"))
    .description("restore backups into a new data directory")
    .argument("<backup...>", "a backup directory, or a full backup followed by its incremental backups in order")
    .addOption(new Option("--to-zxid <zxid>", "restore up to this zxid, such as 0x100000abc").argParser(zxid))
    .addOption(
      new Option("--to-time <time>", "restore up to this point in time, such as 2026-01-31T12:00:00Z").argParser(time),
    )
    .addOption(new Option("--ensemble <id>", "the ensemble to restore, if the backup directory has backups of several"))
    .addOption(
      new Option("--replace", "replace the backup's ensemble: its servers stop on any contact").conflicts("clone"),
    )
    .addOption(new Option("--clone", "make a copy, as for a drill or staging: the backup's ensemble goes on"))
    .addOption(
      new Option("--myid <id>", "the server id to write to myid (default: the existing myid)").argParser(serverId),
    )
    .addOption(identityOption())
    .addOption(engineOption())
    .addOption(withoutNewerWritesOption())
    .addHelpText("after", RESTORE_NOTES)
    .action(
      async (
        from: string[],
        options: ServerFlags &
          Accepted & {
            toZxid?: bigint;
            toTime?: number;
            ensemble?: string;
            replace?: true;
            clone?: true;
            identity?: string;
          },
      ) => {
        const { restore } = await import("../backup/restore.ts");
        const server = await settingsToCreate(options);
        if (server === undefined) return done(INVALID_INVOCATION);
        await run(done, async (signal) => {
          const until = { zxid: options.toZxid, timeMs: options.toTime };
          const { ensemble: clusterId, identity } = options;
          const { directory, sid, storageEngine } = server;
          const intent = { isClone: options.clone, replaces: options.replace };
          const request = { directory, from, until, clusterId, sid, signal, storageEngine, keys: { identity }, intent };
          const { line, effect } = await restore({ ...request, config: options.config, accepted: options });
          process.stderr.write(`${effect}\n`);
          say(line);
        });
      },
    );
  withDataOptions(program.command("import"))
    .description("convert the data of a stopped ZooKeeper server into a new data directory")
    .argument("<dataDir>", "ZooKeeper's data directory, which contains version-2, or a single snapshot")
    .addOption(new Option("--log-dir <dir>", "its dataLogDir, if it has one"))
    .addOption(
      new Option("--myid <id>", "the server id to write to myid (default: the existing myid)").argParser(serverId),
    )
    .addOption(new Option("--until <zxid>", "the last transaction to import, such as 0x100000abc").argParser(zxid))
    .addOption(engineOption())
    .addOption(withoutLogOption())
    .addOption(withoutDigestOption())
    .addOption(withoutNewerWritesOption())
    .addHelpText("after", IMPORT_NOTES)
    .action(async (dataDir: string, options: ServerFlags & Accepted & { logDir?: string; until?: bigint }) => {
      const { importData } = await import("../zookeeper-data/import.ts");
      const server = await settingsToCreate(options);
      if (server === undefined) return done(INVALID_INVOCATION);
      await run(done, async (signal) => {
        const { directory, sid, storageEngine } = server;
        const from = { dataDir, dataLogDir: options.logDir, until: options.until, accepted: options };
        for (const line of await importData({ ...from, directory, sid, storageEngine, signal })) say(line);
      });
    });
  withDataOptions(program.command("export"))
    .description("convert the data of a running or stopped server into a ZooKeeper data directory")
    .argument("<target>", "a new directory, which becomes ZooKeeper's dataDir")
    .addOption(new Option("--log-dir <dir>", "ZooKeeper's dataLogDir, if the source is a ZooKeeper data directory"))
    .addOption(withoutLogOption())
    .addOption(withoutDigestOption())
    .addOption(withoutNewerWritesOption())
    .addHelpText("after", EXPORT_NOTES)
    .action(async (target: string, options: ServerFlags & Accepted & { logDir?: string }) => {
      const { exportData } = await import("../zookeeper-data/export.ts");
      const server = await settingsToRead(options);
      if (server === undefined) return done(INVALID_INVOCATION);
      const { directory } = server;
      const { config, logDir: logDirectory = server.logDirectory } = options;
      await run(done, async (signal) =>
        say(await exportData({ directory, logDirectory, target, config, accepted: options, signal })),
      );
    });
  program
    .command("verify")
    .description("verify the checksums of a backup, a backup directory, or a stopped server's data directory")
    .argument("<path...>", "the file or directory to verify")
    .addOption(identityOption())
    .addOption(new Option("--log-dir <dir>", "the dataLogDir of a ZooKeeper data directory"))
    .addHelpText("after", VERIFY_NOTES)
    .action(async (paths: string[], { logDir, ...keys }: { identity?: string; logDir?: string }) => {
      const { verify } = await import("../backup/restore.ts");
      await run(
        done,
        async () => {
          for (const path of paths) await verify(path, say, keys, logDir);
        },
        "at once",
      );
    });
}

function addInspectionCommands(program: Command, done: (code: number) => void): void {
  program
    .command("state")
    .description("print the znodes in a data directory, a backup, or a ZooKeeper snapshot or data directory")
    .argument("<source>", "the file or directory to read; its server must be stopped")
    .addOption(new Option("-p, --path <path>", "only this znode and its descendants").default("/"))
    .addOption(new Option("--json", "print one JSON line per znode, with data, ACL and Stat"))
    .addOption(new Option("-l, --largest [number]", "only the subtrees with the most data").preset(20).argParser(count))
    .addOption(
      new Option("--depth <levels>", "the depth to which --largest breaks subtrees down").default(3).argParser(count),
    )
    .addOption(identityOption())
    .addHelpText("after", STATE_NOTES)
    .action(async (source: string, options: StateOptions) => {
      const { state } = await import("../inspect/state.ts");
      const { path, json = false, largest, depth, identity } = options;
      const request = { source, path, json, largest, depth, keys: { identity } };
      await run(done, () => state(request), "at once");
    });
  program
    .command("log")
    .description("print the transactions in a data directory, backups or a ZooKeeper log, or truncate a log")
    .argument("<source...>", "a backup directory, incremental backups, or the data of a stopped server")
    .addOption(new Option("-p, --path <path>", "only transactions that changed this znode or its descendants"))
    .addOption(new Option("-s, --session <id>", "only transactions of this session").argParser(zxid))
    .addOption(new Option("--from-zxid <zxid>", "start at this zxid").argParser(zxid))
    .addOption(new Option("--to-zxid <zxid>", "end at this zxid").argParser(zxid))
    .addOption(new Option("--from <time>", "start at this time").argParser(time))
    .addOption(new Option("--to <time>", "end at this time").argParser(time))
    .addOption(new Option("--json", "print one JSON line per transaction"))
    .addOption(
      new Option(
        "--cut-after <zxid>",
        "truncate the log after this zxid, including corrupt entries; a copy is kept",
      ).argParser(zxid),
    )
    .addOption(identityOption())
    .addHelpText("after", LOG_NOTES)
    .action(async (sources: string[], options: LogOptions) => {
      const { cut, log } = await import("../inspect/log.ts");
      await run(
        done,
        async () => {
          const { path, session, fromZxid, toZxid, from: fromMs, to: toMs, json = false, cutAfter } = options;
          if (cutAfter !== undefined && sources.length > 1) throw new Refusal("--cut-after takes one data directory.");
          if (cutAfter !== undefined) return say(await cut(resolve(...sources), cutAfter));
          const filter = { path, session, fromZxid, toZxid, fromMs, toMs };
          const note = (text: string) => void process.stderr.write(`${text}\n`);
          async function* lines() {
            for (const source of sources) yield* log(source, filter, json, { identity: options.identity }, note);
          }
          await printLines(lines());
        },
        options.cutAfter === undefined ? "at once" : "by itself",
      );
    });
}

interface BackupOptions extends ServerFlags {
  readonly incremental?: true;
  readonly compress?: true;
  readonly keep?: Retention;
  readonly fullEvery?: number;
  readonly encryptTo?: string[];
}

interface StateOptions {
  readonly path: string;
  readonly json?: true;
  readonly largest?: number;
  readonly depth: number;
  readonly identity?: string;
}

interface LogOptions {
  readonly path?: string;
  readonly session?: bigint;
  readonly fromZxid?: bigint;
  readonly toZxid?: bigint;
  readonly from?: number;
  readonly to?: number;
  readonly json?: true;
  readonly cutAfter?: bigint;
  readonly identity?: string;
}

export function identityOption(): Option {
  return new Option("--identity <file>", "the file with the secret key, if the backups are encrypted");
}

function withoutLogOption(): Option {
  return new Option("--without-log", "accept the loss of the writes that only a missing log has");
}

function withoutNewerWritesOption(): Option {
  return new Option("--without-newer-writes", "accept the loss of the writes that only other or running servers have");
}

function withoutDigestOption(): Option {
  return new Option("--without-digest", "accept a tree that does not match ZooKeeper's digest");
}

function engineOption(): Option {
  return new Option("--storage-engine <package>", "the storage engine of the new directory [storageEngine]");
}

/** Adds the flags that say where a server's data is. */
export function withDataOptions(command: Command): Command {
  return command
    .addOption(new Option("-d, --data-dir <dir>", `the server's data directory [dataDir: ./${DEFAULT_DATA_DIR}]`))
    .addOption(new Option("-c, --config <file>", "the server's settings, in the format of zoo.cfg"));
}

/** Runs a command, and prints a readable error if it fails. */
export async function run(
  done: (code: number) => void,
  act: (signal: AbortSignal) => Promise<void>,
  ends: "at once" | "by itself" = "by itself",
): Promise<void> {
  const interrupted = new AbortController();
  const onSignal = () => interrupted.abort();
  for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, onSignal);
  const shortage = new AbortController();
  const stopWatching = (await import("../backup/shared-memory.ts")).watchSharedMemory((refusal) =>
    shortage.abort(refusal),
  );
  try {
    const signal = AbortSignal.any([interrupted.signal, shortage.signal]);
    signal.throwIfAborted();
    // A read-only command leaves nothing behind, so an interrupt ends it at once. The others end by themselves, after
    // they have cleaned up.
    const over = new Promise<void>((_resolve, reject) => {
      if (ends === "at once") signal.addEventListener("abort", () => reject(signal.reason as Error));
    });
    await Promise.race([act(signal), over]);
    done(OK);
  } catch (error) {
    done(interrupted.signal.aborted ? INTERRUPTED : reportFailure(shortage.signal.reason ?? error));
  } finally {
    stopWatching();
    for (const signal of ["SIGINT", "SIGTERM"] as const) process.off(signal, onSignal);
  }
}

function reportFailure(error: unknown): number {
  const { name, message, code, path } = error as NodeJS.ErrnoException;
  if (code === "ENOSPC" || code === "EDQUOT" || code === "FULL") {
    printError(`The disk is full. No partial files were left. Free disk space and try again. (${message})`);
    return FAILED;
  }
  if (["Refusal", "BackupError", "StorageError"].includes(name) || code !== undefined) {
    const reason = REASONS[code ?? ""];
    printError(path === undefined || reason === undefined ? message : `${path} cannot be used: ${reason}.`);
    return name === "StorageError" && ["LOCKED", "UNUSABLE"].includes(code ?? "") ? UNABLE_TO_ACCESS_DATADIR : FAILED;
  }
  throw error;
}

function say(line: string): void {
  process.stdout.write(`${line}\n`);
}

function serverId(text: string): number {
  if (/^\d{1,10}$/.test(text) && Number(text) < 2 ** 31) return Number(text);
  throw new InvalidArgumentError("It must be N of a server.N line.");
}

function count(text: string): number {
  if (/^[1-9]\d{0,8}$/.test(text)) return Number(text);
  throw new InvalidArgumentError("It must be a positive integer.");
}

function duration(text: string): number {
  const [, amount, unit = ""] = /^([1-9]\d{0,8})([smhd])$/.exec(text) ?? [];
  const unitMs = { s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 }[unit];
  if (unitMs !== undefined) return Number(amount) * unitMs;
  throw new InvalidArgumentError("It must be an integer followed by s, m, h or d, such as 24h.");
}

type Retention = { readonly keep: number } | { readonly keepMs: number };

function retention(text: string): Retention {
  return /^\d+$/.test(text) ? { keep: count(text) } : { keepMs: duration(text) };
}

export function zxid(text: string): bigint {
  if (/^0x[0-9a-f]{1,16}$/i.test(text)) return BigInt(text);
  throw new InvalidArgumentError("It must be a hexadecimal number that starts with 0x.");
}

export function time(text: string): number {
  const ms = Date.parse(text);
  if (!Number.isNaN(ms)) return ms;
  throw new InvalidArgumentError("It must be a timestamp, such as 2026-01-31T12:00:00Z.");
}

const BACKUP_NOTES = `
The server keeps serving during the backup. The backup is the state at one point in time, with every write
acknowledged before. The file is verified before it gets its final name.

If the server's log no longer reaches the previous backup, --incremental takes a full backup, and exits with 1
for the gap. Such a backup counts neither for --keep nor for --full-every.

Examples:
  rookery backup /backups/                       a full backup, named by its time
  rookery backup /backups/ --incremental         changes since the newest backup
  rookery backup /backups/ --keep 14d --compress     for a timer: backs up as needed, and prunes
  rookery backup /backups/ --keep 7              a full backup, of which seven are retained
  rookery backup - | ssh elsewhere 'cat > rookery.backup'
  rookery backup s3://my-backups/rookery/ --encrypt-to age1…

A bucket's region, address and credentials are read as by the AWS CLI: from AWS_REGION,
AWS_ENDPOINT_URL, AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, ~/.aws/, or the IAM role of the
pod, container or instance.
`;

const RESTORE_NOTES = `
The data directory must be new or empty, except for myid. No server starts from it until the restore is complete.
In an ensemble, restore one server and start it. Then start the others with nothing but myid in their data
directories, and with no log in dataLogDir: they replicate the data from the first.

The backup of an ensemble needs --replace or --clone. Without --clone, the command first asks the servers of
the backup and of the server.N lines, and refuses if one has newer writes, still serves, or is running and
cannot be asked.

Examples:
  rookery restore /backups/ --replace --data-dir /var/lib/rookery
  rookery restore /backups/ --clone --data-dir ./yesterday --to-time 2026-01-31T12:00:00Z
  rookery restore full.backup more.backup --clone --data-dir ./copy
`;

const RECOVER_NOTES = `
The server becomes the first member of a new ensemble, with a new cluster id and the members of its server.N
lines. Writes that it lacks are lost, so choose the survivor for which --dry-run shows the highest zxid. Its
old data stays in a subdirectory. The other servers join with nothing but myid in their data directories,
and with no log in dataLogDir. The command first asks the other servers, for up to four seconds, and refuses if
the ensemble still serves, if one has newer writes, or if one is running and cannot be asked.

Examples:
  rookery recover --config zoo.cfg --dry-run
  rookery recover --config zoo.cfg
  rookery recover --data-dir /var/lib/staging --clone
`;

const IMPORT_NOTES = `
Znodes with every Stat field, ACLs, quotas and sessions are imported, and zxids continue. For an
ensemble, use the directory of the server with the highest currentEpoch and then the highest zxid, after
all of them were stopped. ZooKeeper's files are only read. The command fails if their log is missing,
or if it finds ZooKeeper running on them.

Example:
  rookery import /var/lib/zookeeper --data-dir /var/lib/rookery
  rookery import /var/lib/zookeeper --data-dir then --until 0x100000abc     up to a zxid; ZooKeeper may be running
  rookery import snapshot.100000abc --data-dir /var/lib/rookery     from the admin command snapshot
`;

const EXPORT_NOTES = `
Sessions with secret passwords expire, since ZooKeeper cannot check those. To roll back to ZooKeeper's data from
before the migration, export its old directory: ZooKeeper rejects clients that have used Rookery if it starts
directly from that directory.

A running server needs a leader. The export of a stopped one has its whole log, and fails unless every other
voter of its ensemble answers that it has no newer writes.

Examples:
  rookery export /var/lib/zookeeper-new --data-dir /var/lib/rookery
  rookery export /var/lib/zookeeper-new --data-dir /var/lib/zookeeper
`;

const STATE_NOTES = `
Examples:
  rookery state /backups/rookery-0000000100000abc-full.backup --path /services
  rookery state /var/lib/rookery --largest
  rookery state /var/lib/zookeeper/version-2/snapshot.100000abc --json
`;

const LOG_NOTES = `
Every checksum is verified. If the log is corrupt, the command prints the preceding entries and the position, and exits
with 1. Of a backup directory, it prints each transaction once, and reports gaps on standard error.

Examples:
  rookery log /backups/ --path /services/db
  rookery log /var/lib/rookery --path /services/db --from 2026-01-31T12:00:00Z
  rookery log /var/lib/zookeeper/version-2/log.100000abc --json
  rookery log /var/lib/rookery --cut-after 0x100000abc
`;

const VERIFY_NOTES = `
Examples:
  rookery verify /backups/
  rookery verify /var/lib/rookery                while the server is stopped
  rookery verify /var/lib/zookeeper              ZooKeeper's data, including its digest
`;
