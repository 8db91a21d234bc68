/** Ensembles as people run them: a process for each server, its directory, its signals, its exit code. */
import { once } from "node:events";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { setTimeout as after } from "node:timers/promises";
import { connect, retry } from "@rookery/client";
import { describe, expect, it } from "vitest";
import {
  ask,
  createZnode,
  ELECTION_TIMEOUT,
  freePorts,
  readZnode,
  type Started,
  useRookery,
} from "../../test/processes.ts";

const at = useRookery();
const { run, start, startDev } = at;

describe("an ensemble of three processes", { timeout: 300_000 }, () => {
  it("an ensemble bootstraps from empty directories, and reports its leader", async () => {
    const servers = await startThree(await threeOf());
    expect(servers[0]?.greeting).toMatch(/^Rookery, server 1 of 3, listens on 127\.0\.0\.1:\d+, /);
    await leaderOf(servers);
    const modes = await Promise.all(servers.map(({ port }) => modeOf(port)));
    expect(modes.sort()).toEqual(["follower", "follower", "leader"]);
  });

  it("an ensemble keeps acknowledged writes when its leader is killed, and that server rejoins", async () => {
    const flags = await threeOf();
    const servers = await startThree(flags);
    const leader = await leaderOf(servers);
    expect(await createZnode(leader.port, "/kept", "yes")).toBe("/kept");
    leader.child.kill("SIGKILL");
    await leader.ended;
    const others = servers.filter((server) => server !== leader);
    const next = await leaderOf(others);
    expect(next).not.toBe(leader);
    expect(await readZnode(next.port, "/kept")).toBe("yes");
    const again = await start(...(flags[servers.indexOf(leader)] ?? []));
    await until(async () => (await modeOf(again.port)) === "follower");
  });

  it("all servers exit with 0 on request, and resume from their data directories", async () => {
    const flags = await threeOf();
    const servers = await startThree(flags);
    const leader = await leaderOf(servers);
    expect(await createZnode(leader.port, "/kept", "yes")).toBe("/kept");
    for (const { child } of servers) child.kill("SIGTERM");
    for (const { ended } of servers) expect(await ended).toEqual({ code: 0, signal: null });
    const again = await leaderOf(await startThree(flags));
    expect(await readZnode(again.port, "/kept")).toBe("yes");
  });

  it("an ensemble grows from one server while a client writes, and loses no acknowledged write", async () => {
    const flags = await threeOf();
    const ports = flags[0]?.slice(0, 3).map((line) => Number(line.split(";")[1])) ?? [];
    const alone = await start("--data-dir=1", `--client-port=${ports[0]}`);
    const client = await connect(ports.map((port) => `127.0.0.1:${port}`).join(","), { sessionTimeoutMs: 30_000 });
    const acknowledged: string[] = [];
    let over = false;
    const writing = (async () => {
      for (let n = 0; !over; n++) {
        // A write that was lost with its connection may have been applied or not.
        const made = await client.create(`/n${n}`, `${n}`).catch(() => undefined);
        if (made !== undefined) acknowledged.push(made.path);
      }
    })();
    await until(async () => acknowledged.length > 50);
    alone.child.kill("SIGTERM");
    expect(await alone.ended).toEqual({ code: 0, signal: null });
    // The operator says that these servers are new and may join.
    for (const sid of [2, 3]) {
      mkdirSync(join(at.directory, `${sid}`));
      writeFileSync(join(at.directory, `${sid}`, "initialize"), "");
    }
    const servers = await startThree(flags);
    await leaderOf(servers);
    const before = acknowledged.length;
    await until(async () => acknowledged.length > before + 50);
    over = true;
    await writing;
    await client.close();
    for (const { port } of servers) {
      const reader = await connect(`127.0.0.1:${port}`);
      // The lead may move on a busy machine, and connections break with it.
      const { children } = await retry(() => reader.sync("/").then(() => reader.getChildren("/")), { retries: 20 });
      const names = new Set(children);
      expect(acknowledged.filter((path) => !names.has(path.slice(1)))).toEqual([]);
      await reader.close();
    }
  });

  it("a server deletes the file `initialize` once it serves", async () => {
    const flags = await threeOf();
    for (const sid of [1, 2, 3]) {
      mkdirSync(join(at.directory, `${sid}`));
      writeFileSync(join(at.directory, `${sid}`, "initialize"), "");
    }
    await leaderOf(await startThree(flags));
    // The file is removed in the background, perhaps a moment after the server says who leads.
    for (const sid of [1, 2, 3]) await until(async () => !existsSync(join(at.directory, `${sid}`, "initialize")));
  });

  it("a server exits with 1 and a remedy if its peer port is in use", async () => {
    const flags = await threeOf();
    const peerPort = Number(/127\.0\.0\.1:(\d+)/.exec(flags[0]?.join(" ") ?? "")?.[1]);
    const other = createServer().listen(peerPort, "127.0.0.1");
    await once(other, "listening");
    const { code, problem } = run("serve", ...(flags[0] ?? []));
    other.close();
    expect(code).toBe(1);
    expect(problem).toContain(`Peer port ${peerPort} on 127.0.0.1 is already in use.`);
  });

  it("a member's data directory is refused by other members and by a standalone server", async () => {
    const flags = await threeOf();
    const servers = await startThree(flags);
    await leaderOf(servers);
    for (const { child } of servers) child.kill("SIGTERM");
    for (const { ended } of servers) await ended;
    const [, second = []] = flags;
    const foreign = second.map((flag) => (flag.startsWith("--data-dir") ? "--data-dir=1" : flag));
    expect(run("serve", ...foreign)).toMatchObject({
      code: 3,
      problem: expect.stringContaining("This server is member 2 of its ensemble, according to its myid."),
    });
    expect(run("serve", "--client-port=0", "--data-dir=2")).toMatchObject({
      code: 3,
      problem: expect.stringContaining("The data belongs to server 2 of an ensemble with the servers 1, 3."),
    });
  });
});

describe("rookery dev with three servers", { timeout: 300_000 }, () => {
  it("dev reports the leader, the next one after it is killed, and the server's return", async () => {
    const ensemble = await startDev("--", ELECTION_TIMEOUT);
    const [, leader] = await ensemble.said(/server (\d) leads/);
    const ports = [0, 1, 2].map((more) => `127.0.0.1:${ensemble.clientPort + more}`);
    await ensemble.said(`Ready. Clients connect to ${ports.join(",")}`);
    ensemble.type(`k ${leader}`);
    const [, next] = await ensemble.said(/server (\d) leads/);
    expect(next).not.toBe(leader);
    ensemble.type(`s ${leader}`);
    await ensemble.said(`server ${leader} follows`);
    ensemble.type(`p ${next}`);
    await ensemble.said(/server (\d) leads/);
    ensemble.type(`p ${next}`);
    await ensemble.said(`server ${next} follows`);
    ensemble.type("q");
    expect(await ensemble.ended).toEqual({ code: 0, signal: null });
  });
});

/** The flags of servers 1, 2 and 3, on free ports. The name of each directory is the server's id. */
async function threeOf(): Promise<readonly (readonly string[])[]> {
  const base = await freePorts();
  const lines = [1, 2, 3].map((sid) => `--server=${sid}=127.0.0.1:${base + sid}:${base + 10 + sid};${base + 20 + sid}`);
  return [1, 2, 3].map((sid) => [
    ...lines,
    `--myid=${sid}`,
    `--data-dir=${sid}`,
    "--client-port-address=127.0.0.1",
    ELECTION_TIMEOUT,
  ]);
}

function startThree(flags: readonly (readonly string[])[]): Promise<readonly Started[]> {
  return Promise.all(flags.map((words) => start(...words)));
}

async function leaderOf(servers: readonly Started[]): Promise<Started> {
  let leader: Started | undefined;
  await until(async () => {
    const modes = await Promise.all(servers.map(({ port }) => modeOf(port)));
    leader = servers[modes.indexOf("leader")];
    return leader !== undefined && modes.every((mode) => mode === "leader" || mode === "follower");
  });
  return leader as Started;
}

async function modeOf(port: number): Promise<string | undefined> {
  return /^Mode: (\S+)$/m.exec(await ask(port, "srvr"))?.[1];
}

/** A server does not report changes of its role, so it has to be asked again. */
async function until(holds: () => Promise<boolean>): Promise<void> {
  while (!(await holds())) await after(50);
}
