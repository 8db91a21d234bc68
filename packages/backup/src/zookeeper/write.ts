/**
 * Writes a state as a ZooKeeper server writes a snapshot, so that ZooKeeper's servers can start from it. Older releases read the parts
 * that they know. Source: ZooKeeper 3.9, FileSnap, DataTree, DigestCalculator.
 */
import { crc32 } from "node:zlib";
import { JuteWriter } from "@rookery/protocol/client";
import type { StateSnapshot } from "@rookery/storage";
import { KIND, STAT, type StoredZnode, TABLE } from "@rookery/tree";
import { type Contents, contentsOfState, contentsOfZooKeeper } from "../contents.ts";
import { zxidOf } from "../positions.ts";
import { adler32 } from "./adler.ts";
import { MAGIC, VERSION } from "./snapshot.ts";
import { CONTAINER_OWNER, OPEN_ACL, STORED, TTL_MARK, type ZkTree } from "./tree.ts";

const DIGEST_VERSION = 2;
const PIECE_BYTES = 256 * 1024;

/** How a snapshot is written. */
export interface SnapshotParts {
  /**
   * Whether the digest of the tree and the last zxid follow the state, as ZooKeeper writes them by default. A server with
   * `digest.enabled=false` takes such a snapshot for a damaged one. Every server starts from a snapshot without them, whose zxid stands in
   * its name alone. Default true.
   */
  readonly digest?: boolean;
}

/** Yields the state of the snapshot in pieces. Between two pieces, other work has its turn. The caller closes the snapshot. */
export async function* writeSnapshot(snapshot: StateSnapshot, parts: SnapshotParts = {}): AsyncGenerator<Buffer, void> {
  const lists: Uint8Array[] = [];
  snapshot.scan(TABLE.acl, { from: Buffer.alloc(1), to: Buffer.of(1) }, (_key, value) => {
    lists.push(Uint8Array.from(value.subarray(4)));
  });
  yield* write(contentsOfState(snapshot), lists, zxidOf(snapshot.applied), parts);
}

/** As {@link writeSnapshot}, of a tree in memory. */
export async function* writeTree(tree: ZkTree, parts: SnapshotParts = {}): AsyncGenerator<Buffer, void> {
  const contents = contentsOfZooKeeper(tree);
  const lists = new Map<string, Uint8Array>();
  for await (const { acl } of contents.znodes()) lists.set(keyOf(acl), acl);
  yield* write(contents, [...lists.values()], tree.zxid, parts);
}

async function* write(
  { sessions, znodes }: Contents,
  lists: readonly Uint8Array[],
  zxid: bigint,
  { digest: hasDigest = true }: SnapshotParts,
): AsyncGenerator<Buffer, void> {
  const ids = new Map([[keyOf(OPEN_ACL), -1n]]);
  for (const [at, acl] of lists.entries()) ids.set(keyOf(acl), BigInt(at + 1));
  let adler = 1;
  const out = new JuteWriter();
  const taken = (): Buffer => {
    const bytes = out.take();
    adler = adler32(bytes, adler);
    return bytes;
  };
  /** Writes the checksum of everything before it. */
  const sealed = function* (): Generator<Buffer> {
    yield taken();
    out.long(BigInt(adler));
    out.string("/");
    yield taken();
  };

  out.int(MAGIC);
  out.int(VERSION);
  out.long(-1n);
  out.int(sessions.size);
  for (const [id, timeoutMs] of sessions) {
    out.long(id);
    out.int(timeoutMs);
  }
  out.int(lists.length);
  for (const [at, acl] of lists.entries()) {
    out.long(BigInt(at + 1));
    out.raw(acl);
  }
  let digest = 0n;
  let bytes = 0;
  for await (const znode of znodes()) {
    const path = znode.path === "/" ? "" : znode.path;
    const stored = storedOf(znode);
    out.string(path);
    out.buffer(znode.data);
    out.long(ids.get(keyOf(znode.acl)) ?? -1n);
    out.raw(stored);
    digest = (digest + digestOf(path, znode.data, stored)) & U64;
    bytes += path.length + STORED.bytes + (znode.data?.length ?? 0);
    if (bytes < PIECE_BYTES) continue;
    bytes = 0;
    yield taken();
  }
  out.string("/");
  yield* sealed();
  if (!hasDigest) return;
  out.long(zxid);
  out.int(DIGEST_VERSION);
  out.long(BigInt.asIntN(64, digest));
  yield* sealed();
  out.long(zxid);
  yield* sealed();
}

const U64 = (1n << 64n) - 1n;

function keyOf(acl: Uint8Array): string {
  return Buffer.from(acl).toString("latin1");
}

/** The Stat as ZooKeeper stores it. Its cversion counts creates, and its owner says what kind of znode this is. */
function storedOf({ kind, owner, ttlMs, created, stat }: StoredZnode): Buffer {
  const stored = Buffer.alloc(STORED.bytes);
  stat.copy(stored, 0, 0, STORED.owner);
  stored.writeInt32BE(created, STORED.cversion);
  const marks = { [KIND.container]: CONTAINER_OWNER, [KIND.ttl]: BigInt.asIntN(64, TTL_MARK | BigInt(ttlMs)) };
  stored.writeBigInt64BE((marks as Record<number, bigint>)[kind] ?? owner, STORED.owner);
  stat.copy(stored, STORED.pzxid, STAT.pzxid, STAT.pzxid + 8);
  return stored;
}

/** The znode's part of the digest that a server checks at its start. Znodes below /zookeeper have no part in it. */
function digestOf(path: string, data: Uint8Array | null, stored: Buffer): bigint {
  if (path.startsWith("/zookeeper/")) return 0n;
  const fields = Buffer.concat([
    stored.subarray(STORED.czxid, STORED.ctime),
    stored.subarray(STORED.pzxid, STORED.bytes),
    stored.subarray(STORED.ctime, STORED.pzxid),
  ]);
  return BigInt(crc32(fields, crc32(data ?? new Uint8Array(0), crc32(Buffer.from(path)))));
}
