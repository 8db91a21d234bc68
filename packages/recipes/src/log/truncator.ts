import type { Client } from "@rookery/client";
import { captureContext, detached, type InContext } from "../support/async-context.ts";
import { expectedCodes, ifExists, retryTransient } from "../support/calls.ts";
import { badArgument } from "../support/checks.ts";
import { noteWrite } from "../support/multi-step-outcome.ts";
import { throwLater, warn } from "../support/notify.ts";
import { deleteQuietly } from "../support/protected-create.ts";
import { type HeadStore, PARALLEL } from "./head.ts";
import { type Head, type Layout, positionsOf, segmentStart } from "./layout.ts";
import type { LogRetention } from "./options.ts";

export class Truncator {
  private readonly client: Client;
  private readonly layout: Layout;
  private readonly heads: HeadStore;
  private readonly retention: LogRetention | undefined;
  private retaining = false;
  /** True if a segment has begun since the retention was last applied. */
  private retentionDue = false;
  /** For `onError`: the async context of the append that has begun the last segment, while the retention runs. */
  private inAppenderContext: InContext = detached;

  constructor(heads: HeadStore, retention: LogRetention | undefined) {
    this.client = heads.client;
    this.layout = heads.layout;
    this.heads = heads;
    this.retention = retention;
  }

  private get path(): string {
    return this.layout.path;
  }

  /** @param onChanged - Called when the entries are truncated, before their znodes are deleted. */
  async truncate(before: (head: Head) => number, signal: AbortSignal, onChanged?: () => void): Promise<number> {
    const head = await this.heads.change(signal, (head) => {
      const first = before(head);
      if (first > head.next) throw badArgument(`The position is ${first}, and the log ends before ${head.next}.`);
      return first <= head.first ? undefined : { ...head, first };
    });
    noteWrite(signal);
    onChanged?.();
    await this.sweep(head, signal);
    return head.first;
  }

  /**
   * Deletes the znodes of truncated entries, including those that a dead process has left. Nobody appends there any
   * more.
   */
  private async sweep(head: Head, signal: AbortSignal): Promise<void> {
    const { client, layout } = this;
    const { first, segmentEntries } = head;
    const { children } = await retryTransient(client, signal, () =>
      client.getChildren(layout.segments(head), { signal, expectedCodes }),
    );
    for (const start of positionsOf(children)) {
      if (start >= first) break;
      const segment = layout.segment(start, head);
      const entries = await retryTransient(client, signal, () =>
        ifExists(client.getChildren(segment, { signal, expectedCodes })),
      );
      const old = positionsOf(entries?.children ?? []).filter((position) => position < first);
      for (let at = 0; at < old.length; at += PARALLEL)
        await retryTransient(client, signal, () =>
          Promise.all(old.slice(at, at + PARALLEL).map((each) => deleteQuietly(client, layout.entry(each, head)))),
        );
      if (start + segmentEntries <= first) await retryTransient(client, signal, () => deleteQuietly(client, segment));
    }
  }

  retainInBackground(): void {
    if (this.retention === undefined) return;
    this.retentionDue = true;
    this.inAppenderContext = captureContext();
    if (!this.retaining) void detached(() => this.retainWhileDue());
  }

  /** Never rejects. */
  private async retainWhileDue(): Promise<void> {
    this.retaining = true;
    while (this.retentionDue) {
      this.retentionDue = false;
      try {
        await this.retain(new AbortController().signal);
      } catch (error) {
        this.inAppenderContext(() => this.reportError(error));
      }
    }
    this.inAppenderContext = detached;
    this.retaining = false;
  }

  /** An error in `onError` does not stop the retention. */
  private reportError(error: unknown): void {
    try {
      const { onError = (unhandled: unknown) => warn(`the retention of ${this.path}`, unhandled) } =
        this.retention ?? {};
      onError(error);
    } catch (thrown) {
      throwLater(thrown);
    }
  }

  async retain(signal: AbortSignal, onChanged?: () => void): Promise<number> {
    const { entries, ageMs } = this.retention ?? {};
    // A write that changes nothing returns the time on the leader's clock.
    const head =
      ageMs === undefined
        ? await retryTransient(this.client, signal, () => this.heads.open(signal))
        : await this.heads.change(signal, (found) => found);
    const { segmentEntries } = head;
    let target = head.first;
    if (entries !== undefined)
      target = Math.max(target, segmentStart(Math.max(0, head.next - entries), segmentEntries));
    if (ageMs !== undefined) {
      const beforeMs = head.timeMs - ageMs;
      // A full segment is as old as its last entry.
      for (;;) {
        const end = segmentStart(target, segmentEntries) + segmentEntries;
        if (end > head.next) break;
        const path = this.layout.entry(end - 1, head);
        const stat = await retryTransient(this.client, signal, () => this.client.exists(path, { signal }));
        if (stat !== undefined && stat.ctimeMs > beforeMs) break;
        target = end;
      }
    }
    return this.truncate(() => target, signal, onChanged);
  }
}
