/** The changes of some commands, on their way into one commit of the state. */
import { DATA_TABLE, KEY_BYTES_MAX, type ReplicaStorage, type Row, type Rows } from "./ports.ts";

export class Batch implements Rows {
  private readonly state: ReplicaStorage["state"];
  private readonly changed = new Map<string, Row>();

  constructor(state: ReplicaStorage["state"]) {
    this.state = state;
  }

  get changes(): Row[] {
    return [...this.changed.values()];
  }

  get(key: Uint8Array): Uint8Array | undefined {
    const row = this.changed.get(nameOf(key));
    const value = row === undefined ? this.state.get(DATA_TABLE, key) : row.value;
    // The engine's view is valid only until its next call.
    return value && new Uint8Array(value);
  }

  put(key: Uint8Array, value: Uint8Array): void {
    this.changed.set(nameOf(key), { table: DATA_TABLE, key, value });
  }

  delete(key: Uint8Array): void {
    this.changed.set(nameOf(key), { table: DATA_TABLE, key, value: undefined });
  }
}

function nameOf(key: Uint8Array): string {
  if (key.length < 1 || key.length > KEY_BYTES_MAX)
    throw new RangeError(`a key has ${key.length} bytes: it must have 1 to ${KEY_BYTES_MAX}`);
  return String.fromCharCode(...key);
}
