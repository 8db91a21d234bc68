/**
 * Writes a state as a ZooKeeper server writes a snapshot, so that ZooKeeper's servers can start from it. Older releases
 * read the parts that they know. Source: ZooKeeper 3.9, FileSnap, DataTree, DigestCalculator.
 */
import { JuteWriter } from "@rookery/protocol/client";
import type { StateSnapshot } from "@rookery/storage";
import type { StoredZnode } from "@rookery/tree";
import { TABLE, unconfirmedRootIn } from "@rookery/tree/internal";
import { adler32 } from "./adler.ts";
import { type Contents, contentsOfState, contentsOfZooKeeper } from "./contents.ts";
import { storedOf, ZkDigest } from "./digest.ts";
import { MAGIC, UNCONFIRMED_ROOT, VERSION } from "./snapshot.ts";
import { OPEN_ACL, STORED, type ZkTree } from "./tree.ts";
import { zxidOf } from "./zxid.ts";

const DIGEST_VERSION = 2;
const PIECE_BYTES = 256 * 1024;

/** How a snapshot is written. */
export interface SnapshotParts {
  /**
   * Whether the digest of the tree and the last zxid follow the state, as ZooKeeper writes them by default. A server
   * with `digest.enabled=false` takes such a snapshot for a corrupt one. Every server starts from a snapshot without
   * them, whose zxid is only in its file name. Default true.
   */
  readonly digest?: boolean;
  /**
   * Whether the digest is left blank where it depends on the default charset of the JVM, as it does with a path that is
   * not ASCII. Otherwise it is that of UTF-8, and a server with another charset reports a mismatch. Default false.
   */
  readonly anyCharset?: boolean;
  /** Called with each znode before it is written. If it throws, the snapshot is aborted. */
  readonly onZnode?: (znode: StoredZnode) => void;
}

/**
 * Yields the state of the snapshot in chunks, and lets other work run between two of them. The caller closes the
 * snapshot.
 */
export async function* writeSnapshot(snapshot: StateSnapshot, parts: SnapshotParts = {}): AsyncGenerator<Buffer, void> {
  const lists: Uint8Array[] = [];
  snapshot.scan(TABLE.acl, { from: Buffer.alloc(1), to: Buffer.of(1) }, (_key, value) => {
    lists.push(Uint8Array.from(value.subarray(4)));
  });
  yield* write(contentsOfState(snapshot), lists, zxidOf(snapshot.applied), unconfirmedRootIn(snapshot), parts);
}

/** As {@link writeSnapshot}, of a tree in memory. */
export async function* writeTree(tree: ZkTree, parts: SnapshotParts = {}): AsyncGenerator<Buffer, void> {
  const contents = contentsOfZooKeeper(tree);
  const lists = new Map<string, Uint8Array>();
  for await (const { acl } of contents.znodes()) lists.set(keyOf(acl), acl);
  yield* write(contents, [...lists.values()], tree.zxid, tree.unconfirmedRoot, parts);
}

async function* write(
  { sessions, znodes }: Contents,
  lists: readonly Uint8Array[],
  zxid: bigint,
  unconfirmedRoot: number | undefined,
  { digest: hasDigest = true, anyCharset = false, onZnode }: SnapshotParts,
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
  out.int(unconfirmedRoot === undefined ? -1 : UNCONFIRMED_ROOT);
  out.int(unconfirmedRoot ?? -1);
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
  const digest = new ZkDigest();
  let bytes = 0;
  for await (const znode of znodes()) {
    onZnode?.(znode);
    const path = znode.path === "/" ? "" : znode.path;
    const stored = storedOf(znode);
    out.string(path);
    out.buffer(znode.data);
    out.long(ids.get(keyOf(znode.acl)) ?? -1n);
    out.raw(stored);
    if (hasDigest) digest.add(path, znode.data, stored);
    bytes += path.length + STORED.bytes + (znode.data?.length ?? 0);
    if (bytes < PIECE_BYTES) continue;
    bytes = 0;
    yield taken();
  }
  out.string("/");
  yield* sealed();
  if (!hasDigest) return;
  // ZooKeeper compares no digest whose zxid is 0.
  const isCompared = digest.isPortable || !anyCharset;
  out.long(isCompared ? zxid : 0n);
  out.int(DIGEST_VERSION);
  out.long(isCompared ? BigInt.asIntN(64, digest.value) : 0n);
  yield* sealed();
  out.long(zxid);
  yield* sealed();
}

function keyOf(acl: Uint8Array): string {
  return Buffer.from(acl).toString("latin1");
}
