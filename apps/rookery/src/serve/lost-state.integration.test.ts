import { readdirSync, statSync } from "node:fs";
import { readdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { connect } from "@rookery/client";
import { type EnsembleMember, type RunningServer, STATE_TABLES, startServer } from "@rookery/server";
import type { StorageEngine } from "@rookery/storage";
import { type LmdbEngineOptions, openLmdbEngine } from "@rookery/storage-lmdb";
import { realFiles } from "@rookery/storage-lmdb/internal";
import { ENSEMBLE_DEFAULTS } from "@rookery/testkit/ensemble-options";
import { reservePorts } from "@rookery/testkit/ports";
import { testDirectory } from "@rookery/testkit/vitest";
import { afterEach, beforeEach, expect, it, onTestFinished } from "vitest";

let directory: string;
const servers = new Map<number, RunningServer>();
const engines = new Map<number, StorageEngine>();

beforeEach(() => {
  directory = testDirectory();
});

afterEach(async () => {
  await Promise.all([...servers.values()].map((server) => server.halt()));
  servers.clear();
});

async function start(
  sid: number,
  members: readonly EnsembleMember[],
  options?: Partial<LmdbEngineOptions>,
): Promise<void> {
  const engine = await openLmdbEngine({
    folder: join(directory, `${sid}`),
    tables: STATE_TABLES,
    sid,
    segmentBytes: 65_536,
    logBytesMax: 131_072,
    stateElsewhere: true,
    ...options,
  });
  engines.set(sid, engine);
  // An election closes connections, so a busy machine must not cause one.
  const ensemble = { ...ENSEMBLE_DEFAULTS, sid, members, electionTimeoutMs: 10_000 };
  servers.set(sid, await startServer(engine, { ensemble, clientPort: 0, tickTimeMs: 2000 }));
}

/** Changes one bit at each place where the state's file has `text`. */
async function flip(path: string, text: string): Promise<void> {
  const bytes = await readFile(path);
  expect(bytes.includes(text)).toBe(true);
  for (let at = bytes.indexOf(text); at >= 0; at = bytes.indexOf(text, at + 1)) bytes[at] = (bytes[at] as number) ^ 4;
  await writeFile(path, bytes);
}

/** The engine may remove files meanwhile. */
function bytesIn(path: string): number {
  try {
    const stat = statSync(path);
    return stat.isDirectory() ? readdirSync(path).reduce((sum, name) => sum + bytesIn(join(path, name)), 0) : stat.size;
  } catch {
    return 0;
  }
}

async function startThree(): Promise<EnsembleMember[]> {
  const members: EnsembleMember[] = [];
  const { ports, release } = await reservePorts(3);
  onTestFinished(release);
  for (const [at, peerPort] of ports.entries()) {
    const fields = {
      host: "127.0.0.1",
      peerPort,
      electionPort: peerPort,
      clientHost: undefined,
      clientPort: undefined,
    };
    members.push({ sid: at + 1, role: "participant", ...fields, weight: 1, group: 0 });
  }
  await Promise.all([1, 2, 3].map((sid) => start(sid, members)));
  await Promise.all([...servers.values()].map(({ serving }) => serving));
  return members;
}

const address = (sid: number) => `127.0.0.1:${(servers.get(sid) as RunningServer).address.port}`;

/** Stops a follower once its state has every write so far. It applies them before it confirms a new session. */
async function stopCaughtUp(sid: number): Promise<void> {
  const server = servers.get(sid) as RunningServer;
  await (await connect(address(sid))).close();
  await server.commit();
  await server.stop();
}

it("a server with a corrupt state fetches a peer's state, and keeps its log", async () => {
  const members = await startThree();
  const leader = (engines.get(1) as StorageEngine).meta.acceptedLeader;
  const sid = leader === 3 ? 2 : 3;
  const client = await connect(address(leader));
  await client.create("/limit", "limit=00000007");
  // Write so much that the log does not reach back to the first entry.
  for (let n = 0; n < 40; n++) await client.create(`/n${n}`, Buffer.alloc(10_000, n));

  for (const [at, value] of ["7", "8"].entries()) {
    await stopCaughtUp(sid);
    const { last, firstIndex } = (engines.get(sid) as StorageEngine).log;
    expect(firstIndex).toBeGreaterThan(3);
    const [state = ""] = (await readdir(join(directory, `${sid}`))).filter((name) => name.startsWith("state"));
    await flip(join(directory, `${sid}`, state, "data.mdb"), `0000000${value}`);
    // The second time, others write meanwhile.
    if (at === 1) await client.create("/later", "x");

    await start(sid, members);
    const engine = engines.get(sid) as StorageEngine;
    expect(engine.recovery.stateLost).toMatch(/is not what was written/);
    // What the server had acknowledged is still in its log, or in the state that it took from another member.
    if (at === 0) expect(engine.log.firstIndex).toBe(firstIndex);
    expect(engine.log.last.index).toBeGreaterThanOrEqual(last.index);
    expect(engine.state.applied.index).toBeGreaterThanOrEqual(engine.log.firstIndex - 1);
    await (servers.get(sid) as RunningServer).serving;
    const there = await connect(address(sid));
    expect(`${(await there.get("/limit")).data}`).toBe(`limit=0000000${value}`);
    expect(await there.exists("/later")).toEqual(at === 0 ? undefined : expect.anything());
    await there.set("/limit", "limit=00000008");
    await there.close();
  }
  await client.close();
  expect((await readdir(join(directory, `${sid}`))).filter((name) => name.startsWith("state"))).toHaveLength(1);
});

it("a follower that has discarded its state rejoins although the leader is gone", async () => {
  const members = await startThree();
  const server = (sid: number) => servers.get(sid) as RunningServer;
  const leader = (engines.get(1) as StorageEngine).meta.acceptedLeader;
  const sid = leader === 3 ? 2 : 3;
  const client = await connect(address(leader));
  for (let n = 0; n < 80; n++) await client.create(`/n${n}`, Buffer.alloc(50_000));
  await stopCaughtUp(sid);
  for (let n = 0; n < 80; n++) await client.set(`/n${n}`, Buffer.alloc(50_000, 1));
  await client.close();
  // A leader sends what its memory holds, so only a new process needs a snapshot.
  const others = [1, 2, 3].filter((other) => other !== sid);
  for (const other of others) await server(other).commit();
  for (const other of others) await server(other).stop();
  await Promise.all(others.map((other) => start(other, members)));
  await Promise.all(others.map((other) => server(other).serving));

  const own = join(directory, `${sid}`);
  const diskBytes = bytesIn(own) + 3 * 2 ** 20;
  const small = { lowBytes: 2 ** 20, files: { ...realFiles, freeBytes: async () => diskBytes - bytesIn(own) } };
  await start(sid, members, small);
  await expect(server(sid).stopped).rejects.toMatchObject({ name: "StateDiscarded" });
  await server(sid).stop();
  await server((engines.get(others[0] as number) as StorageEngine).meta.acceptedLeader).halt();

  await start(sid, members, small);
  expect(engines.get(sid)?.recovery.stateLost).toContain("discarded");
  await server(sid).serving;
  const there = await connect(address(sid));
  expect((await there.get("/n79")).data).toEqual(Buffer.alloc(50_000, 1));
  await there.create("/after");
  await there.close();
});
