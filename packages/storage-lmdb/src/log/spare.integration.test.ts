import { entriesAfter } from "@rookery/storage/conformance";
import { expect, it } from "vitest";
import { MemoryFiles } from "../../test/memory-files.ts";
import { openLog } from "../../test/open-log.ts";
import type { File } from "../directory/files.ts";

const MB = 1 << 20;

/** Notes the length of each piece of which new files are made. */
class PieceFiles extends MemoryFiles {
  readonly pieces: number[] = [];

  override async open(path: string, mode: "existing" | "create"): Promise<File> {
    const file = await super.open(path, mode);
    if (mode === "existing") return file;
    return {
      read: (into, position) => file.read(into, position),
      readSync: (into, position) => file.readSync(into, position),
      close: () => file.close(),
      shorten: (size) => file.shorten(size),
      write: (bytes, position) => {
        this.pieces.push(bytes.length);
        return file.write(bytes, position);
      },
    };
  }
}

it("the log preallocates its next segment in large writes once an entry waits for it", async () => {
  const files = new PieceFiles();
  const { log } = await openLog({ files, created: true, segmentBytes: 16 * MB });
  await log.prepare();
  files.pieces.length = 0;
  // Each entry fills a segment. The third one comes while its segment is being made.
  for (let i = 0; i < 3; i++) {
    const [entry] = entriesAfter(log.last, 1, () => new Uint8Array(12 * MB));
    if (entry !== undefined) await log.append([entry], 0);
  }
  expect(files.pieces).toContain(MB / 8);
  expect(files.pieces).toContain(4 * MB);
  await log.close();
});

it("the log preallocates its next segment ahead of large entries, so that none waits", async () => {
  const files = new PieceFiles();
  const { log } = await openLog({ files, created: true, segmentBytes: 16 * MB });
  await log.prepare();
  const append = (bytes: number) =>
    log.append(
      entriesAfter(log.last, 1, () => new Uint8Array(bytes)),
      0,
    );
  await append(15 * MB);
  files.pieces.length = 0;
  // The first of these begins the second segment, and the last one leaves space in it.
  for (let i = 0; i < 7; i++) await append(2 * MB);
  await log.prepare();
  expect(files.pieces.reduce((sum, bytes) => sum + bytes)).toBe(16 * MB);
  expect(files.pieces.length).toBeLessThan(16);
  await log.close();
});

it("a log that is closed finishes its spare segment in a few large writes", async () => {
  const files = new PieceFiles();
  const { log } = await openLog({ files, created: true, segmentBytes: 16 * MB });
  files.pieces.length = 0;
  void log.prepare();
  await log.close();
  expect(files.pieces.reduce((sum, bytes) => sum + bytes)).toBe(16 * MB);
  expect(files.pieces.length).toBeLessThanOrEqual(5);
});
