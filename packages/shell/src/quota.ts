/** Quotas: the znodes below /zookeeper/quota that define them. */
import { type Client, isCoordinationError } from "@rookery/client";
import { allChildren } from "./all-children.ts";
import { Failure } from "./failure.ts";
import { again, childPath, childrenOf, unlessGone, walk } from "./walk.ts";

export const QUOTA_ROOT = "/zookeeper/quota";
const LIMITS = "zookeeper_limits";
const STATS = "zookeeper_stats";

export const QUOTA_FIELDS = ["count", "bytes", "countHardLimit", "byteHardLimit"] as const;
export type QuotaField = (typeof QUOTA_FIELDS)[number];
/** The limits by field. −1 stands for no limit. */
export type QuotaValues = Partial<Record<QuotaField, bigint>>;
/** The limits that are set, in their JSON form. */
export type Quota = Partial<Record<QuotaField, number>>;

const NONE: QuotaValues = { count: -1n, bytes: -1n, countHardLimit: -1n, byteHardLimit: -1n };

export function limitsPath(path: string): string {
  return `${QUOTA_ROOT}${path}/${LIMITS}`;
}

export function statsPath(path: string): string {
  return `${QUOTA_ROOT}${path}/${STATS}`;
}

export function parseQuota(text: string): QuotaValues {
  const values: QuotaValues = {};
  for (const pair of text.split(/[,;]+/)) {
    const [key = "", value = ""] = pair.split("=");
    if (key !== "") values[key as QuotaField] = /^-?\d+$/.test(value) ? BigInt(value) : -1n;
  }
  return values;
}

/** Older servers read only `count` and `bytes`, up to the `=` that follows them. */
export function quotaText(values: QuotaValues): string {
  const { count = -1n, bytes = -1n, ...hard } = values;
  const more = Object.entries(hard).sort(([a], [b]) => (a < b ? -1 : 1));
  const tail = more.map(([key, value]) => `;${key}=${value}`).join("");
  return `count=${count},bytes=${bytes}${more.length > 0 ? `=${tail}` : ""}`;
}

export function quotaOf(values: QuotaValues): Quota {
  return Object.fromEntries(
    Object.entries(values)
      .filter(([, value]) => value >= 0n)
      .map(([key, value]) => [key, Number(value)]),
  );
}

export function sameQuota(a: Quota | undefined, b: Quota | undefined): boolean {
  return QUOTA_FIELDS.every((field) => a?.[field] === b?.[field]);
}

export async function readQuotaValues(zk: Client, path: string, signal: AbortSignal): Promise<QuotaValues> {
  return parseQuota((await zk.get(path, { signal })).data.toString());
}

/** The quotas of a znode and of those below it, by their paths. */
export async function quotasBelow(zk: Client, root: string, signal: AbortSignal): Promise<ReadonlyMap<string, Quota>> {
  const found = new Map<string, Quota>();
  // Quotas are not visible from below a chroot.
  if (zk.chroot !== "") return found;
  const read = (path: string) => childrenOf(zk, path, false, signal);
  for await (const { path, value } of walk(`${QUOTA_ROOT}${root === "/" ? "" : root}`, { read })) {
    if (!value.children.includes(LIMITS)) continue;
    try {
      const values = await again(signal, () => readQuotaValues(zk, `${path}/${LIMITS}`, signal));
      found.set(path.slice(QUOTA_ROOT.length), quotaOf(values));
    } catch (error) {
      if (!isCoordinationError(error, "NO_NODE", "NO_AUTH")) throw error;
    }
  }
  return found;
}

/** Sets some limits of a znode, and leaves its others as they are. @returns All its limits. */
export async function changeQuota(
  zk: Client,
  path: string,
  change: QuotaValues,
  signal: AbortSignal,
): Promise<QuotaValues> {
  await refuseNested(zk, path, signal);
  await ensure(zk, `${QUOTA_ROOT}${path === "/" ? "" : path}`);
  const first = { ...NONE, ...change };
  const isNew = await createIfMissing(zk, limitsPath(path), quotaText(first));
  // Limits do nothing without their usage, and an earlier command may have ended while the server counted it.
  await createIfMissing(zk, statsPath(path), "count=0,bytes=0");
  if (isNew) return first;
  const values = { ...(await readQuotaValues(zk, limitsPath(path), signal)), ...change };
  await zk.set(limitsPath(path), quotaText(values), { signal });
  return values;
}

/** Gives a znode exactly these limits. */
export async function replaceQuota(zk: Client, path: string, quota: Quota, signal: AbortSignal): Promise<void> {
  const limits = Object.entries(quota).map(([field, value]) => [field, BigInt(value)]);
  await changeQuota(zk, path, { ...NONE, ...Object.fromEntries(limits) }, signal);
}

export async function deleteQuota(zk: Client, path: string, signal: AbortSignal): Promise<void> {
  for (const at of [limitsPath(path), statsPath(path)]) await unlessGone(false, () => zk.delete(at, { signal }));
  // Delete the znodes above as well, if they only led to this quota.
  for (let at = `${QUOTA_ROOT}${path}`; at !== QUOTA_ROOT; at = at.slice(0, at.lastIndexOf("/")))
    try {
      await zk.delete(at, { signal });
    } catch (error) {
      if (isCoordinationError(error, "NOT_EMPTY")) break;
      if (!isCoordinationError(error, "NO_NODE")) throw error;
    }
}

/** A znode with a quota must not lie above or below another one with a quota. */
async function refuseNested(zk: Client, path: string, signal: AbortSignal): Promise<void> {
  const own = `${QUOTA_ROOT}${path === "/" ? "" : path}`;
  const childrenOf = (at: string) => unlessGone(false, () => allChildren(zk, at, { signal }));
  for await (const { path: at, value } of walk(own, { read: childrenOf })) {
    if (at !== own && value.children.includes(LIMITS))
      throw new Failure(`${path} has a child ${at.slice(QUOTA_ROOT.length)} which has a quota`, { path });
  }
  const names = path.split("/").slice(1, -1);
  for (let at = QUOTA_ROOT, next = names.shift(); next !== undefined; next = names.shift()) {
    at = childPath(at, next);
    if ((await childrenOf(at))?.children.includes(LIMITS))
      throw new Failure(`${path} has a parent ${at.slice(QUOTA_ROOT.length)} which has a quota`, { path });
  }
}

async function ensure(zk: Client, path: string): Promise<void> {
  let at = "";
  for (const name of path.split("/").slice(1)) {
    at = `${at}/${name}`;
    if ((await zk.exists(at)) === undefined) await createIfMissing(zk, at, null);
  }
}

async function createIfMissing(zk: Client, path: string, data: string | null): Promise<boolean> {
  try {
    await zk.create(path, data);
    return true;
  } catch (error) {
    if (isCoordinationError(error, "NODE_EXISTS")) return false;
    throw error;
  }
}
