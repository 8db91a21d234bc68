/**
 * Writes a state as a ZooKeeper server writes a snapshot, so that ZooKeeper's servers can start from it. Older releases
 * read the parts that they know. Source: ZooKeeper 3.9, FileSnap, DataTree, DigestCalculator.
 */
import { JuteWriter } from "@rookery/protocol/client";
import type { StateSnapshot } from "@rookery/storage";
import type { StoredZnode } from "@rookery/tree";
import {
  ACL_LISTS,
  aclListIn,
  type NumberedZnode,
  OPEN_ACL_ID,
  TABLE,
  unconfirmedRootIn,
} from "@rookery/tree/internal";
import { adler32 } from "./adler.ts";
import { contentsOfState, contentsOfZooKeeper, type NumberedContents, scanInSlices } from "./contents.ts";
import { storedOf, ZkDigest } from "./digest.ts";
import { keyOfBytes } from "./scratch/runs.ts";
import { MAGIC, UNCONFIRMED_ROOT, VERSION } from "./snapshot.ts";
import type { AclList } from "./spooled/acl-lists.ts";
import type { SpooledTree } from "./spooled/spooled-tree.ts";
import type { ZkTree } from "./tree.ts";
import { OPEN_ACL, STORED } from "./znode.ts";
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

/** What a snapshot holds. */
interface Source extends NumberedContents {
  readonly zxid: bigint;
  readonly unconfirmedRoot: number | undefined;
  readonly listCount: number;
  readonly lists: Iterable<AclList> | AsyncIterable<AclList>;
}

/**
 * Yields the state of the snapshot in chunks, and lets other work run between two of them. The caller closes the
 * snapshot.
 * @param directory - For temporary files. Default: that of the system.
 */
export async function* writeSnapshot(
  snapshot: StateSnapshot,
  parts: SnapshotParts = {},
  directory?: string,
): AsyncGenerator<Buffer, void> {
  const lists = () => scanInSlices(snapshot, TABLE.acl, aclListIn, ACL_LISTS);
  let listCount = 0;
  for await (const _ of lists()) listCount++;
  const facts = { zxid: zxidOf(snapshot.applied), unconfirmedRoot: unconfirmedRootIn(snapshot) };
  yield* write({ ...contentsOfState(snapshot, directory), ...facts, listCount, lists: lists() }, parts);
}

/** As {@link writeSnapshot}, of a tree in memory. */
export async function* writeTree(tree: ZkTree, parts: SnapshotParts = {}): AsyncGenerator<Buffer, void> {
  const { sessions, zxid, unconfirmedRoot } = tree;
  const contents = contentsOfZooKeeper(tree);
  const lists = new Map<string, AclList>([[keyOfBytes(OPEN_ACL), { id: OPEN_ACL_ID, bytes: OPEN_ACL }]]);
  for await (const { acl } of contents.znodes()) {
    if (!lists.has(keyOfBytes(acl))) lists.set(keyOfBytes(acl), { id: OPEN_ACL_ID + lists.size, bytes: acl });
  }
  async function* znodes(): AsyncGenerator<NumberedZnode> {
    for await (const znode of contents.znodes()) {
      yield { ...znode, aclId: (lists.get(keyOfBytes(znode.acl)) as AclList).id };
    }
  }
  yield* write({ sessions, znodes, zxid, unconfirmedRoot, listCount: lists.size, lists: lists.values() }, parts);
}

/** As {@link writeSnapshot}, of a tree on disk. */
export function writeSpooled(tree: SpooledTree, parts: SnapshotParts = {}): AsyncGenerator<Buffer, void> {
  const { zxid, unconfirmedRoot, listCount } = tree;
  return write({ ...tree.contents(), zxid, unconfirmedRoot, listCount, lists: tree.lists() }, parts);
}

/** About how large the snapshot of a tree is. `dataBytes` counts paths and data. */
export function snapshotBytesOf({ nodeCount, dataBytes }: SpooledTree["totals"]): number {
  // Each znode has two lengths and the id of its ACL.
  return nodeCount * (16 + STORED.bytes) + dataBytes;
}

async function* write(
  { sessions, znodes, zxid, unconfirmedRoot, listCount, lists }: Source,
  { digest: hasDigest = true, anyCharset = false, onZnode }: SnapshotParts,
): AsyncGenerator<Buffer, void> {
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
  let bytes = 0;
  out.int(listCount);
  for await (const list of lists) {
    out.long(BigInt(list.id));
    out.raw(list.bytes);
    bytes += list.bytes.length;
    if (bytes < PIECE_BYTES) continue;
    bytes = 0;
    yield taken();
  }
  const digest = new ZkDigest();
  for await (const znode of znodes()) {
    onZnode?.(znode);
    const path = znode.path === "/" ? "" : znode.path;
    const stored = storedOf(znode);
    out.string(path);
    out.buffer(znode.data);
    out.long(znode.aclId === OPEN_ACL_ID ? -1n : BigInt(znode.aclId));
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
