import { describe, expect, it, vi } from "vitest";
import { Cluster, requests } from "../../test/cluster.ts";
import type { Bounds } from "./scheduling/bounds.ts";

/** A server whose state holds these znodes. */
async function serverWith(paths: readonly string[], bounds: Partial<Bounds> = {}) {
  const cluster = await Cluster.start({ voters: 1, ports: { bounds } });
  const client = await cluster.open(cluster.leader, { timeoutMs: 20_000 });
  const engine = cluster.engine(cluster.leader);
  let xid = 0;
  const create = (some: readonly string[]) => cluster.ask(client, ...some.map((path) => requests.create(++xid, path)));
  await create(paths);
  await cluster.advance(6000);
  return { cluster, client, engine };
}

/** Sends `multis` of 500 creates below /p0, each after the one before, and at most one in `everyMs`. */
async function flood(multis: number, msOfCommit: (rows: number) => number, everyMs = 20, bounds: Partial<Bounds> = {}) {
  const { cluster, client, engine } = await serverWith(["/p0"], bounds);
  const { runtime, tree } = cluster.member(cluster.leader).base;
  const commit = engine.state.commit.bind(engine.state);
  const durations: number[] = [];
  vi.spyOn(engine.state, "commit").mockImplementation(async (changes, applied) => {
    const ms = msOfCommit(changes.length);
    durations.push(ms);
    await new Promise<void>((resolve) => runtime.after(ms, resolve));
    return commit(changes, applied);
  });
  let waitedMsMax = 0;
  for (let xid = 100; xid < 100 + multis; xid++) {
    const paths = Array.from({ length: 500 }, (_, at) => `/p0/${hashOf(500 * xid + at)}`);
    const sentMs = runtime.monotonicMs();
    const { index } = tree.applied;
    client.send(requests.multi(xid, ...paths.map((path) => ({ type: "create", path }) as const)));
    do await cluster.advance(everyMs);
    while (tree.applied.index === index && runtime.monotonicMs() - sentMs < 30_000);
    waitedMsMax = Math.max(waitedMsMax, runtime.monotonicMs() - sentMs);
  }
  return { durations, waitedMsMax };
}

const hashOf = (number: number) => (Math.imul(number, 0x9e3779b1) >>> 0).toString(36);

describe("state commits", () => {
  const parents = Array.from({ length: 30 }, (_, at) => `/p${at}`);

  // kills mutation: gradual-back-pressure
  it("state commits slow down a flood that outruns the disk, and no write waits for one of them", async () => {
    const { durations, waitedMsMax } = await flood(320, (rows) => 0.15 * rows);
    expect(Math.max(...durations)).toBeGreaterThan(4000);
    expect(waitedMsMax).toBeGreaterThan(20);
    expect(waitedMsMax).toBeLessThan(500);
  });

  // kills mutation: replay-is-bounded-in-commits
  it("state commits do not grow under a flood that outruns a disk of 20,000 rows a second, so that a restart replays little", async () => {
    const { durations } = await flood(300, (rows) => 0.05 * rows, 10);
    expect(durations.length).toBeGreaterThan(3);
    // After a crash under this flood, the replay should add less than a second to the restart. In 1,670 ms this disk
    // commits 33,400 creates. A crash loses at most that commit and the next, and 66,800 creates replay in 0.8 s at
    // the estimated 12 µs for an entry. Larger commits need a new decision on that time.
    expect(Math.max(...durations)).toBeLessThan(1670);
  });

  // kills mutation: resume-after-take
  it("state commits let a write that waits at the limit through as soon as the next one begins", async () => {
    const { waitedMsMax } = await flood(5, () => 3000, 20, { dirtyCommit: 400, dirtyMax: 400 });
    expect(waitedMsMax).toBeGreaterThan(2000);
    expect(waitedMsMax).toBeLessThan(4000);
  });

  it("a stalled state commit delays no write under a light load", async () => {
    const { durations, waitedMsMax } = await flood(40, () => 8000, 300);
    expect(durations[0]).toBe(8000);
    expect(waitedMsMax).toBe(300);
  });

  // kills mutation: commits-stay-small
  it("a state commit begins when 6,000 stored znodes have changed, so that clients wait behind little work", async () => {
    const paths = Array.from({ length: 6000 }, (_, at) => `/p0/${at}`);
    const { cluster, client, engine } = await serverWith(["/p0"]);
    await cluster.ask(client, requests.multi(100, ...paths.map((path) => ({ type: "create", path }) as const)));
    await cluster.advance(6000);
    const before = engine.state.applied.index;
    const committedAfter = async (xid: number, changed: readonly string[]) => {
      await cluster.ask(client, requests.multi(xid, ...changed.map((path) => ({ type: "set", path }) as const)));
      await cluster.advance(100);
      return engine.state.applied.index - before;
    };
    expect(await committedAfter(101, paths.slice(0, 5990))).toBe(0);
    expect(await committedAfter(102, paths.slice(5990))).toBe(2);
  });

  // kills mutation: replay-is-bounded
  it("state commits follow the operations that a restart would replay, however few entries and znodes those are", async () => {
    const { cluster, client, engine } = await serverWith(parents);
    const before = engine.state.applied.index;
    const operations = Array.from({ length: 5000 }, () => ({ type: "set", path: "/p0" }) as const);
    const commits = new Set<number>();
    for (let xid = 100; xid < 150; xid++) {
      await cluster.ask(client, requests.multi(xid, ...operations));
      await cluster.advance(10);
      commits.add(engine.state.applied.index - before);
    }
    expect([...commits]).toEqual([0, 38]);
  });
});
