/** `rookery restore-subtree`: writes a subtree as it was at a point in time into a running ensemble. */
import { connectOptionsOf, defaultServers, Output, restoreSubtree } from "@rookery/shell/internal";
import { type Command, Option } from "commander";
import { printError } from "../errors.ts";
import { INVALID_INVOCATION, OK } from "../exit-codes.ts";
import { authFileOption, type ClientFlags } from "./server-client.ts";
import { identityOption, run, time, zxid } from "./stored-data.ts";

interface Options extends ClientFlags {
  readonly path: string;
  readonly toTime?: number;
  readonly toZxid?: bigint;
  readonly server?: string;
  readonly ensemble?: string;
  readonly identity?: string;
  readonly dryRun?: true;
  readonly overwrite?: true;
  readonly delete?: true;
  readonly withoutCounters?: true;
}

export function addRestoreSubtree(program: Command, done: (code: number) => void): void {
  program
    .command("restore-subtree")
    .description("restore a subtree from backups into a running ensemble")
    .argument("<backup...>", "a backup directory, or a full backup followed by its incremental backups in order")
    .requiredOption("-p, --path <path>", "the znode to restore, with its descendants")
    .addOption(new Option("--to-time <time>", "as of this point in time, such as 2026-01-31T12:00:00Z").argParser(time))
    .addOption(new Option("--to-zxid <zxid>", "as of this zxid, such as 0x100000abc").argParser(zxid))
    .option("--server <host:port>", "connect string (default: $ROOKERY_CONNECT_STRING, or localhost:2181)")
    .option("--client-configuration <file>", "Java client properties file, for TLS and SASL")
    .addOption(Object.assign(authFileOption(), { description: "a file with user:password, for digest ACLs" }))
    .option("--dry-run", "print what would be done, and change nothing")
    .option("--overwrite", "also overwrite znodes that were created again with other data")
    .option("--delete", "also delete the znodes that did not exist then; implies --overwrite")
    .option("--without-counters", "accept that new sequential znodes repeat earlier numbers")
    .option("--ensemble <id>", "the ensemble to read, if the backup directory has backups of several")
    .addOption(identityOption())
    .addHelpText("after", NOTES)
    .action(async (from: string[], options: Options) => {
      const client = await clientOf(options).catch((error: Error) => printError(error.message));
      if (client === undefined) return done(INVALID_INVOCATION);
      const { openPastState } = await import("../backup/past-state.ts");
      const { path, toZxid, toTime, ensemble: clusterId, identity } = options;
      const past = { from, until: { zxid: toZxid, timeMs: toTime }, clusterId, keys: { identity } };
      const { stdout: out, stderr: err } = process;
      const terminals = { outIsTerminal: out.isTTY === true, errIsTerminal: err.isTTY === true };
      const output = new Output({ out, err, ...terminals, colour: false });
      let written: number = OK;
      await run(
        (code) => done(code === OK ? written : code),
        async (signal) => {
          const open = () => openPastState({ ...past, signal });
          written = await restoreSubtree({ ...client, path, flags: flagsOf(options), output, signal, open });
          await output.flushed();
        },
      );
    });
}

async function clientOf({ server, clientConfiguration, authFile }: Options) {
  const auth = authFile === undefined ? [] : [{ scheme: "digest", credentials: authFile.replace(/^digest /, "") }];
  const connectOptions = { ...(await connectOptionsOf(clientConfiguration, process.env)), auth };
  return { servers: server ?? defaultServers(process.env), connectOptions };
}

function flagsOf({ dryRun, overwrite, delete: deletes, withoutCounters }: Options): readonly string[] {
  const flags = {
    "--dry-run": dryRun,
    "--overwrite": overwrite,
    "--delete": deletes,
    "--without-counters": withoutCounters,
  };
  return Object.entries(flags).flatMap(([flag, isGiven]) => (isGiven ? [flag] : []));
}

const NOTES = `
Missing znodes are created, and changed ones get their old data and ACL back. Newer znodes stay. Ephemeral
znodes are left out. The command writes as a client, so the ACLs apply, and it can be repeated. It restores the
whole tree into a temporary directory first, below TMPDIR. Without a point in time, it uses the newest data.

Examples:
  rookery restore-subtree /backups/ --path /app/config --to-time 2026-01-31T12:00:00Z --dry-run
  rookery restore-subtree /backups/ --path /app/config --to-zxid 0x100000abc \\
    --server zk1:2281 --client-configuration ops.properties

Exit codes:
  0 the subtree is restored
  1 it is not, or some znodes have failed, which are listed
`;
