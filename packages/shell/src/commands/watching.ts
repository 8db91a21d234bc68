/** zkCli's commands for watches: addWatch, removewatches, printwatches. */
import type { Command } from "../command.ts";
import { Failure, RefusedLine } from "../failure.ts";
import type { WatchKind } from "../watch-registry.ts";
import { checkPath } from "./paths.ts";

export const addWatch: Command = {
  name: "addWatch",
  usage:
    "[-m mode] path # optional mode is one of [PERSISTENT, PERSISTENT_RECURSIVE] - default is PERSISTENT_RECURSIVE",
  summary: "add a persistent watch on a znode",
  options: {
    m: {
      value: "mode",
      help: "PERSISTENT for the znode and its children, PERSISTENT_RECURSIVE for all descendants",
      choices: ["PERSISTENT", "PERSISTENT_RECURSIVE"],
    },
  },
  examples: { "addWatch /app": "recursively", "addWatch -m PERSISTENT /app": "" },
  argumentsMin: 1,
  async run({ options, words: [path = ""], watches, signal }) {
    const mode = (options.get("m") ?? "PERSISTENT_RECURSIVE").toUpperCase();
    if (mode !== "PERSISTENT" && mode !== "PERSISTENT_RECURSIVE") throw new Failure(`addWatch ${addWatch.usage}`);
    await watches.stay(mode === "PERSISTENT" ? "persistent" : "recursive", checkPath(path), signal);
    return { path, mode };
  },
};

export const removewatches: Command = {
  name: "removewatches",
  usage: "path [-c|-d|-a] [-l]",
  summary: "remove watches from a znode",
  options: {
    c: { help: "child watcher type", group: true },
    d: { help: "data watcher type", group: true },
    p: { help: "persistent watcher type", group: true },
    r: { help: "persistent recursive watcher type", group: true },
    a: { help: "any watcher type", group: true },
    l: { help: "remove locally when there is no server connection" },
  },
  examples: { "removewatches /app": "of every kind", "removewatches /app -c": "of `ls -w` only" },
  argumentsMin: 1,
  async run({ options, words: [path = ""], watches }) {
    const [, kinds] = KINDS.find(([letter]) => options.has(letter)) ?? ANY;
    return { path, removed: await watches.remove(kinds, checkPath(path)) };
  },
};

const ANY: readonly [string, readonly WatchKind[]] = ["a", ["child", "data", "persistent", "recursive"]];
const KINDS: readonly (readonly [string, readonly WatchKind[]])[] = [
  ["c", ["child"]],
  ["d", ["data"]],
  ["p", ["persistent"]],
  ["r", ["recursive"]],
  ANY,
];

export const printwatches: Command = {
  name: "printwatches",
  usage: "on|off",
  summary: "turn printing of watch events on or off, or show the setting",
  options: {},
  examples: { "printwatches off": "" },
  words: ["on", "off"],
  isLocal: true,
  argumentsMax: 1,
  run({ words: [word], shell, line }) {
    if (word === undefined) line(`printwatches is ${shell.printWatches ? "on" : "off"}`);
    else if (word === "on" || word === "off") shell.printWatches = word === "on";
    else throw new RefusedLine("printwatches on|off");
    return { printwatches: shell.printWatches };
  },
};
