/** A znode as copies and comparisons see it, whether it comes from a server or from a file. */
import { type Acl, type Client, isCoordinationError, Permission, type Stat } from "@rookery/client";
import { aclText } from "./acl-text.ts";
import { type Quota, quotasBelow } from "./quota.ts";
import { again, childrenOf, unlessGone, walk } from "./walk.ts";

export interface Entry {
  /** The path below the root of the copy; `/` for the root itself. */
  readonly path: string;
  /** Null and empty data are different. */
  readonly data: Buffer | null;
  readonly acl: readonly Acl[];
  readonly isEphemeral: boolean;
  /** The number that the next sequential child gets. Undefined if a file does not have it. */
  readonly sequence: number | undefined;
  /** When the znode was created. Known only for servers. */
  readonly createdMs?: number;
  /** When a server wrote this data. Undefined if a file does not record that. */
  readonly writtenMs: number | undefined;
  /** Known only for files, since servers do not tell clients what a znode was created as. */
  readonly mode?: "container" | "ttl" | undefined;
  readonly ttlMs?: number | undefined;
  /** The quota of the znode's subtree. */
  readonly quota?: Quota | undefined;
  /** Why the znode could not be read. */
  readonly problem?: string | undefined;
  /** Set if the only problem is that the ACL lacks its password hashes. */
  readonly isMasked?: true;
}

/** Entries in the order of {@link walk}. */
export type Entries = AsyncGenerator<Entry, void, undefined>;

/**
 * ZooKeeper's own znodes are not copied: the configuration belongs to an ensemble, and quotas go with the znodes that
 * have them.
 */
export const SYSTEM_ROOT = "/zookeeper";

/** The subtree of a cluster. If there is no such znode and `mayBeMissing` is true, there are no entries. */
export async function* entriesOf(zk: Client, root: string, signal: AbortSignal, mayBeMissing: boolean): Entries {
  const call = { signal };
  const read = (path: string) =>
    unlessGone(path === root && !mayBeMissing, async () => {
      const [children, data, acl] = await Promise.all([
        childrenOf(zk, path, true, signal),
        orRefusal(() => again(signal, () => zk.get(path, call))),
        orRefusal(() => again(signal, () => zk.getAcl(path, call))),
      ]);
      return children === undefined ? undefined : { ...children, data, acl };
    });
  const bytesOf = ({ data }: { readonly data: { readonly data: Buffer } | string }) =>
    typeof data === "string" ? 0 : data.data.length;
  const skip = (path: string) => path === SYSTEM_ROOT && zk.chroot === "";
  const quotas = await quotasBelow(zk, root, signal);
  for await (const { path, value } of walk(root, { read, bytesOf, skip })) {
    const { data, acl, stat } = value;
    const problem = typeof data === "string" ? data : typeof acl === "string" ? acl : undefined;
    yield {
      path: path === root ? "/" : path.slice(root === "/" ? 0 : root.length),
      data: typeof data === "string" || data.isNull === true ? null : data.data,
      acl: typeof acl === "string" ? [] : acl.acl,
      isEphemeral: stat.ephemeralOwner !== 0n,
      // mutation: empty-parent-keeps-counter
      sequence: nextSequenceOf(stat),
      createdMs: stat.ctimeMs,
      writtenMs: stat.mtimeMs,
      quota: quotas.get(path),
      problem,
      ...(problem === undefined &&
        typeof acl !== "string" &&
        isMasked(acl.acl) &&
        masked("use addauth with an identity that may administer it")),
    };
  }
}

/**
 * Whether this is an ACL as a server shows it to a client without the admin permission, with `x` for every password
 * hash. No password matches such an entry.
 */
function isMasked(acl: readonly Acl[]): boolean {
  return hasMask(acl) && acl.every(({ scheme, id }) => scheme !== "digest" || id.endsWith(":x"));
}

/** Whether any hash may be a mask. A server masks all hashes of an ACL, but an edited file may have only some left. */
export function hasMask(acl: readonly Acl[]): boolean {
  return acl.some(({ scheme, id }) => scheme === "digest" && id.endsWith(":x")) && !allowsAnyone(acl, Permission.ADMIN);
}

/** The entry as a client without the admin permission sees it. */
export function withMaskedHashes(entry: Entry): Entry {
  const acl = entry.acl.map((one) => (one.scheme === "digest" ? { ...one, id: one.id.replace(/:.*/s, ":x") } : one));
  return { ...entry, acl };
}

/** The fields of an entry whose ACL is masked. */
export function masked(remedy: string): Pick<Entry, "problem" | "isMasked"> {
  return { isMasked: true, problem: `the password hashes in its ACL are masked (${remedy})` };
}

export function allowsAnyone(acl: readonly Acl[], permission: number): boolean {
  return acl.some(({ scheme, id, perms }) => scheme === "world" && id === "anyone" && (perms & permission) !== 0);
}

/** If an ACL forbids the read, returns that as a text, so that the rest can be copied. */
async function orRefusal<T>(read: () => Promise<T>): Promise<T | string> {
  try {
    return await read();
  } catch (error) {
    if (isCoordinationError(error, "NO_AUTH")) return "Insufficient permission";
    throw error;
  }
}

export function sameData(a: Buffer | null, b: Buffer | null): boolean {
  return a === null || b === null ? a === b : a.equals(b);
}

/**
 * Whether the target is another znode of the same name, whose data a copy would destroy. An earlier copy that is
 * younger than the source's data would have that data.
 */
export function isCreatedAnew(source: Entry, target: Entry): boolean {
  const isHidden = target.problem !== undefined && target.isMasked !== true;
  const hasOwnData = isHidden || ((target.data?.length ?? 0) > 0 && !sameData(source.data, target.data));
  const isYounger = source.writtenMs !== undefined && (target.createdMs ?? 0) > source.writtenMs;
  // mutation: copy-spares-new-znode
  return hasOwnData && isYounger;
}

export const CREATED_ANEW =
  "the target was created after the source was written, and has other data. Move it away, or use --overwrite to lose that data";

export function sameAcl(a: readonly Acl[], b: readonly Acl[]): boolean {
  // A duplicate ACL entry has no effect, and servers drop it when a znode is created.
  const texts = (acl: readonly Acl[]) => [...new Set(acl.map(aclText))].sort().join("\n");
  return texts(a) === texts(b);
}

/**
 * Servers number sequential znodes by the count of creates. `cversion` is creates plus deletes, so it turns negative
 * when only half of the numbers are used, and must be read without its sign.
 */
export function nextSequenceOf({ cversion, numChildren }: Pick<Stat, "cversion" | "numChildren">): number {
  return (cversion + numChildren) >>> 1;
}
