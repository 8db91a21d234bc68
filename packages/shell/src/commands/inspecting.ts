/** Commands that look through a subtree: tree, find, grep, du. They hold only a window of it in memory. */

import type { Stat } from "@rookery/client";
import { sizeText } from "@rookery/protocol/internal/size-text";
import type { Command, Run } from "../command.ts";
import { Failure } from "../failure.ts";
import { durationMs, globPattern, sizeTest } from "../quantities.ts";
import { hex, statJson } from "../stat-text.ts";
import { again, childrenOf, isBelow, unlessGone, type Visit, type Walked, walk, walkStats } from "../walk.ts";
import { checkPath } from "./paths.ts";

const PROGRESS_EVERY = 1000;

export const tree: Command = {
  name: "tree",
  usage: "[-d depth] [-s] [path]",
  summary: "draw a subtree",
  options: {
    d: { value: "depth", help: "levels below the path" },
    s: { help: "with the size of each znode's data" },
  },
  examples: { "tree /app": "", "tree -d 1 /": "the root's children" },
  argumentsMax: 1,
  async run({ options, words: [path = "/"], zk, item, output, progress, signal }) {
    const root = checkPath(path);
    const depthMax = options.has("d") ? countOf(options.get("d") as string, "-d") : Number.POSITIVE_INFINITY;
    /** How many siblings are still to come, for each level on the way down. */
    const left: number[] = [];
    const { colours } = output;
    const read = async (at: string) => {
      const found = await childrenOf(zk, at, at === root, signal);
      const isLast = found !== undefined && levelOf(root, at) >= depthMax;
      return isLast ? { ...found, children: [] } : found;
    };
    let count = 0;
    for await (const { path: at, value } of walk(root, { read })) {
      const level = levelOf(root, at);
      left.length = level;
      if (level > 0) left[level - 1] = (left[level - 1] as number) - 1;
      left.push(value.children.length);
      const lines = left.slice(0, level - 1).map((more) => (more > 0 ? "│   " : "    "));
      const branch = level === 0 ? "" : `${lines.join("")}${(left[level - 1] as number) > 0 ? "├── " : "└── "}`;
      const name = level === 0 ? at : at.slice(at.lastIndexOf("/") + 1);
      const { stat, isRefused } = value;
      const size = options.has("s") ? colours.dim(`  ${sizeText(stat.dataLength)}`) : "";
      const hidden =
        value.children.length === 0 && stat.numChildren > 0
          ? colours.dim(`  (${stat.numChildren} below${isRefused === true ? ", not for us to see" : ""})`)
          : "";
      const mark = stat.ephemeralOwner === 0n ? "" : colours.dim("  ephemeral");
      const text = `${colours.dim(branch)}${output.part(name)}${size}${hidden}${mark}`;
      const waits = item({ path: at, stat: statJson(stat) }, text);
      if (waits !== undefined) await waits;
      if (++count % PROGRESS_EVERY === 0) progress(`${count} znodes`);
    }
    return { path: root, count };
  },
};

function levelOf(root: string, path: string): number {
  if (path === root) return 0;
  const below = path.slice(root === "/" ? 0 : root.length);
  let level = 0;
  for (let at = 0; at < below.length; at++) {
    if (below[at] === "/") level++;
  }
  return level;
}

function countOf(text: string, option: string): number {
  if (!/^\d{1,9}$/.test(text)) throw new Failure(`${option} must be an integer, not "${text}"`);
  return Number(text);
}

export const find: Command = {
  name: "find",
  usage: "[path] [-name pattern] [-size [+|-]bytes] [-older age] [-newer age] [-ephemeral] [-owner session] [-l]",
  summary: "list the znodes of a subtree that match",
  options: {
    name: { value: "pattern", help: "the name, with * and ?" },
    size: { value: "bytes", help: "length of the data: +10k above, -10k below, 0 for none" },
    older: { value: "age", help: "last changed longer ago than 90s, 10m, 2h, 7d" },
    newer: { value: "age", help: "changed since" },
    ephemeral: { help: "only ephemerals" },
    owner: { value: "session", help: "ephemerals of this session, as 0x1000…" },
    l: { help: "with size, time of the last change, and owner" },
  },
  examples: {
    "find /app -name 'lock-*'": "",
    "find / -size +100k -l": "find large znodes",
    "find /app -ephemeral -older 7d": "find old ephemerals",
  },
  argumentsMax: 1,
  async run(run) {
    const {
      options,
      words: [path = "/"],
      zk,
      item,
      progress,
      failed,
      signal,
    } = run;
    const root = checkPath(path);
    const fits = testsOf(options);
    let count = 0;
    let seen = 0;
    for await (const visit of walkStats(zk, root, signal)) {
      if (++seen % PROGRESS_EVERY === 0) progress(`looked at ${seen} znodes, found ${count}`);
      if (visit.value.isRefused === true) failed(`Insufficient permission : ${visit.path}`);
      if (!fits.every((fit) => fit(visit))) continue;
      count++;
      const waits = item({ path: visit.path, stat: statJson(visit.value.stat) }, foundText(run, visit));
      if (waits !== undefined) await waits;
    }
    return { path: root, found: count, seen };
  },
};

type Test = (visit: Visit<Walked>) => boolean;

function testsOf(options: Run["options"]): readonly Test[] {
  const tests: Test[] = [];
  const { name, size, older, newer, owner } = Object.fromEntries(options);
  const now = Date.now();
  if (name !== undefined) {
    const pattern = globPattern(name);
    tests.push(({ path }) => pattern.test(path.slice(path.lastIndexOf("/") + 1)));
  }
  if (size !== undefined) {
    const fits = sizeTest(size);
    tests.push(({ value: { stat } }) => fits(stat.dataLength));
  }
  if (older !== undefined) {
    const ms = durationMs(older, "-older");
    tests.push(({ value: { stat } }) => stat.mtimeMs < now - ms);
  }
  if (newer !== undefined) {
    const ms = durationMs(newer, "-newer");
    tests.push(({ value: { stat } }) => stat.mtimeMs >= now - ms);
  }
  if (options.has("ephemeral")) tests.push(({ value: { stat } }) => stat.ephemeralOwner !== 0n);
  if (owner !== undefined) {
    if (!/^(0x)?[0-9a-f]{1,16}$/i.test(owner)) throw new Failure(`-owner must be a session as 0x1000…, not "${owner}"`);
    const id = BigInt.asIntN(64, BigInt(`0x${owner.replace(/^0x/i, "")}`));
    tests.push(({ value: { stat } }) => stat.ephemeralOwner === id);
  }
  return tests;
}

function foundText({ options, output }: Run, { path, value: { stat } }: Visit<Walked>): string {
  const shown = output.part(path);
  if (!options.has("l")) return shown;
  const owner = stat.ephemeralOwner === 0n ? "-" : hex(stat.ephemeralOwner);
  return `${sizeText(stat.dataLength).padStart(8)}  ${timeText(stat)}  ${owner.padEnd(18)}  ${shown}`;
}

function timeText({ mtimeMs }: Stat): string {
  return new Date(mtimeMs).toISOString().slice(0, 19).replace("T", " ");
}

export const grep: Command = {
  name: "grep",
  usage: "[-i] [-v] [-F] [-l] pattern [path]",
  summary: "find lines in the data of a subtree",
  options: {
    i: { help: "ignore case" },
    v: { help: "print lines that do not match" },
    F: { help: "treat the pattern as plain text, not as a regular expression" },
    l: { help: "only the paths" },
  },
  examples: { "grep -i 'jdbc:.*prod' /app": "", "grep -lF 10.0.0.7 /": "who names this address" },
  argumentsMin: 1,
  argumentsMax: 2,
  async run({ options, words: [text = "", path = "/"], zk, item, output, progress, failed, signal }) {
    const root = checkPath(path);
    const pattern = patternOf(options.has("F") ? escaped(text) : text, options.has("i"));
    const { colours } = output;
    let seen = 0;
    let found = 0;
    const isSecret = new Set<string>();
    const read = async (at: string) =>
      unlessGone(at === root, async () => {
        const [children, { data }] = await Promise.all([
          childrenOf(zk, at, true, signal),
          again(signal, () => zk.get(at, { signal })).catch((error) => {
            if ((error as { code?: string }).code !== "NO_AUTH") throw error;
            isSecret.add(at);
            return { data: Buffer.alloc(0) };
          }),
        ]);
        return children === undefined ? undefined : { ...children, data };
      });
    for await (const { path: at, value } of walk(root, { read, bytesOf: ({ data }) => data.length })) {
      if (++seen % PROGRESS_EVERY === 0) progress(`looked at ${seen} znodes, found ${found} lines`);
      if (isSecret.delete(at)) failed(`Insufficient permission : ${at}`);
      if (value.data.length === 0) continue;
      for (const [number, line] of value.data.toString().split("\n").entries()) {
        if (pattern.test(line) === options.has("v")) continue;
        found++;
        const shown = options.has("l") ? output.part(at) : `${colours.magenta(output.part(at))}:${output.part(line)}`;
        const waits = item(options.has("l") ? { path: at } : { path: at, line: number + 1, text: line }, shown);
        if (waits !== undefined) await waits;
        if (options.has("l")) break;
      }
    }
    return { path: root, found, seen };
  },
};

function patternOf(text: string, ignoresCase: boolean): RegExp {
  try {
    return new RegExp(text, ignoresCase ? "iu" : "u");
  } catch (error) {
    throw new Failure((error as Error).message, { hint: "With -F the pattern is plain text." });
  }
}

function escaped(text: string): string {
  return text.replace(/[\\^$.*+?()[\]{}|/]/g, "\\$&");
}

export const du: Command = {
  name: "du",
  usage: "[-n count] [-d depth] [path]",
  summary: "show the largest subtrees, by their data and their lists of children",
  options: {
    n: { value: "count", help: "number of subtrees, default 20" },
    d: { value: "depth", help: "depth at which subtrees are summed, default 1" },
  },
  examples: { "du /": "", "du -d 3 -n 50 /app": "" },
  argumentsMax: 1,
  async run({ options, words: [path = "/"], zk, item, output, progress, failed, signal }) {
    const root = checkPath(path);
    const countMax = options.has("n") ? countOf(options.get("n") as string, "-n") : 20;
    const depthMax = options.has("d") ? countOf(options.get("d") as string, "-d") : 1;
    const largest = new Largest(countMax);
    /** The subtrees that the walk is in at the moment. */
    const open: Usage[] = [];
    let seen = 0;
    const close = () => {
      const done = open.pop() as Usage;
      const above = open.at(-1);
      if (above !== undefined) {
        above.bytes += done.bytes;
        above.znodes += done.znodes;
      }
      largest.add(done);
    };
    for await (const { path: at, value } of walkStats(zk, root, signal)) {
      while (open.length > 0 && !isBelow(at, (open.at(-1) as Usage).path)) close();
      if (open.length <= depthMax) open.push({ path: at, bytes: 0, znodes: 0 });
      const here = open.at(-1) as Usage;
      here.bytes += value.stat.dataLength + listBytes(value.children);
      here.znodes++;
      if (value.isRefused === true) failed(`Insufficient permission : ${at}`);
      if (++seen % PROGRESS_EVERY === 0) progress(`${seen} znodes`);
    }
    while (open.length > 0) close();
    for (const each of largest.sorted()) {
      const text = `${sizeText(each.bytes).padStart(8)} ${String(each.znodes).padStart(9)} znodes  ${output.part(each.path)}`;
      await item(each, text);
    }
    return { path: root, znodes: seen };
  },
};

/** The size of a list of children in a reply, where four bytes give the length of each name. */
function listBytes(children: readonly string[]): number {
  return children.reduce((sum, name) => sum + 4 + Buffer.byteLength(name), 0);
}

interface Usage {
  readonly path: string;
  bytes: number;
  znodes: number;
}

/** Keeps the largest of many subtrees. The list is trimmed when it grows beyond twice the wanted length. */
class Largest {
  private readonly count: number;
  private kept: Usage[] = [];

  constructor(count: number) {
    this.count = count;
  }

  add(usage: Usage): void {
    this.kept.push(usage);
    if (this.kept.length > 2 * this.count + 1000) this.kept = this.sorted();
  }

  sorted(): Usage[] {
    return this.kept.sort((a, b) => b.bytes - a.bytes || b.znodes - a.znodes).slice(0, this.count);
  }
}
