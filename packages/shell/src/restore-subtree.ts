/** Writes a subtree of stored data into a running cluster, by the rules of `cp`. `rookery restore-subtree` uses it. */
import type { Acl, ConnectOptions } from "@rookery/client";
import type { Command, Run } from "./command.ts";
import { cp, dryRun, summary, writeInto } from "./commands/copying.ts";
import { checkPath } from "./commands/paths.ts";
import { Failure } from "./failure.ts";
import type { Output } from "./output.ts";
import { limitsPath, parseQuota, QUOTA_ROOT, type Quota, quotaOf } from "./quota.ts";
import { Shell } from "./shell.ts";
import { type Entries, SYSTEM_ROOT } from "./tree-entry.ts";
import { again, isBelow, parentPath } from "./walk.ts";

export interface StoredZnode {
  readonly path: string;
  readonly data: Buffer | null;
  readonly acl: readonly Acl[];
  readonly mode: "persistent" | "ephemeral" | "container" | "ttl";
  readonly ttlMs: number;
  readonly sequence: number;
  readonly mtimeMs: number;
}

export interface StoredTree extends AsyncDisposable {
  /** The point in time, for messages. */
  readonly asOf: string;
  /** Each znode before those below it, and siblings by name. */
  subtree(path: string): Iterable<StoredZnode>;
}

export interface SubtreeRequest {
  readonly path: string;
  readonly servers: string;
  readonly connectOptions: ConnectOptions;
  /** The options of `cp`, such as `--dry-run`. */
  readonly flags: readonly string[];
  readonly output: Output;
  readonly signal: AbortSignal;
  /** Is called only once the cluster has admitted this client, since it may take long. */
  open(): Promise<StoredTree>;
}

const TIMEOUT_MS = 30_000;

/** Prints the outcome, and resolves to the exit code. Rejects with the error of `open`. */
export async function restoreSubtree(request: SubtreeRequest): Promise<number> {
  const { servers, connectOptions, output, signal } = request;
  let stored: StoredTree | undefined;
  const check = commandOf("check", (run) => checkTarget(run, request.path));
  const write = commandOf("write", (run) => writeSubtree(run, request.path, stored as StoredTree));
  const shell = new (class extends Shell {
    override readonly commands = [check, write];
  })({ ...QUIET, servers, connectOptions, output, timeoutMs: TIMEOUT_MS });
  const interrupt = () => shell.interrupt();
  signal.addEventListener("abort", interrupt);
  try {
    await shell.run([check.name]);
    if (shell.exitCode !== 0) return shell.exitCode;
    stored = await request.open();
    signal.throwIfAborted();
    await shell.run([write.name, ...request.flags]);
    return shell.exitCode;
  } finally {
    signal.removeEventListener("abort", interrupt);
    await shell.close();
    await stored?.[Symbol.asyncDispose]();
  }
}

const QUIET = { version: "", readOnly: false, keepsTrying: false, isInteractive: false, json: false, quiet: true };

function commandOf(name: string, run: Command["run"]): Command {
  return { name, usage: "", summary: "", examples: {}, options: cp.options, run };
}

async function checkTarget({ zk, signal }: Run, path: string): Promise<undefined> {
  checkPath(path);
  if (isSystem(path)) throw new Failure(`${SYSTEM_ROOT} belongs to the servers, and cannot be restored`);
  if (zk.chroot !== "")
    throw new Failure(`Paths in a backup are absolute: remove ${zk.chroot} from the connect string`);
  // A parent that was made up here would be open to everybody.
  const parent = parentPath(path);
  await again(signal, () => zk.sync(parent, { signal }));
  if ((await again(signal, () => zk.exists(parent, { signal }))) === undefined)
    throw new Failure(`${parent} does not exist. Restore it instead, or create it first with the ACL that it needs`);
}

async function writeSubtree(run: Run, path: string, stored: StoredTree): Promise<undefined> {
  const { zk, shell, options, output, line } = run;
  const [root] = stored.subtree(path);
  if (root === undefined) throw new Failure(`${path} did not exist ${stored.asOf}. Choose another point in time`);
  const target = { type: "znode", zk, servers: shell.servers, path, text: path } as const;
  if (options.has("dry-run")) await dryRun(run, entriesOf(stored, path), target);
  else {
    const counts = await writeInto(run, entriesOf(stored, path), target);
    line(
      `${counts.failed > 0 ? "Partly restored" : "Restored"} ${output.part(path)} ${stored.asOf}: ${summary(counts)}.`,
    );
  }
}

async function* entriesOf(stored: StoredTree, root: string): Entries {
  const quotas = quotasIn(stored, root);
  for (const { path, data, acl, mode, ttlMs, sequence, mtimeMs } of stored.subtree(root)) {
    if (isSystem(path)) continue;
    yield {
      path: path === root ? "/" : path.slice(root === "/" ? 0 : root.length),
      data,
      acl,
      isEphemeral: mode === "ephemeral",
      sequence,
      writtenMs: mtimeMs,
      mode: mode === "container" || mode === "ttl" ? mode : undefined,
      ttlMs: mode === "ttl" ? ttlMs : undefined,
      quota: quotas.get(path),
    };
  }
}

function quotasIn(stored: StoredTree, root: string): ReadonlyMap<string, Quota> {
  const quotas = new Map<string, Quota>();
  for (const { path, data } of stored.subtree(`${QUOTA_ROOT}${root === "/" ? "" : root}`)) {
    const limited = parentPath(path).slice(QUOTA_ROOT.length);
    if (path === limitsPath(limited)) quotas.set(limited, quotaOf(parseQuota(`${data ?? ""}`)));
  }
  return quotas;
}

function isSystem(path: string): boolean {
  return path === SYSTEM_ROOT || isBelow(path, SYSTEM_ROOT);
}
