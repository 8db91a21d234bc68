import { readdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { StorageEngine } from "@rookery/storage";
import { type Subject, storageEngineSuite } from "@rookery/storage/conformance";
import { FaultyFiles } from "../test/faulty-files.ts";
import { openLmdbEngine } from "./index.ts";

// Segments of two sizes. Many entries lie together in the large one. The small one is full after a few entries, and
// cannot hold many at once. Both write a run for every commit.
for (const segmentBytes of [1024 * 1024, 16 * 1024]) {
  const files = new WeakMap<StorageEngine, FaultyFiles>();
  const settings = { segmentBytes, lowBytes: 1024 * 1024, overlapMs: 0, runLimits: { inPlaceLeaves: 0, runsMax: 3 } };
  const module = `
    import { openLmdbEngine } from ${JSON.stringify(new URL("../dist/index.js", import.meta.url))};
    export async function openEngine(options) {
      const engine = await openLmdbEngine({ ...options, ...${JSON.stringify(settings)} });
      return engine;
    }`;
  const subject: Subject = {
    name: `lmdb, segments of ${segmentBytes / 1024} KiB`,
    supports: { durability: true, lock: true, logBound: segmentBytes < 100_000, overlap: true },
    // The kills start many processes, which is too slow for the gate.
    module: process.env.ENGINE_KILLS ? new URL(`data:text/javascript,${encodeURIComponent(module)}`) : undefined,
    async open({ folder: directory, tables, identity, logBytesMax = 512 * 1024 * 1024 }) {
      const faulty = new FaultyFiles();
      const engine = await openLmdbEngine({
        folder: directory,
        tables,
        logBytesMax,
        spaceIntervalMs: 5,
        files: faulty,
        ...settings,
        ...identity,
      });
      files.set(engine, faulty);
      return engine;
    },
    async damage(directory, text) {
      for (const name of await readdir(join(directory, "state"))) {
        const path = join(directory, "state", name);
        const bytes = await readFile(path);
        for (let at = bytes.indexOf(text); at >= 0; at = bytes.indexOf(text, at + 1))
          bytes[at] = (bytes[at] as number) ^ 4;
        await writeFile(path, bytes);
      }
    },
    ...(segmentBytes > 100_000
      ? undefined
      : {
          faults(engine) {
            const faulty = files.get(engine) as FaultyFiles;
            return {
              hold: () => faulty.hold(),
              release: () => faulty.release(),
              releaseNewest: () => faulty.releaseNewest(),
              failNextLogFlush: () => faulty.failNextLogWrite(),
              async fill() {
                faulty.free = 0;
                while (engine.space === "ok") await new Promise((resolve) => setTimeout(resolve, 2));
              },
              async makeRoom() {
                faulty.free = undefined;
                while (engine.space !== "ok") await new Promise((resolve) => setTimeout(resolve, 2));
              },
            };
          },
        }),
  };
  storageEngineSuite(subject);
}
