/** Commands for whole subtrees, also between clusters and files: cp, diff. */

import type { Acl, Client } from "@rookery/client";
import { sizeText } from "@rookery/protocol/internal/size-text";
import type { Command, Run } from "../command.ts";
import { Failure, failureOf } from "../failure.ts";
import { sameQuota } from "../quota.ts";
import { copyRootAcl } from "../root-acl.ts";
import {
  CREATED_ANEW,
  type Entries,
  type Entry,
  entriesOf,
  isCreatedAnew,
  sameAcl,
  sameData,
  withMaskedHashes,
} from "../tree-entry.ts";
import { entriesOfFile, TreeFileWriter } from "../tree-file.ts";
import { join, type Pair } from "../tree-join.ts";
import { type Counts, TreeWriter } from "../tree-writer.ts";
import { checkPath } from "./paths.ts";

const PROGRESS_EVERY = 500;
const DIFFERENT = 1;
const ERROR_EXIT_CODE = 2;

/** Where a subtree is. */
type Endpoint =
  | {
      readonly type: "znode";
      readonly zk: Client;
      readonly servers: string;
      readonly path: string;
      readonly text: string;
    }
  | { readonly type: "file"; readonly path: string; readonly text: string };

/**
 * A name that ends in `.json` is a file. `zk:/a.json` is a znode with such a name, and `file:copy` is a file without
 * it.
 */
async function endpointOf(text: string, { shell, signal }: Run, opened: Client[]): Promise<Endpoint> {
  const own =
    /^zk:(\/(?!\/).*)$/s.exec(text)?.[1] ?? (text.startsWith("/") && !text.endsWith(".json") ? text : undefined);
  if (own !== undefined)
    return { type: "znode", path: checkPath(own), zk: await shell.ownClient(signal), servers: shell.servers, text };
  const [, servers, path = "/"] = /^zk:\/\/([^/]+)(\/.*)?$/s.exec(text) ?? [];
  if (servers === undefined) return { type: "file", path: text.replace(/^file:/, ""), text };
  checkPath(path);
  const other = await shell.open(servers, signal);
  opened.push(other);
  return { type: "znode", zk: other, servers, path, text };
}

function entriesAt(endpoint: Endpoint, signal: AbortSignal, mayBeMissing: boolean): Entries {
  return endpoint.type === "file"
    ? entriesOfFile(endpoint.path)
    : entriesOf(endpoint.zk, endpoint.path, signal, mayBeMissing);
}

export const cp: Command = {
  name: "cp",
  usage: "[--dry-run] [--delete] [--overwrite] [--without-counters] source target",
  summary: "copy a subtree, also between clusters and files",
  options: {
    "dry-run": { help: "only print what would be done" },
    delete: { help: "also delete what only the target has; implies --overwrite" },
    overwrite: { help: "also overwrite znodes that were created after the source was written" },
    "without-counters": { help: "accept that new sequential znodes repeat earlier numbers" },
  },
  examples: {
    "cp /app /app-copy": "",
    "cp /app app.json": "into a file, ACLs included",
    "cp app.json zk://10.0.0.1:2181/app": "from a file into another cluster",
    "cp --delete zk://old:2181/ /": "everything from another cluster; repeat until the clients have moved",
  },
  notes: [
    "Data, ACLs, quotas and the numbers of sequential znodes are copied. Ephemerals, versions and times are not.",
    "A copy into a file that fails for any znode leaves the old file.",
    "Servers do not report which znodes are containers or have a TTL: their copies are persistent.",
    "A znode fails if the server masks the password hashes in its ACL: use addauth to get the admin permission.",
  ],
  isLocal: true,
  opensSessions: true,
  argumentsMin: 2,
  argumentsMax: 2,
  async run(run) {
    const [from = "", to = ""] = run.words;
    const opened: Client[] = [];
    try {
      const source = await endpointOf(from, run, opened);
      const target = await endpointOf(to, run, opened);
      if (target.type === "file") return await intoFile(run, source, target);
      if (source.type === "znode" && source.zk === target.zk) refuseNested(source.path, target.path);
      if (run.options.has("dry-run")) return await dryRun(run, entriesAt(source, run.signal, false), target);
      return await intoCluster(run, source, target);
    } finally {
      await Promise.all(opened.map((client) => client.close()));
    }
  },
};

/** A copy into itself would never end, and one onto its own parent would overwrite what it reads. */
function refuseNested(from: string, to: string): void {
  const below = (path: string, above: string) => path === above || above === "/" || path.startsWith(`${above}/`);
  if (below(to, from) || below(from, to))
    throw new Failure(`${from} and ${to} are the same subtree, or one contains the other`);
}

async function intoCluster(run: Run, source: Endpoint, target: Extract<Endpoint, { type: "znode" }>): Promise<object> {
  const { signal, line, output } = run;
  const { zk, path: root } = target;
  if (source.type === "file" && source.path !== "-") await check(source.path, run);
  if (root !== "/") await zk.ensurePath(root.slice(0, root.lastIndexOf("/")) || "/", { signal });
  const counts = await writeInto(run, entriesAt(source, signal, false), target);
  line(`Copied ${output.part(source.text)} to ${output.part(target.text)}: ${summary(counts)}.`);
  return { source: source.text, target: target.text, ...counts };
}

/** The target's parent must exist. */
export async function writeInto(
  run: Run,
  sources: Entries,
  target: Extract<Endpoint, { type: "znode" }>,
): Promise<Counts> {
  const { options, signal, progress, failed, note, shell } = run;
  const { zk, path: root } = target;
  const openAnonymous = () => shell.open(target.servers, signal, "anonymous");
  const setRootAcl = async (acl: readonly Acl[]) => {
    if (await copyRootAcl(acl, { zk, openAnonymous, signal }))
      note("The copied ACL of / names no operators on Rookery until a super user checks it and sets it again.");
  };
  const writer = new TreeWriter({ zk, root, ...choicesOf(options), signal, failed, setRootAcl });
  const { counts } = writer;
  let seen = 0;
  for await (const pair of join(sources, entriesAt(target, signal, true))) {
    await writer.add(pair);
    if (++seen % PROGRESS_EVERY === 0) progress(`${summary(counts)} so far, at ${pair.path}`);
  }
  await writer.end();
  return counts;
}

function choicesOf(options: Run["options"]) {
  const deletes = options.has("delete");
  return { deletes, overwrites: deletes || options.has("overwrite"), keepsCounters: !options.has("without-counters") };
}

function leftOut(ephemerals: number): string {
  return `${ephemerals} ephemeral${ephemerals === 1 ? "" : "s"} left out`;
}

/** Reads the whole file first, since a corrupt file must change nothing. */
async function check(path: string, { signal, progress }: Run): Promise<void> {
  let count = 0;
  for await (const { path: at } of entriesOfFile(path)) {
    signal.throwIfAborted();
    if (++count % PROGRESS_EVERY === 0) progress(`${count} znodes checked, at ${at}`);
  }
}

export function summary({ created, changed, deleted, same, ephemerals, others, failed, bytes }: Counts): string {
  const parts = [`${created} created`, `${changed} changed`, `${deleted} deleted`, `${same} the same`, sizeText(bytes)];
  if (ephemerals > 0) parts.push(leftOut(ephemerals));
  if (others > 0) parts.push(`${others} only at the target`);
  if (failed > 0) parts.push(`${failed} failed`);
  return parts.join(", ");
}

async function intoFile(run: Run, source: Endpoint, target: Extract<Endpoint, { type: "file" }>): Promise<object> {
  const { options, signal, progress, failed, output } = run;
  const counts = { znodes: 0, ephemerals: 0, failed: 0 };
  const isDry = options.has("dry-run");
  const root = source.type === "znode" ? source.path : "/";
  const print = async (text: string) => {
    output.styled(text.replace(/\n$/, ""));
    await output.ready(signal);
  };
  const writer = isDry ? undefined : await TreeFileWriter.create(target.path, root, print);
  try {
    for await (const entry of entriesAt(source, signal, false)) {
      if (entry.problem !== undefined && !entry.isEphemeral) {
        counts.failed++;
        failed(`${entry.path}: ${entry.problem}`);
      }
      if (entry.isEphemeral) counts.ephemerals++;
      // Standard output ends at the first failure. Its reader would take the rest for a tree without that znode.
      else if (counts.failed === 0) {
        await writer?.add(entry);
        if (++counts.znodes % PROGRESS_EVERY === 0) progress(`${counts.znodes} znodes so far, at ${entry.path}`);
      }
    }
    // mutation: failed-copy-keeps-old-file
    if (counts.failed > 0)
      throw new Failure(`${target.text} was not written: ${counts.failed} of the znodes cannot be read`, {
        hint: "Use addauth with an identity that may read and administer them, or copy another subtree.",
      });
    await writer?.end();
  } catch (error) {
    await writer?.abandon();
    throw error;
  }
  const left = counts.ephemerals > 0 ? `, ${leftOut(counts.ephemerals)}` : "";
  const text = `${isDry ? "Would copy" : "Copied"} ${output.part(source.text)} to ${output.part(target.text)}: ${counts.znodes} znodes${left}.`;
  // The file itself may go to standard output.
  if (target.path === "-") output.error(text);
  else run.line(text);
  return { source: source.text, target: target.text, ...counts };
}

export async function dryRun(run: Run, sources: Entries, target: Endpoint): Promise<object> {
  const { options, signal, line, failed } = run;
  const { deletes, overwrites, keepsCounters } = choicesOf(options);
  const counts = { created: 0, changed: 0, deleted: 0, same: 0, ephemerals: 0 };
  for await (const pair of join(sources, entriesAt(target, signal, true))) {
    if (pair.source?.isEphemeral === true || pair.target?.isEphemeral === true) counts.ephemerals++;
    else if (pair.source?.problem !== undefined)
      failed(`${pair.path}: the source cannot be read: ${pair.source.problem}`);
    else if (pair.source === undefined) {
      if (!deletes) continue;
      counts.deleted++;
      await report(run, "delete", "-", pair, []);
    } else if (pair.target === undefined) {
      counts.created++;
      await report(run, "create", "+", pair, []);
    } else if (!overwrites && isCreatedAnew(pair.source, pair.target)) failed(`${pair.path}: ${CREATED_ANEW}`);
    else {
      const what = differencesOf(pair, deletes).filter((one) => keepsCounters || one !== "sequence");
      counts[what.length > 0 ? "changed" : "same"]++;
      if (what.length > 0) await report(run, "change", "~", pair, what);
    }
  }
  const { created, changed, deleted, same } = counts;
  line(`Nothing was done. It would be: ${created} created, ${changed} changed, ${deleted} deleted, ${same} the same.`);
  return { ...counts, dryRun: true };
}

/** @param isBoth - Whether a quota that only the target has counts as a difference. */
function differencesOf({ source, target }: Pair, isBoth: boolean): readonly string[] {
  if (source === undefined || target === undefined) return [];
  const what: string[] = [];
  if (!sameData(source.data, target.data)) what.push("data");
  if (!sameAcl(source.acl, target.acl)) what.push("acl");
  if ((isBoth || source.quota !== undefined) && !sameQuota(source.quota, target.quota)) what.push("quota");
  // A counter cannot be lowered, and one that is ahead repeats no number.
  if (target.sequence !== undefined && target.sequence < (source.sequence ?? 0)) what.push("sequence");
  return what;
}

function report(
  run: Run,
  type: string,
  sign: string,
  { path }: Pair,
  what: readonly string[],
): Promise<void> | undefined {
  const { output, item } = run;
  const { green, red, yellow } = output.colours;
  const colour = sign === "+" ? green : sign === "-" ? red : yellow;
  const text = `${sign} ${output.part(path)}${what.length > 0 ? `  (${what.join(", ")})` : ""}`;
  return item({ type, path, ...(what.length > 0 ? { what } : {}) }, colour(text));
}

export const diff: Command = {
  name: "diff",
  usage: "left right",
  summary: "compare two subtrees, also between clusters and files",
  options: {},
  examples: {
    "diff /app zk://10.0.0.1:2181/app": "",
    "diff app.json /app": "what has changed since the file was written: + new, - gone, ~ changed",
  },
  notes: [
    "A sequence counter differs if the right side would repeat numbers that the left side has used.",
    "Password hashes that the server masks are not compared: use addauth to get the admin permission.",
  ],
  isLocal: true,
  opensSessions: true,
  argumentsMin: 2,
  argumentsMax: 2,
  async run(run) {
    const { signal, shell, progress } = run;
    const [left = "", right = ""] = run.words;
    const opened: Client[] = [];
    const counts = { onlyLeft: 0, onlyRight: 0, different: 0, same: 0 };
    let seen = 0;
    let masked = 0;
    /** The first ACL that is masked on one side only. The client's rights differ there, so the hashes may too. */
    let undecided: Failure | undefined;
    try {
      const a = await endpointOf(left, run, opened);
      const b = await endpointOf(right, run, opened);
      for await (const pair of join(entriesAt(a, signal, false), entriesAt(b, signal, false))) {
        if (++seen % PROGRESS_EVERY === 0) progress(`${seen} znodes compared, at ${pair.path}`);
        const [source, target] = [pair.source, pair.target].map((each) =>
          each?.isEphemeral === true ? undefined : each,
        );
        for (const each of [source, target]) {
          if (each?.problem !== undefined && each.isMasked !== true) throw unreadable(each);
        }
        if (source === undefined && target === undefined) continue;
        const hidden = source && target && [source, target].find(({ isMasked }) => isMasked);
        const visible = (entry: Entry | undefined) => (entry && hidden ? withMaskedHashes(entry) : entry);
        const what = differencesOf({ ...pair, source: visible(source), target: visible(target) }, true);
        if (hidden !== undefined) {
          masked++;
          if (source?.isMasked !== target?.isMasked) undecided ??= unreadable(hidden);
        }
        if (source === undefined) counts.onlyRight++;
        else if (target === undefined) counts.onlyLeft++;
        else counts[what.length > 0 ? "different" : "same"]++;
        if (source === undefined) await report(run, "onlyRight", "+", pair, []);
        else if (target === undefined) await report(run, "onlyLeft", "-", pair, []);
        else if (what.length > 0) await report(run, "different", "~", pair, what);
      }
    } catch (error) {
      signal.throwIfAborted();
      throw withErrorExitCode(error);
    } finally {
      await Promise.all(opened.map((client) => client.close()));
    }
    if (counts.onlyLeft + counts.onlyRight + counts.different > 0) shell.exitCode = DIFFERENT;
    else if (undecided !== undefined) throw undecided;
    if (masked === 0) return counts;
    const acls = masked === 1 ? "1 ACL" : `${masked} ACLs`;
    run.note(`The password hashes in ${acls} are masked, and were not compared. To compare them, use addauth.`);
    return { ...counts, masked };
  },
};

function unreadable({ path, problem }: Entry): Failure {
  return new Failure(`${path}: ${problem}`, { exitCode: ERROR_EXIT_CODE, path });
}

/** The exit code of an error is 2, since 1 stands for differences, as with the program `diff`. */
function withErrorExitCode(error: unknown): Failure {
  const { message, hint, code, path } = failureOf(error);
  return new Failure(message, { hint, code, path, exitCode: ERROR_EXIT_CODE });
}
