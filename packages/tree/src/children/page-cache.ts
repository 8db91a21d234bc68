/**
 * The names that pages have read, in page order and in the wire's form. Later pages are cut from them, wherever they
 * begin. A child that is created or deleted drops only the segments around its name.
 *
 * **Invariant**: a segment has exactly the present children of its range, and lies within no other segment.
 */
import { JuteWriter } from "@rookery/protocol/client";
import { pageOrder } from "@rookery/protocol/internal";
import { NAME_KEY_BYTES_MAX } from "../store/schema.ts";
import { CACHED_BYTES_MIN, type CachedList, type ListCache } from "./list-cache.ts";
import { type Listed, takeExact } from "./listing.ts";

export interface Page extends Listed {
  readonly hasMore: boolean;
}

/** The children whose {@link pageOrder} is above `from`, and not above `to`. */
interface Segment extends CachedList {
  readonly from: string;
  readonly to: string;
  /** Each name has its length before it. */
  readonly names: Buffer;
  /** Where each name's length begins, and then the end. */
  readonly offsets: Uint32Array;
}

/** It follows every name's order, whose characters are bytes. */
const END = "\u0100";
const LENGTH_BYTES = 4;

export class PageCache {
  /** The segments of each parent by its id, in order. */
  private readonly segments = new Map<number, Segment[]>();

  constructor(private readonly kept: ListCache) {}

  /** Undefined unless the segments have the page, and show whether more names follow it. */
  find(parentId: number, after: string, limit: number, bytesMax: number): Page | undefined {
    const segments = this.segments.get(parentId);
    if (segments === undefined) return undefined;
    const names: Buffer[] = [];
    let count = 0;
    let bytesLeft = bytesMax;
    for (let from = pageOrder(after); from !== END;) {
      const segment = segments[countWhile(segments.length, (at) => (segments[at] as Segment).from <= from) - 1];
      if (segment === undefined || segment.to <= from) return undefined;
      this.kept.touch(segment);
      const { offsets } = segment;
      const first = countWhile(offsets.length - 1, (at) => orderAt(segment, at) <= from);
      const start = offsets[first] as number;
      const left = offsets.length - 1 - first;
      const fits = (at: number) => (offsets[first + at + 1] as number) - start <= bytesLeft;
      const taken = countWhile(Math.min(left, limit - count), fits);
      const piece = segment.names.subarray(start, offsets[first + taken]);
      names.push(piece);
      count += taken;
      bytesLeft -= piece.length;
      if (taken < left) return { count, names, hasMore: true };
      from = segment.to;
    }
    return { count, names, hasMore: false };
  }

  /** @param names - The next children behind `after`, in order. `isEnd` says that no others follow them. */
  keep(parentId: number, after: string, names: readonly string[], isEnd: boolean): void {
    // A name that is ordered by its hash comes first, and may have a megabyte.
    if (Buffer.byteLength(names[0] ?? "") > NAME_KEY_BYTES_MAX) return;
    const segments = this.segments.get(parentId) ?? [];
    const bytes = names.reduce((sum, name) => sum + LENGTH_BYTES + name.length, 0);
    if (segments.length === 0 && bytes < CACHED_BYTES_MIN) return;
    const from = pageOrder(after);
    const to = isEnd ? END : pageOrder(names.at(-1) as string);
    const at = countWhile(segments.length, (one) => (segments[one] as Segment).from < from);
    const contains = (other: Segment | undefined) => other !== undefined && other.from <= from && to <= other.to;
    if (contains(segments[at - 1]) || contains(segments[at])) return;
    while (at < segments.length && (segments[at] as Segment).to <= to) this.drop(segments[at] as Segment);
    const segment: Segment = { from, to, ...encode(names, bytes), evict: () => this.forget(parentId, segment) };
    segments.splice(at, 0, segment);
    this.segments.set(parentId, segments);
    this.kept.add(segment, segment.names.length + segment.offsets.byteLength + from.length + to.length);
  }

  /** Must be called for every child that is created or deleted. */
  note(parentId: number, name: string): void {
    const segments = this.segments.size === 0 ? undefined : this.segments.get(parentId);
    if (segments === undefined) return;
    const order = pageOrder(name);
    let at = countWhile(segments.length, (one) => (segments[one] as Segment).from < order) - 1;
    // mutation: stale-page
    for (; at >= 0 && order <= (segments[at] as Segment).to; at--) this.drop(segments[at] as Segment);
  }

  private drop(segment: Segment): void {
    this.kept.remove(segment);
    segment.evict();
  }

  private forget(parentId: number, segment: Segment): void {
    const segments = this.segments.get(parentId) as Segment[];
    segments.splice(segments.indexOf(segment), 1);
    if (segments.length === 0) this.segments.delete(parentId);
  }
}

function encode(names: readonly string[], expectedBytes: number): Pick<Segment, "names" | "offsets"> {
  const out = new JuteWriter(expectedBytes);
  const offsets = new Uint32Array(names.length + 1);
  for (const [at, name] of names.entries()) {
    out.string(name);
    offsets[at + 1] = out.position;
  }
  return { names: takeExact(out), offsets };
}

function orderAt({ names, offsets }: Segment, at: number): string {
  return names.toString("latin1", (offsets[at] as number) + LENGTH_BYTES, offsets[at + 1]);
}

/** A binary search: how many of the first `length` positions pass, if those that pass come first. */
function countWhile(length: number, passes: (at: number) => boolean): number {
  let low = 0;
  for (let high = length; low < high;) {
    const middle = (low + high) >>> 1;
    if (passes(middle)) low = middle + 1;
    else high = middle;
  }
  return low;
}
