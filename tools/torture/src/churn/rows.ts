/** The churn's model of the state, and the workloads that change it. */
import { createHash } from "node:crypto";
import type { Stream } from "@rookery/stage/chance";
import type { StateChange, StateReader } from "@rookery/storage";

/** A value follows from its version and length, so the model holds no values. */
export type Rows = Map<string, { readonly version: number; readonly bytes: number }>;
/** Keys with the length of their new values. Undefined deletes. */
export type Commit = readonly (readonly [key: string, bytes: number | undefined])[];

const ALL = { from: Buffer.alloc(1), to: Buffer.alloc(100, 0xff) };
const RECORDS = 40_000;

/** Each yields commits, and leaves a bounded number of rows behind. */
export const WORKLOADS: Record<string, (chance: Stream) => Generator<Commit>> = {
  /** As in kriszyp/lmdb-js#321: large values, one a commit, are deleted in batches. */
  *queue(chance) {
    const keys = Array.from({ length: 100 + chance.below(900) }, () => `queue/${chance.below(2 ** 32).toString(16)}`);
    for (const key of keys) yield [[key, chance.happens(0.02) ? 1_000_000 : 100_000 + chance.below(80_000)]];
    const batch = chance.one([100, 1000]);
    for (let at = 0; at < keys.length; at += batch) yield keys.slice(at, at + batch).map((key) => [key, undefined]);
  },
  /** As in HarperFast/harper#685: scattered writes of about 1 KB. */
  *scattered(chance) {
    for (let commit = 0; commit < 100; commit++) {
      const numbers = new Set(Array.from({ length: chance.one([1, 10, 100, 1000]) }, () => chance.below(RECORDS)));
      yield [...numbers].map((number) => [`record/${number}`, chance.happens(0.2) ? undefined : chance.below(2500)]);
    }
  },
  /** Values of several pages change their size, which fragments the free list. */
  *resized(chance) {
    for (let commit = 0; commit < 300; commit++) {
      const numbers = new Set(Array.from({ length: 1 + chance.below(10) }, () => chance.below(1000)));
      yield [...numbers].map((number) => [`blob/${number}`, chance.happens(0.3) ? undefined : chance.below(60_000)]);
    }
  },
  /** A large subtree comes, and goes in two commits. */
  *subtree(chance) {
    const keys = Array.from({ length: 5000 + chance.below(25_000) }, (_, number) => `subtree/${number}`);
    for (let at = 0; at < keys.length; at += 4096) yield keys.slice(at, at + 4096).map((key) => [key, 300]);
    for (const half of [0, 1]) yield keys.filter((_, at) => at % 2 === half).map((key) => [key, undefined]);
  },
};

export function applyTo(rows: Rows, commit: Commit, version: number): StateChange[] {
  return commit.map(([key, bytes]) => {
    if (bytes === undefined) rows.delete(key);
    else rows.set(key, { version, bytes });
    return { table: 0, key: Buffer.from(key), value: bytes === undefined ? undefined : dataOf(key, version, bytes) };
  });
}

/** Compares the SHA-256 of all stored keys and values with that of the model, and returns it. */
export function verify(reader: StateReader, rows: Rows, what: string): string {
  const stored = createHash("sha256");
  const expected = createHash("sha256");
  reader.scan(0, ALL, (key, value) => void stored.update(key).update(` ${value.length} `).update(value));
  for (const [key, { version, bytes }] of [...rows].sort(([a], [b]) => (a < b ? -1 : 1)))
    expected.update(`${key} ${bytes} `).update(dataOf(key, version, bytes));
  const found = stored.digest("hex");
  const wanted = expected.digest("hex");
  if (found !== wanted) throw new Error(`${what} has checksum ${found}, expected ${wanted}`);
  return found;
}

function dataOf(key: string, version: number, bytes: number): Buffer {
  return Buffer.alloc(bytes, `${key}@${version};`);
}
