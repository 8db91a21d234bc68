import { describe, expect, it, vi } from "vitest";
import { Cluster, requests } from "../../test/cluster.ts";

/** A server whose state holds these znodes. */
async function serverWith(paths: readonly string[]) {
  const cluster = await Cluster.start({ voters: 1 });
  const client = await cluster.open(cluster.leader, { timeoutMs: 20_000 });
  const engine = cluster.engine(cluster.leader);
  let xid = 0;
  const create = (some: readonly string[]) => cluster.ask(client, ...some.map((path) => requests.create(++xid, path)));
  await create(paths);
  await cluster.advance(6000);
  const indexes = new Set([engine.state.applied.index]);
  /** Creates 40 znodes in each 100 ms, and resolves to the number of commits so far. */
  const write = async (ms: number, pathOf: (number: number) => string) => {
    for (let left = ms; left > 0; left -= 100) {
      await create(Array.from({ length: 40 }, (_, at) => pathOf(xid + at)));
      await cluster.advance(100);
      indexes.add(engine.state.applied.index);
    }
    return indexes.size - 1;
  };
  return { cluster, client, engine, write };
}

/** Sends `multis` of 500 creates below /p0, each after the one before, and at most one in `everyMs`. */
async function flood(multis: number, msOfCommit: (rows: number) => number, everyMs = 20) {
  const { cluster, client, engine } = await serverWith(["/p0"]);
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
    const [sentMs, { index }] = [runtime.monotonicMs(), tree.applied];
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

  it.each([
    ["below parents with few children", (number: number) => `/p${number % 30}/${hashOf(number)}`],
    ["in the order of their names", (number: number) => `/p0/${`${number}`.padStart(6, "0")}`],
  ])("wait while znodes are created %s, and follow when the writes pause", async (_, pathOf) => {
    const { cluster, engine, write } = await serverWith(parents);
    expect(await write(8000, pathOf)).toBe(0);
    await cluster.advance(1500);
    expect(engine.state.applied.index).toBe(engine.log.last.index);
  });

  // kills mutation: slow-commits-stay-small
  it("stay shorter than syncLimit on a slow disk that keeps up with the writes", async () => {
    const { cluster, engine, write } = await serverWith(parents);
    const commit = engine.state.commit.bind(engine.state);
    const durations: number[] = [];
    vi.spyOn(engine.state, "commit").mockImplementation(async (changes, applied) => {
      const ms = 1.5 * changes.length;
      durations.push(ms);
      await new Promise<void>((resolve) => cluster.member(cluster.leader).base.runtime.after(ms, resolve));
      return commit(changes, applied);
    });
    const pathOf = (number: number) => `/p0/${`${number}`.padStart(6, "0")}`;
    await write(1000, pathOf);
    await cluster.advance(6000);
    await write(20_000, pathOf);
    await cluster.advance(6000);
    expect(durations.length).toBeGreaterThan(1);
    expect(Math.max(...durations)).toBeLessThan(10_000);
  });

  // kills mutation: slow-commits-hold-back
  // kills mutation: resume-after-take
  it("hold back a flood that outruns the disk, and no write waits for two of them", async () => {
    const { durations, waitedMsMax } = await flood(160, (rows) => 0.3 * rows);
    expect(durations.length).toBeGreaterThan(3);
    expect(Math.max(...durations)).toBeLessThan(10_000);
    expect(waitedMsMax).toBeLessThan(Math.max(...durations));
  });

  it("hold nothing back while a small one stalls", async () => {
    const { durations, waitedMsMax } = await flood(40, (rows) => (rows < 4096 ? 8000 : 0), 300);
    expect(durations[0]).toBe(8000);
    expect(waitedMsMax).toBe(300);
  });

  // kills mutation: replay-is-bounded
  it("follow the operations that a restart would replay, however few entries and znodes those are", async () => {
    const { cluster, client, engine } = await serverWith(parents);
    const before = engine.state.applied.index;
    const operations = Array.from({ length: 5000 }, () => ({ type: "set", path: "/p0" }) as const);
    const commits = new Set<number>();
    for (let xid = 100; xid < 120; xid++) {
      await cluster.ask(client, requests.multi(xid, ...operations));
      await cluster.advance(10);
      commits.add(engine.state.applied.index - before);
    }
    expect([...commits]).toEqual([0, 15]);
  });

  it("stay small while znodes are created all over a long list", async () => {
    const { write } = await serverWith(parents);
    expect(await write(4000, (number) => `/p0/${hashOf(number)}`)).toBeGreaterThanOrEqual(3);
  });
});
