import { rmSync } from "node:fs";
import { connect } from "@rookery/client";
import { STATE_TABLES, startServer } from "@rookery/server";
import { openMemoryEngine } from "@rookery/storage";
import { describe, expect, it, onTestFinished } from "vitest";
import { StoppedHost, WITH_CUTOVER } from "../../test/stopped-host.ts";
import type { Command } from "../control-messages.ts";
import { ControlZnodes } from "../control-znodes.ts";
import type { Member } from "../host.ts";
import { isFenced, snapshotDirectory } from "../zookeeper/fence.ts";
import { rejoinTakeover } from "./rejoin.ts";
import { runTakeover } from "./run.ts";
import { readRecord } from "./stage-file.ts";

const NEVER_ABORTED = new AbortController().signal;
const TIMEOUT = { timeout: 60_000 };

/** One real server holds the znodes. */
async function ensemble(maxClientConnections = 0) {
  const engine = openMemoryEngine({ tables: STATE_TABLES });
  const server = await startServer(engine, { clientPort: 0, maxClientConnections });
  const session = async () => {
    const auth = [{ scheme: "digest", credentials: "a:b" }];
    const client = await connect(`127.0.0.1:${server.address.port}`, { auth });
    onTestFinished(() => client.close({ timeoutMs: 100 }));
    // The simulated servers have no addresses.
    return Object.assign(client, { updateServers() {} });
  };
  onTestFinished(() => server.stop());
  const control = new ControlZnodes(await session(), "a:b");
  const issue = async (command: Command) => expect(await control.issue(command, await control.read())).toBe(true);
  return { engine, server, session, control, issue };
}

describe("a member that prepares a rollback", () => {
  async function attended(early: readonly number[]) {
    const { session, control, issue } = await ensemble();
    await control.open();
    const host = Object.assign(await StoppedHost.with(WITH_CUTOVER, 1), { connect: session });
    await runTakeover(host, NEVER_ABORTED);
    const stop = new AbortController();
    const engine = await host.openEngine();
    await engine.writeMeta({ ...engine.meta, acceptedLeader: 2 });
    await engine.close();
    const calls: string[] = [];
    const member: Member = {
      ended: new Promise((resolve) => stop.signal.addEventListener("abort", () => resolve(0))),
      facts: () => ({ mode: "follower", zxid: 0n, znodes: 0, connections: 0, sessions: [] }),
      commit: async () => {},
      closePorts: async () => void calls.push("close ports"),
      scaleConnectionLimits: (factor) => void calls.push(`limits × ${factor}`),
      stop: async () => void calls.push("stop"),
    };
    await issue({ kind: "prepare", id: "back", servers: [1, 2, 3], early });
    const attending = runTakeover(Object.assign(host, { startMember: async () => member }), stop.signal);
    onTestFinished(async () => {
      stop.abort();
      await attending;
    });
    const own = async () => (await control.read()).statuses.get(1);
    await expect.poll(async () => (await own())?.isProved, TIMEOUT).toBe(true);
    const say = async (id: number, isProved: boolean) =>
      control.publish(
        { id, address: `server-${id}`, stage: "preparing", order: "back", isProved },
        await control.read(),
      );
    return { calls, issue, own, say };
  }

  // kills mutation: limits-for-moved-clients
  it("a preparing member admits the early servers' clients, and serves on without a restart after an abort", async () => {
    const { calls, issue, own } = await attended([2, 3]);
    await issue({ kind: "stay", id: "back", why: "" });
    await expect.poll(async () => (await own())?.stage, TIMEOUT).toBe("serving");
    expect(calls).toEqual(["limits × 3", "limits × 1"]);
  });

  it("a preparing member closes its ports only when ZooKeeper has loaded the data of all servers", async () => {
    const { calls, say } = await attended([1, 2]);
    await say(2, true);
    await say(3, false);
    expect(calls).not.toContain("close ports");
    await say(3, true);
    await expect.poll(() => calls, TIMEOUT).toContain("close ports");
  });

  it("a member's connection limit can be scaled up for a rollback", async () => {
    const { server, session } = await ensemble(1);
    server.scaleConnectionLimits(2);
    expect((await session()).state).toBe("connected");
  });
});

describe("a server whose data directory was replaced or restored", () => {
  const GO = { kind: "go", id: "go", first: [], rest: [], leader: 1, isDry: false } as const;

  async function rejoins(command: Command | undefined, credentials: string | undefined, isReplaced = true) {
    const { engine, server, control, issue } = await ensemble();
    if (command !== undefined) await control.open().then(() => issue(command));
    await server.commit();
    const host = await StoppedHost.with(WITH_CUTOVER, 1, { login: credentials });
    if (isReplaced) rmSync(snapshotDirectory(host.settings), { recursive: true });
    return { host, hasRejoined: await rejoinTakeover(host, engine.state) };
  }

  it("a server with replaced data rejoins the takeover, and keeps ZooKeeper from starting", async () => {
    const { host, hasRejoined } = await rejoins(GO, "a:b");
    await runTakeover(host, NEVER_ABORTED);
    const stage = (await readRecord(host.settings.dataDir))?.stage;
    expect([hasRejoined, stage, await isFenced(host.settings)]).toEqual([true, "taken", true]);
  });

  // kills mutation: no-rejoin-into-rollback
  it.each<[string, Command | undefined, string | undefined, boolean?]>([
    ["without a takeover", undefined, "a:b"],
    ["after `finish --here`", GO, "a:b", false],
    ["without credentials", GO, undefined],
    ["with the command of an old rollback", { kind: "return", id: "back", servers: [1] }, "a:b"],
  ])("a server with replaced data stays an ordinary server %s", async (_, command, credentials, isReplaced) => {
    const { host, hasRejoined } = await rejoins(command, credentials, isReplaced);
    expect([hasRejoined, await readRecord(host.settings.dataDir)]).toEqual([false, undefined]);
  });
});
