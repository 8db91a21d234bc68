/** The command `children`, which reads a list of children in pages. */
import { PAGE_SIZE } from "../all-children.ts";
import type { Command } from "../command.ts";
import { Failure } from "../failure.ts";
import { checkPath } from "./paths.ts";

export const children: Command = {
  name: "children",
  usage: "[--after name] [--limit count] path",
  summary: "list the children of a znode one per line, page by page",
  options: {
    after: { value: "name", help: "begin after this name" },
    limit: { value: "count", help: "print at most this many" },
  },
  examples: { "children --limit 10 /app": "the first ten by name" },
  argumentsMin: 1,
  async run({ options, words, zk, signal, output, item }) {
    const path = words[0] as string;
    checkPath(path);
    const given = options.get("limit");
    if (given !== undefined && !/^[1-9]\d*$/.test(given))
      throw new Failure(`--limit is ${given}: it must be a positive whole number`);
    const limit = Number(given ?? Number.POSITIVE_INFINITY);
    let count = 0;
    for await (const name of zk.listChildren(path, {
      after: options.get("after"),
      pageSize: Math.min(limit, PAGE_SIZE),
      signal,
    })) {
      await item({ name }, output.part(name));
      if (++count === limit) break;
    }
    return { path, count };
  },
};
