/** How items are named and framed: the layouts of ZooKeeper's own queue, of Curator and of kazoo. */
import { CoordinationError, ownBytes } from "@rookery/client";

export interface Layout {
  /** What the name of every item begins with. */
  readonly prefix: string;
  /** Whether a child that ends in ten digits is an item. Other children are left alone. */
  isItem(name: string): boolean;
  /**
   * Items with a lower rank come first. Items with the same rank come in the order of their digits. Undefined if all
   * have the same rank.
   */
  readonly rank?: (name: string) => number;
  /**
   * The time before which the item cannot be taken, in milliseconds since 1970. Undefined if items can be taken at
   * once.
   */
  readonly due?: (name: string) => number;
  /** The id that no other item of the queue may have at the same time. */
  readonly jobId?: (name: string) => string | undefined;
  /** The tick for which a schedule has added the item, in milliseconds since 1970. */
  readonly tick?: (name: string) => number | undefined;
  frame(payload: Uint8Array): Uint8Array;
  /** One znode in Curator's format may hold several items. */
  unframe(data: Buffer): readonly Buffer[];
}

const DIGITS = /[0-9]{10}$/;

/** Whether a child of the queue is one of its items. */
export function isItem(layout: Layout, name: string): boolean {
  return DIGITS.test(name) && layout.isItem(name);
}

/** The name with which an item's znode was created, before the server added the digits. */
export function prefixOf(name: string): string {
  return name.replace(DIGITS, "");
}

const plain = {
  frame: (payload: Uint8Array) => payload,
  unframe: (data: Buffer) => [data],
};

/** ZooKeeper's own recipe and Curator's SimpleDistributedQueue. */
export const SIMPLE: Layout = { prefix: "qn-", isItem: (name) => /^qn-[0-9]+$/.test(name), ...plain };

const PRIORITY = /^entry-([0-9]{3})-[0-9]{10}$/;

/** kazoo's Queue, and the entries of its LockingQueue. */
export const PRIORITIES: Layout = {
  prefix: "entry-",
  isItem: (name) => PRIORITY.test(name),
  rank: (name) => Number(PRIORITY.exec(name)?.[1]),
  ...plain,
};

export const PRIORITY_DEFAULT = 100;
export const PRIORITY_MAX = 999;

const JOB = /^job-([0-9]{3})-([0-9]+)-(.*)-[0-9]{10}$/;

/** A time with a leading zero is a tick. Its job is due at once, whatever a worker's clock shows. */
const TICK = /^job-[0-9]{3}-0([0-9]+)-/;

/** `job-<priority>-<due time>-<id>-<digits>`. The items of {@link SIMPLE} and {@link PRIORITIES} are jobs, too. */
export const JOBS: Layout = {
  prefix: "job-",
  isItem: (name) => JOB.test(name) || SIMPLE.isItem(name) || PRIORITIES.isItem(name),
  rank: (name) => Number((JOB.exec(name) ?? PRIORITY.exec(name))?.[1] ?? PRIORITY_DEFAULT),
  due(name) {
    const time = JOB.exec(name)?.[2] ?? "0";
    return time.startsWith("0") ? 0 : Number(time);
  },
  tick(name) {
    const time = TICK.exec(name)?.[1];
    return time === undefined ? undefined : Number(time);
  },
  jobId: (name) => unescapeName(JOB.exec(name)?.[3] ?? "") || undefined,
  ...plain,
};

/** What the name of a job begins with, before the server adds the digits. */
export function jobPrefix(
  priority: number,
  when: { readonly dueMs: number } | { readonly tickMs: number },
  jobId: string | undefined,
): string {
  const time = "dueMs" in when ? when.dueMs : `0${Math.max(0, Math.trunc(when.tickMs))}`;
  return `${JOBS.prefix}${String(priority).padStart(3, "0")}-${time}-${escapeName(jobId ?? "")}-`;
}

/** The znode that exists for as long as the queue at `path` has a job with this id. */
export function jobIdPath(path: string, jobId: string): string {
  return `${path}/ids/${escapeName(jobId)}`;
}

/** Turns any text into a valid name of a znode. */
export function escapeName(text: string): string {
  return encodeURIComponent(text).replaceAll(".", "%2E");
}

export function unescapeName(name: string): string {
  try {
    return decodeURIComponent(name);
  } catch {
    // Another tool has named the znode.
    return name;
  }
}

const curator = {
  prefix: "queue-",
  isItem: (name: string) => name.startsWith("queue-"),
  frame: frameOne,
  unframe: unframeAll,
};

/** Curator's DistributedIdQueue: `queue-|<id>|<digits>`. */
export const IDS: Layout = curator;

/** Curator's DistributedDelayQueue: `queue-|<time, hexadecimal>|<digits>`. An item without a time is due at once. */
export const DELAYS: Layout = { ...curator, rank: dueOf, due: dueOf };

const DUE = /\|([0-9A-Fa-f]+)\|[0-9]{10}$/;

function dueOf(name: string): number {
  const time = DUE.exec(name)?.[1];
  return time === undefined ? 0 : Number.parseInt(time, 16);
}

// ── Curator's frame: a version, each item as 1, its length, its bytes; 2 at the end ──────────────────────────

const VERSION = 0x0001_0001;
const ITEM = 1;
const END = 2;

function frameOne(payload: Uint8Array): Buffer {
  return frameAll([payload]);
}

export function frameAll(payloads: readonly Uint8Array[]): Buffer {
  const parts: Uint8Array[] = [int32(VERSION)];
  for (const payload of payloads) parts.push(Uint8Array.of(ITEM), int32(payload.length), payload);
  parts.push(Uint8Array.of(END));
  return Buffer.concat(parts);
}

function int32(value: number): Buffer {
  const data = Buffer.alloc(4);
  data.writeInt32BE(value);
  return data;
}

function unframeAll(data: Buffer): Buffer[] {
  const payloads: Buffer[] = [];
  if (data.length < 5 || data.readInt32BE() !== VERSION) throw notAFrame("it does not begin with version 1.1");
  for (let at = 4; ;) {
    const code = data[at];
    if (code === END) return payloads;
    if (code !== ITEM || at + 5 > data.length) throw notAFrame(`byte ${at} begins no item`);
    const length = data.readInt32BE(at + 1);
    if (length < 0 || at + 5 + length > data.length) throw notAFrame(`the item at byte ${at} has ${length} bytes`);
    payloads.push(ownBytes(data.subarray(at + 5, at + 5 + length)));
    at += 5 + length;
  }
}

function notAFrame(text: string): CoordinationError {
  return new CoordinationError("DATA_INCONSISTENCY", `not an item as Curator's queues frame it: ${text}`);
}
