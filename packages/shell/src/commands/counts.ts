/** zkCli's commands that answer about many znodes at once: getEphemerals, getAllChildrenNumber. */
import type { Command } from "../command.ts";
import { checkPath } from "./paths.ts";

export const getEphemerals: Command = {
  name: "getEphemerals",
  usage: "path",
  summary: "list this session's ephemerals",
  options: {},
  examples: { getEphemerals: "", "getEphemerals /app": "only those with this path prefix" },
  argumentsMax: 1,
  async run({ words: [path], zk, line, output, signal }) {
    const paths = await zk.getEphemerals(path === undefined ? "/" : checkPath(path), { signal });
    line(`[${paths.map((each) => output.part(each)).join(", ")}]`);
    return { ephemerals: paths };
  },
};

export const getAllChildrenNumber: Command = {
  name: "getAllChildrenNumber",
  usage: "path",
  summary: "count a znode's descendants",
  options: {},
  examples: { "getAllChildrenNumber /app": "" },
  argumentsMin: 1,
  async run({ words: [path = ""], zk, line, signal }) {
    const count = await zk.getAllChildrenNumber(checkPath(path), { signal });
    line(String(count));
    return { path, count };
  },
};
