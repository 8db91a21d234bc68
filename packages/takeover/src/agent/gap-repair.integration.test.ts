import { writeFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { connect } from "@rookery/client";
import { startTestServer } from "@rookery/server/testing";
import type { ZkTransaction } from "@rookery/zookeeper-files";
import { writeLog } from "@rookery/zookeeper-files/internal";
import { describe, expect, it, onTestFinished } from "vitest";
import { at, StoppedHost, WITH_CUTOVER, written } from "../../test/stopped-host.ts";
import type { Status } from "../control-messages.ts";
import { ControlZnodes } from "../control-znodes.ts";
import { logDirectory, snapshotDirectory } from "../zookeeper/fence.ts";
import { GapRelay, GapRepair } from "./gap-repair.ts";
import { LiveCopy } from "./live-copy.ts";

const BEFORE = [...WITH_CUTOVER, written(at(1, 3))];
/** It has an election, and a znode that takes several chunks. */
const MISSED = [written(at(1, 4)), written(at(2, 1), "/large", "x".repeat(2500)), written(at(2, 2))];
const AFTER = [written(at(2, 3))];
const LAST = at(2, 3);

async function copyOf(sid: number, log: readonly ZkTransaction[]) {
  const host = await StoppedHost.with(log, 2, { sid, frameBytesMax: 4000 });
  await host.importBase("stored", new AbortController().signal);
  const engine = await host.openEngine();
  onTestFinished(() => engine.close());
  return { host, engine, copy: await LiveCopy.open(engine, host.settings) };
}

/** Server 1 has taken a snapshot from its leader. The others have these logs, or never answer. */
async function repaired(...logs: (readonly ZkTransaction[] | "silent")[]) {
  const server = await startTestServer();
  const control = new ControlZnodes(
    await connect(server.connectString, { auth: [{ scheme: "digest", credentials: "a:b" }] }),
    "a:b",
  );
  onTestFinished(() => control.close().then(() => server.stop()));
  await control.open();
  const late = await copyOf(1, BEFORE);
  const { settings } = late.host;
  writeFileSync(join(snapshotDirectory(settings), "snapshot.200000002"), "");
  await writeFile(join(logDirectory(settings), "log.200000003"), writeLog(AFTER));
  await expect(late.copy.applyBatch(LAST, 0)).rejects.toMatchObject({ code: "STALE" });
  const others = [];
  for (const [endpoint, log] of logs.entries()) {
    const other = log === "silent" ? undefined : await copyOf(endpoint + 2, log);
    await other?.copy.applyBatch(LAST, 0);
    if (other !== undefined) others.push({ ...other, relay: new GapRelay() });
  }
  const statuses = new Map<number, Status>(
    logs.map((_, endpoint) => [endpoint + 2, { id: endpoint + 2, address: "", stage: "following" }]),
  );
  const repair = (await GapRepair.begin(settings, late.copy, LAST)) as GapRepair;
  for (let nowMs = 0; ; nowMs += 5000) {
    const state = await repair.step(control, statuses, nowMs);
    if (state !== "waiting")
      return { state, late, others, names: (await control.client.getChildren("/zookeeper/rookery")).children };
    statuses.set(1, { id: 1, address: "", stage: "following", missing: repair.missing });
    for (const { relay, host, engine } of others) await relay.serve(control, host.settings, engine, statuses);
  }
}

describe("a copy whose ZooKeeper server has taken a snapshot from its leader", () => {
  const COMPLETE = [...BEFORE, ...MISSED, ...AFTER];

  it.each([
    { asked: "the first", logs: [COMPLETE] },
    { asked: "one that is silent", logs: ["silent", COMPLETE] as const },
    { asked: "one that lacks them", logs: [BEFORE, COMPLETE] },
  ])("a copy with a gap gets the missing entries from another copy, and then equals it: $asked", async ({ logs }) => {
    const { state, late, others, names } = await repaired(...logs);
    await late.copy.applyBatch(LAST, 0);
    const donor = others.at(-1);
    expect([state, late.copy.zxid, names.filter((name) => name.startsWith("entries"))]).toEqual(["repaired", LAST, []]);
    expect([late.engine.log.last, late.copy.tree.digest]).toEqual([donor?.engine.log.last, donor?.copy.tree.digest]);
  });

  // kills mutation: relayed-chain
  it("a gap is not filled from a copy with another history", async () => {
    const { state, late } = await repaired([...WITH_CUTOVER, written(at(1, 3), "/other"), ...MISSED, ...AFTER]);
    expect([state, late.copy.zxid]).toEqual(["failed", at(1, 3)]);
  });

  it("a gap is not repaired without takeover credentials", async () => {
    const { host, copy } = await copyOf(1, BEFORE);
    writeFileSync(join(snapshotDirectory(host.settings), "snapshot.200000002"), "");
    expect(await GapRepair.begin({ ...host.settings, login: undefined }, copy, LAST)).toBeUndefined();
  });
});
