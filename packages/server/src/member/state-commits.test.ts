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
    const { cluster, client, engine } = await serverWith(parents);
    const { runtime } = cluster.member(cluster.leader).base;
    const commit = engine.state.commit.bind(engine.state);
    const durations: number[] = [];
    vi.spyOn(engine.state, "commit").mockImplementation(async (changes, applied) => {
      const ms = 0.3 * changes.length;
      durations.push(ms);
      await new Promise<void>((resolve) => runtime.after(ms, resolve));
      return commit(changes, applied);
    });
    const { tree } = cluster.member(cluster.leader).base;
    let waitedMsMax = 0;
    // 25,000 znodes a second, on a disk that takes 3,300.
    for (let xid = 100; xid < 220; xid++) {
      const creates = Array.from({ length: 500 }, (_, at) => ({ type: "create", path: `/p0/${xid}-${at}` }) as const);
      const [sentMs, { index }] = [runtime.monotonicMs(), tree.applied];
      client.send(requests.multi(xid, ...creates));
      do await cluster.advance(20);
      while (tree.applied.index === index && runtime.monotonicMs() - sentMs < 30_000);
      waitedMsMax = Math.max(waitedMsMax, runtime.monotonicMs() - sentMs);
    }
    const later = durations.slice(-3);
    expect(durations.length).toBeGreaterThan(4);
    expect(Math.max(...durations)).toBeLessThan(10_000);
    expect(Math.max(...later)).toBeLessThan(2500);
    expect(waitedMsMax).toBeLessThan(Math.max(...durations));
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
