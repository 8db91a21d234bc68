/** What a copy says while it applies the writes that ZooKeeper has made since the import began. */

const REPORT_EVERY_MS = 30_000;

export class CatchUp {
  #last: { readonly behind: number; readonly atMs: number } | undefined;

  /** A text at intervals. ZooKeeper goes on writing, so the time left follows from how fast the gap closes. */
  report(behind: number, nowMs: number): string | undefined {
    const last = this.#last;
    if (last !== undefined && nowMs - last.atMs < REPORT_EVERY_MS) return undefined;
    this.#last = { behind, atMs: nowMs };
    if (last === undefined) return undefined;
    const text = `Rookery's copy is ${behind.toLocaleString("en")} transactions behind ZooKeeper`;
    const gained = last.behind - behind;
    if (gained <= 0) return `${text}, and does not gain on it. It needs more CPU time or memory, or fewer writes.`;
    return `${text}, about ${Math.ceil((behind * (nowMs - last.atMs)) / gained / 60_000)} min left.`;
  }

  /** The copy has caught up, or was interrupted. */
  end(): void {
    this.#last = undefined;
  }
}
