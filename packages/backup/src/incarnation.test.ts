import { FORMAT } from "@rookery/protocol/internal/peer";
import { Tree } from "@rookery/tree";
import { ZkTree } from "@rookery/zookeeper-files";
import { Scratch, spoolTree } from "@rookery/zookeeper-files/internal";
import { describe, expect, it } from "vitest";
import { bytesOf, openEngine, partOf, startWorld } from "../test/world.ts";
import { importTree, replaceTree } from "./import.ts";
import { type Clock, firstEpoch } from "./incarnation.ts";
import { restore } from "./restore.ts";
import { takeFull } from "./take.ts";

const spooled = (tree: ZkTree) => spoolTree(new Scratch(), tree);

/** A fake clock that advances only during a wait. */
class OwnClock implements Clock {
  ms: number;
  constructor(at: string) {
    this.ms = Date.parse(at);
  }
  readonly nowMs = () => this.ms;
  async sleep(ms: number): Promise<void> {
    this.ms += ms;
  }
}

describe("a new incarnation of the data", { timeout: 120_000 }, () => {
  it("restored data serves the clients of every earlier incarnation", async () => {
    await using origin = await startWorld();
    await origin.zk.create("/a");
    await origin.server.commit();
    const backup = partOf(await bytesOf(takeFull(origin.engine, Date.now())));
    const tree = () => Object.assign(new ZkTree(), { zxid: 0x500000001n });
    const clock = new OwnClock("2026-07-01T12:00:00.400Z");
    let seen = 0n;
    const lives = [
      async () => void (await restore(engine, [backup], {}, () => {}, clock)),
      async () => void (await importTree(engine, tree(), 5, () => {}, clock)),
      async () => void (await restore(engine, [backup], {}, () => {}, clock)),
      async () => void (await importTree(engine, tree(), 5, () => {}, clock)),
    ];
    let engine = openEngine();
    for (const begin of lives) {
      engine = openEngine();
      await begin();
      expect(new Tree(engine.state, { cacheBytesMax: 1 << 20 }).format).toBe(FORMAT);
      await using world = await startWorld(engine);
      const { stat } = await world.zk.create("/next");
      expect(stat.czxid).toBeGreaterThan(seen);
      seen = stat.czxid;
    }
  });

  it("zxids continue above those of the replaced data, also if the clock was set back", async () => {
    const engine = openEngine();
    const clock = new OwnClock("2026-07-01T12:00:00Z");
    await importTree(engine, new ZkTree(), 5, () => {}, clock);
    let highest = engine.meta.acceptedEpoch;
    for (const passedMs of [1000, 0, -86_400_000]) {
      clock.ms += passedMs;
      await replaceTree(engine, await spooled(new ZkTree()), clock);
      expect(engine.meta.acceptedEpoch).toBeGreaterThan(highest);
      expect(engine.state.applied.epoch).toBe(engine.meta.acceptedEpoch);
      highest = engine.meta.acceptedEpoch;
    }
  });

  it("an incarnation's epochs are valid for ZooKeeper's clients, whatever the clock shows", () => {
    for (const year of [1970, 2026, 2093, 2300]) {
      const epoch = firstEpoch(7, Date.UTC(year, 5));
      expect(epoch).toBeGreaterThan(7);
      expect(epoch).toBeLessThan(2 ** 31);
    }
  });
});
