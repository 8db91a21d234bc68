/**
 * Fills a gap in one copy from the log of another. A ZooKeeper server that has missed too much gets a snapshot from its
 * leader, and its own log then lacks those transactions. Without this, all copies would start over from a new baseline
 * zxid.
 *
 * The entries travel through a znode, a chunk at a time. They are committed, since a copy has nothing else (T3), and
 * their chain shows that both copies have the same history (T2).
 */

import { chainOf, type LogEntry, type StorageEngine } from "@rookery/storage";
import { zooKeeperFiles, zxidOf } from "@rookery/zookeeper-files/internal";
import type { Missing, Status } from "../control-messages.ts";
import type { ControlZnodes } from "../control-znodes.ts";
import { ownId, type Settings } from "../settings.ts";
import { hex } from "../takeover-error.ts";
import type { LiveCopy } from "./live-copy.ts";

const CHUNK_BYTES = 256 * 1024;
const READ_ENTRIES_MAX = 8192;
/** The size of an entry's header: epoch, counter, chain, kind and the length of the payload. */
const HEAD_BYTES = 20;
/** The next server is asked when one has sent nothing for this long. */
const SILENT_MS = 15_000;

/** The requesting side: the copy that lacks entries. */
export class GapRepair {
  /** The request that this server publishes in its status. Undefined until it has chosen a server to ask. */
  missing: Missing | undefined;
  readonly #copy: LiveCopy;
  readonly #id: number;
  /** The zxid from which ZooKeeper's own log continues. */
  readonly #until: bigint;
  readonly #failed = new Set<number>();
  /** The beginning of an entry that is longer than the rest of its chunk. */
  #partial: Buffer = Buffer.alloc(0);
  #heardMs = 0;

  /**
   * Undefined if ZooKeeper has no snapshot to continue from, or if there are no credentials: any client could then read
   * and forge the entries.
   */
  static async begin(settings: Settings, copy: LiveCopy, applied: bigint): Promise<GapRepair | undefined> {
    const snapshot = (await zooKeeperFiles(settings)).snapshots.find(({ zxid }) => zxid > copy.zxid && zxid <= applied);
    return snapshot && settings.login !== undefined ? new GapRepair(copy, ownId(settings), snapshot.zxid) : undefined;
  }

  private constructor(copy: LiveCopy, id: number, until: bigint) {
    this.#copy = copy;
    this.#id = id;
    this.#until = until;
  }

  /** Appends the requested chunk, if it has arrived. The caller publishes {@link missing} after each step. */
  async step(
    control: ControlZnodes,
    statuses: ReadonlyMap<number, Status>,
    nowMs: number,
  ): Promise<"waiting" | "repaired" | "failed"> {
    const { missing } = this;
    const chunk = missing && (await control.takeChunk(this.#id, keyOf(missing)));
    if (missing !== undefined && chunk === undefined && nowMs - this.#heardMs < SILENT_MS) return "waiting";
    const isOfUse = chunk !== undefined && chunk.length > 0 && (await this.#take(chunk));
    if (missing !== undefined && !isOfUse) {
      this.#failed.add(missing.from);
      this.#partial = Buffer.alloc(0);
    }
    if (this.#copy.zxid === this.#until) return "repaired";
    const canSend = ({ id, stage, missing: lacks }: Status) =>
      id !== this.#id && stage === "following" && lacks === undefined && !this.#failed.has(id);
    const from = isOfUse ? missing?.from : [...statuses.values()].find(canSend)?.id;
    if (from === undefined) return "failed";
    this.missing = {
      from,
      index: this.#copy.tree.applied.index + 1,
      offset: this.#partial.length,
      until: hex(this.#until),
    };
    this.#heardMs = nowMs;
    return "waiting";
  }

  /**
   * Resolves to false if the entries do not continue this copy, which may hold entries that ZooKeeper's old leader
   * never committed.
   */
  async #take(chunk: Buffer): Promise<boolean> {
    let bytes = Buffer.concat([this.#partial, chunk]);
    const entries: LogEntry[] = [];
    while (bytes.length >= HEAD_BYTES && bytes.length >= HEAD_BYTES + bytes.readUInt32BE(16)) {
      const last = entries.at(-1) ?? this.#copy.tree.applied;
      const [epoch = 0, counter = 0, chain = 0, kind = 0, length = 0] = [0, 4, 8, 12, 16].map((at) =>
        bytes.readUInt32BE(at),
      );
      const payload = bytes.subarray(HEAD_BYTES, HEAD_BYTES + length);
      const entry = { index: last.index + 1, epoch, counter, chain, kind, payload };
      // mutation: relayed-chain
      if (chainOf(last.chain, entry) !== chain || zxidOf(entry) > this.#until) return false;
      entries.push(entry);
      bytes = bytes.subarray(HEAD_BYTES + length);
    }
    this.#partial = bytes;
    await this.#copy.takeRelayed(entries);
    return true;
  }
}

/** The serving side: a copy that has the entries. It answers each request once. */
export class GapRelay {
  readonly #answered = new Map<number, string>();

  async serve(
    control: ControlZnodes,
    settings: Settings,
    engine: StorageEngine,
    statuses: ReadonlyMap<number, Status>,
  ): Promise<void> {
    for (const { id, missing } of settings.login === undefined ? [] : statuses.values()) {
      if (missing?.from !== ownId(settings)) this.#answered.delete(id);
      else if (this.#answered.get(id) !== keyOf(missing)) {
        const bytesMax = Math.min(CHUNK_BYTES, settings.frameBytesMax >> 2);
        await control.putChunk(id, keyOf(missing), await chunkOf(engine, missing, bytesMax));
        this.#answered.set(id, keyOf(missing));
      }
    }
  }
}

/** Empty if the log does not have the entries. */
async function chunkOf({ log }: StorageEngine, { index, offset, until }: Missing, bytesMax: number): Promise<Buffer> {
  if (!(index >= log.firstIndex && index <= log.last.index)) return Buffer.alloc(0);
  const entries = await log.read(index, { entriesMax: READ_ENTRIES_MAX, bytesMax });
  const chunks = entries
    .filter((entry) => zxidOf(entry) <= BigInt(until))
    .flatMap(({ epoch, counter, chain, kind, payload }) => {
      const head = Buffer.alloc(HEAD_BYTES);
      for (const [at, field] of [epoch, counter, chain, kind, payload.length].entries())
        head.writeUInt32BE(field, 4 * at);
      return [head, payload];
    });
  return Buffer.concat(chunks).subarray(offset, offset + bytesMax);
}

function keyOf({ from, index, offset, until }: Missing): string {
  return `${from} ${index} ${offset} ${until}`;
}
