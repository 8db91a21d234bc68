/**
 * ZooKeeper's digest of a tree: the sum of a checksum of each znode. From 3.6 on, ZooKeeper writes it behind each transaction. It covers
 * neither ACLs, nor sessions, nor what is below `/zookeeper/`. Source: ZooKeeper 3.9, DigestCalculator.
 */
import { crc32 } from "node:zlib";
import { KIND, type Operation, STAT, type StoredZnode, sessionIdOf, type Transaction, type Tree } from "@rookery/tree";
import type { Contents } from "../contents.ts";
import { CONTAINER_OWNER, parentOf, STORED, TTL_MARK, type ZkNode, type ZkTree } from "./tree.ts";

/** The Stat as ZooKeeper stores it. Its cversion counts creates, and its owner says what kind of znode this is. */
export function storedOf({ kind, owner, ttlMs, created, stat }: Omit<StoredZnode, "path" | "data" | "acl">): Buffer {
  const stored = Buffer.allocUnsafe(STORED.bytes);
  stat.copy(stored, 0, 0, STORED.owner);
  stored.writeInt32BE(created, STORED.cversion);
  const lasting = kind === KIND.container ? CONTAINER_OWNER : owner;
  stored.writeBigInt64BE(kind === KIND.ttl ? BigInt.asIntN(64, TTL_MARK | BigInt(ttlMs)) : lasting, STORED.owner);
  stat.copy(stored, STORED.pzxid, STAT.pzxid, STAT.pzxid + 8);
  return stored;
}

const fields = Buffer.alloc(STORED.bytes);

/** One znode's part of the digest. */
export function checksumOf(path: string, data: Uint8Array | null, stored: Buffer): bigint {
  if (path.startsWith("/zookeeper/")) return 0n;
  stored.copy(fields, 0, STORED.czxid, STORED.ctime);
  stored.copy(fields, STORED.ctime, STORED.pzxid, STORED.bytes);
  stored.copy(fields, STORED.ctime + 8, STORED.ctime, STORED.pzxid);
  const named = path === "/" || path === "" ? 0 : crc32(path);
  return BigInt(crc32(fields, data === null || data.length === 0 ? named : crc32(data, named)));
}

export async function digestOfContents({ znodes }: Contents): Promise<bigint> {
  let digest = 0n;
  for await (const znode of znodes()) digest += checksumOf(znode.path, znode.data, storedOf(znode));
  return BigInt.asUintN(64, digest);
}

export function digestOfZooKeeper({ root }: ZkTree): bigint {
  let digest = 0n;
  const open: (readonly [string, ZkNode])[] = [["", root]];
  for (let next = open.pop(); next !== undefined; next = open.pop()) {
    const [path, { data, stored, children }] = next;
    digest += checksumOf(path, data, stored);
    for (const [name, child] of children ?? []) open.push([`${path}/${name}`, child]);
  }
  return BigInt.asUintN(64, digest);
}

/**
 * The digest behind a transaction.
 * @param before - The digest of the tree as it is.
 * @param apply - Applies the transaction to the tree.
 */
export function digestBehind(tree: Tree, before: bigint, transaction: Transaction, apply: () => void): bigint {
  const behind = digestAround(tree, before, [transaction]);
  apply();
  return behind();
}

/** Like {@link digestBehind}, where another applies. The function that it returns must be called when the tree has exactly these, too. */
export function digestAround(tree: Tree, before: bigint, transactions: readonly Transaction[]): () => bigint {
  const paths = new Set<string>();
  for (const transaction of transactions) addTouched(paths, tree, transaction);
  const sum = (): bigint => {
    let digest = 0n;
    for (const path of paths) {
      const node = tree.find(path);
      if (node === undefined) continue;
      const { kind, owner, ttlMs, storedCversion: created } = node;
      const stat = node.wire.subarray(node.stat);
      digest += checksumOf(path, node.data(), storedOf({ kind, owner, ttlMs, created, stat }));
    }
    return digest;
  };
  const rest = before - sum();
  return () => BigInt.asUintN(64, rest + sum());
}

function addTouched(paths: Set<string>, tree: Tree, transaction: Transaction): void {
  const { change } = transaction;
  const withParent = (path: string) => paths.add(path).add(parentOf(path) || "/");
  if (change.type === "closeSession")
    for (const path of tree.sessions.get(sessionIdOf(transaction))?.ephemerals ?? []) withParent(path);
  for (const one of change.type === "multi" ? change.operations : [change as Operation]) {
    if (one.type === "create" || one.type === "delete") withParent(one.path);
    else if (one.type === "setData" || one.type === "setAcl") paths.add(one.path);
  }
}
