/**
 * Small files beside the segments, which take an append while a flush of the segment is under way.
 *
 * A second write to the segment would gain nothing. It shares a page with the first, and the system writes a page once
 * at a time: on a disk with a latency of 1 ms, four threads made 1,000 writes a second, and 3,800 when far apart. A
 * file of its own also has its own errors: the system reports a failed write once for each open file.
 *
 * **Invariant**: a side write holds every entry that the segment lacks. So it is enough by itself, whichever write ends
 * first, and no hole can lie before it. The next write of the segment holds these entries again.
 * **Invariant**: the two newest side writes that have ended are not overwritten.
 */
import { join } from "node:path";
import { type File, type Files, type KnownFile, unlessMissing, withFile } from "../directory/files.ts";
import { ALIGNMENT, decodeRecord, type Record, type SegmentHeader } from "./record.ts";
import { sideNumberOf, sidePath } from "./segment-names.ts";

/** Size of each file. */
export const SIDE_BYTES = 64 * 1024;
/**
 * With the segment's flush, three of the four threads of Node's pool are in use. One stays for the state and for DNS
 * lookups.
 */
const WRITES_MAX = 2;
const NUMBERS = Array.from({ length: WRITES_MAX + 2 }, (_, at) => at);

interface Side {
  readonly file: File;
  readonly buffer: Buffer;
  /** The number of the last write to this file. */
  writeNumber: number;
}

export class SideFiles {
  /** The files that no write is using, in the order in which their last writes began. */
  readonly #idle: Side[];
  readonly known: readonly KnownFile[];
  #writeCount = 0;

  private constructor(files: readonly File[], known: readonly KnownFile[]) {
    this.known = known;
    this.#idle = files.map((file) => ({ file, buffer: Buffer.allocUnsafeSlow(SIDE_BYTES), writeNumber: 0 }));
  }

  /**
   * Opens the files, and replaces truncated ones. Their records must be in the segments, or of an earlier generation.
   * @param create - Makes a file of zeros whose name is durable.
   */
  static async open(files: Files, directory: string, create: (path: string) => Promise<unknown>): Promise<SideFiles> {
    const { missing, truncated } = await brokenSides(files, directory);
    for (const path of truncated) await files.remove(path);
    for (const path of [...missing, ...truncated]) await create(path);
    const opened: File[] = [];
    const known: KnownFile[] = [];
    try {
      for (const path of NUMBERS.map((number) => sidePath(directory, number))) {
        opened.push(await files.open(path, "existing"));
        known.push({ path, size: SIDE_BYTES, inode: await opened.at(-1)?.inode?.() });
      }
    } catch (error) {
      for (const file of opened) await file.close();
      throw error;
    }
    return new SideFiles(opened, known);
  }

  /** How many writes are under way. */
  get writes(): number {
    return NUMBERS.length - this.#idle.length;
  }

  get isFree(): boolean {
    return this.writes < WRITES_MAX;
  }

  /** Overwrites the oldest file. `encode` fills the buffer, and returns the length. */
  async write(encode: (into: Buffer) => number): Promise<void> {
    // mutation: oldest-side-file
    const side = this.#idle.shift() as Side;
    side.writeNumber = ++this.#writeCount;
    try {
      await side.file.write(side.buffer.subarray(0, encode(side.buffer)), 0);
    } finally {
      this.#idle.push(side);
      this.#idle.sort((a, b) => a.writeNumber - b.writeNumber);
    }
  }

  /** No write may be under way. */
  async close(): Promise<void> {
    for (const { file } of this.#idle) await file.close();
  }
}

/** A side file gets its name when it has its full size, so only another program leaves a shorter one. */
export async function brokenSides(files: Files, directory: string) {
  const names = (await unlessMissing(files.list(directory))) ?? [];
  const broken = { missing: [] as string[], truncated: [] as string[] };
  for (const number of NUMBERS) {
    const name = names.findLast((name) => sideNumberOf(name) === number);
    if (name === undefined) broken.missing.push(sidePath(directory, number));
    else if ((await files.size(join(directory, name))) < SIDE_BYTES) broken.truncated.push(join(directory, name));
  }
  return broken;
}

/**
 * A side file that recovery may remove before it has copied anything: one with no entry above `durableIndex`, or the
 * oldest of a complete set, which the next side write would have overwritten.
 */
export async function dispensableSide(
  files: Files,
  directory: string,
  newest: SegmentHeader,
  durableIndex: number,
): Promise<string | undefined> {
  const sides: { path: string; index: number }[] = [];
  await eachSide(files, directory, (_, bytes, path) => {
    sides.push({ path, index: Math.max(0, ...Array.from(recordsIn(bytes, newest), ([{ entry }]) => entry.index)) });
  });
  // mutation: oldest-side-is-dispensable
  const [oldest] = sides.toSorted((a, b) => a.index - b.index);
  return oldest && (oldest.index <= durableIndex || sides.length === NUMBERS.length) ? oldest.path : undefined;
}

/**
 * The good records of the newest segment's generation in the side files, in no order. Records of earlier generations
 * have another salt.
 */
export async function readSides(files: Files, directory: string, newest: SegmentHeader): Promise<Record[]> {
  const records: Record[] = [];
  await eachSide(files, directory, (_, bytes) => {
    for (const [record] of recordsIn(bytes, newest)) records.push(record);
  });
  return records;
}

/** Overwrites everything in the side files but the records of `newest`'s generation up to entry `index`. */
export function cutSides(files: Files, directory: string, newest: SegmentHeader, index: number): Promise<void> {
  return eachSide(files, directory, (file, bytes) => {
    const kept = Buffer.alloc(bytes.length);
    for (const [record, at] of recordsIn(bytes, newest)) {
      if (record.entry.index <= index) bytes.copy(kept, at, at, at + record.bytes);
    }
    return file.write(kept, 0);
  });
}

async function eachSide(
  files: Files,
  directory: string,
  visit: (file: File, bytes: Buffer, path: string) => unknown,
): Promise<void> {
  for (const name of await files.list(directory)) {
    if (sideNumberOf(name) === undefined) continue;
    await withFile(files, join(directory, name), async (file) => {
      const bytes = Buffer.alloc(SIDE_BYTES);
      await file.read(bytes, 0);
      await visit(file, bytes, join(directory, name));
    });
  }
}

/** A torn write leaves records of two writes in a file, so each offset is tried. */
function* recordsIn(bytes: Buffer, { salt, generation }: SegmentHeader): Generator<[Record, offset: number]> {
  for (let at = 0; at < bytes.length; at += ALIGNMENT) {
    if (bytes[at] === 0) continue;
    const record = decodeRecord(bytes, at, salt, bytes.length);
    if (typeof record === "object" && !("more" in record) && record.generation === generation) yield [record, at];
  }
}
