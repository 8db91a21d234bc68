import { type Client, CoordinationError } from "@rookery/client";
import { expectedCodes, ifExists } from "../support/calls.ts";
import { LogTruncatedError } from "./errors.ts";
import { type HeadStore, PARALLEL } from "./head.ts";
import { type Head, ID_BYTES, type Layout } from "./layout.ts";
import type { LogCodec, LogEntry, LogStart } from "./options.ts";

export class EntryReader<T> {
  private readonly client: Client;
  private readonly layout: Layout;
  private readonly heads: HeadStore;
  private readonly codec: LogCodec<T>;

  constructor(heads: HeadStore, codec: LogCodec<T>) {
    this.client = heads.client;
    this.layout = heads.layout;
    this.heads = heads;
    this.codec = codec;
  }

  private get path(): string {
    return this.layout.path;
  }

  async readFrom(from: LogStart, most: number, head: Head, signal: AbortSignal): Promise<LogEntry<T>[]> {
    for (let current = head; ;) {
      const start = from === "first" ? current.first : from === "next" ? current.next : from;
      const end = Math.min(start + most, current.next);
      const entries = start < current.first ? undefined : await this.readEntries(start, end, current, signal);
      if (entries !== undefined) return entries;
      // An entry is missing. If it was truncated, the head shows that after a sync.
      await this.client.sync(this.path, { signal });
      const newest = await this.heads.read(signal);
      if (newest === undefined) throw this.heads.deleted();
      if (newest.first <= start) throw this.heads.missing(start);
      if (from !== "first") throw new LogTruncatedError(this.path, start, newest.first);
      current = newest;
    }
  }

  /** Returns undefined if one of the entries is missing. */
  private async readEntries(
    start: number,
    end: number,
    head: Head,
    signal: AbortSignal,
  ): Promise<LogEntry<T>[] | undefined> {
    const entries: LogEntry<T>[] = [];
    for (let at = start; at < end; at += PARALLEL) {
      const positions = Array.from({ length: Math.min(PARALLEL, end - at) }, (_, index) => at + index);
      const found = await Promise.all(positions.map((position) => this.readEntry(position, head, signal)));
      for (const entry of found) {
        if (entry === undefined) return undefined;
        entries.push(entry);
      }
    }
    return entries;
  }

  private async readEntry(position: number, head: Head, signal: AbortSignal): Promise<LogEntry<T> | undefined> {
    const path = this.layout.entry(position, head);
    const found = await ifExists(this.client.get(path, { signal, expectedCodes }));
    if (found === undefined) return undefined;
    const { data, stat } = found;
    try {
      const value = this.codec.decode(data.subarray(ID_BYTES));
      return { position, value, timeMs: stat.ctimeMs, zxid: stat.czxid };
    } catch (cause) {
      throw new CoordinationError("DATA_INCONSISTENCY", `entry ${position} of ${this.path} cannot be decoded`, {
        path,
        cause,
      });
    }
  }
}
