/** Compares the tree that clients read with the digests that ZooKeeper's leader sends, from 3.6 on. */

import type { Logger } from "@rookery/server";
import type { Tree } from "@rookery/tree";
import type { Translated, ZkDigest } from "@rookery/zookeeper-files/internal";
import { hex, TakeoverError } from "../takeover-error.ts";

/**
 * After so many consecutive mismatches the tree counts as wrong. A leader computes its digest speculatively, and gets
 * it wrong for some requests, such as a plain create with a container's flag. That error ends when the leader has
 * nothing in flight, while an error in the tree persists.
 */
const DIFFERENCES_MAX = 16;

export class Digests {
  /** How many comparisons have matched ZooKeeper's digest. */
  compared = 0;
  readonly #logger: Logger;
  readonly #digest: ZkDigest;
  #differences = 0;

  /** @param digest - The digest of the current tree. */
  constructor(digest: ZkDigest, logger: Logger) {
    this.#digest = digest;
    this.#logger = logger;
  }

  /**
   * Must be called before the batch is applied. The returned function must be called when exactly that batch is
   * applied, and throws {@link TakeoverError} `DIFFERS`.
   */
  around(tree: Tree, batch: readonly Translated[], zxid: bigint): () => void {
    const transactions = batch.map(({ transaction }) => transaction);
    const finish = this.#digest.around(tree, transactions);
    // A failure has no digest, and changes nothing.
    const theirs = batch.findLast(({ transaction }) => transaction.change.type !== "failure")?.digest;
    return () => {
      finish();
      if (theirs === undefined) return;
      this.#differences = this.#digest.matches(theirs) ? 0 : this.#differences + 1;
      if (this.#differences === 0) this.compared++;
      if (this.#differences === 1)
        this.#logger.warn(
          { code: "OBSERVER_DIGEST_MISMATCH", zxid: hex(zxid) },
          "the observer's digest differs from that of ZooKeeper's leader",
        );
      if (this.#differences >= DIFFERENCES_MAX)
        throw new TakeoverError("DIFFERS", `After ${hex(zxid)} the observer's digest still differs from ZooKeeper's.`);
    };
  }
}
