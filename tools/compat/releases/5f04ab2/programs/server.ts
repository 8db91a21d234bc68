/** @rookery/server and @rookery/server/testing: the READMEs' examples, every option, every fault. */
import { mkdtempSync, rmSync } from "node:fs";
import { connect as connectSocket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Client, connect, retry } from "@rookery/client";
import { OpCode } from "@rookery/protocol/client";
import {
  DEFAULT_OPTIONS,
  type EnsembleMember,
  type EnsembleOptions,
  type Logger,
  type RunningServer,
  type ServerOptions,
  SILENT,
  STATE_TABLES,
  startServer,
} from "@rookery/server";
import {
  type LostReply,
  type ReplyFilter,
  startTestEnsemble,
  startTestGate,
  startTestServer,
  type TestEnsemble,
  type TestEnsembleOptions,
  type TestGate,
  type TestServer,
  type TestServerOptions,
} from "@rookery/server/testing";
import { openMemoryEngine } from "@rookery/storage";
import { openLmdbEngine } from "@rookery/storage-lmdb";
import { check, done, equal, FIRST_PORT, failure, has, ok, pause, until } from "../../support.js";
import { OwnEngine } from "./lib/engine.js";

/** Every option, as somebody writes them who leaves nothing to defaults. */
const options: ServerOptions = {
  ensemble: undefined,
  clientPort: 0,
  clientPortAddress: "127.0.0.1",
  clientPortListenBacklog: 10,
  tickTimeMs: 100,
  minSessionTimeoutMs: 100,
  maxSessionTimeoutMs: 10_000,
  maxClientConnections: 5,
  maxConnections: 10,
  frameBytesMax: 10_000,
  globalOutstandingLimit: 10,
  outputBytesPause: 100_000,
  outputBytesMax: 1_000_000,
  sessionlessTimeoutMs: 5000,
  extendedTypes: true,
  containerCheckIntervalMs: 20,
  containersPerMinuteMax: 10_000,
  containerNeverUsedMs: 50,
  enforceQuota: true,
  skipAcl: false,
  superDigest: "super:zUZ0bpqYS7FucDXsnUgxOWTto1s=",
  digestAlgorithm: "sha1",
  digestEnabled: true,
  enforceAuthSchemes: ["digest"],
  fourLetterWords: "*",
  reconfigEnabled: true,
  dataFolder: "/somewhere",
  cacheBytesMax: 1 << 20,
};

async function word(port: number, text: string): Promise<string> {
  const socket = connectSocket(port, "127.0.0.1");
  socket.end(text);
  let answer = "";
  for await (const chunk of socket) answer += chunk;
  return answer;
}

await check("the README's first example", async () => {
  const folder = mkdtempSync(join(tmpdir(), "compat-server-"));
  try {
    const engine = await openLmdbEngine({ folder: join(folder, "data"), tables: STATE_TABLES });
    const server: RunningServer = await startServer(engine, { clientPort: 0 });
    equal([server.address.host, server.address.port > 0], ["127.0.0.1", true]);
    await server.serving;
    const zk = await connect(`127.0.0.1:${server.address.port}`);
    await zk.create("/a", "1");
    await zk.close();
    await server.stop();
    await server.stopped;
  } finally {
    rmSync(folder, { recursive: true });
  }
});

await check("every option, a logger, an engine of one's own", async () => {
  const lines: string[] = [];
  const logger: Logger = {
    debug: () => {},
    info: (_fields, message) => lines.push(message),
    warn: () => {},
    error: () => {},
  };
  await using server = await startServer(new OwnEngine(STATE_TABLES), options, logger);
  const { port } = server.address;
  const zk = await connect(`127.0.0.1:${port}`, { auth: [{ scheme: "digest", credentials: "super:root" }] });
  await zk.create("/c", "", { mode: "container" });
  await until(
    async () => (await zk.exists("/c")) === undefined,
    "an unused container is collected after containerNeverUsedMs",
  );
  has(await failure(() => zk.create("/big", Buffer.alloc(20_000))), { code: "CONNECTION_LOSS" });
  await zk.close();
  equal(
    (await word(port, "conf"))
      .split("\n")
      .filter((line) =>
        /^(dataDir|tickTime|maxClientCnxns|minSessionTimeout|maxSessionTimeout|clientPortListenBacklog)=/.test(line),
      ),
    [
      "dataDir=/somewhere",
      "tickTime=100",
      "maxClientCnxns=5",
      "minSessionTimeout=100",
      "maxSessionTimeout=10000",
      "clientPortListenBacklog=10",
    ],
  );
  equal(
    Object.keys(options).filter((name) => !(name in DEFAULT_OPTIONS)),
    [],
    "options without a default",
  );
  has(
    DEFAULT_OPTIONS,
    {
      clientPort: 2181,
      clientPortAddress: "127.0.0.1",
      tickTimeMs: 3000,
      maxClientConnections: 60,
      frameBytesMax: 1_048_575,
      extendedTypes: true,
      skipAcl: false,
    },
    "DEFAULT_OPTIONS",
  );
  SILENT.error({}, "not seen");
});

await check("a member of an ensemble", async () => {
  const ports = [FIRST_PORT, FIRST_PORT + 1, FIRST_PORT + 2];
  const members = ports.map(
    (peerPort, at): EnsembleMember => ({
      sid: at + 1,
      role: "participant",
      host: "127.0.0.1",
      peerPort,
      electionPort: peerPort + 10,
      clientHost: undefined,
      clientPort: undefined,
      weight: 1,
      group: 0,
    }),
  );
  const own = (sid: number): EnsembleOptions => ({
    sid,
    members,
    initLimit: 10,
    syncLimit: 5,
    electionTimeoutMs: 2000,
    listenOnAllIps: false,
    readOnly: false,
    localSessions: false,
    localSessionsUpgrading: false,
    leaderServes: true,
    vouched: false,
  });
  const servers = await Promise.all(
    members.map(({ sid }) =>
      startServer(openMemoryEngine({ tables: STATE_TABLES, sid }), {
        clientPort: 0,
        tickTimeMs: 1000,
        ensemble: own(sid),
      }),
    ),
  );
  await Promise.all(servers.map(({ serving }) => serving));
  const zk = await connect(servers.map(({ address }) => `127.0.0.1:${address.port}`));
  await retry(() => zk.ensurePath("/a"));
  ok(
    `${(await zk.getConfig()).data}`.includes(`server.2=127.0.0.1:${FIRST_PORT + 1}:${FIRST_PORT + 11}:participant`),
    "getConfig names the members",
  );
  await zk.close();
  await Promise.all(servers.map((server) => server.stop()));
});

await check("a port that is taken is the system's error", async () => {
  await using one = await startServer(openMemoryEngine({ tables: STATE_TABLES }), { clientPort: 0 });
  has(await failure(() => startServer(openMemoryEngine({ tables: STATE_TABLES }), { clientPort: one.address.port })), {
    code: "EADDRINUSE",
  });
});

await check("a test server: every fault", async () => {
  const given: TestServerOptions = {
    tickTimeMs: 500,
    superPassword: "root",
    port: 0,
    logger: SILENT,
    fourLetterWords: "*",
    minSessionTimeoutMs: 100,
  };
  await using server: TestServer = await startTestServer(given);
  const zk = await connect(server.connectString, {
    auth: [{ scheme: "digest", credentials: "super:root" }],
    sessionTimeoutMs: 10_000,
  });
  const states: string[] = [];
  zk.events.on("state", (state) => states.push(state));
  equal([server.sessions, server.connectString], [[zk.sessionId], `127.0.0.1:${server.port}`]);
  equal(await server.dropConnections({ session: zk.sessionId }), 1);
  await retry(() => zk.exists("/"));
  server.refuseConnections(true);
  await server.dropConnections();
  await until(() => zk.state === "suspended", "the client is suspended while it is refused");
  server.refuseConnections(false);
  await retry(() => zk.exists("/"));
  server.pause();
  has(await failure(() => zk.exists("/", { timeoutMs: 30 })), { code: "TIMEOUT" });
  server.resume();
  server.delayReplies(60);
  const begun = performance.now();
  await zk.exists("/");
  ok(performance.now() - begun >= 50, "replies are delayed");
  server.heal();
  const filter: ReplyFilter = { opcode: OpCode.create2, session: zk.sessionId };
  const lost = server.loseNextReply(filter);
  has(await failure(() => zk.create("/lost", "")), { code: "CONNECTION_LOSS", outcome: "unknown" });
  const reply: LostReply = await lost;
  has(reply, { error: 0, opcode: OpCode.create2, session: zk.sessionId });
  ok(
    (await retry(() => zk.exists("/lost"))) !== undefined && typeof reply.xid === "number",
    "what lost its reply was done",
  );
  const { sessionId } = zk;
  await zk.create("/e", "", { mode: "ephemeral" });
  await server.expireSession(sessionId);
  await until(() => zk.state === "connected" && zk.sessionId !== sessionId, "the client begins the next session");
  equal([await zk.exists("/e"), states.includes("expired")], [undefined, true]);
  await server.restart();
  ok((await retry(() => zk.exists("/lost"))) !== undefined, "a restart keeps the data");
  await server.kill();
  await server.start();
  ok((await retry(() => zk.exists("/lost"))) !== undefined, "kill and start keep the data");
  await zk.close();
});

await check("a test ensemble, and a gate in front of a server", async () => {
  const given: TestEnsembleOptions = { servers: 3, tickTimeMs: 1000 };
  await using ensemble: TestEnsemble = await startTestEnsemble(given);
  const leader = await ensemble.leader();
  const zk: Client = await connect(ensemble.connectString);
  await retry(() => zk.ensurePath("/a"));
  await retry(() => zk.set("/a", "1"));
  await leader.kill();
  const next = await ensemble.leader();
  ok(next !== leader && ensemble.servers.length === 3, "another leads");
  equal(`${(await retry(() => zk.get("/a"))).data}`, "1");
  await leader.start();
  await zk.close();
  await using gate: TestGate = await startTestGate({ server: next.port, port: 0 });
  const through = await connect(gate.connectString);
  equal([gate.sessions, await gate.dropConnections()], [[through.sessionId], 1]);
  gate.delayReplies(1);
  gate.pause();
  gate.resume();
  gate.refuseConnections(false);
  gate.heal();
  equal(`${(await retry(() => through.get("/a"))).data}`, "1");
  await through.close();
  await pause(0);
});
done();
