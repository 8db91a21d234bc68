/**
 * A finished tree on disk. It takes its znodes depth first, and yields them level by level. That is the order of a
 * state's rows if the ids count up in it, so the state follows from the tree alone.
 */
import { KIND } from "@rookery/tree";
import type { NewState, PlacedZnode } from "@rookery/tree/internal";
import type { NumberedContents } from "../contents.ts";
import { numberKey } from "../scratch/runs.ts";
import type { Scratch } from "../scratch/scratch.ts";
import { Sorter } from "../scratch/sorter.ts";
import type { TreeFacts } from "../snapshot.ts";
import { NO_STEPS, SLICE_BYTES, type Steps } from "../steps.ts";
import { subtreeReportedAt, usageText } from "../system-znodes.ts";
import { STORED, ZkNode } from "../znode.ts";
import { AclLists } from "./acl-lists.ts";

/** The place of a znode whose descendants have all been added. */
export interface Finished {
  /** Empty for the root. */
  readonly path: string;
  readonly depth: number;
  /** `rank` is the parent's place within its level. */
  readonly parent: { readonly rank: number | undefined } | undefined;
  readonly children: number;
  readonly descendants: number;
  /** The data of the descendants. */
  readonly descendantBytes: number;
}

/** A record has these fields, then the path, and then the data. */
const AT = { parentRank: 0, ticket: 8, children: 16, pathBytes: 20, isNull: 24, stored: 25, path: 25 + STORED.bytes };

export class SpooledTree implements Pick<NewState, "sessions" | "totals" | "listCount" | "lists"> {
  readonly scratch: Scratch;
  readonly sessions: ReadonlyMap<bigint, number>;
  readonly zxid: bigint;
  readonly unconfirmedRoot: number | undefined;
  readonly totals = { nodeCount: 0, ephemeralCount: 0, dataBytes: 0 };
  readonly #records: Sorter;
  readonly #lists: AclLists;
  readonly #levels: { readonly key: string; znodes: number }[] = [];
  readonly #quotas: ReadonlySet<string>;
  readonly #usages = new Map<string, Buffer>();
  /** The subtrees whose usage a znode reports. That znode may come before its subtree, so it gets its data last. */
  readonly #reported: string[] = [];

  /** @param quotas - The subtrees whose usage is recounted. */
  constructor(scratch: Scratch, { sessions, zxid, unconfirmedRoot }: TreeFacts, quotas: ReadonlySet<string>) {
    this.scratch = scratch;
    this.sessions = sessions;
    this.zxid = zxid;
    this.unconfirmedRoot = unconfirmedRoot;
    this.#records = new Sorter(scratch);
    this.#lists = new AclLists(scratch);
    this.#quotas = quotas;
  }

  /** The place of the next znode within this level. */
  nextRank(depth: number): number {
    this.#levels[depth] ??= { key: numberKey(depth), znodes: 0 };
    return this.#levels[depth].znodes++;
  }

  add({ path, depth, parent, children, descendants, descendantBytes }: Finished, node: ZkNode): void {
    if (this.#quotas.size > 0 && this.#quotas.has(path))
      this.#usages.set(path, usageText(1 + descendants, node.dataLength + descendantBytes));
    const reported = this.#reportedAt(path);
    if (reported !== undefined) this.#reported.push(reported);
    const data = reported === undefined ? node.data : null;
    const pathBytes = Buffer.byteLength(path);
    const at = this.#records.reserve(this.#levels[depth]?.key as string, AT.path + pathBytes + (data?.length ?? 0));
    const out = this.#records.buffer;
    out.writeDoubleLE(parent?.rank ?? 0, at + AT.parentRank);
    out.writeDoubleLE(this.#lists.use(node.acl), at + AT.ticket);
    out.writeUInt32LE(children, at + AT.children);
    out.writeUInt32LE(pathBytes, at + AT.pathBytes);
    out[at + AT.isNull] = data === null ? 1 : 0;
    out.set(node.stored, at + AT.stored);
    out.write(path, at + AT.path, pathBytes);
    if (data !== null) out.set(data, at + AT.path + pathBytes);
    const { totals } = this;
    totals.nodeCount++;
    if (node.kind === KIND.ephemeral) totals.ephemeralCount++;
    totals.dataBytes += (path.length || 1) + (data?.length ?? 0);
  }

  /** Must be called after the last {@link add}. */
  async seal(): Promise<void> {
    for (const top of this.#reported) this.totals.dataBytes += this.#usageOf(top).length;
    await this.#lists.seal();
  }

  get listCount(): number {
    return this.#lists.count;
  }

  lists(): ReturnType<AclLists["all"]> {
    return this.#lists.all();
  }

  /** Yields the znodes by id. */
  *znodes(steps: Steps = NO_STEPS): Generator<PlacedZnode & { readonly znode: ZkNode }, void> {
    const records = this.#records.sorted();
    const onProgress = steps("writing", this.#records.bytes);
    let level = { key: "", firstId: 0 };
    let firstParentId = 0;
    let bytes = 0;
    for (let id = 1; records.top !== undefined; records.advance()) {
      const { top } = records;
      if (top.key !== level.key) {
        firstParentId = level.firstId;
        level = { key: top.key, firstId: id };
      }
      yield this.#znodeIn(top.value(), id++, firstParentId);
      bytes += top.bytes;
      if (bytes < SLICE_BYTES) continue;
      onProgress(bytes);
      bytes = 0;
    }
  }

  contents(): NumberedContents {
    const znodes = () => this.znodes();
    return {
      sessions: this.sessions,
      async *znodes() {
        let bytes = 0;
        for (const { path, znode, children, aclId } of znodes()) {
          yield Object.assign(znode.as(path, children), { aclId });
          bytes += AT.path + znode.dataLength;
          if (bytes < SLICE_BYTES) continue;
          bytes = 0;
          await new Promise(setImmediate);
        }
      },
    };
  }

  #znodeIn(record: Buffer, id: number, firstParentId: number): PlacedZnode & { readonly znode: ZkNode } {
    const end = AT.path + record.readUInt32LE(AT.pathBytes);
    const path = record.toString("utf8", AT.path, end);
    const reported = this.#reportedAt(path);
    const saved = record[AT.isNull] === 1 ? null : record.subarray(end);
    const data = reported === undefined ? saved : this.#usageOf(reported);
    const list = this.#lists.listOf(record.readDoubleLE(AT.ticket));
    return {
      id,
      parentId: firstParentId + record.readDoubleLE(AT.parentRank),
      path: path || "/",
      aclId: list.id,
      children: record.readUInt32LE(AT.children),
      znode: new ZkNode(data, list.bytes, record.subarray(AT.stored, AT.path)),
    };
  }

  #reportedAt(path: string): string | undefined {
    return this.#quotas.size === 0 ? undefined : subtreeReportedAt(path);
  }

  #usageOf(top: string): Buffer {
    return this.#usages.get(top) ?? usageText(0, 0);
  }
}
