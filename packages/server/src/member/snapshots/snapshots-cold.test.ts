import { expect, it, vi } from "vitest";
import { Cluster, requests } from "../../../test/cluster.ts";

// kills mutation: transfers-await-read-ahead
it("a transfer whose rows come slowly waits for the engine's read-ahead before its next chunk", async () => {
  const cluster = await Cluster.start({ observers: 1, ports: { logEntriesKept: 2, limits: { tailEntries: 2 } } });
  cluster.crash(4);
  const client = await cluster.open(cluster.leader);
  for (let xid = 1; xid <= 30; xid++) await cluster.ask(client, requests.create(xid, `/n${xid}`));
  await cluster.rows(cluster.leader);
  const { runtime, engine } = cluster.member(cluster.leader).base;
  const open = engine.state.snapshot.bind(engine.state);
  const now = runtime.monotonicMs.bind(runtime);
  const events: string[] = [];
  let stalledMs = 0;
  vi.spyOn(runtime, "monotonicMs").mockImplementation(() => now() + stalledMs);
  vi.spyOn(engine.state, "snapshot").mockImplementation((expiry) => {
    const snapshot = open(expiry);
    const scan = snapshot.scan.bind(snapshot);
    return Object.assign(snapshot, {
      scan(...asked: Parameters<typeof scan>) {
        if (events.push("scan") === 1) stalledMs += 10;
        scan(...asked);
      },
      readAhead: () => new Promise<void>((resolve) => runtime.after(50, resolve)).then(() => void events.push("read")),
    });
  });
  await cluster.restart(4);
  await cluster.until(() => cluster.serves(4), 1000);
  expect(events.slice(0, 3)).toContain("read");
});
