/**
 * Replays a journal's records, which come depth first, and for each znode in the order of their turns. Memory holds the
 * znodes from the root down to the current one.
 *
 * **Invariant**: the result is that of `ZkTree`, which applies the same changes in the order of their turns. There, a
 * change depends on other znodes in one way only: it has no effect without the parent, and a delete takes all
 * descendants along. So a znode is absent when its parent is created for the last time, and from then on only its own
 * changes and the end of its session count.
 */
import { KIND } from "@rookery/tree";
import { BackupError } from "../backup-error.ts";
import { CHANGE, changed, changeOf } from "../changes.ts";
import type { ZkDigest } from "../digest.ts";
import { CONFIG, emptyConfig, SYSTEM_ZNODES } from "../system-znodes.ts";
import { emptyNode, type ZkNode } from "../znode.ts";
import { isBelow, pathBelow } from "./path-keys.ts";
import { changeIn, REQUIRED, SAVED, savedIn, turnIn } from "./records.ts";
import type { Finished, SpooledTree } from "./spooled-tree.ts";

/** The end of a session. */
export interface Close {
  readonly turn: number;
  readonly zxid: bigint;
}

export interface ReplayParts {
  readonly tree: SpooledTree;
  readonly digest: ZkDigest | undefined;
  readonly settles: boolean;
  readonly visit: ((path: string, node: ZkNode) => void) | undefined;
  aclOf(id: bigint): Uint8Array;
  /** The session's first end after that turn. */
  closeOf(session: bigint, afterTurn: number): Close | undefined;
}

/** A path that has records. */
class Place implements Finished {
  readonly key: string;
  readonly path: string;
  readonly depth: number;
  /** Undefined for the root, and if the parent has no records. */
  readonly parent: Place | undefined;
  node: ZkNode | undefined;
  /** The turn from which the znode has existed without a break. */
  since = 0;
  /** What will delete the znode, if it is an ephemeral. */
  close: Close | undefined;
  isInSnapshot = false;
  /** Settling has added the znode, so ZooKeeper's digest does not count it. */
  isAdded = false;
  /** Undefined unless the final tree has the znode. */
  rank: number | undefined;
  children = 0;
  descendants = 0;
  descendantBytes = 0;

  constructor(key: string, path: string, parent: Place | undefined) {
    this.key = key;
    this.path = path;
    this.parent = parent;
    this.depth = parent === undefined ? 0 : parent.depth + 1;
  }
}

export class Replay {
  readonly #parts: ReplayParts;
  readonly #root = new Place("", "", undefined);
  readonly #ancestors: Place[] = [];
  #current = this.#root;

  constructor(parts: ReplayParts) {
    this.#parts = parts;
    this.#root.node = emptyNode();
    this.#root.isInSnapshot = true;
  }

  /** The record's memory is kept and changed. */
  take(key: string, record: Buffer): void {
    if (key !== this.#current.key) this.#moveTo(key);
    const place = this.#current;
    const { parent } = place;
    const type = record[0];
    const turn = turnIn(record);
    const isRoot = place === this.#root;
    if (type === SAVED && !isRoot && parent?.isInSnapshot !== true)
      throw new BackupError("DAMAGED", `The snapshot is corrupt: it has ${place.path}, and lacks its parent.`);
    if (type === SAVED) place.isInSnapshot = true;
    if (!isRoot && parent?.node === undefined) return;
    // mutation: replay-since-parent
    if (parent !== undefined && turn < parent.since) return;
    this.#closeBefore(place, turn);
    const before = place.node;
    if (type === SAVED) place.node = savedIn(record, this.#parts.aclOf);
    else if (type === REQUIRED) place.node ??= emptyNode(SYSTEM_ZNODES.get(place.path));
    else place.node = changed(before, changeIn(record));
    const { node } = place;
    if (node === before) return;
    place.since = turn;
    place.isAdded = type === REQUIRED;
    place.close = !isRoot && node?.kind === KIND.ephemeral ? this.#parts.closeOf(node.owner, turn) : undefined;
  }

  end(): void {
    this.#endHistory(this.#current);
    for (let place = this.#ancestors.pop(); place !== undefined; place = this.#ancestors.pop()) this.#leave(place);
  }

  #moveTo(key: string): void {
    const ancestors = this.#ancestors;
    this.#endHistory(this.#current);
    while (ancestors.length > 1 && !isBelow(key, (ancestors.at(-1) as Place).key))
      this.#leave(ancestors.pop() as Place);
    const above = ancestors.at(-1) as Place;
    const rest = pathBelow(key, above.key);
    this.#current = new Place(key, above.path + rest, rest.includes("/", 1) ? undefined : above);
  }

  #closeBefore(place: Place, turn: number): void {
    const { close } = place;
    // mutation: replay-ends-sessions
    if (close === undefined || close.turn > turn) return;
    place.node = undefined;
    place.close = undefined;
    // This only raises pzxid, so it may come after the parent's later changes.
    changed(place.parent?.node, changeOf(CHANGE.childDeleted, close.zxid));
  }

  /** The znode has had all its own changes. Its descendants come next. */
  #endHistory(place: Place): void {
    const { tree, settles } = this.#parts;
    this.#closeBefore(place, Number.POSITIVE_INFINITY);
    this.#ancestors.push(place);
    const { node, parent } = place;
    if (node === undefined) return;
    const isOrphan = settles && node.kind === KIND.ephemeral && !tree.sessions.has(node.owner);
    if (parent === undefined || (parent.rank !== undefined && !isOrphan)) place.rank = tree.nextRank(place.depth);
  }

  /** All descendants are done. */
  #leave(place: Place): void {
    const { tree, digest, settles, visit } = this.#parts;
    const { node, path, parent } = place;
    if (node === undefined) return;
    if (!place.isAdded) digest?.add(path, node.data, node.stored);
    if (place.rank === undefined) return;
    if (settles && path === CONFIG) emptyConfig(node);
    visit?.(path, node);
    tree.add(place, node);
    if (parent === undefined) return;
    parent.children++;
    parent.descendants += 1 + place.descendants;
    parent.descendantBytes += node.dataLength + place.descendantBytes;
  }
}
