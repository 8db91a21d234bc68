/**
 * ZooKeeper's digest of a tree: the sum of a checksum of each znode. From 3.6 on, ZooKeeper writes it after each
 * transaction. It covers neither ACLs, nor sessions, nor what is below `/zookeeper/`. Source: ZooKeeper 3.9,
 * DigestCalculator.
 */
import { crc32 } from "node:zlib";
import { KIND, type StoredZnode, type Transaction, type Tree } from "@rookery/tree";
import { type Operation, STAT, sessionIdOf } from "@rookery/tree/internal";
import { CHARSETS, encode, isAscii } from "./charsets.ts";
import type { Contents } from "./contents.ts";
import { subtree, type ZkTree } from "./tree.ts";
import { CONTAINER_OWNER, parentOf, STORED, TTL_MARK } from "./znode.ts";

/**
 * The Stat as ZooKeeper stores it on disk. Its cversion counts creates, and its ephemeralOwner encodes the kind of
 * znode.
 */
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

/** ZooKeeper's digest of one tree, in each charset that its JVM may have. They differ only if a path is not ASCII. */
export class ZkDigest {
  /** The digest in UTF-8, and its difference from the digest in each of {@link CHARSETS}. */
  #sum: bigint;
  readonly #offsets: bigint[] = CHARSETS.map(() => 0n);

  /** @param sum - The digest to begin with. */
  constructor(sum = 0n) {
    this.#sum = sum;
  }

  static async of({ znodes }: Contents, onZnode?: () => void): Promise<ZkDigest> {
    const digest = new ZkDigest();
    for await (const znode of znodes()) {
      digest.addZnode(znode);
      onZnode?.();
    }
    return digest;
  }

  /** The digest of a JVM whose default charset is UTF-8. */
  get value(): bigint {
    return BigInt.asUintN(64, this.#sum);
  }

  /** Whether every JVM computes {@link value}. */
  get isPortable(): boolean {
    return this.#offsets.every((offset) => offset === 0n);
  }

  /**
   * Whether a ZooKeeper server with this tree can have written that digest. Each leader uses the charset of its own
   * JVM.
   */
  matches(written: bigint): boolean {
    return this.#offsets.some((offset) => BigInt.asUintN(64, this.#sum + offset) === written);
  }

  addZnode(znode: StoredZnode): void {
    this.add(znode.path, znode.data, storedOf(znode));
  }

  /** Adds one znode to the digest, or subtracts it. @param stored - Its Stat as ZooKeeper stores it. */
  add(path: string, data: Uint8Array | null, stored: Buffer, sign: 1n | -1n = 1n): void {
    if (path.startsWith("/zookeeper/")) return;
    const checksum = checksumOf(path === "/" ? "" : path, data, stored);
    this.#sum += sign * checksum;
    // mutation: digest-in-any-charset
    if (isAscii(path)) return;
    for (const [at, charset] of CHARSETS.entries()) {
      const offset = checksumOf(encode(path, charset), data, stored) - checksum;
      this.#offsets[at] = (this.#offsets[at] ?? 0n) + sign * offset;
    }
  }

  /**
   * Updates the digest for transactions. Call it before they are applied to the tree, and call the returned function
   * after exactly these have been applied.
   */
  around(tree: Tree, transactions: readonly Transaction[]): () => void {
    const paths = new Set<string>();
    for (const transaction of transactions) addTouched(paths, tree, transaction);
    const count = (sign: 1n | -1n): void => {
      for (const path of paths) {
        const node = tree.find(path);
        if (node === undefined) continue;
        const { kind, owner, ttlMs, storedCversion: created } = node;
        const stat = node.wire.subarray(node.stat);
        this.add(path, node.data(), storedOf({ kind, owner, ttlMs, created, stat }), sign);
      }
    };
    count(-1n);
    return () => count(1n);
  }
}

/** The digest of a JVM whose default charset is UTF-8. {@link ZkDigest} also knows the others. */
export async function digestOfContents(contents: Contents): Promise<bigint> {
  return (await ZkDigest.of(contents)).value;
}

export function digestOfZooKeeper({ root }: ZkTree): ZkDigest {
  const digest = new ZkDigest();
  for (const [path, { data, stored }] of subtree("", root)) digest.add(path, data, stored);
  return digest;
}

/**
 * The digest after a transaction, in UTF-8.
 * @param before - The digest of the tree as it is.
 * @param apply - Applies the transaction to the tree.
 */
export function digestBehind(tree: Tree, before: bigint, transaction: Transaction, apply: () => void): bigint {
  const behind = digestAround(tree, before, [transaction]);
  apply();
  return behind();
}

/**
 * Like {@link digestBehind}, for a caller that applies the transactions itself. Call the returned function after
 * exactly these have been applied.
 */
function digestAround(tree: Tree, before: bigint, transactions: readonly Transaction[]): () => bigint {
  const digest = new ZkDigest(before);
  const finish = digest.around(tree, transactions);
  const rest = digest.value;
  return () => {
    const earlier = digest.value;
    finish();
    return BigInt.asUintN(64, rest + digest.value - earlier);
  };
}

function checksumOf(path: string | Uint8Array, data: Uint8Array | null, stored: Buffer): bigint {
  stored.copy(fields, 0, STORED.czxid, STORED.ctime);
  stored.copy(fields, STORED.ctime, STORED.pzxid, STORED.bytes);
  stored.copy(fields, STORED.ctime + 8, STORED.ctime, STORED.pzxid);
  const named = path.length === 0 ? 0 : crc32(path);
  return BigInt(crc32(fields, data === null || data.length === 0 ? named : crc32(data, named)));
}

function addTouched(paths: Set<string>, tree: Tree, transaction: Transaction): void {
  const { change } = transaction;
  const withParent = (path: string) => paths.add(path).add(parentOf(path) || "/");
  if (change.type === "closeSession") {
    for (const path of tree.sessions.get(sessionIdOf(transaction))?.ephemerals ?? []) withParent(path);
  }
  for (const one of change.type === "multi" ? change.operations : [change as Operation]) {
    if (one.type === "create" || one.type === "delete") withParent(one.path);
    else if (one.type === "setData" || one.type === "setAcl") paths.add(one.path);
  }
}
