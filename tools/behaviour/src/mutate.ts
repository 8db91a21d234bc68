/** Seeded corruption of messages, so that a run that found something can be run again. */
import type { Stream } from "@rookery/stage/chance";

const LURES = [0, 1, -1, -2, 2, 4, 21, 99, 0x7fffffff, -0x80000000, 0xfffff, 1_000_000, 0x01000000];

/** A valid message with random corruption, which may leave it unchanged. */
export function mutate(chance: Stream, valid: Buffer): Buffer {
  let bytes = Buffer.from(valid);
  const changes = chance.below(4);
  for (let change = 0; change < changes; change++) {
    const at = chance.below(Math.max(bytes.length, 1));
    switch (chance.below(6)) {
      case 0:
        if (bytes.length > 0) bytes[at] = chance.below(256);
        break;
      case 1:
        bytes = bytes.subarray(0, at);
        break;
      case 2:
        bytes = Buffer.concat([bytes, chance.bytes(chance.below(40))]);
        break;
      case 3:
        if (bytes.length >= at + 4) bytes.writeInt32BE(chance.one(LURES), at);
        break;
      case 4:
        bytes = Buffer.concat([bytes.subarray(0, at), bytes.subarray(chance.below(at + 1))]);
        break;
      case 5:
        if (bytes.length > 0) bytes[at] = (bytes[at] ?? 0) ^ (1 << chance.below(8));
        break;
    }
  }
  return bytes;
}
