/** How a tree begins: with the znodes of a new one, or with what a stored state must have in memory. */
import { OPEN_ACL_BYTES } from "./acl.ts";
import type { Children } from "./children/children.ts";
import type { TreeSession } from "./session.ts";
import type { AclRegister } from "./store/acl-register.ts";
import type { BufferedStore } from "./store/buffered-store.ts";
import type { ZnodeCache } from "./store/cache.ts";
import type { Commits } from "./store/commits.ts";
import type { Counters, Header } from "./store/meta.ts";
import { nodeKey, sessionIn, TABLE } from "./store/schema.ts";
import type { StateDigest } from "./store/state-digest.ts";
import { TextSet } from "./text-keys.ts";
import { decodeRecord, newWire, STAT, Znode } from "./znode.ts";

/** The parts of a tree that its start fills. */
interface Parts {
  readonly store: BufferedStore;
  readonly acls: AclRegister;
  readonly cache: ZnodeCache;
  readonly commits: Commits;
  readonly children: Children;
  readonly digests: StateDigest;
  readonly sessions: Map<bigint, TreeSession>;
}

/** world:anyone:r in the wire's form. */
const READ_ONLY_ACL_BYTES: Uint8Array = (() => {
  const bytes = Buffer.from(OPEN_ACL_BYTES);
  bytes.writeInt32BE(1, 4);
  return bytes;
})();

/**
 * Makes the four znodes with which every tree begins. All their times and zxids are 0. Source: ZooKeeper 3.9,
 * DataTree.
 */
export function bootstrap({ acls, cache, commits, children, digests }: Parts): Counters {
  const counters = { nextNodeId: 1, nodeCount: 0, ephemeralCount: 0, dataBytes: 0, lastSession: 0n };
  const seed = (node: Znode, parent: Znode | undefined): Znode => {
    digests.touch(node);
    node.exists = true;
    node.id = counters.nextNodeId++;
    node.wire = newWire(new Uint8Array(0));
    counters.nodeCount++;
    counters.dataBytes += node.path.length;
    if (parent !== undefined) cache.remember(node);
    commits.mark(node);
    if (parent !== undefined) children.onChanged(parent, node.name, true, false);
    cache.recost(node);
    return node;
  };
  const readOnly = acls.of(READ_ONLY_ACL_BYTES);
  const root = seed(cache.root, undefined);
  const system = seed(new Znode("/zookeeper", "zookeeper", root.id, acls.open), root);
  seed(new Znode("/zookeeper/quota", "quota", system.id, acls.open), system);
  const config = seed(new Znode("/zookeeper/config", "config", system.id, readOnly), system);
  config.writeInt(STAT.aversion, -1);
  acls.use(readOnly, 1);
  return counters;
}

/** Reads the root, and the sessions with the paths of their ephemerals. Other znodes are read when they are used. */
export function open({ store, acls, cache, digests, sessions }: Parts, header: Header): Counters {
  acls.nextId = header.nextAclId;
  digests.restore(header.digest);
  const root = store.get(TABLE.node, nodeKey(0, "").key);
  if (root === undefined) throw new Error("the state has no root");
  const { aclId } = decodeRecord(cache.root, root);
  cache.setAcl(cache.root, acls.fetch(aclId));
  const all = { from: new Uint8Array(0), to: Buffer.alloc(32, 0xff) };
  store.scan(TABLE.session, all, (key, value) => {
    const id = Buffer.from(key).readBigInt64BE(0);
    sessions.set(id, { id, ...sessionIn(value), ephemerals: new TextSet() });
  });
  store.scan(TABLE.ephemeral, all, (key, value) => {
    const owner = Buffer.from(key).readBigInt64BE(0);
    sessions.get(owner)?.ephemerals.add(Buffer.from(value).toString("utf8"));
  });
  return header.counters;
}
