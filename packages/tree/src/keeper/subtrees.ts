/**
 * Finds the znodes that a recursive remove deletes, as they will be when everything proposed has been applied. A few
 * bytes can ask for any amount of work, and the znodes are chosen in one time slice. So all removes of a request share
 * the bounds here. Beyond them the answer is NOTEMPTY, as beyond the client's own limit.
 */

import { ErrorCode } from "@rookery/protocol/client";
import { namesToRead } from "../children/listing.ts";
import { Pace } from "../steps.ts";
import { TextMap } from "../text-keys.ts";
import { parentOf, type Tree } from "../tree.ts";
import type { Change, Operation } from "../writes/transaction.ts";
import type { Speculation, Znode } from "../znode.ts";

/** ClickHouse asks for as many where it has no other way: for the metadata of an S3Queue. */
const ZNODES_MAX = 10_000;
/** The paths go into one entry of the log. */
const PATH_BYTES_MAX = 4 << 20;
/** The znodes stay in memory until they are deleted. */
const DATA_BYTES_MAX = 32 << 20;
/** How many names of children and proposed operations may be looked at. */
const VISITS_MAX = 100_000;

/** A name from the store takes about as long as this many bytes of data. */
const BYTES_PER_CHILD = 64;

/** What the leader knows beyond the tree. */
export interface Proposed {
  seen(node: Znode): Speculation;
  mayDelete(node: Znode): boolean;
  /** Everything that is decided and not applied, the earlier operations of this request included. */
  changes(): Iterable<Change | Operation>;
}

export class Subtrees {
  private readonly tree: Tree;
  private readonly proposed: Proposed;
  private znodes = 0;
  private pathBytes = 0;
  private dataBytes = 0;
  private visits = 0;
  private fetched = 0;
  private fetchedBytes = 0;

  constructor(tree: Tree, proposed: Proposed) {
    this.tree = tree;
    this.proposed = proposed;
  }

  /** Reads into memory what {@link of} will read, one part per step. The store takes most of a remove's time. */
  *fetching(top: string, limit: number): Generator<undefined, void> {
    const { tree } = this;
    const pace = new Pace(tree.step, tree);
    const paths = [top];
    for (const path of paths) {
      const node = tree.find(path);
      this.fetched++;
      this.fetchedBytes += path.length + (node?.dataLength ?? 0);
      if (node === undefined) continue;
      const most = Math.min(limit, ZNODES_MAX) - paths.length;
      if (this.fetched > ZNODES_MAX || this.fetchedBytes > DATA_BYTES_MAX || node.numChildren > most) return;
      if (namesToRead(node) > VISITS_MAX || !this.proposed.mayDelete(node)) return;
      if (node.numChildren > 0) {
        // Not a listing: that must be released, and these steps may be abandoned.
        yield* tree.fetchingPage(node, { from: "" }, VISITS_MAX);
        const still = tree.find(path);
        if (still === undefined || still.numChildren > most) return;
        for (const name of tree.childrenOf(still)) paths.push(`${path}/${name}`);
      }
      if (pace.isStep(node.numChildren * BYTES_PER_CHILD)) yield;
    }
  }

  /** The paths of `top` and all below it, children before their parents, or the code of an error. */
  of(top: Znode, limit: number): readonly string[] | number {
    const most = Math.min(limit, ZNODES_MAX - this.znodes);
    const found = new Set<Znode>();
    let coming: TextMap<string[]> | undefined;
    this.add(top.path, found);
    // The loop also reaches what it adds.
    for (const node of found) {
      const size = found.size + this.proposed.seen(node).numChildren;
      if (!this.proposed.mayDelete(node)) return ErrorCode.NOAUTH;
      if (size > most) return ErrorCode.NOTEMPTY;
      if (found.size < size) {
        for (const name of this.appliedBelow(node)) this.add(`${node.path}/${name}`, found);
      }
      if (found.size < size) {
        coming ??= this.proposedBelow(top);
        for (const path of coming.get(node.path) ?? []) this.add(path, found);
      }
      // The delete of a znode that still has a child would stop every member.
      if (found.size !== size) return ErrorCode.NOTEMPTY;
    }
    this.znodes += found.size;
    return this.isSpent ? ErrorCode.NOTEMPTY : Array.from(found, ({ path }) => path).reverse();
  }

  private get isSpent(): boolean {
    return this.pathBytes > PATH_BYTES_MAX || this.dataBytes > DATA_BYTES_MAX || this.visits > VISITS_MAX;
  }

  private add(path: string, found: Set<Znode>): void {
    if (this.isSpent) return;
    this.pathBytes += Buffer.byteLength(path);
    const node = this.tree.peek(path);
    if (node === undefined || !this.proposed.seen(node).exists) return;
    this.dataBytes += node.dataLength;
    found.add(node);
  }

  private appliedBelow(node: Znode): Iterable<string> {
    if (!node.exists) return [];
    this.visits += Math.max(node.numChildren, namesToRead(node));
    return this.isSpent ? [] : this.tree.childrenOf(node);
  }

  /** The paths below `top` whose creation is proposed, by their parents. */
  private proposedBelow(top: Znode): TextMap<string[]> {
    const prefix = `${top.path}/`;
    const byParent = new TextMap<string[]>();
    for (const change of this.proposed.changes()) {
      const operations = change.type === "multi" ? change.operations : [change];
      this.visits += operations.length;
      if (this.isSpent) break;
      for (const one of operations) {
        if (one.type !== "create" || !one.path.startsWith(prefix)) continue;
        const parent = parentOf(one.path);
        const paths = byParent.get(parent);
        if (paths === undefined) byParent.set(parent, [one.path]);
        else paths.push(one.path);
      }
    }
    return byParent;
  }
}
