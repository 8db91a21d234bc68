/** zkCli's commands for znodes: create, delete, deleteall, get, set, ls, stat, sync. */
import { type Acl, type Client, type CreateOptions, isCoordinationError, type Stat } from "@rookery/client";
import { aclEntryOf } from "../acl-text.ts";
import { allChildren } from "../all-children.ts";
import { intOf } from "../arguments.ts";
import type { Command, Run } from "../command.ts";
import { dataJson } from "../data-text.ts";
import { Failure, RefusedLine } from "../failure.ts";
import { hexDump } from "../hex-dump.ts";
import { statJson, statLines } from "../stat-text.ts";
import { again, childPath, parentPath, unlessGone, walk } from "../walk.ts";
import { checkPath } from "./paths.ts";

/** The longest time to live that a znode's record can store. */
const TTL_MS_MAX = 0xff_ffff_ffffn;
/** How long to wait for the answer, in milliseconds. Java's SyncCommand waits as long. */
const SYNC_MS = 30_000;

export const create: Command = {
  name: "create",
  usage: "[-s] [-e] [-c] [-t ttl] [-p] path [data] [acl]",
  summary: "create a znode",
  options: {
    e: { help: "ephemeral: deleted when the session ends" },
    s: { help: "sequential: ten digits are appended to the name" },
    c: { help: "container: deleted after its last child" },
    t: { value: "ms", help: "TTL: deleted after this long without changes and children" },
    p: { help: "also create missing parents, without data" },
  },
  examples: {
    "create /app": "without data",
    "create -p /app/mail/limit 10": "also creates /app/mail if it is missing",
    'create /app/config "two words"': "",
    "create -s -e /app/members/m- 10.0.0.1:80": "deleted when this session ends",
    "create /app/secret x digest:ann:hash=:cdrwa": "only for ann; `help setAcl` has more",
  },
  argumentsMin: 1,
  argumentsMax: 3,
  async run({ options, words: [path = "", data, acl], zk, shell, note, signal }) {
    const how = modeOf(options);
    const parents = options.has("p");
    const making = zk.create(checkPath(path, options.has("s")), data ?? null, {
      ...how,
      ...(acl === undefined ? {} : { acl: aclFor(acl, path) }),
      parents,
      signal,
    });
    const result = await making.catch(async (error: unknown) => {
      throw isCoordinationError(error, "NO_NODE") ? await missingAncestorFailure(zk, path, signal) : error;
    });
    if (options.has("e")) shell.keepEphemerals();
    note(`Created ${result.path}`);
    return { path: result.path };
  },
};

/**
 * The failure of a create whose parent does not exist. It names the first missing ancestor, not the znode to be
 * created.
 */
async function missingAncestorFailure(zk: Client, path: string, signal: AbortSignal): Promise<Failure> {
  let missing = parentPath(path);
  for (let at = missing; at !== "/"; at = parentPath(at)) {
    if ((await again(signal, () => zk.exists(at, { signal }))) !== undefined) break;
    missing = at;
  }
  const hint =
    missing === "/" ? "The chroot does not exist: `create -p` creates it too." : "`create -p` creates missing parents.";
  return new Failure(`Node does not exist: ${missing}`, { code: "NO_NODE", path: missing, hint });
}

function modeOf(options: Run["options"]): CreateOptions {
  const sequential = options.has("s");
  const ttl = options.get("t");
  if (options.has("c") && (options.has("e") || sequential))
    throw new Failure("-c cannot be combined with -s or -e. Containers cannot be ephemeral or sequential.");
  if (ttl !== undefined && !/^[+-]?\d+$/.test(ttl)) throw new Failure("-t argument must be a long value");
  if (ttl !== undefined && options.has("e")) throw new Failure("TTLs cannot be used with Ephemeral znodes");
  if (ttl !== undefined && options.has("c")) throw new Failure("TTLs cannot be used with Container znodes");
  if (ttl === undefined)
    return { sequential, mode: options.has("e") ? "ephemeral" : options.has("c") ? "container" : "persistent" };
  const ttlMs = BigInt(ttl);
  if (ttlMs <= 0n || ttlMs > TTL_MS_MAX)
    throw new Failure(`ttl must be positive and cannot be larger than: ${TTL_MS_MAX}`);
  return { sequential, mode: "ttl", ttlMs: Number(ttlMs) };
}

export function aclFor(text: string, path: string): readonly Acl[] {
  const hint = "An ACL is `scheme:id:perms`, several are separated by commas: `world:anyone:r,digest:ann:hash=:cdrwa`.";
  const refuse = (problem: string) =>
    new RefusedLine(`${problem}\nAcl is not valid : ${path}`, { code: "INVALID_ACL", path, hint });
  return text
    .replace(/,$/, "")
    .split(",")
    .map((entry) => aclEntryOf(entry, refuse));
}

export const remove: Command = {
  name: "delete",
  usage: "[-v version] path",
  summary: "delete a znode that has no children",
  options: { v: { value: "version", help: "only if its data has this version" } },
  examples: { "delete /app/old": "", "delete -v 3 /app/config": "not if somebody has changed it" },
  argumentsMin: 1,
  async run({ options, words: [path = ""], zk, signal }) {
    await zk.delete(checkPath(path), { version: versionOf(options), signal });
    return { path };
  },
};

export const deleteall: Command = {
  name: "deleteall",
  usage: "path [-b batch size]",
  summary: "delete a znode and its descendants",
  options: { b: { value: "size", help: "znodes per transaction, default 1000; 0 deletes them one by one" } },
  examples: { "deleteall /app/old": "" },
  argumentsMin: 1,
  async run({ options, words: [path = ""], zk, signal, progress, failed }) {
    const batch = options.has("b") ? options.get("b") : "1000";
    if (!/^[+-]?\d+$/.test(batch ?? "")) throw new Failure("-b argument must be an int value");
    checkPath(path);
    if (path === "/") throw new Failure("The root cannot be deleted: specify its children", { path: "/" });
    let deleted = 0;
    const onDeleted = (count: number) => {
      deleted += count;
      progress(`deleted ${deleted}`);
    };
    const pass = () => deleteListed(zk, path, Math.max(1, Number(batch)), signal, onDeleted);
    let obstacle = await pass();
    for (let passes = 1; obstacle === "NOT_EMPTY" && passes < DELETE_PASSES_MAX; passes++)
      obstacle = await unlessGone(false, pass);
    if (obstacle !== undefined) failed("Failed to delete some node(s) in the subtree!");
    return { path, deleted };
  },
};

/** How often `deleteall` lists a subtree. Other clients may never stop adding znodes. */
const DELETE_PASSES_MAX = 10;

type Obstacle = "NO_AUTH" | "NOT_EMPTY";

/**
 * Deletes from the deepest level up, one batch per transaction, so that no znode goes before its children.
 * @returns Why znodes are left, if any are.
 */
async function deleteListed(
  zk: Client,
  root: string,
  batchMax: number,
  signal: AbortSignal,
  onDeleted: (count: number) => void,
): Promise<Obstacle | undefined> {
  /** The ancestors of the current znode. Each goes into a batch after all its descendants. */
  const above: string[] = [];
  let batch: string[] = [];
  let obstacle: Obstacle | undefined;
  const send = async () => {
    const paths = batch;
    batch = [];
    if (paths.length === 0) return;
    const transaction = zk.transaction();
    for (const path of paths) transaction.delete(path);
    try {
      await transaction.commit({ signal });
      onDeleted(paths.length);
    } catch (error) {
      if (!isCoordinationError(error)) throw error;
      if (isCoordinationError(error, "ABORTED", "CLOSED")) throw error;
      // One of the znodes has gone, has a new child or may not be deleted, or the reply was lost. Delete each by itself
      // to find out.
      for (const path of paths)
        try {
          await again(signal, () => zk.delete(path, { signal }));
          onDeleted(1);
        } catch (single) {
          if (isCoordinationError(single, "NO_AUTH")) obstacle = "NO_AUTH";
          else if (isCoordinationError(single, "NOT_EMPTY")) obstacle ??= "NOT_EMPTY";
          else if (!isCoordinationError(single, "NO_NODE")) throw single;
        }
    }
  };
  const add = async (path: string) => {
    batch.push(path);
    if (batch.length >= batchMax) await send();
  };
  const read = (path: string) =>
    unlessGone(path === root, () => again(signal, () => allChildren(zk, path, { signal })));
  for await (const { path } of walk(root, { read })) {
    while (above.length > 0 && !path.startsWith(`${above.at(-1)}/`)) await add(above.pop() as string);
    above.push(path);
  }
  while (above.length > 0) await add(above.pop() as string);
  await send();
  return obstacle;
}

export const set: Command = {
  name: "set",
  usage: "path data [-s] [-v version] [-b]",
  summary: "change a znode's data",
  options: {
    s: { help: "Print znode stats additionally" },
    v: { value: "version", help: "Set with an expected version" },
    b: { help: "Supply data in base64 format" },
  },
  examples: { 'set /app/config "two words"': "", "set -v 3 /app/config new": "not if somebody has changed it" },
  argumentsMin: 2,
  explainsOptions: true,
  async run({ options, words: [path = "", text = ""], zk, line, signal }) {
    const data = options.has("b") ? fromBase64(text) : text;
    const stat = await zk.set(checkPath(path), data, { version: versionOf(options), signal });
    if (options.has("s")) {
      for (const each of statLines(stat)) line(each);
    }
    return { path, stat: statJson(stat) };
  },
};

export const get: Command = {
  name: "get",
  usage: "[-s] [-w] [-b] [-x] path",
  summary: "show a znode's data",
  options: {
    s: { help: "Print znode stats additionally" },
    w: { help: "Watch for changes on the znode" },
    b: { help: "Output data in base64 format", group: true },
    x: { help: "Output data in hexdump format", group: true },
  },
  examples: { "get /app/config": "", "get -s /app/config": "with its versions and times", "get -x /app/blob": "bytes" },
  argumentsMin: 1,
  argumentsMax: 2,
  explainsOptions: true,
  async run(run) {
    const { options, words, zk, line, signal, output, isJson } = run;
    const path = words[0] as string;
    const isWatched = watches(run, "get", "[-s] [-w] path");
    checkPath(path);
    const { data, isNull, stat } = isWatched
      ? await run.watches.set("data", path, (watch) => zk.get(path, { watch, signal }))
      : await zk.get(path, { signal });
    const shown = isNull === true ? Buffer.from("null") : data;
    if (options.has("x")) line(hexDump(shown));
    else if (options.has("b")) line(shown.toString("base64"));
    else if (!isJson) output.bytes(shown);
    if (options.has("s")) {
      for (const each of statLines(stat)) line(each);
    }
    return { path, data: dataJson(data, isNull), stat: statJson(stat) };
  },
};

export const ls: Command = {
  name: "ls",
  usage: "[-s] [-w] [-R] path",
  summary: "list the children of a znode",
  options: {
    "?": { help: "help" },
    s: { help: "stat" },
    w: { help: "watch" },
    R: { help: "recurse" },
  },
  examples: { "ls /": "", "ls -s /app": "with the Stat of /app", "ls -R /app": "all descendants" },
  argumentsMax: 2,
  async run(run) {
    const { options, words, zk, line, signal, output } = run;
    if (options.has("?")) {
      for (const each of ["usage: ls [options] path", " -?   help", " -R   recurse", " -s   stat", " -w   watch"])
        line(each);
    }
    if (words.length < 1) throw new Failure(`ls ${ls.usage}`, { hint: "`ls /` lists the root." });
    const path = words[0] as string;
    const isWatched = watches(run, "ls", "[-w] path");
    checkPath(path);
    if (options.has("R")) return listAll(run, path, isWatched);
    const { children, stat } = isWatched
      ? await run.watches.set("child", path, (watch) => allChildren(zk, path, { watch, signal }))
      : await allChildren(zk, path, { signal });
    const names = [...children].sort();
    line(`[${names.map((name) => output.part(name)).join(", ")}]`);
    if (options.has("s")) {
      for (const each of statLines(stat)) line(each);
    }
    return { path, children: names, stat: statJson(stat) };
  },
};

/** Lists a znode's children before what is below them, as zkCli does. */
async function listAll(run: Run, root: string, isWatched: boolean): Promise<object> {
  const { zk, signal, item, output, watches } = run;
  if (isWatched) await watches.set("data", root, (watch) => zk.get(root, { watch, signal }));
  const read = (path: string) =>
    unlessGone(path === root, () =>
      again(signal, () =>
        isWatched
          ? watches.set("child", path, (watch) => allChildren(zk, path, { watch, signal }))
          : allChildren(zk, path, { signal }),
      ),
    );
  let count = 1;
  let isFirst = true;
  for await (const { path, value } of walk(root, { read })) {
    if (isFirst) await item({ path }, output.part(root));
    isFirst = false;
    for (const name of [...value.children].sort()) {
      const child = childPath(path, name);
      count++;
      const waits = item({ path: child }, output.part(child));
      if (waits !== undefined) await waits;
    }
  }
  return { path: root, count };
}

export const ls2: Command = {
  ...ls,
  name: "ls2",
  usage: "path",
  summary: "as `ls -s`, for old scripts",
  examples: { "ls2 /app": "" },
  run: (run) => ls.run({ ...run, zk: run.zk, watches: run.watches, options: new Map([...run.options, ["s", ""]]) }),
};

export const stat: Command = {
  name: "stat",
  usage: "[-w] path",
  summary: "show a znode's versions and times",
  options: { w: { help: "watch" } },
  examples: { "stat /app": "" },
  argumentsMin: 1,
  argumentsMax: 2,
  async run(run) {
    const { words, zk, line, signal } = run;
    const path = words[0] as string;
    const isWatched = watches(run, "stat", "[-w] path");
    const found: Stat | undefined = isWatched
      ? await run.watches.set("data", path, (watch) => zk.exists(checkPath(path), { watch, signal }))
      : await zk.exists(checkPath(path), { signal });
    if (found === undefined) throw new Failure(`Node does not exist: ${path}`, { code: "NO_NODE", path });
    for (const each of statLines(found)) line(each);
    return { path, stat: statJson(found) };
  },
};

export const sync: Command = {
  name: "sync",
  usage: "path",
  summary: "make later reads show all that was committed before",
  options: {},
  examples: { "sync /": "" },
  argumentsMin: 1,
  async run({ words: [path = ""], zk, line, signal }) {
    await zk.sync(checkPath(path), { signal, timeoutMs: SYNC_MS });
    line("Sync is OK");
    return { path };
  },
};

/** Whether a watch is requested, by `-w` or by a second argument, as in older shells. */
function watches({ options, words, note }: Run, name: string, usage: string): boolean {
  if (words.length < 2) return options.has("w");
  if (words[1] !== "true" && words[1] !== "watch")
    throw new RefusedLine(`Only "true" or "watch" may follow the path: put quotes around a path that has spaces`);
  note(`'${name} path [watch]' has been deprecated. Please use '${name} ${usage}' instead.`);
  return true;
}

function versionOf(options: Run["options"]): number {
  const text = options.get("v");
  return text === undefined ? -1 : intOf(text, "-v");
}

function fromBase64(text: string): Buffer {
  if (!/^[A-Za-z0-9+/]*={0,2}$/.test(text) || text.replace(/=+$/, "").length % 4 === 1)
    throw new Failure("The data is not base64", { hint: "Without -b it is taken as text." });
  return Buffer.from(text, "base64");
}
