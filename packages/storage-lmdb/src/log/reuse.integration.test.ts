import { stream } from "@rookery/stage/chance";
import { GENESIS, type LogEntry, type LogPosition } from "@rookery/storage";
import { entriesAfter } from "@rookery/storage/conformance";
import { describe, expect, it } from "vitest";
import { MemoryFiles } from "../../test/memory-files.ts";
import { type OpenedLog, openLog } from "../../test/open-log.ts";
import { SCAN_BYTES } from "./ends.ts";
import { recordBytes, SEGMENT_HEADER_BYTES } from "./record.ts";
import { isReused } from "./segment-names.ts";

/** The first MiB of a reused file is zeroed, so only a larger one has stale records. */
const SEGMENT_BYTES = SCAN_BYTES + 256 * 1024;
/** With equal sizes, stale records begin exactly where new ones end. */
const PAYLOAD = Buffer.alloc(16_000, "entry");
const PER_SEGMENT = Math.floor((SEGMENT_BYTES - SEGMENT_HEADER_BYTES) / recordBytes(PAYLOAD.length));

class Subject {
  log!: OpenedLog;
  applied: LogPosition = GENESIS;
  tornBytes = 0;

  constructor(public files = new MemoryFiles()) {}

  async open(created = false): Promise<this> {
    const setup = { files: this.files, created, segmentBytes: SEGMENT_BYTES, reusesSegments: true };
    const { log, recovered } = await openLog({ ...setup, applied: () => this.applied });
    this.log = log;
    this.tornBytes = recovered.tornBytes;
    return this;
  }

  /** Appends, and trims all but the last segment. */
  async write(count: number): Promise<void> {
    const { log } = this;
    await log.append(
      entriesAfter(log.last, count, () => PAYLOAD),
      0,
    );
    this.applied = log.last;
    await log.trim(log.last.index);
    await log.prepare();
  }

  get reused(): string[] {
    return this.files.paths.filter(isReused);
  }
}

/** A log whose end lies in front of stale records. */
async function reusedLog() {
  const subject = await new Subject().open(true);
  for (let round = 0; round < 4; round++) await subject.write(PER_SEGMENT);
  await subject.write(PER_SEGMENT - 5);
  const [active, spare] = subject.reused as [string, string];
  const end = SEGMENT_HEADER_BYTES + (PER_SEGMENT - 5) * recordBytes(PAYLOAD.length);
  return { subject, active, spare, end, last: subject.log.last.index };
}

describe("a reused segment", () => {
  it("a reused segment saves writing zeros", async () => {
    const { subject } = await reusedLog();
    const zeros: number[] = [];
    subject.files.onWrite = (_, bytes) => void (bytes[0] === 0 && zeros.push(bytes.length));
    await subject.write(PER_SEGMENT);
    expect(zeros).toEqual([SCAN_BYTES]);
  });

  // kills mutation: mark-end-in-reused-segment
  // kills mutation: zero-reused-header
  it("a reused segment ends at its last new record, and reports no torn tail for the stale ones", async () => {
    const { subject, last } = await reusedLog();
    subject.files = subject.files.clone();
    await subject.open();
    expect([subject.log.last.index, subject.tornBytes]).toEqual([last, 0]);
    expect(subject.log.firstIndex).toBeGreaterThan(last - PER_SEGMENT);
  });

  // kills mutation: stale-records-end-the-log
  it("a reused segment never replays a stale record, even if the zeros in front of it were not written", async () => {
    const { subject, active, end, last } = await reusedLog();
    const before = Buffer.from(subject.files.bytesOf(active));
    await subject.write(1);
    subject.files = subject.files.clone();
    const stale = end + recordBytes(PAYLOAD.length);
    before.copy(subject.files.bytesOf(active), stale, stale);
    await subject.open();
    expect(subject.log.last.index).toBe(last + 1);
    expect(subject.tornBytes).toBeGreaterThan(0);
  });

  it("a reused segment reports corruption in front of its last write", async () => {
    const { subject, active, end } = await reusedLog();
    const { log } = subject;
    for (let count = 0; count < 2; count++) await log.append(entriesAfter(log.last, 1), 0);
    subject.files = subject.files.clone();
    subject.files.bytesOf(active).fill(0, end, end + 56);
    await expect(subject.open()).rejects.toMatchObject({ code: "CORRUPT" });
  });

  // kills mutation: torn-header-of-reused-segment
  it("a reused segment may have a torn header", async () => {
    const { subject, spare, last } = await reusedLog();
    subject.files = subject.files.clone();
    subject.files.bytesOf(spare).write("ROOKSEG1");
    expect((await subject.open()).log.last.index).toBe(last);
  });

  // kills mutation: hard-links-are-not-reused
  it("a reused segment is never a file with another name", async () => {
    const subject = new Subject();
    subject.files.links = 2;
    await subject.open(true);
    for (let round = 0; round < 4; round++) await subject.write(PER_SEGMENT);
    expect(subject.reused).toEqual([]);
  });

  // kills mutation: reusable-segments-yield
  it("a reused segment is not kept waiting on a disk that is short of space", async () => {
    const { subject } = await reusedLog();
    const waiting = () => subject.files.paths.filter((path) => path.endsWith(".unused"));
    expect(waiting()).not.toEqual([]);
    await subject.log.freeSpace();
    expect(waiting()).toEqual([]);
  });

  it.each([1, 2, 3])(
    "a reused segment loses no acknowledged entry and invents none in power cuts, seed %i",
    async (seed) => {
      const chance = stream(seed, "reuse");
      const { subject } = await reusedLog();
      for (let round = 0; round < 12; round++) {
        const { log } = subject;
        const written: LogEntry[] = [];
        let acked = log.last.index;
        let isCut = false;
        void (async () => {
          while (!isCut) {
            const entries = entriesAfter(log.last, chance.uniform(1, 40), () => PAYLOAD);
            written.push(...entries);
            await log.append(entries, 0);
            if (isCut) return;
            acked = log.last.index;
            subject.applied = log.last;
            await log.trim(acked);
          }
        })();
        for (let ticks = chance.below(150); ticks > 0; ticks--) await new Promise(setImmediate);
        isCut = true;
        subject.files = subject.files.crash(() => chance.unit());
        const { last } = (await subject.open()).log;
        expect(last.index).toBeGreaterThanOrEqual(acked);
        expect(last.index).toBeLessThanOrEqual(written.at(-1)?.index as number);
        if (last.index > acked) expect(written.find(({ index }) => index === last.index)?.chain).toBe(last.chain);
      }
    },
  );
});
