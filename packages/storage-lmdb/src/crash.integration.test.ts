import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { stream } from "@rookery/stage/chance";
import { compile } from "@rookery/stage/compile";
import { start } from "@rookery/testkit/process";
import { testDirectory } from "@rookery/testkit/vitest";
import { beforeAll, beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { openLmdbEngine } from "./index.ts";

let directory: string;

beforeEach(() => {
  directory = testDirectory();
});

function run(program: string, ...args: string[]) {
  const started = start([process.execPath, program, ...args]);
  onTestFinished(async () => void (await started.kill()));
  return {
    child: started.child,
    get lines() {
      return started.stdout.split("\n").slice(0, -1);
    },
    /** Call it once: it counts from the first line. */
    line: (at: number) => started.waitFor(RegExp(`^(.*\n){${at + 1}}`)),
    end: () => started.ended,
  };
}

describe("kill -9 under load", () => {
  let writer: string;
  beforeAll(async () => {
    writer = await compile(new URL("../test/writer.ts", import.meta.url));
  }, 120_000);

  // kills mutation: recover-side-files
  it("kill -9 under load loses no acknowledged entry and no commit, in eighteen rounds", {
    timeout: 180_000,
  }, async () => {
    const seed = 4711;
    const random = seededRandom(seed);
    let acked = 0;
    let chain = 0;
    let committed = 0;
    let replayed = 0;
    for (let round = 0; round < 18; round++) {
      const run_ = run(writer, directory, `${seed + round}`);
      // Wait for lines of output first. On a busy machine, a fixed time could pass before much is written.
      await run_.line(5 + random(50));
      await Promise.race([run_.end(), new Promise((resolve) => setTimeout(resolve, random(50)))]);
      run_.child.kill("SIGKILL");
      await run_.end();
      const where = `seed ${seed}, round ${round}`;
      for (const line of run_.lines) {
        const [what, index, value] = line.split(" ") as [string, string, string];
        expect(["open", "ack", "commit"], `${where}: ${line}`).toContain(what);
        if (what === "open") {
          // In every other round the next writer recovers the directory itself, with no orderly close in between.
          expect(Number(index), where).toBeGreaterThanOrEqual(acked);
          expect(Number(value), where).toBeGreaterThanOrEqual(committed);
        } else if (what === "ack") {
          acked = Number(index);
          chain = Number(value);
        } else {
          committed = Number(index);
        }
      }
      if (round % 2 === 0) continue;
      await using engine = await openLmdbEngine({ directory, tables: ["t"], segmentBytes: 256 * 1024 });
      const { log, state, recovery } = engine;
      replayed += recovery.replayEntries;
      expect(log.last.index, where).toBeGreaterThanOrEqual(acked);
      if (acked > 0) {
        const [entry] = await log.read(acked, { entriesMax: 1, bytesMax: 1 });
        expect(entry?.chain, where).toBe(chain);
      }
      expect(state.applied.index, where).toBeGreaterThanOrEqual(committed);
      const told = (key: string): number => Number(Buffer.from(state.get(0, Buffer.from(key)) ?? []).toString());
      expect([told("a"), told("b")], where).toEqual([state.applied.index, state.applied.index]);
      for (let from = log.firstIndex; from <= log.last.index;) {
        from += (await log.read(from, { entriesMax: 10_000, bytesMax: 10_000_000 })).length;
      }
    }
    expect(acked).toBeGreaterThan(1000);
    expect(committed).toBeGreaterThan(100);
    expect(replayed).toBeGreaterThan(0);
    const files = await readdir(join(directory, "log"));
    expect(files.length).toBeLessThan(40);
  });
});

describe("kill -9 during installations", () => {
  let installer: string;
  beforeAll(async () => {
    installer = await compile(new URL("../test/installer.ts", import.meta.url));
  }, 120_000);

  it("kill -9 during installations leaves one state intact, with its log, in ten rounds", {
    timeout: 180_000,
  }, async () => {
    const seed = 815;
    const random = seededRandom(seed);
    let last = 0;
    let applied = 0;
    let installations = 0;
    for (let round = 0; round < 10; round++) {
      const run_ = run(installer, directory, `${seed + round}`);
      await run_.line(2 + random(10));
      await Promise.race([run_.end(), new Promise((resolve) => setTimeout(resolve, random(30)))]);
      run_.child.kill("SIGKILL");
      await run_.end();
      const where = `seed ${seed}, round ${round}`;
      for (const line of run_.lines) {
        const [what, index, value] = line.split(" ") as [string, string, string];
        expect(["open", "ack", "commit", "installed"], `${where}: ${line}`).toContain(what);
        if (what === "open") {
          expect(Number(index), where).toBeGreaterThanOrEqual(last);
          expect(Number(value), where).toBeGreaterThanOrEqual(applied);
        }
        // An installation replaces the acknowledged entries. Its position is always ahead of them.
        if (what === "installed") installations++;
        if (what !== "commit") last = Number(index);
        if (what !== "ack") applied = Number(what === "open" ? value : index);
      }
      if (round % 2 === 0) continue;
      await using engine = await openLmdbEngine({ directory, tables: ["t"], segmentBytes: 64 * 1024 });
      const { log, state } = engine;
      expect(log.last.index, where).toBeGreaterThanOrEqual(last);
      expect(state.applied.index, where).toBeGreaterThanOrEqual(applied);
      const told = new Set<number>();
      let rows = 0;
      state.scan(0, { from: Buffer.from([0]), to: Buffer.from([255]) }, (_key, value) => {
        told.add(Number(String.fromCharCode(...value)));
        rows++;
      });
      expect([rows, [...told]], where).toEqual([200, [state.applied.index]]);
      for (let from = log.firstIndex; from <= log.last.index;) {
        from += (await log.read(from, { entriesMax: 10_000, bytesMax: 10_000_000 })).length;
      }
      expect((await readdir(directory)).filter((name) => name.startsWith("state"))).toHaveLength(1);
    }
    expect(installations).toBeGreaterThan(5);
  });
});

describe("a second process", () => {
  let holder: string;
  beforeAll(async () => {
    holder = await compile(new URL("../test/holder.ts", import.meta.url));
  }, 120_000);

  it("a second process is refused with the pid of the first, and let in when that one is killed or closes", {
    timeout: 120_000,
  }, async () => {
    const first = run(holder, directory);
    await first.line(0);
    expect(first.lines).toEqual(["open"]);
    const second = run(holder, directory);
    await second.end();
    expect(second.lines[0]).toMatch(/^LOCKED /);
    expect(second.lines[0]).toContain(`process ${first.child.pid} `);
    expect(second.lines[0]).toContain(directory);
    await expect(openLmdbEngine({ directory, tables: ["t"] })).rejects.toMatchObject({ code: "LOCKED" });

    first.child.kill("SIGKILL");
    await first.end();
    const third = run(holder, directory);
    await third.line(0);
    expect(third.lines).toEqual(["open"]);
    third.child.stdin?.end();
    await third.end();
    expect(third.lines).toEqual(["open", "closed"]);
    expect(await readdir(directory)).toEqual(["log", "meta", "state"]);
    await (await openLmdbEngine({ directory, tables: ["t"] })).close();
  });

  it("a second process is refused through another path to the directory too, and one of many gets in", {
    timeout: 120_000,
  }, async () => {
    const attempts = await Promise.allSettled(
      Array.from({ length: 6 }, (_, n) =>
        openLmdbEngine({
          folder: n % 2 ? directory : join(directory, "..", directory.split("/").at(-1) as string),
          tables: ["t"],
        }),
      ),
    );
    const open = attempts.flatMap((attempt) => (attempt.status === "fulfilled" ? [attempt.value] : []));
    expect(open).toHaveLength(1);
    for (const attempt of attempts) {
      if (attempt.status === "rejected") expect(attempt.reason).toMatchObject({ code: "LOCKED" });
    }
    await open[0]?.close();
  });
});

function seededRandom(seed: number): (below: number) => number {
  const chance = stream(seed);
  return (below) => chance.below(below);
}
