/** What a client sees of a tree, in the form that the archives record. */
import { createHash } from "node:crypto";
import { type Acl, CreateFlag, OPEN_ACL, OpCode } from "@rookery/protocol/client";
import type { RawClient } from "@rookery/testkit/client";

/** The Stat, the ACL and a hash of the data. `owner` is "0" unless the znode is ephemeral. */
export type Znode = { readonly path: string; readonly [field: string]: unknown };

export async function dump(client: RawClient, path = "/"): Promise<Znode[]> {
  const [{ data, stat }, children, { acl }] = await Promise.all([
    client.call(OpCode.getData, { path, watch: false }),
    childrenOf(client, path),
    client.call(OpCode.getACL, { path }),
  ]);
  const hex = (value: bigint) => BigInt.asUintN(64, value).toString(16);
  const { czxid, mzxid, pzxid, ctime, mtime, ephemeralOwner, ...counts } = stat;
  const znode = {
    path,
    data: data === null ? null : createHash("sha256").update(data).digest("hex").slice(0, 32),
    czxid: hex(czxid),
    mzxid: hex(mzxid),
    pzxid: hex(pzxid),
    owner: hex(ephemeralOwner),
    ctime: Number(ctime),
    mtime: Number(mtime),
    ...counts,
    acl: acl.map(({ perms, scheme, id }) => `${perms}:${scheme}:${id}`),
  };
  // A takeover's own znodes come and go while they are read, and no check compares them.
  if (path === "/zookeeper/rookery") return [znode];
  const below = [...children].sort().map((name) => dump(client, `${path === "/" ? "" : path}/${name}`));
  return [znode, ...(await Promise.all(below)).flat()];
}

export function differences(expected: readonly Znode[], found: readonly Znode[]): string[] {
  const present = new Map(found.map((znode) => [znode.path, znode]));
  const short = (path: string) => (path.length > 100 ? `${path.slice(0, 60)}…` : path);
  const changed = expected.flatMap((znode) => {
    const now = present.get(znode.path);
    present.delete(znode.path);
    if (now === undefined) return [`${short(znode.path)} is missing`];
    return Object.keys(znode).flatMap((field) => {
      const was = JSON.stringify(znode[field]);
      const is = JSON.stringify(now[field]);
      return was === is ? [] : [`${short(znode.path)}: ${field} was ${was}, is ${is}`];
    });
  });
  return [...changed, ...[...present.keys()].map((path) => `${short(path)} is new`)];
}

export async function childrenOf(client: RawClient, path: string): Promise<readonly string[]> {
  return (await client.call(OpCode.getChildren2, { path, watch: false })).children;
}

/** A znode with a TTL lives for 31 years. @returns The path that was created. */
export async function create(
  client: RawClient,
  path: string,
  data: string | Buffer | null = "",
  flags: number = CreateFlag.PERSISTENT,
  acl: readonly Acl[] = OPEN_ACL,
): Promise<string> {
  const request = { path, data: data === null ? null : Buffer.from(data), acl, flags };
  if (flags > CreateFlag.CONTAINER) return (await client.call(OpCode.createTTL, { ...request, ttl: 10n ** 12n })).path;
  return (await client.call(flags === CreateFlag.CONTAINER ? OpCode.createContainer : OpCode.create, request)).path;
}
