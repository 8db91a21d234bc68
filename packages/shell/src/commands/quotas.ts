/** zkCli's commands for quotas. */
import { isCoordinationError } from "@rookery/client";
import type { Command, Run } from "../command.ts";
import { Failure } from "../failure.ts";
import {
  changeQuota,
  deleteQuota,
  limitsPath,
  QUOTA_ROOT,
  quotaOf,
  quotaText,
  readQuotaValues,
  statsPath,
} from "../quota.ts";
import { checkPath } from "./paths.ts";

/** The fields by the letters of their options. */
const FIELDS = { n: "count", b: "bytes", N: "countHardLimit", B: "byteHardLimit" } as const;
type Letter = keyof typeof FIELDS;

/** The option that was given. The parser makes sure that there is only one. */
function chosen(options: Run["options"]): Letter | undefined {
  return (Object.keys(FIELDS) as Letter[]).find((letter) => options.has(letter));
}

const OPTIONS = {
  n: { help: "num soft quota", group: true },
  b: { help: "bytes soft quota", group: true },
  N: { help: "num hard quota", group: true },
  B: { help: "bytes hard quota", group: true },
} as const;

export const setquota: Command = {
  name: "setquota",
  usage: "-n|-b|-N|-B val path",
  summary: "limit how many znodes, or how many bytes, a subtree has",
  options: {
    n: { ...OPTIONS.n, value: "count" },
    b: { ...OPTIONS.b, value: "bytes" },
    N: { ...OPTIONS.N, value: "count" },
    B: { ...OPTIONS.B, value: "bytes" },
  },
  examples: {
    "setquota -n 1000 /app": "soft limit: the server logs a warning",
    "setquota -N 1000 /app": "hard limit: servers with enforceQuota=true reject the write",
  },
  argumentsMin: 1,
  async run({ options, words: [path = ""], zk, line, note, output, signal }) {
    const letter = chosen(options);
    if (letter === undefined)
      throw new Failure(
        "Missing required option: [-n num soft quota, -b bytes soft quota, -N num hard quota, -B bytes hard quota]",
        { hint: "`setquota -n 1000 /app`, for example." },
      );
    if (path.startsWith(QUOTA_ROOT)) throw new Failure(`cannot set a quota under the path: ${QUOTA_ROOT}`);
    const text = options.get(letter) as string;
    const isCount = letter === "n" || letter === "N";
    if (!/^[+-]?\d+$/.test(text) || BigInt(text) >= 2n ** (isCount ? 31n : 63n))
      throw new Failure("NumberFormatException happens when parsing the option value");
    const value = BigInt(text);
    if (value < (isCount ? 1n : 0n))
      throw new Failure(
        isCount ? "the num quota must be greater than zero" : "the bytes quota must be greater than or equal to zero",
      );
    checkPath(path);
    if ((await zk.exists(path, { signal })) === undefined)
      throw new Failure(`${path} does not exist.`, { code: "NO_NODE", path });
    const values = await changeQuota(zk, path, { [FIELDS[letter]]: value }, signal);
    const used = await readQuotaValues(zk, statsPath(path), signal);
    for (const [soft, hard, word] of [
      ["count", "countHardLimit", "count"],
      ["bytes", "byteHardLimit", "bytes"],
    ] as const) {
      const has = used[soft] ?? -1n;
      const isBelow = [values[soft], values[hard]].some((limit) => limit !== undefined && limit > -1n && limit < has);
      if (isBelow) line(`[Warning]: the ${word} quota you create is less than the existing ${word}:${has}`);
    }
    // Scripts get zkCli's output.
    if ((letter === "N" || letter === "B") && output.errIsTerminal)
      note("A hard limit rejects writes only if the servers have enforceQuota=true.");
    return { path, quota: quotaOf(values) };
  },
};

export const listquota: Command = {
  name: "listquota",
  usage: "path",
  summary: "show a subtree's quota and usage",
  options: {},
  examples: { "listquota /app": "" },
  argumentsMin: 1,
  async run({ words: [path = ""], zk, line, note, signal }) {
    const limits = limitsPath(path);
    note(`absolute path is ${limits}`);
    checkPath(limits);
    try {
      const quota = await readQuotaValues(zk, limits, signal);
      const used = await readQuotaValues(zk, statsPath(path), signal);
      line(`Output quota for ${path} ${quotaText(quota)}`);
      line(`Output stat for ${path} ${quotaText(used)}`);
      return { path, quota: quotaOf(quota), used: quotaOf(used) };
    } catch (error) {
      if (!isCoordinationError(error, "NO_NODE")) throw error;
      note(`quota for ${path} does not exist.`);
      return { path, quota: null };
    }
  },
};

export const delquota: Command = {
  name: "delquota",
  usage: "[-n|-b|-N|-B] path",
  summary: "remove one limit of a quota, or all",
  options: OPTIONS,
  examples: { "delquota /app": "", "delquota -N /app": "only this limit" },
  argumentsMin: 1,
  async run({ options, words: [path = ""], zk, line, signal }) {
    const limits = limitsPath(path);
    checkPath(limits);
    if ((await zk.exists(limits, { signal })) === undefined) {
      line(`Quota does not exist for ${path}`);
      return { path };
    }
    const letter = chosen(options);
    if (letter !== undefined) {
      const values = { ...(await readQuotaValues(zk, limits, signal)), [FIELDS[letter]]: -1n };
      await zk.set(limits, quotaText(values), { signal });
      return { path, quota: quotaOf(values) };
    }
    await deleteQuota(zk, path, signal);
    return { path, quota: null };
  },
};
