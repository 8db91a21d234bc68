/** The data tree of a ZooKeeper server in memory. `spooled/` builds the same tree on disk. */
import { KIND } from "@rookery/tree";
import { applyTo, type ChangeSink, changed, deleteIn, type ZkTransaction, type ZnodeChange } from "./changes.ts";
import { CONFIG, emptyConfig, QUOTA, SYSTEM_ZNODES, subtreeReportedAt, usageText } from "./system-znodes.ts";
import { emptyNode, parentOf, type ZkNode } from "./znode.ts";

export class ZkTree {
  root: ZkNode = emptyNode();
  readonly sessions = new Map<bigint, number>();
  /** Zxid of the last transaction that was applied, or of the snapshot. */
  zxid = 0n;
  /** The highest zxid found in the fuzzy snapshot. A later delete or ACL change may have left no zxid in it. */
  snapshotReach = 0n;
  /** The digest that ZooKeeper has written for the tree as of a zxid. Undefined if it has written none. */
  written: { readonly zxid: bigint; readonly digest: bigint } | undefined;
  /** An aversion of the root whose ACL no operator has set. Only a snapshot of Rookery's has one. */
  unconfirmedRoot: number | undefined;
  /** The ephemeral znodes of each session. A closeSession without a list of paths deletes them all. */
  readonly #ephemerals = new Map<bigint, Set<string>>();

  find(path: string): ZkNode | undefined {
    let node: ZkNode | undefined = this.root;
    for (let at = 1; node !== undefined && at < path.length;) {
      const slash = path.indexOf("/", at);
      const end = slash < 0 ? path.length : slash;
      node = node.children?.get(path.slice(at, end));
      at = end + 1;
    }
    return node;
  }

  /** Adds a znode as a snapshot has it. Returns false when the parent is missing. */
  put(path: string, node: ZkNode): boolean {
    if (path === "") {
      this.root = node;
      return true;
    }
    const parent = this.find(parentOf(path));
    if (parent === undefined) return false;
    parent.children ??= new Map();
    parent.children.set(nameOf(path), node);
    if (node.kind === KIND.ephemeral) this.#ephemeralsOf(node.owner).add(path);
    return true;
  }

  /** Throws `ProtocolError` when the body is not what its type says. */
  apply(transaction: ZkTransaction): void {
    applyTo(this.#sink, transaction);
    if (transaction.zxid > this.zxid) this.zxid = transaction.zxid;
  }

  readonly #sink: ChangeSink = {
    sessions: this.sessions,
    change: (path, change) => this.#change(path, change),
    closeSession: (session, zxid) => this.#deleteEphemerals(session, zxid),
  };

  #change(path: string, change: ZnodeChange): void {
    const before = this.find(path);
    const after = changed(before, change);
    if (after === before) return;
    if (after !== undefined) {
      this.put(path, after);
      return;
    }
    this.find(parentOf(path))?.children?.delete(nameOf(path));
    this.#ephemerals.get(before?.owner ?? 0n)?.delete(path);
  }

  #deleteEphemerals(session: bigint, zxid: bigint): void {
    for (const path of Array.from(this.#ephemeralsOf(session))) {
      // The znode may have gone with its parent.
      if (this.find(path)?.owner === session) deleteIn(this.#sink, path, zxid);
    }
    this.#ephemerals.delete(session);
  }

  #ephemeralsOf(session: bigint): Set<string> {
    let paths = this.#ephemerals.get(session);
    if (paths === undefined) {
      paths = new Set();
      this.#ephemerals.set(session, paths);
    }
    return paths;
  }

  /**
   * Does what a ZooKeeper server does at its start. Deletes the ephemerals of sessions that are gone, and recounts the
   * quota usage. Also empties the configuration, which holds nothing until the servers write theirs. Its ACL stays.
   */
  settle(): void {
    for (const session of Array.from(this.#ephemerals.keys())) {
      if (!this.sessions.has(session)) this.#deleteEphemerals(session, 0n);
    }
    for (const [path, acl] of SYSTEM_ZNODES) {
      // mutation: keep-config-acl
      if (this.find(path) === undefined) this.put(path, emptyNode(acl));
    }
    emptyConfig(this.find(CONFIG) as ZkNode);
    this.countQuotas();
  }

  /** Recounts the quota usage. No transaction records it. */
  countQuotas(): void {
    for (const [path, node] of subtree(QUOTA, this.find(QUOTA))) {
      const top = subtreeReportedAt(path);
      if (top === undefined) continue;
      let count = 0;
      let bytes = 0;
      for (const [, { dataLength }] of subtree(top, this.find(top))) {
        count++;
        bytes += dataLength;
      }
      node.data = usageText(count, bytes);
    }
  }
}

/** Yields a znode and all below it, each before its children. The root's path is empty. */
export function* subtree(top: string, node: ZkNode | undefined): Generator<readonly [string, ZkNode], void> {
  const open = node === undefined ? [] : [[top, node] as const];
  for (let next = open.pop(); next !== undefined; next = open.pop()) {
    yield next;
    for (const [name, child] of next[1].children ?? []) open.push([`${next[0]}/${name}`, child]);
  }
}

function nameOf(path: string): string {
  return path.slice(path.lastIndexOf("/") + 1);
}
