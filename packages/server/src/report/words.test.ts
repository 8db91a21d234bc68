/** The texts of the four-letter words on real sockets. They are compared to the byte, except ports, ids and times. */
import { readFileSync } from "node:fs";
import { connect, type Socket } from "node:net";
import { OpCode } from "@rookery/protocol/client";
import { openMemoryEngine } from "@rookery/storage";
import { RawClient } from "@rookery/testkit/client";
import { afterEach, describe, expect, it } from "vitest";
import { type RunningServer, type ServerOptions, STATE_TABLES, startServer } from "../index.ts";
import { VERSION } from "./version.ts";

const EPHEMERAL = 1;
const PERSISTENT_RECURSIVE = 1;

describe("four-letter words of a fresh server", () => {
  it("ruok and isro are answered without a newline", async () => {
    const { port } = await start();
    expect(await ask(port, "ruok")).toBe("imok");
    expect(await ask(port, "isro")).toBe("rw");
  });

  it("a fresh server's srvr reports all zeros, the asking connection and five znodes", async () => {
    const { port } = await start();
    expect(await ask(port, "srvr")).toBe(
      [
        `Zookeeper version: ${VERSION}`,
        "Latency min/avg/max: 0/0.0/0",
        "Received: 1",
        "Sent: 0",
        "Connections: 1",
        "Outstanding: 0",
        "Zxid: 0x100000000",
        "Mode: standalone",
        "Node count: 5",
        "",
      ].join("\n"),
    );
  });

  it("stat lists the connections before the lines of srvr", async () => {
    const { port } = await start();
    const text = await ask(port, "stat");
    expect(mask(text)).toBe(
      [
        `Zookeeper version: ${VERSION}`,
        "Clients:",
        " /127.0.0.1:PORT[0](queued=0,recved=1,sent=0)",
        "",
        "Latency min/avg/max: 0/0.0/0",
        "Received: 1",
        "Sent: 0",
        "Connections: 1",
        "Outstanding: 0",
        "Zxid: 0x100000000",
        "Mode: standalone",
        "Node count: 5",
        "",
      ].join("\n"),
    );
  });

  it("conf reports the configuration, with the port in use", async () => {
    const { port } = await start({ dataDirectory: "/var/lib/rookery", tickTimeMs: 500, clientPortListenBacklog: 7 });
    expect((await ask(port, "conf")).replaceAll(/Size=\d+/g, "Size=BYTES")).toBe(
      [
        `clientPort=${port}`,
        "secureClientPort=-1",
        "dataDir=/var/lib/rookery",
        "dataDirSize=BYTES",
        "dataLogDir=/var/lib/rookery",
        "dataLogSize=BYTES",
        "tickTime=500",
        "maxClientCnxns=60",
        "minSessionTimeout=1000",
        "maxSessionTimeout=10000",
        "clientPortListenBacklog=7",
        "serverId=0",
        "",
      ].join("\n"),
    );
  });

  it("cons, dump and the watch reports of a fresh server have their fixed lines", async () => {
    const { port } = await start();
    expect(mask(await ask(port, "cons"))).toBe(" /127.0.0.1:PORT[0](queued=0,recved=1,sent=0)\n\n");
    expect(mask(await ask(port, "dump"))).toBe(
      [
        "SessionTracker dump:",
        "Session Sets (0)/(0):",
        "ephemeral nodes dump:",
        "Sessions with Ephemerals (0):",
        "Connections dump:",
        "Connections Sets (1)/(1):",
        "1 expire at DATE:",
        "\tip: /127.0.0.1:PORT sessionId: 0x0",
        "",
      ].join("\n"),
    );
    expect(await ask(port, "wchs")).toBe("0 connections watching 0 paths\nTotal watches:0\n");
    expect(await ask(port, "wchc")).toBe("\n");
    expect(await ask(port, "wchp")).toBe("\n");
  });

  it("dirs reports sizes, hash nothing, and crst and srst that they are done", async () => {
    const { port } = await start();
    expect(await ask(port, "dirs")).toMatch(/^datadir_size: \d+\nlogdir_size: \d+\n$/);
    expect(await ask(port, "hash")).toBe("");
    expect(await ask(port, "crst")).toBe("Connection stats reset.\n");
    expect(await ask(port, "srst")).toBe("Server stats reset.\n");
  });

  it("envi reports the version first, then ZooKeeper's keys in their order", async () => {
    const { port } = await start();
    const [title, ...lines] = (await ask(port, "envi")).trimEnd().split("\n");
    expect(title).toBe("Environment:");
    expect(lines[0]).toBe(`zookeeper.version=${VERSION}`);
    expect(lines.map((line) => line.split("=", 1)[0])).toEqual([
      "zookeeper.version",
      "host.name",
      "java.version",
      "java.vendor",
      "java.home",
      "java.class.path",
      "java.library.path",
      "java.io.tmpdir",
      "java.compiler",
      "os.name",
      "os.arch",
      "os.version",
      "user.name",
      "user.home",
      "user.dir",
      "jvm.memory.free",
      "jvm.memory.max",
      "jvm.memory.total",
    ]);
    for (const line of lines.slice(-3)) expect(line).toMatch(/=\d+MB$/);
  });
});

describe("four-letter words of a server in use", () => {
  it("cons reports each session's last operation and times", async () => {
    const { port } = await start();
    const client = await open(port);
    const line = async () =>
      (await ask(port, "cons")).split("\n").find((each) => each.includes(`:${client.port}[`)) ?? "";
    const times =
      "est=\\d{13},to=6000,lcxid=LCXID,lzxid=0x100000001,lresp=\\d+,llat=\\d+,minlat=\\d+,avglat=\\d+,maxlat=\\d+\\)$";
    const shape = (counts: string, operation: string, lcxid: string) =>
      new RegExp(
        `^ /127\\.0\\.0\\.1:${client.port}\\[1\\]\\(queued=0,${counts},sid=0x${client.hex},lop=${operation},${times.replace("LCXID", lcxid)}`,
      );
    expect(await line()).toMatch(shape("recved=1,sent=1", "SESS", "0x0"));
    await Promise.all(Array.from({ length: 0x2a }, () => client.exists("/")));
    expect(await line()).toMatch(shape("recved=43,sent=43", "EXIS", "0x2a"));
    await client.call(OpCode.ping, undefined);
    expect(await line(), "a negative xid is not remembered").toMatch(shape("recved=44,sent=44", "PING", "0x2a"));
    expect(await ask(port, "crst")).toBe("Connection stats reset.\n");
    expect((await line()).replace(/est=\d+/, "est=EST")).toBe(
      ` /127.0.0.1:${client.port}[1](queued=0,recved=0,sent=0,sid=0x${client.hex},lop=NA,est=EST,to=6000,` +
        "lzxid=0xffffffffffffffff,lresp=0,llat=0,minlat=0,avglat=0,maxlat=0)",
    );
  });

  it("hash reports the digest as of every 128th zxid", async () => {
    const { port } = await start();
    const client = await open(port);
    await Promise.all(Array.from({ length: 256 }, (_, n) => client.create(`/n${n}`, 0)));
    const lines = (await ask(port, "hash")).trimEnd().split("\n");
    for (const line of lines) expect(line).toMatch(/^[1-9a-f][0-9a-f]*[08]0: [1-9]\d{0,15}$|^80: [1-9]\d{0,15}$/);
    expect(lines.slice(-2).map((line) => line.replace(/:.*/, "").slice(-2))).toEqual(["80", "00"]);
    expect(new Set(lines.map((line) => line.split(": ")[1])).size).toBe(lines.length);
  });

  it("dump lists sessions by their true expiry, ephemerals and connections", async () => {
    const { port } = await start({ tickTimeMs: 1000, maxSessionTimeoutMs: 60_000 });
    const beganMs = Date.now();
    const long = await open(port, 50_000);
    const short = await open(port, 5000);
    await short.create("/e", EPHEMERAL);
    const text = await ask(port, "dump");
    const endedMs = Date.now();
    expect(mask(text)).toBe(
      [
        "SessionTracker dump:",
        "Session Sets (2)/(2):",
        "1 expire at DATE:",
        `\t0x${short.hex}`,
        "1 expire at DATE:",
        `\t0x${long.hex}`,
        "ephemeral nodes dump:",
        "Sessions with Ephemerals (1):",
        `0x${short.hex}:`,
        "\t/e",
        "Connections dump:",
        "Connections Sets (3)/(3):",
        "1 expire at DATE:",
        `\tip: /127.0.0.1:PORT sessionId: 0x${short.hex}`,
        "1 expire at DATE:",
        "\tip: /127.0.0.1:PORT sessionId: 0x0",
        "1 expire at DATE:",
        `\tip: /127.0.0.1:PORT sessionId: 0x${long.hex}`,
        "",
      ].join("\n"),
    );
    const dates = [...text.matchAll(/expire at (.*):$/gm)].map(([, date]) => Date.parse(date as string));
    // The time is at most a tick after the timeout, which counts from when the session was heard. The text has whole
    // seconds.
    for (const [at, timeoutMs] of [5000, 50_000].entries()) {
      expect(dates[at]).toBeGreaterThan(beganMs + timeoutMs - 1100);
      expect(dates[at]).toBeLessThan(endedMs + timeoutMs + 1100);
    }
  });

  it("wchs, wchc and wchp list data watches, and no child watches", async () => {
    const { port } = await start();
    const client = await open(port);
    await client.call(OpCode.getData, { path: "/zookeeper", watch: true });
    await client.exists("/none", true);
    await client.call(OpCode.getChildren, { path: "/", watch: true });
    await client.call(OpCode.addWatch, { path: "/deep", mode: PERSISTENT_RECURSIVE });
    expect(await ask(port, "wchs")).toBe("1 connections watching 3 paths\nTotal watches:3\n");
    expect(await ask(port, "wchc")).toBe(`0x${client.hex}\n\t/zookeeper\n\t/none\n\t/deep\n\n`);
    expect(await ask(port, "wchp")).toBe(
      `/zookeeper\n\t0x${client.hex}\n/none\n\t0x${client.hex}\n/deep\n\t0x${client.hex}\n\n`,
    );
    expect(await metrics(port)).toMatchObject({ zk_watch_count: "4" });
  });

  it("wchc, wchp and dump report more than one turn can print", async () => {
    const { port } = await start();
    const client = await open(port, 40_000);
    const names = Array.from({ length: 2500 }, (_, n) => `/${n}`);
    // One after the other, they would take a busy machine half a minute.
    await Promise.all(names.map((name) => client.create(name, EPHEMERAL)));
    await Promise.all(names.map((name) => client.exists(name, true)));
    const lines = async (word: string) => (await ask(port, word)).split("\n");
    const paths = names.map((name) => `\t${name}`).sort();
    expect((await lines("wchc")).sort()).toEqual(["", "", `0x${client.hex}`, ...paths].sort());
    expect((await lines("wchp")).filter((line) => line.startsWith("/")).sort()).toEqual([...names].sort());
    expect((await lines("dump")).filter((line) => line.startsWith("\t/")).sort()).toEqual(paths);
  });

  it("the counters of srvr and mntr change as their names say", async () => {
    const { port } = await start();
    const client = await open(port);
    await client.exists("/e", true);
    await client.create("/e", EPHEMERAL);
    await client.create("/e", EPHEMERAL);
    expect(await ask(port, "srvr")).toMatch(
      /\nReceived: 5\nSent: 5\nConnections: 2\nOutstanding: 0\nZxid: 0x100000003\nMode: standalone\nNode count: 6\n$/,
    );
    expect(await metrics(port)).toMatchObject({
      zk_version: VERSION,
      zk_server_state: "standalone",
      zk_num_alive_connections: "2",
      zk_znode_count: "6",
      zk_ephemerals_count: "1",
      zk_global_sessions: "1",
      zk_local_sessions: "0",
      zk_watch_count: "0",
      zk_approximate_data_size: "46",
      zk_connection_drop_probability: "0.0",
      zk_connection_request_count: "1",
      zk_op_count_total: "4",
      zk_op_count_create: "2",
      zk_op_count_create_session: "1",
      zk_op_count_exists: "1",
      zk_avg_node_created_watch_count: "1.0",
      zk_cnt_node_created_watch_count: "1",
      zk_sum_node_created_watch_count: "1",
      zk_cnt_node_deleted_watch_count: "0",
      zk_cnt_readlatency: "1",
      zk_cnt_updatelatency: "3",
      // An event has a header, its type, its state and its path.
      zk_watch_bytes: "30",
      // The replies are to exists on an absent znode, to create, and to create on an existing znode.
      zk_response_bytes: "54",
      zk_min_client_response_size: "16",
      zk_max_client_response_size: "30",
      zk_cnt_dbinittime: "1",
    });
    expect(await ask(port, "srst")).toBe("Server stats reset.\n");
    expect(await metrics(port)).toMatchObject({
      zk_packets_received: "1",
      zk_packets_sent: "1",
      zk_znode_count: "6",
      zk_op_count_total: "0",
      zk_cnt_updatelatency: "0",
      zk_sum_node_created_watch_count: "0",
      zk_watch_bytes: "0",
      zk_response_bytes: "0",
      zk_max_client_response_size: "-1",
      zk_cnt_dbinittime: "0",
    });
  });

  it("mntr sums quotas by the first name of their paths", async () => {
    const { port } = await start({ enforceQuota: true });
    const client = await open(port);
    for (const path of ["/a", "/a/b", "/a/c", "/zookeeper/quota/a", "/zookeeper/quota/a/b", "/zookeeper/quota/a/c"]) {
      await client.create(path);
    }
    await client.create("/zookeeper/quota/a/b/zookeeper_limits", 0, "count=5,bytes=100");
    await client.create("/zookeeper/quota/a/b/zookeeper_stats", 0, "count=0,bytes=0");
    await client.create("/zookeeper/quota/a/c/zookeeper_limits", 0, "count=9,bytes=-1;countHardLimit=2");
    await client.create("/zookeeper/quota/a/c/zookeeper_stats", 0, "count=0,bytes=0");
    await client.create("/a/b/x", 0, "1234");
    await client.create("/a/c/x");
    await client.create("/a/c/y");
    expect(await metrics(port)).toMatchObject({
      zk_a_quota_count_limit_per_namespace: "7",
      zk_a_quota_bytes_limit_per_namespace: "99",
      zk_a_quota_count_usage_per_namespace: "4",
      zk_a_quota_bytes_usage_per_namespace: "4",
      zk_a_quota_exceeded_error_per_namespace: "1",
    });
  });

  it("mntr has every key of ZooKeeper 3.9.5, with values of the same form, and those added since", async () => {
    const { port } = await start();
    const text = await ask(port, "mntr");
    const names = text
      .trimEnd()
      .split("\n")
      .map((line) => line.split("\t", 1)[0] as string);
    expect(names.slice(0, 3)).toEqual(["zk_version", "zk_server_state", "zk_avg_latency"]);
    expect(new Set(names).size).toBe(names.length);
    const golden = readFileSync(new URL("../../test/golden/mntr-keys-zookeeper-3.9.5.txt", import.meta.url), "utf8");
    const reference = new Set(golden.trimEnd().split("\n"));
    expect([...reference].filter((name) => !names.includes(name))).toEqual([]);
    const added = names.filter((name) => !reference.has(name) && !name.startsWith("zk_op_count_"));
    const limited = ["cache", "heap", "long_reply", "process", "unread", "watch"].map((name) => `${name}_memory_bytes`);
    const own = [
      "behind_ms",
      "disk_low",
      "disks_replaced",
      "fit",
      "flushing_ms",
      "format",
      "leads",
      "max_sequence_counter",
      "serving",
      "slow_flush_count",
      "state_cold_percent",
      "ttl_node_created_count",
      "ttl_node_deleted_count",
      "compacting",
      ...["avg", "min", "max", "cnt", "sum"].map((prefix) => `${prefix}_compaction_time`),
      "io_threads",
      "io_thread_utilization_percent",
      "main_thread_utilization_percent",
      "write_memory_bytes",
      ...limited,
      ...limited.map((name) => `${name}_max`),
    ];
    expect(added.sort()).toEqual(own.map((name) => `zk_${name}`).sort());
    expect(names.filter((name) => name.startsWith("zk_op_count_")).length).toBe(24);
    for (const [name, value] of Object.entries(await metrics(port))) {
      if (name === "zk_version" || name === "zk_server_state") continue;
      const isDouble = name.startsWith("zk_avg_") || name === "zk_connection_drop_probability";
      expect(value, name).toMatch(isDouble ? /^\d+\.\d+$/ : /^-?\d+$/);
    }
  });
});

describe("four-letter words and the connection", () => {
  it("a four-letter word may arrive letter by letter, and what follows it is ignored", async () => {
    const { port } = await start();
    expect(await ask(port, "ruok\r\nmntr")).toBe("imok");
    expect(await askInParts(port, [..."ruok"])).toBe("imok");
  });

  it("a four-letter word is answered although the client has closed its side", async () => {
    const { port } = await start();
    const socket = connect({ port, host: "127.0.0.1", allowHalfOpen: true });
    socket.end("ruok");
    expect(await allOf(socket)).toBe("imok");
  });

  it("an unknown word, upper case and telnet's close sequence get no answer", async () => {
    const { port } = await start();
    for (const word of ["help", "RUOK", "GET ", "\xff\xf4\xff\xfd"]) {
      expect(await ask(port, Buffer.from(word, "latin1"))).toBe("");
    }
  });

  it("gtmk reports the trace mask that stmk has set, as a signed number", async () => {
    const { port } = await start();
    expect(await ask(port, "gtmk")).toBe("306");
    expect(await ask(port, stmk("0000000000000012"))).toBe("18");
    expect(await ask(port, "gtmk")).toBe("18");
    expect(await ask(port, stmk("ffffffffffffffff"))).toBe("-1");
    const request = stmk("0000000000000013");
    expect(await askInParts(port, [request.subarray(0, 7), request.subarray(7)])).toBe("19");
  });

  it("stmk with an incomplete mask gets no answer, once the client closes its side or times out", async () => {
    const { port } = await start({ sessionlessTimeoutMs: 500 });
    const ended = connect({ port, host: "127.0.0.1", allowHalfOpen: true });
    ended.end(stmk("0000000000000012").subarray(0, 11));
    expect(await allOf(ended)).toBe("");
    expect(await ask(port, "stmk")).toBe("");
    expect(await ask(port, "gtmk")).toBe("306");
  });

  it("a word outside the whitelist is refused by name, stmk without waiting for its mask, and srvr never", async () => {
    const { port } = await start({ fourLetterWords: ["ruok"] });
    for (const word of ["stat", "mntr", "isro", "stmk", "hash"]) {
      expect(await ask(port, word)).toBe(`${word} is not executed because it is not in the whitelist.\n`);
    }
    expect(await ask(port, "ruok")).toBe("imok");
    expect(await ask(port, "srvr")).toMatch(/^Zookeeper version: /);
  });
});

const running: RunningServer[] = [];
const sockets: Socket[] = [];

afterEach(async () => {
  for (const socket of sockets.splice(0)) socket.destroy();
  for (const server of running.splice(0)) await server.stop();
});

async function start(options: Partial<ServerOptions> = {}): Promise<{ readonly port: number }> {
  const engine = openMemoryEngine({ tables: STATE_TABLES });
  const server = await startServer(engine, { clientPort: 0, fourLetterWords: "*", ...options });
  running.push(server);
  return server.address;
}

async function ask(port: number, word: string | Buffer): Promise<string> {
  const socket = connect(port, "127.0.0.1");
  socket.write(word);
  return await allOf(socket);
}

async function allOf(socket: Socket): Promise<string> {
  sockets.push(socket);
  const chunks: Buffer[] = [];
  socket.on("data", (chunk: Buffer) => chunks.push(chunk));
  await new Promise<void>((resolve) => {
    socket.on("error", () => resolve());
    socket.on("close", () => resolve());
    socket.on("end", () => {
      socket.end();
      resolve();
    });
  });
  return Buffer.concat(chunks).toString("utf8");
}

async function metrics(port: number): Promise<Record<string, string>> {
  const lines = (await ask(port, "mntr")).trimEnd().split("\n");
  return Object.fromEntries(lines.map((line) => line.split("\t") as [string, string]));
}

function mask(text: string): string {
  return text.replaceAll(/127\.0\.0\.1:\d+/g, "127.0.0.1:PORT").replaceAll(/expire at .*:$/gm, "expire at DATE:");
}

function stmk(mask: string): Buffer {
  return Buffer.concat([Buffer.from("stmk"), Buffer.from(mask, "hex")]);
}

/** A session, with its id and its local port as the reports show them. */
async function open(port: number, timeoutMs = 6000) {
  const socket = connect(port, "127.0.0.1");
  sockets.push(socket);
  const client = await RawClient.open(socket, { timeoutMs });
  return Object.assign(client, { hex: BigInt.asUintN(64, client.id).toString(16), port: socket.localPort });
}

/** Sends each part only after the server has read the one before it. */
async function askInParts(port: number, parts: readonly (string | Buffer)[]): Promise<string> {
  const socket = connect({ port, host: "127.0.0.1", noDelay: true });
  const answer = allOf(socket);
  for (const part of parts) {
    await new Promise((written) => socket.write(part, written));
    // The server reads all readable sockets in each iteration, so it has read the part when it answers a later
    // connection.
    await ask(port, "ruok");
  }
  return answer;
}
