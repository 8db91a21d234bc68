/** Sends and receives the state in parts, one part at a time, so that neither side holds more than that in memory. */
import type { Position } from "../types.ts";
import {
  CONSENSUS_TABLE,
  KEY_BYTES_MAX,
  type ReplicaInstallation,
  type ReplicaSnapshot,
  type ReplicaStorage,
  type Row,
  type SnapshotPart,
} from "./ports.ts";
import { type History, parseHistory } from "./recovery.ts";

/** A part ends before the row that would exceed this. It is half of what an engine installs at a time. */
const PART_BYTES = 512 * 1024;
const FIRST_KEY = Uint8Array.of(0);
const ABOVE_ALL_KEYS = new Uint8Array(KEY_BYTES_MAX + 1).fill(0xff);

/** The parts of a snapshot. Rows ascend by table and key, as an installation needs them. */
export function* partsOf(snapshot: ReplicaSnapshot, transfer: number): Generator<SnapshotPart, void, undefined> {
  let part = 0;
  for (let table = 0; table <= CONSENSUS_TABLE; table++) {
    for (let from: Uint8Array | undefined = FIRST_KEY; from !== undefined;) {
      const { rows, next } = readRows(snapshot, table, from);
      from = next;
      const isLast = table === CONSENSUS_TABLE && next === undefined;
      yield { type: "snapshotPart", transfer, part: part++, position: snapshot.applied, rows, isLast };
    }
  }
}

function readRows(snapshot: ReplicaSnapshot, table: number, from: Uint8Array): { rows: Row[]; next?: Uint8Array } {
  const found: { rows: Row[]; next?: Uint8Array } = { rows: [] };
  let bytes = 0;
  snapshot.scan(table, { from, to: ABOVE_ALL_KEYS }, (key, value) => {
    bytes += key.length + value.length;
    if (bytes > PART_BYTES && found.rows.length > 0) found.next = new Uint8Array(key);
    else found.rows.push({ table, key: new Uint8Array(key), value: new Uint8Array(value) });
    return found.next === undefined;
  });
  return found;
}

/** A snapshot that is being built beside the state. */
export interface Incoming {
  readonly from: number;
  readonly transfer: number;
  readonly position: Position;
  readonly installation: ReplicaInstallation;
  nextPart: number;
  history: History;
}

export class SnapshotReceiver {
  incoming: Incoming | undefined;
  private readonly storage: ReplicaStorage;

  constructor(storage: ReplicaStorage) {
    this.storage = storage;
  }

  /** Resolves with undefined if the part does not continue the transfer, or is older than the state. */
  async take(from: number, { transfer, part, position, rows }: SnapshotPart): Promise<Incoming | undefined> {
    if (part === 0) {
      await this.discard();
      if (position.index < this.storage.state.applied.index) return undefined;
      const installation = await this.storage.install(position);
      this.incoming = { from, transfer, position, installation, nextPart: 0, history: parseHistory(undefined) };
    }
    const { incoming } = this;
    if (incoming?.from !== from || incoming.transfer !== transfer || incoming.nextPart !== part) return undefined;
    incoming.nextPart++;
    if (rows.length > 0) await incoming.installation.put(rows);
    if (rows[0]?.table === CONSENSUS_TABLE) incoming.history = parseHistory(rows[0].value);
    return incoming;
  }

  /** Replaces state and log. */
  async finish(): Promise<void> {
    await (this.incoming as Incoming).installation.finish();
    this.incoming = undefined;
  }

  async discard(): Promise<void> {
    await this.incoming?.installation.abort();
    this.incoming = undefined;
  }
}
