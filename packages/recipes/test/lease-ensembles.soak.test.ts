/** Leases and lost writes on three real servers of Rookery and of ZooKeeper, with their default timing. */
import { setTimeout as sleep } from "node:timers/promises";
import { type Client, connect } from "@rookery/client";
import { startTestGate } from "@rookery/server/testing";
import { Links } from "@rookery/testkit/links";
import { freePort } from "@rookery/testkit/ports";
import { modeOf, type Program, rookery, Server, startEnsemble } from "@rookery/testkit/server";
import { zookeeper } from "@rookery/testkit/zookeeper";
import { describe, expect, it, onTestFinished } from "vitest";
import { Mutex } from "../src/index.ts";
import { HOLDERS } from "./lease-holders.ts";

const IDS = [1, 2, 3];
const LIMITS = { initLimit: 10, syncLimit: 5 };
const LONG = { timeout: 600_000 };
/** A link that is this slow, in milliseconds, outlasts a reconnect. */
const SLOW_MS = 1000;
const PROGRAMS: Record<string, () => Program | Promise<Program>> = {
  Rookery: () => rookery(),
  ZooKeeper: () => zookeeper({ flags: ["-Xmx128m", "-XX:TieredStopAtLevel=1"] }),
};

/** The servers reach each other through `links`. Server N is at index N - 1. */
async function startLinked(program: Program) {
  const links = new Links();
  const ports = await Promise.all(IDS.map(() => Promise.all([freePort(), freePort()])));
  const servers: Server[] = [];
  onTestFinished(async () => {
    await Promise.all(servers.map((server) => server.discard()));
    links.close();
  });
  const through = async (from: number, to: number, target: number) => {
    const port = await freePort();
    await links.add(from, to, port, target);
    return port;
  };
  for (const id of IDS) {
    const settings: Record<string, string | number> = { ...LIMITS };
    for (const [at, own] of ports.entries()) {
      const seen = at + 1 === id ? own : await Promise.all(own.map((port) => through(id, at + 1, port)));
      settings[`server.${at + 1}`] = `127.0.0.1:${seen.join(":")}`;
    }
    servers.push(new Server(await freePort(), { program, id, settings }));
  }
  await Promise.all(servers.map((server) => server.start().serving()));
  return { servers, links };
}

async function withMode(servers: readonly Server[], mode: string): Promise<Server> {
  const modes = await Promise.all(servers.map(({ port }) => modeOf(port, 30_000)));
  expect(modes).toContain(mode);
  return servers[modes.indexOf(mode)] as Server;
}

async function open(servers: readonly Server[], sessionTimeoutMs = 30_000): Promise<Client> {
  const addresses = servers.map(({ address }) => address);
  const zk = await connect(addresses, { sessionTimeoutMs });
  onTestFinished(() => zk.close());
  expect(zk.sessionTimeoutMs).toBe(sessionTimeoutMs);
  return zk;
}

describe.each(Object.entries(PROGRAMS))("leases on %s", (_, program) => {
  it("a rolling restart and a killed leader abort no holder", LONG, async () => {
    // No links here: through a proxy, ZooKeeper can take longer than a session to replace a stopped leader.
    const servers = await startEnsemble(3, { program: await program(), settings: LIMITS });
    onTestFinished(async () => void (await Promise.all(servers.map((server) => server.discard()))));
    const signals = new Map<string, AbortSignal>();
    for (const [name, holder] of Object.entries(HOLDERS)) {
      const zk = await open(servers);
      await new Promise((resolve, reject) => {
        const work = ({ signal }: { signal: AbortSignal }) =>
          new Promise<void>(() => resolve(signals.set(name, signal)));
        holder(zk, `/${name}`, work).catch(reject);
      });
    }
    const witness = await open(servers);
    const startMs = performance.now();
    const history: string[] = [];
    const note = (what: string) => history.push(`${Math.round(performance.now() - startMs)} ms: ${what}`);
    witness.events.on("state", note);
    signals.get("Mutex")?.addEventListener("abort", () => note("aborted"));
    const leader = await withMode(servers, "leader");
    for (const server of [...servers.filter((each) => each !== leader), leader]) {
      note(server === leader ? "stopping the leader" : "stopping a follower");
      await server.stop();
      await server.start().serving();
      await (await open(servers)).sync("/");
    }
    note("killing the leader");
    await (await withMode(servers, "leader")).kill();
    // A lease that was not confirmed again would end within 20 s.
    await sleep(22_000);
    const aborted = [...signals].filter(([, signal]) => signal.aborted).map(([name]) => name);
    expect(aborted, history.join("\n")).toEqual([]);
    expect(await new Mutex(await open(servers), "/Mutex").tryAcquire()).toBeUndefined();
  });

  it.each(["follower", "leader"])("a %s that falls silent aborts none of its holders", LONG, async (mode) => {
    const servers = await startEnsemble(3, { program: await program(), settings: LIMITS });
    onTestFinished(async () => void (await Promise.all(servers.map((server) => server.discard()))));
    const silent = await withMode(servers, mode);
    const signals: AbortSignal[] = [];
    // The holders renew at different times.
    for (; signals.length < 6; await sleep(300)) {
      const zk = await open(servers);
      if (zk.server?.startsWith(silent.address)) {
        signals.push((await new Mutex(zk, `/${signals.length}`).acquire()).signal);
      }
    }
    silent.process.signal("SIGSTOP");
    // A lease that was not confirmed again would end within 20 s.
    await sleep(22_000);
    silent.process.signal("SIGCONT");
    expect(signals.map(({ aborted }) => aborted)).toEqual([false, false, false, false, false, false]);
  });

  it.each([
    ["follower", 30_000],
    ["leader", 30_000],
    ["follower", 4000],
    ["leader", 4000],
  ])("a holder that is cut off with its %s stops before the next grant, in %i ms", LONG, async (mode, sessionMs) => {
    const { servers, links } = await startLinked(await program());
    const isolated = await withMode(servers, mode);
    const others = servers.filter((each) => each !== isolated);
    const { signal } = await new Mutex(await open([isolated], sessionMs), "/lock").acquire();
    const next = new Mutex(await open(others), "/lock");
    const wasAborted = next.acquire().then(() => signal.aborted);
    await expect.poll(() => next.contenders()).toHaveLength(2);
    const id = servers.indexOf(isolated) + 1;
    for (const other of IDS) {
      links.cut(id, other);
      links.cut(other, id);
    }
    expect(await wasAborted).toBe(true);
  });
});

describe.each(Object.entries(PROGRAMS))("a lost write on %s", (_, program) => {
  it("the first read after a reconnect shows the write, if that ever takes effect", LONG, async () => {
    const { servers, links } = await startLinked(await program());
    const [follower, leader] = [await withMode(servers, "follower"), await withMode(servers, "leader")];
    const other = servers.find((server) => server !== follower && server !== leader) as Server;
    const [near, far] = [follower, leader].map((server) => servers.indexOf(server) + 1) as [number, number];
    const slowWays = {
      "a slow commit": () => IDS.map((id) => links.delay(far, id, SLOW_MS)),
      "a slow forward": () => links.delay(near, far, SLOW_MS),
    };
    const finals: string[] = [];
    for (const [name, slowDown] of Object.entries(slowWays)) {
      await using first = await startTestGate({ server: follower.port });
      await using second = await startTestGate({ server: other.port });
      second.refuseConnections(true);
      await using zk = await connect([first.connectString, second.connectString]);
      await zk.createOrSet("/value", "old");
      second.refuseConnections(false);
      first.refuseConnections(true);
      slowDown();
      const writing = zk.set("/value", "new").catch(() => {});
      await sleep(SLOW_MS / 10);
      await first.dropConnections();
      await writing;
      const seen = `${(await zk.get("/value")).data}`;
      // This write takes the same ways as the lost one, and comes after it.
      const witness = await open([follower]);
      await witness.createOrSet("/later", "");
      links.heal();
      finals.push(`${(await witness.get("/value")).data}`);
      expect(seen, name).toBe(finals.at(-1));
    }
    expect(finals).toContain("new");
  });
});
