/** The points of a hash ring. Hashing and sorting them is costly, so a ring takes over those of its predecessor. */
import { createHash } from "node:crypto";

export interface Points {
  /** The nodes' names, in ascending order. */
  readonly names: readonly string[];
  /** How many points each of them has. */
  readonly counts: readonly number[];
  /** Ascending. Equal points are in the order of their names, so that it does not matter which was named first. */
  readonly hashes: Uint32Array;
  /** For each point, the index of its name. */
  readonly owners: Uint32Array;
}

const POINTS_PER_DIGEST = 8;
const NONE: Points = { names: [], counts: [], hashes: new Uint32Array(), owners: new Uint32Array() };

/** The result does not depend on `earlier`. @param wanted - The number of points for each name. */
export function pointsOf(wanted: ReadonlyMap<string, number>, earlier = NONE): Points {
  const names = [...wanted.keys()].sort((a, b) => (a < b ? -1 : 1));
  const counts = names.map((name) => wanted.get(name) as number);
  const indexOf = new Map(names.map((name, at) => [name, at]));
  /** The present index of each earlier name, or −1 if its points are not kept. */
  const moved = Int32Array.from(earlier.names, (name, at) =>
    wanted.get(name) === earlier.counts[at] ? (indexOf.get(name) as number) : -1,
  );
  const kept = new Set(moved);
  const fresh = [...names.keys()].filter((at) => !kept.has(at));
  if (fresh.length === 0 && !kept.has(-1)) return earlier;

  const total = counts.reduce((sum, count) => sum + count, 0);
  const points = { names, counts, hashes: new Uint32Array(total), owners: new Uint32Array(total) };
  merge(points, earlier, moved, sortedPoints(points, fresh));
  return points;
}

/** The points of some names. Each is its hash above its name's index, so a native sort orders them. */
function sortedPoints({ names, counts }: Points, indices: readonly number[]): BigUint64Array {
  const points = new BigUint64Array(indices.reduce((sum, at) => sum + (counts[at] as number), 0));
  let next = 0;
  for (const owner of indices) {
    let bytes: Buffer = Buffer.alloc(0);
    for (let at = 0; at < (counts[owner] as number); at++) {
      const part = at % POINTS_PER_DIGEST;
      if (part === 0) bytes = digest(`${names[owner]}#${at / POINTS_PER_DIGEST}`);
      points[next++] = (BigInt(bytes.readUInt32BE(part * 4)) << 32n) | BigInt(owner);
    }
  }
  return points.sort();
}

/** Fills `hashes` and `owners` with the points that are kept and the fresh ones. */
function merge({ hashes, owners }: Points, earlier: Points, moved: Int32Array, fresh: BigUint64Array): void {
  let from = 0;
  let to = 0;
  const keepBefore = (hashEnd: number, ownerEnd: number) => {
    let at = from;
    let next = to;
    for (; at < earlier.hashes.length; at++) {
      const hash = earlier.hashes[at] as number;
      const owner = moved[earlier.owners[at] as number] as number;
      if (hash > hashEnd || (hash === hashEnd && owner > ownerEnd)) break;
      if (owner < 0) continue;
      hashes[next] = hash;
      owners[next++] = owner;
    }
    from = at;
    to = next;
  };
  for (const point of fresh) {
    const hash = Number(point >> 32n);
    const owner = Number(point & 0xffff_ffffn);
    keepBefore(hash, owner);
    hashes[to] = hash;
    owners[to++] = owner;
  }
  keepBefore(2 ** 32, 0);
}

export function digest(text: string): Buffer {
  return createHash("sha256").update(text).digest();
}
