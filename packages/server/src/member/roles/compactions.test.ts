/** `COMPACTION_SEEDS=200 SEED=7 pnpm exec vitest run roles/compactions` runs more seeds. */
import { stream } from "@rookery/stage/chance";
import { describe, expect, it } from "vitest";
import { Cluster, type ClusterOptions } from "../../../test/cluster.ts";

const count = Number(process.env.COMPACTION_SEEDS ?? 3);
const first = Number(process.env.SEED ?? 1);

/** An ensemble whose engines take time to compact. */
class Compacting {
  readonly running = new Set<number>();
  readonly overlaps: string[] = [];
  /** Servers whose compaction is due. */
  readonly due = new Set<number>();
  durationMs: () => number = () => 3000;

  private constructor(readonly cluster: Cluster) {}

  static async start(options?: ClusterOptions): Promise<Compacting> {
    const made = new Compacting(await Cluster.start(options));
    for (const sid of made.cluster.sids) made.equip(sid);
    made.cluster.runtime.every(1000, () => {
      for (const sid of made.due) {
        if (made.cluster.isRunning(sid)) made.request(sid);
      }
    });
    return made;
  }

  request(sid: number): void {
    this.cluster.member(sid).base.engine.onCompactionDue?.();
  }

  async restart(sid: number): Promise<void> {
    this.cluster.crash(sid);
    this.running.delete(sid);
    await this.cluster.restart(sid);
    this.equip(sid);
  }

  private equip(sid: number): void {
    const { cluster, running } = this;
    const { engine } = cluster.member(sid).base;
    engine.compact = (signal) =>
      new Promise((resolve) => {
        if (running.size > 0) this.overlaps.push(`${sid} beside ${[...running]} at ${cluster.runtime.ms} ms`);
        running.add(sid);
        const end = (outcome: string | undefined) => {
          timer.stop();
          if (cluster.engine(sid) !== engine) return;
          running.delete(sid);
          if (outcome === undefined) this.due.delete(sid);
          resolve(outcome);
        };
        const timer = cluster.runtime.after(this.durationMs(), () => end(undefined));
        signal?.addEventListener("abort", () => end("cancelled"));
      });
  }
}

describe("compactions in an ensemble", () => {
  // kills mutation: one-compaction
  it.each(Array.from({ length: count }, (_, at) => first + at))(
    "compactions never overlap under crashes, cuts and delays, and all come to an end (seed %i)",
    async (seed) => {
      const chance = stream(seed, "compactions");
      const ensemble = await Compacting.start({ voters: chance.one([3, 5]), observers: chance.below(2) });
      const { cluster, due } = ensemble;
      ensemble.durationMs = () => chance.one([10, 1000, 4000, 15_000]);
      for (let step = 0; step < 20; step++) {
        for (const sid of cluster.sids) {
          if (chance.happens(0.4)) due.add(sid);
        }
        const leader = cluster.leader || 1;
        const victim = chance.one([leader, ...ensemble.running, chance.one(cluster.sids)]);
        const other = victim === leader ? chance.one(cluster.others(leader)) : leader;
        const [from, to] = chance.shuffled([victim, other]) as [number, number];
        const fault = chance.one(["crash", "isolate", "split", "delay", "none"]);
        if (fault === "crash") await ensemble.restart(victim);
        if (fault === "isolate") cluster.isolate(victim);
        if (fault === "split") cluster.network.cut([victim, other], cluster.others(victim, other), true);
        if (fault === "delay") cluster.hold(from, to);
        await cluster.advance(chance.one([300, 800, 3000, 8000]));
        if (fault === "delay") cluster.release(from, to);
        cluster.heal();
        await cluster.advance(chance.one([100, 4000]));
      }
      await cluster.until(() => due.size === 0, 200_000);
      expect(ensemble.overlaps).toEqual([]);
    },
  );

  // kills mutation: compaction-new-leader
  // kills mutation: compaction-cancelled
  it("compactions do not overlap when a leader that compacts is deposed before it notices", async () => {
    const ensemble = await Compacting.start();
    const { cluster, due } = ensemble;
    const { leader } = cluster;
    ensemble.durationMs = () => 20_000;
    due.add(leader);
    await cluster.until(() => ensemble.running.has(leader));
    for (const sid of cluster.others(leader)) due.add(sid);
    await cluster.advance(1000);
    cluster.isolate(leader);
    await cluster.until(() => due.size === 1);
    expect(ensemble.overlaps).toEqual([]);
  });

  // kills mutation: compaction-late-grant
  it("compactions do not begin with a late answer to a lease that was released", async () => {
    const ensemble = await Compacting.start();
    const { cluster, due } = ensemble;
    const { leader } = cluster;
    const [follower] = cluster.followers as [number];
    ensemble.durationMs = () => 500;
    due.add(follower);
    await cluster.until(() => ensemble.running.has(follower));
    cluster.hold(leader, follower);
    ensemble.durationMs = () => 3000;
    ensemble.request(leader);
    await cluster.until(() => ensemble.running.has(leader));
    ensemble.request(follower);
    cluster.release(leader, follower);
    await cluster.advance(1000);
    expect(ensemble.overlaps).toEqual([]);
  });

  it("compactions go on without a lease under a leader of an earlier release", async () => {
    const ensemble = await Compacting.start();
    const { cluster, due } = ensemble;
    cluster.network.pass = (message) =>
      message.type === "touch" ? { type: "touch", sessions: message.sessions } : message;
    due.add(cluster.followers[0] as number);
    expect(await cluster.until(() => due.size === 0)).toBeGreaterThan(15_000);
  });

  it("compactions do not wait on a server whose disk is full, even without a leader", async () => {
    const ensemble = await Compacting.start();
    const { cluster, due } = ensemble;
    cluster.isolate(1);
    await cluster.until(() => !cluster.serves(1));
    due.add(1);
    await cluster.advance(20_000);
    expect(ensemble.running.size).toBe(0);
    Object.defineProperty(cluster.engine(1), "space", { value: "low" });
    expect(await cluster.until(() => ensemble.running.has(1))).toBeLessThan(1000);
  });

  it("a pending request for a compaction is answered when the server stops", async () => {
    const { cluster } = await Compacting.start();
    const outcome = cluster.member(1).compactions.request();
    await cluster.stop(1);
    expect(await outcome).toBe("the server is stopping");
  });
});
