/**
 * Writes to a directory as fast as it can until it is killed, and prints what was acknowledged, one line each:
 * `open <last> <applied>`, `ack <index> <chain>`, `commit <index>`. Arguments: directory, seed.
 */

import { writeSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { stream } from "@rookery/stage/chance";
import { chainOf, type LogEntry, type LogPosition, TRANSACTION } from "@rookery/storage";
import { realFiles } from "../src/directory/files.ts";
import { type Files, openLmdbEngine } from "../src/index.ts";

const [directory, seed] = process.argv.slice(2) as [string, string];
const chance = stream(Number(seed));

const say = (line: string): void => void writeSync(1, `${line}\n`);
/**
 * In every other pair of seeds the appends are small, and those to a segment are late. A kill then finds entries in
 * side files alone.
 */
const overlaps = Number(seed) % 4 >= 2;
const files: Files = {
  ...realFiles,
  async open(path, mode) {
    const file = await realFiles.open(path, mode);
    if (!overlaps || mode === "create" || !/[0-9a-f]{12}(-reused)?\.(log|wal)/.test(path)) return file;
    const write = file.write.bind(file);
    return Object.assign(file, {
      write: (bytes: Uint8Array, at: number) => setTimeout(5).then(() => write(bytes, at)),
    });
  },
};
const engine = await openLmdbEngine({
  folder: directory,
  files,
  overlapMs: 0,
  tables: ["t"],
  segmentBytes: 256 * 1024,
  spaceIntervalMs: 0,
  runLimits: { inPlaceLeaves: 0, runsMax: 3, stepLeaves: 8 },
});
engine.onFailure = (error) => {
  say(`failed ${error.message}`);
  process.exit(1);
};
const { log } = engine;
say(`open ${log.last.index} ${engine.state.applied.index}`);

/** Positions by index, for the state to name. */
const positions = new Map<number, LogPosition>();
let acked = engine.state.applied;
let committing = false;

for (;;) {
  const entries: LogEntry[] = [];
  let previous: LogPosition = log.last;
  for (let n = chance.below(overlaps ? 2 : 30); n >= 0; n--) {
    const payload = Buffer.alloc(!overlaps && chance.below(10) === 0 ? chance.below(9000) : chance.below(300), n);
    const entry = { index: previous.index + 1, epoch: 1, counter: previous.index + 1, kind: TRANSACTION, payload };
    previous = { ...entry, chain: chainOf(previous.chain, entry) };
    entries.push(previous as LogEntry);
  }
  const last = previous;
  positions.set(last.index, last);
  const appended = log.append(entries, acked.index).then(() => {
    acked = last;
    say(`ack ${last.index} ${last.chain}`);
    if (committing) return;
    committing = true;
    void commit(last);
  });
  if (chance.below(4) === 0) await appended;
  else await new Promise(setImmediate);
  if (log.last.index - log.durableIndex > 2000) await appended;
}

async function commit(applied: LogPosition): Promise<void> {
  // Two keys that must agree, and one that says how far.
  const value = Buffer.from(`${applied.index}`);
  const changes = ["a", "b"].map((key) => ({ table: 0, key: Buffer.from(key), value }));
  for (let n = 0; n < 40; n++) {
    changes.push({ table: 0, key: Buffer.from(`k${(applied.index + 100 * n) % 5000}`), value: Buffer.alloc(500, n) });
  }
  await engine.state.commit(changes, applied);
  say(`commit ${applied.index}`);
  await log.trim(applied.index - 500);
  committing = false;
}
