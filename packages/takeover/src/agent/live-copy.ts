/**
 * A copy of a running ZooKeeper server, kept current by tailing its log. The tree stays open, so the cutover has no
 * work that grows with its size.
 * **Invariant** (T3): the state has only what that server has applied. The end of its log may still be truncated by an
 * election.
 */

import { applyEpochStart, prefetched, replay } from "@rookery/backup/internal";
import { OpCode } from "@rookery/protocol/client";
import { type LogEntry, type LogPosition, type StorageEngine, TRANSACTION } from "@rookery/storage";
import { EPOCH_START } from "@rookery/storage/internal";
import { applyTransaction, Tree } from "@rookery/tree";
import { decodeTransaction } from "@rookery/tree/internal";
import type { ZkTransaction } from "@rookery/zookeeper-files";
import {
  contentsOfState,
  epochStartBehind,
  fromZooKeeper,
  LogTail,
  NO_STEPS,
  type Steps,
  transactionBehind,
  ZkDigest,
  zxidOf,
} from "@rookery/zookeeper-files/internal";
import { QUESTION } from "../control-znodes.ts";
import type { Settings } from "../settings.ts";
import { codeOf, hex, messageOf, refusal, TakeoverError } from "../takeover-error.ts";
import { znodeStep } from "./znode-step.ts";

const CACHE_BYTES = 64 << 20;
/** How much goes into one append. */
const BATCH = { entries: 2048, bytes: 4 << 20 };
/**
 * The state is committed after so long, or so many changed znodes or bytes. A member replays the rest when it starts.
 */
const COMMIT = { ms: 1000, znodes: 4096, bytes: 8 << 20 };
/**
 * How many log entries are kept if the engine has no limit in bytes. The first leader synchronises members from its
 * log, also those whose votes were taken a while before. Other copies fill their gaps from it, and backups read it.
 */
const ENTRIES_KEPT = 500_000;

export class LiveCopy {
  readonly tree: Tree;
  /** How many transactions were checked against ZooKeeper's digest, and matched. */
  compared = 0;
  /** The copy's fingerprint when the last question was applied. Identical copies have the same one. */
  atQuestion: { readonly zxid: bigint; readonly fingerprint: string } | undefined;
  readonly #engine: StorageEngine;
  readonly #settings: Settings;
  #tail: LogTail;
  /** ZooKeeper's digest of the tree. Undefined if none are compared. */
  #digest: ZkDigest | undefined;
  #committedMs = 0;
  /** Serialises reads and commits. */
  #busy: Promise<unknown> = Promise.resolve();

  /** The engine's log must hold only committed entries. */
  static async open(engine: StorageEngine, settings: Settings, steps: Steps = NO_STEPS): Promise<LiveCopy> {
    await replay(engine, engine.log.last.index);
    const copy = new LiveCopy(engine, settings, await tailAfter(engine, settings));
    if (!settings.comparesDigests) return copy;
    const snapshot = engine.state.snapshot();
    try {
      const onZnode = znodeStep(steps, "computing ZooKeeper's digest", snapshot);
      copy.#digest = await ZkDigest.of(contentsOfState(snapshot, settings.dataDir), onZnode);
    } finally {
      snapshot.close();
    }
    return copy;
  }

  private constructor(engine: StorageEngine, settings: Settings, tail: LogTail) {
    this.#engine = engine;
    this.#settings = settings;
    this.tree = new Tree(engine.state, { cacheBytesMax: CACHE_BYTES });
    this.#tail = tail;
  }

  get zxid(): bigint {
    return zxidOf(this.tree.applied);
  }

  /**
   * Applies one batch of ZooKeeper's log, up to `applied`. Resolves to whether the log may have more.
   * @throws {@link TakeoverError} `STALE` or `DIFFERS`: the copy is unusable. After any other error, reading can
   *   continue.
   */
  applyBatch(applied: bigint, nowMs: number): Promise<boolean> {
    return this.#inTurn(async () => {
      const { tree } = this;
      if (this.#engine.space !== "ok") throw refusal("there is not enough disk space for the copy. Free some.");
      const read: ZkTransaction[] = [];
      let bytes = 0;
      try {
        // mutation: copy-only-applied
        for await (const transaction of staleOnGap(this.#tail.read(applied))) {
          read.push(transaction);
          bytes += transaction.body.length;
          if (isFull(read.length, bytes)) break;
        }
      } finally {
        // A record that the server is still writing ends the batch with an error.
        await this.#applyAll(read);
      }
      const isMuch = tree.dirtyCount >= COMMIT.znodes || tree.dirtyBytes >= COMMIT.bytes;
      if (isMuch || nowMs >= this.#committedMs + COMMIT.ms) {
        this.#committedMs = nowMs;
        await this.#commit();
      }
      return isFull(read.length, bytes);
    });
  }

  /**
   * Appends entries from another copy that continue this one's log. Reading of ZooKeeper's log then resumes after them.
   */
  takeRelayed(entries: readonly LogEntry[]): Promise<void> {
    return this.#inTurn(async () => {
      const last = entries.at(-1);
      if (last === undefined) return;
      if (this.#engine.space !== "ok") throw new TakeoverError("STALE", "the disk has no space for the copy.");
      await this.#engine.log.append(entries, last.index);
      for (const entry of entries) {
        if (entry.kind === EPOCH_START) applyEpochStart(this.tree, entry);
        else this.#applyTransaction(entry);
      }
      this.#tail = await tailAfter(this.#engine, this.#settings);
      await this.#commit();
    });
  }

  commit(): Promise<void> {
    return this.#inTurn(() => this.#commit());
  }

  /**
   * The reader of ZooKeeper's log, from which to continue once that server has stopped. The copy must not be used
   * afterwards.
   */
  get tail(): LogTail {
    return this.#tail;
  }

  #inTurn<T>(act: () => Promise<T>): Promise<T> {
    const turn = this.#busy.then(act);
    this.#busy = turn.catch(() => {});
    return turn;
  }

  async #applyAll(transactions: readonly ZkTransaction[]): Promise<void> {
    const batch = new Batch(this.#engine.log.last);
    try {
      for await (const slice of prefetched(this.tree, transactions, (one) => [fromZooKeeper(one).transaction])) {
        for (const transaction of slice) this.#apply(batch, transaction);
      }
    } finally {
      await batch.appendTo(this.#engine, this.tree.applied.index);
    }
  }

  #apply(batch: Batch, from: ZkTransaction): void {
    const { tree } = this;
    let digest: bigint | undefined;
    // The reader has already advanced. So any error here must invalidate the copy, which would otherwise lack this
    // transaction.
    try {
      const added = batch.add(from);
      digest = added.digest;
      for (const entry of added.entries) {
        if (entry.kind === EPOCH_START) applyEpochStart(tree, entry);
        else this.#applyTransaction(entry);
      }
    } catch (cause) {
      if (cause instanceof TakeoverError) throw cause;
      throw new TakeoverError(
        "DIFFERS",
        `ZooKeeper's transaction ${hex(from.zxid)} cannot be applied to the copy: ${messageOf(cause)}.`,
        { cause },
      );
    }
    if (digest === undefined || this.#digest === undefined) return;
    if (!this.#digest.matches(digest))
      throw new TakeoverError("DIFFERS", `After ${hex(from.zxid)} the copy's digest differs from ZooKeeper's.`);
    this.compared++;
  }

  #applyTransaction(entry: LogEntry): void {
    const { tree } = this;
    // Apply the decoded log entry, as a member would, and not the original transaction.
    const transaction = decodeTransaction(entry.payload);
    const finish = this.#digest?.around(tree, [transaction]);
    applyTransaction(tree, entry, transaction);
    finish?.();
    const { change } = transaction;
    if (change.type === "setData" && change.path === QUESTION)
      this.atQuestion = { zxid: zxidOf(entry), fingerprint: `${entry.index} ${entry.chain} ${tree.digest}` };
  }

  async #commit(): Promise<void> {
    const { state, log } = this.#engine;
    if (state.applied.index === this.tree.applied.index) return;
    const { changes, applied } = this.tree.takeCommit();
    await state.commit(changes, applied);
    this.tree.commitDone();
    const trimTo = Math.max(log.bytesMax === undefined ? applied.index - ENTRIES_KEPT : 0, log.surplus ?? 0);
    if (trimTo >= log.firstIndex) await log.trim(trimTo);
  }
}

/** A reader of ZooKeeper's log, positioned where the engine's log ends. */
export async function tailAfter({ log }: StorageEngine, settings: Settings): Promise<LogTail> {
  const { last } = log;
  const [entry] = log.firstIndex > last.index ? [] : await log.read(last.index, { entriesMax: 1, bytesMax: 1 });
  return new LogTail(
    settings,
    zxidOf(last),
    entry?.kind === TRANSACTION ? decodeTransaction(entry.payload).timeMs : undefined,
  );
}

/**
 * Appends all that the log of a stopped server has beyond the engine's. Nothing is applied: the first leader decides
 * what is committed.
 * @param epoch - The server's `currentEpoch`. ZooKeeper compares it before any zxid, so the log ends in it.
 * @throws {@link TakeoverError} `STALE`.
 */
export async function appendRest(engine: StorageEngine, tail: LogTail, epoch: number): Promise<void> {
  const committed = engine.state.applied.index;
  let batch = new Batch(engine.log.last);
  for await (const transaction of staleOnGap(tail.read())) {
    batch.add(transaction);
    if (!batch.isFull) continue;
    await batch.appendTo(engine, committed);
    batch = new Batch(engine.log.last);
  }
  // mutation: end-in-current-epoch
  batch.begin(epoch);
  await batch.appendTo(engine, committed);
}

function isFull(entries: number, bytes: number): boolean {
  return entries >= BATCH.entries || bytes >= BATCH.bytes;
}

/** The entries of one append. */
class Batch {
  readonly #entries: LogEntry[] = [];
  #last: LogPosition;
  #bytes = 0;

  constructor(last: LogPosition) {
    this.#last = last;
  }

  get isFull(): boolean {
    return isFull(this.#entries.length, this.#bytes);
  }

  /** Returns the new entries, and the digest that ZooKeeper has written. */
  add(from: ZkTransaction): { readonly entries: readonly LogEntry[]; readonly digest: bigint | undefined } {
    // Votes are counted among the members at the baseline zxid, so a reconfig invalidates the copy. That is safe: a
    // majority of the old members logs the reconfig before the new members count, and none of that majority lets its
    // vote be taken.
    // mutation: stop-at-reconfig
    if (from.type === OpCode.reconfig)
      throw new TakeoverError("STALE", `The members of the ensemble have changed at ${hex(from.zxid)}.`);
    const { transaction, digest } = fromZooKeeper(from);
    const before = this.#entries.length;
    this.begin(Number(from.zxid >> 32n));
    this.#push(transactionBehind(this.#last, transaction));
    return { entries: this.#entries.slice(before), digest };
  }

  begin(epoch: number): void {
    if (epoch > this.#last.epoch) this.#push(epochStartBehind(this.#last, epoch));
  }

  async appendTo({ log }: StorageEngine, committed: number): Promise<void> {
    if (this.#entries.length > 0) await log.append(this.#entries, committed);
  }

  #push(entry: LogEntry): void {
    this.#entries.push(entry);
    this.#last = entry;
    this.#bytes += entry.payload.length;
  }
}

async function* staleOnGap(transactions: AsyncIterable<ZkTransaction>): AsyncGenerator<ZkTransaction, void> {
  try {
    yield* transactions;
  } catch (cause) {
    throw codeOf(cause) === "GAP" ? new TakeoverError("STALE", messageOf(cause), { cause }) : cause;
  }
}
