/** A running hash of everything that a run does. Two runs of one plan must have the same hash, to the last bit. */
import type { Entry } from "@rookery/consensus";

export class Hash {
  value = 0x811c9dc5;

  add(...values: readonly unknown[]): void {
    for (const value of values) this.one(value);
  }

  private one(value: unknown): void {
    switch (typeof value) {
      case "number":
        this.number(value);
        break;
      case "string":
        for (let at = 0; at < value.length; at++) this.mix(value.charCodeAt(at));
        break;
      case "boolean":
        this.mix(value ? 2 : 1);
        break;
      case "object":
        if (value instanceof Uint8Array) {
          for (const byte of value) this.mix(byte);
        } else if (value !== null) {
          // Take the fields in the order of their names, since a message that has passed through the wire has them in
          // another order.
          for (const key of Object.keys(value).sort()) this.add(key, (value as Record<string, unknown>)[key]);
        }
        break;
      default:
        this.mix(3);
    }
  }

  private number(value: number): void {
    this.mix(value | 0);
    this.mix(Math.floor(value / 0x1_0000_0000) | 0);
  }

  private mix(bits: number): void {
    const hash = Math.imul(this.value ^ bits, 0x01000193);
    this.value = (hash ^ (hash >>> 15)) >>> 0;
  }
}

/** Mixes an entry into the chain before it. The result has 32 bits, like the CRC of the real log. */
export function chainOf(previous: number, entry: Omit<Entry, "chain">): number {
  let hash = Math.imul(previous ^ entry.index, 0x9e3779b1);
  hash = Math.imul(hash ^ (hash >>> 15) ^ entry.epoch, 0x85ebca77);
  hash = Math.imul(hash ^ (hash >>> 13) ^ entry.counter, 0xc2b2ae3d);
  hash = Math.imul(hash ^ (hash >>> 16) ^ entry.kind, 0x27d4eb2f);
  const { payload } = entry;
  const end = Math.min(payload.length, 8);
  for (let at = 0; at < end; at++) hash = Math.imul(hash ^ (payload[at] as number), 0x01000193);
  // 0 means an unknown chain.
  return (hash ^ (hash >>> 15)) >>> 0 || 1;
}
