/**
 * Finds the leaves of ascending keys from the branches of an LMDB tree, without reading a leaf. The caller reads the
 * pages, on the thread that suits it. No transaction may reuse them meanwhile.
 */
import { compareBytes } from "../runs/order.ts";
import { BRANCH } from "../state/data-file.ts";
import { childIndexOf, countOf, nodeOf } from "./pages.ts";

export class LeafCursor {
  /** The page of the leaf. −1 before the first {@link seek}, and in an empty tree. */
  page = -1;
  readonly #root: number;
  readonly #depth: number;
  /** The branches from the root down, each with the key at which it ends. Undefined stands for the end of the table. */
  readonly #path: { readonly branch: Buffer; readonly end: Buffer | undefined }[] = [];
  /** Where the page ends that {@link seek} has found last. */
  #end: Buffer | undefined;

  constructor(root: number, depth: number) {
    this.#root = root;
    this.#depth = depth;
  }

  get isOnlyLeaf(): boolean {
    return this.#depth <= 1;
  }

  /** Whether a key that is not below the last sought one belongs to the same leaf. */
  holds(key: Uint8Array): boolean {
    return isBefore(key, this.#end);
  }

  /** Moves towards the leaf of a key. Returns the page that {@link enter} needs first, or −1 at the leaf. */
  seek(key: Uint8Array): number {
    const path = this.#path;
    while (path.length > 0 && !isBefore(key, path.at(-1)?.end)) path.pop();
    const parent = path.at(-1);
    let page = this.#root;
    this.#end = parent?.end;
    if (parent !== undefined) {
      const at = childIndexOf(parent.branch, key);
      page = nodeOf(parent.branch, at).number;
      if (at + 1 < countOf(parent.branch, BRANCH)) this.#end = nodeOf(parent.branch, at + 1).key;
    }
    if (path.length < this.#depth - 1) return page;
    this.page = this.#depth === 0 ? -1 : page;
    return -1;
  }

  enter(branch: Buffer): void {
    this.#path.push({ branch, end: this.#end });
  }
}

function isBefore(key: Uint8Array, end: Buffer | undefined): boolean {
  return end === undefined || compareBytes(key, 0, key.length, end, 0, end.length) < 0;
}
