/**
 * Builds ZooKeeper's tree in a fixed amount of memory, apart from its sessions and quotas. The snapshot's znodes and the
 * log's changes are sorted by path on disk. `replay.ts` then takes one znode at a time through its own history.
 */
import { applyTo, type ChangeSink, type ZkTransaction, type ZnodeChange } from "../changes.ts";
import { ZkDigest } from "../digest.ts";
import { Lookup } from "../scratch/lookup.ts";
import type { Scratch } from "../scratch/scratch.ts";
import { Sorter } from "../scratch/sorter.ts";
import type { Loader, TreeFacts } from "../snapshot.ts";
import { NO_STEPS, SLICE_BYTES, type Steps } from "../steps.ts";
import { CONFIG, SYSTEM_ZNODES, subtreeReportedAt } from "../system-znodes.ts";
import { OPEN_ACL, type ZkNode } from "../znode.ts";
import { pathKey } from "./path-keys.ts";
import { addChange, addRequired, addSaved } from "./records.ts";
import { type Close, Replay } from "./replay.ts";
import { SpooledTree } from "./spooled-tree.ts";

export interface Finishing {
  /** Does what `ZkTree.settle` does. */
  readonly settles?: boolean;
  /** Does what `ZkTree.countQuotas` does, which settling includes. */
  readonly countsQuotas?: boolean;
  readonly needsDigest?: boolean;
  /** Gets each znode of the final tree, and may change it. The root's path is empty. */
  readonly visit?: ((path: string, node: ZkNode) => void) | undefined;
  readonly steps?: Steps | undefined;
}

export class Journal implements TreeFacts, Loader<Journal>, ChangeSink {
  readonly tree = this;
  readonly sessions = new Map<bigint, number>();
  zxid = 0n;
  snapshotReach = 0n;
  written: TreeFacts["written"];
  unconfirmedRoot: number | undefined;
  /** The data of `/zookeeper/config` in the snapshot. */
  savedConfig = "";
  readonly #scratch: Scratch;
  readonly #records: Sorter;
  readonly #lists: Lookup;
  readonly #closes: Lookup;
  /** The subtrees that have or had a quota. */
  readonly #quotas = new Set<string>();
  #turn = 0;

  /** @param runBytes - How much is sorted in memory. */
  constructor(scratch: Scratch, runBytes?: number) {
    this.#scratch = scratch;
    this.#records = new Sorter(scratch, runBytes);
    this.#lists = new Lookup(scratch);
    this.#closes = new Lookup(scratch);
  }

  addList(id: bigint, acl: Uint8Array): void {
    this.#lists.add(`${id}`, acl);
  }

  addZnode(path: string, data: Uint8Array | null, aclId: bigint, stored: Buffer): boolean {
    if (path === CONFIG) this.savedConfig = Buffer.from(data ?? []).toString();
    addSaved(this.#records, this.#keyOf(path), data, aclId, stored);
    return path === "" || path.startsWith("/");
  }

  /** Throws `ProtocolError` when the body is not what its type says. */
  apply(transaction: ZkTransaction): void {
    applyTo(this, transaction);
    if (transaction.zxid > this.zxid) this.zxid = transaction.zxid;
  }

  change(path: string, change: ZnodeChange): void {
    addChange(this.#records, this.#keyOf(path), ++this.#turn, change);
  }

  closeSession(session: bigint, zxid: bigint): void {
    const value = Buffer.allocUnsafe(16);
    value.writeDoubleBE(++this.#turn, 0);
    value.writeBigInt64BE(zxid, 8);
    this.#closes.add(`${session}`, value);
  }

  /**
   * Makes the tree, and ends the journal. The digest is that from before the tree was settled.
   * @throws {@link BackupError} `DAMAGED` if the snapshot has a znode without its parent.
   */
  async finish(how: Finishing = {}): Promise<{ readonly tree: SpooledTree; readonly digest: ZkDigest | undefined }> {
    const { settles = false, countsQuotas = settles, visit, steps = NO_STEPS } = how;
    for (const path of settles ? SYSTEM_ZNODES.keys() : []) addRequired(this.#records, pathKey(path), ++this.#turn);
    await this.#lists.seal();
    await this.#closes.seal();
    const tree = new SpooledTree(this.#scratch, this, countsQuotas ? this.#quotas : new Set());
    const digest = how.needsDigest === true ? new ZkDigest() : undefined;
    const closeOf = (session: bigint, turn: number) => this.#closeOf(session, turn);
    const replay = new Replay({ tree, digest, settles, visit, aclOf: this.#aclReader(), closeOf });
    const records = this.#records.sorted();
    const onProgress = steps("building the tree", this.#records.bytes);
    for (let bytes = 0; records.top !== undefined; records.advance()) {
      const { top } = records;
      replay.take(top.key, top.value());
      bytes += top.bytes;
      if (bytes < SLICE_BYTES) continue;
      onProgress(bytes);
      bytes = 0;
      await new Promise(setImmediate);
    }
    replay.end();
    this.close();
    await tree.seal();
    return { tree, digest };
  }

  /** Frees the disk space of the records before the scratch does. */
  close(): void {
    this.#records.close();
  }

  #keyOf(path: string): string {
    const top = subtreeReportedAt(path);
    if (top !== undefined) this.#quotas.add(top);
    return pathKey(path);
  }

  #aclReader(): (id: bigint) => Uint8Array {
    let last = { id: -1n, acl: OPEN_ACL };
    return (id) => {
      if (id !== last.id) last = { id, acl: this.#lists.get(`${id}`).at(-1) ?? OPEN_ACL };
      return last.acl;
    };
  }

  #closeOf(session: bigint, afterTurn: number): Close | undefined {
    const found = this.#closes.get(`${session}`).find((value) => value.readDoubleBE(0) > afterTurn);
    return found && { turn: found.readDoubleBE(0), zxid: found.readBigInt64BE(8) };
  }
}
