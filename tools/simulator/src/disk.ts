/**
 * A model of a disk. Operations become durable in order, one batch at a time. A crash keeps some prefix of the
 * operations under way, and perhaps a part of the next one. Promises are one record, written atomically. Appends can be
 * torn between entries.
 */
import {
  type ConfigurationRow,
  type EpochRow,
  GENESIS,
  type Position,
  type Promises,
  type StoreOperation,
} from "@rookery/consensus";
import { ENTRY, rowOf } from "@rookery/consensus/internal";
import type { Stream } from "@rookery/stage";
import { Log } from "./log.ts";

/** The durable part of the state machine: its position, and the epochs and the configuration up to there. */
export interface State {
  readonly position: Position;
  readonly rows: readonly EpochRow[];
  readonly configuration?: ConfigurationRow | undefined;
}

export type DiskOperation =
  | { readonly kind: "store"; readonly operation: StoreOperation; readonly state: State | undefined }
  /** Makes the state at a position durable. The log may then be trimmed up to `trimTo`. */
  | { readonly kind: "state"; readonly state: State; readonly trimTo: number };

export class Disk {
  promises: Promises;
  readonly log: Log;
  state: State = { position: GENESIS, rows: [] };
  private pending: DiskOperation[] = [];
  private writing = 0;

  constructor(nonce: number) {
    this.promises = { acceptedEpoch: 0, acceptedLeader: 0, nonce, founders: [], belongs: false };
    this.log = new Log(GENESIS);
  }

  /** Accepts an operation. Returns true when the caller must begin a batch. */
  enqueue(operation: DiskOperation): boolean {
    this.pending.push(operation);
    return this.writing === 0;
  }

  /** Begins to write everything that waits. Returns false when nothing waits. */
  begin(): boolean {
    this.writing = this.pending.length;
    return this.writing > 0;
  }

  /**
   * Called when the batch is durable. Returns the newest sequence number of the core's operations in it, or 0 when
   * there is none.
   */
  complete(): number {
    let sequence = 0;
    for (let at = 0; at < this.writing; at++) {
      const operation = this.pending[at] as DiskOperation;
      this.carryOut(operation);
      if (operation.kind === "store") sequence = operation.operation.sequence;
    }
    this.pending.splice(0, this.writing);
    this.writing = 0;
    return sequence;
  }

  /** Called when the process is gone. A prefix of the operations under way has reached the disk. */
  crash(chance: Stream, tearing: number): void {
    const kept = chance.below(this.pending.length + 1);
    for (let at = 0; at < kept; at++) this.carryOut(this.pending[at] as DiskOperation);
    const torn = this.pending[kept];
    if (torn?.kind === "store" && torn.operation.type === "append" && chance.happens(tearing)) {
      const { entries } = torn.operation;
      this.log.append(entries.slice(0, chance.below(entries.length)));
    }
    this.pending = [];
    this.writing = 0;
  }

  /** A copy of what is durable. */
  copy(): { readonly promises: Promises; readonly log: Log; readonly state: State } {
    return { promises: this.promises, log: this.log.copy(), state: this.state };
  }

  restore(from: ReturnType<Disk["copy"]>): void {
    this.promises = from.promises;
    this.log.reset(from.log.base);
    this.log.append(from.log.entries);
    this.log.rows = from.log.rows.slice();
    this.log.starts = from.log.starts.slice();
    this.state = from.state;
  }

  /** Empties the directory, and gives it a new identity. */
  wipe(nonce: number): void {
    this.promises = { acceptedEpoch: 0, acceptedLeader: 0, nonce, founders: [], belongs: false };
    this.log.reset(GENESIS);
    this.state = { position: GENESIS, rows: [] };
  }

  /** The epoch rows of state and log together. */
  rows(): EpochRow[] {
    const rows = [...this.state.rows];
    for (const { kind, index, epoch, payload } of this.log.entries) {
      if (kind === ENTRY.epochStart && index > this.state.position.index) {
        rows.push(rowOf({ index, epoch, payload }));
      }
    }
    return rows;
  }

  /** The configuration of the state, and those in the log after it. */
  configurations(): ConfigurationRow[] {
    const { configuration, position } = this.state;
    const behind = this.log.rows.filter(({ index }) => index > position.index);
    return configuration === undefined ? behind : [configuration, ...behind];
  }

  /** Whether the disk holds this position, either in its log or in its state. */
  holds(position: Position): boolean {
    if (position.index <= this.log.base.index) return true;
    return this.log.at(position.index)?.chain === position.chain;
  }

  private carryOut(operation: DiskOperation): void {
    if (operation.kind === "state") {
      this.state = operation.state;
      this.log.trim(operation.trimTo);
      return;
    }
    const store = operation.operation;
    switch (store.type) {
      case "append":
        this.log.append(store.entries);
        break;
      case "truncate":
        this.log.truncate(store.index);
        break;
      case "install":
        this.log.reset(store.position, operation.state?.configuration, operation.state?.rows);
        if (operation.state !== undefined) this.state = operation.state;
        break;
      case "promise":
        this.promises = store.promises;
        break;
    }
  }
}
