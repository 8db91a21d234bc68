/** `rookery serve` as people run it: a process of its own, built, with its output, signals and exit codes. */
import { once } from "node:events";
import { existsSync, mkdirSync, readdirSync, readFileSync, realpathSync, watch, writeFileSync } from "node:fs";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { describe, expect, it } from "vitest";
import { ask, createZnode, freePorts, readZnode, useRookery } from "../../test/processes.ts";

const at = useRookery();
const { run, start, startIn } = at;

describe("rookery serve", { timeout: 120_000 }, () => {
  it("serve prints its address, serves clients, and exits with 0 on request", async () => {
    const server = await start("--client-port=0", "--data-dir=data");
    expect(server.greeting).toMatch(
      /^Rookery listens on 127\.0\.0\.1:\d+, keeps its data in \.\/data and stops on Ctrl\+C\.\n$/,
    );
    expect(await ask(server.port, "ruok")).toBe("imok");
    server.child.kill("SIGTERM");
    expect(await server.ended).toEqual({ code: 0, signal: null });
    // A healthy server logs only its start and its stop.
    expect(server.problems().match(/(?<="code":")\w+/g)).toEqual([
      "HTTP_PORT_OPEN",
      "STORAGE_CREATED",
      "STORAGE_READY",
      "ROLE_CHANGED",
      "SERVER_STARTED",
      "SERVER_STOPPING",
      "SERVER_STOPPED",
    ]);
    expect(existsSync(join(at.directory, "data"))).toBe(true);
  });

  it("serve ignores the signals of log rotation, and answers SIGQUIT with a report without secrets", async () => {
    const variables = { NODE_OPTIONS: "--inspect-port=0", ROOKERY_LOG_LEVEL: "error", TOKEN: "secret-of-a-variable" };
    const server = await start(variables, "--client-port=0", "--data-dir=secret-of-a-flag");
    const lines = createInterface({ input: server.child.stderr as Readable });
    for (const signal of ["SIGHUP", "SIGUSR1", "SIGUSR2", "SIGQUIT"] as const) server.child.kill(signal);
    await once(lines, "line");
    expect(await ask(server.port, "ruok")).toBe("imok");
    server.child.kill("SIGTERM");
    expect(await server.ended).toEqual({ code: 0, signal: null });
    // Node would have printed the debugger's address, which is no JSON.
    expect(JSON.parse(server.problems())).toMatchObject({
      code: "DIAGNOSTIC_REPORT",
      server: { serving: true, mode: "standalone" },
      memory: { rss: expect.any(Number) },
    });
    expect(server.problems()).not.toContain("secret");
  });

  it.each([
    ["a signal during Node's own start has opened", "", "undefined"],
    ["the operator has asked for", " --inspect=0", "string"],
  ])("serve closes the debugger only if nobody has asked for it: one that %s", async (_, flag, typeOfUrl) => {
    const early = `const inspector = require("node:inspector");
      process.kill(process.pid, "SIGUSR1");
      while (inspector.url() === undefined);
      process.on("SIGTERM", () => console.error(\`its URL is \${typeof inspector.url()}\`));`;
    writeFileSync(join(at.directory, "early.cjs"), early);
    const server = await start({ NODE_OPTIONS: `--inspect-port=0 --require ./early.cjs${flag}` }, "--client-port=0");
    server.child.kill("SIGTERM");
    await server.ended;
    expect(server.problems()).toContain(`its URL is ${typeOfUrl}`);
  });

  it("serve exits with 0 on a signal during startup", () => {
    writeFileSync(join(at.directory, "early.cjs"), 'setImmediate(() => process.kill(process.pid, "SIGTERM"));');
    expect(run({ NODE_OPTIONS: "--require ./early.cjs" }, "serve", "--client-port=0")).toMatchObject({
      code: 0,
      out: "",
    });
  });

  it("flags override environment variables, which override zoo.cfg", async () => {
    writeFileSync(
      join(at.directory, "zoo.cfg"),
      "tickTime=1000\nclientPort=0\ndataDir=a\ninitLimit=5\nlogLevel=info\n",
    );
    const { out } = run({ ROOKERY_DATA_DIR: "b" }, "serve", "--config=zoo.cfg", "--client-port=7", "--show-config");
    expect(out).toContain("# zoo.cfg:1\ntickTime=1000\n");
    expect(out).toContain("# flag --client-port\nclientPort=7\n");
    expect(out).toContain("# variable ROOKERY_DATA_DIR\ndataDir=b\n");

    const server = await start({ ROOKERY_CONFIG: "zoo.cfg" }, "--client-port-address=127.0.0.1");
    server.child.kill("SIGINT");
    expect(await server.ended).toEqual({ code: 0, signal: null });
    const lines = server
      .problems()
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line));
    expect(lines[0]).toMatchObject({
      level: "info",
      msg: "initLimit=5 (zoo.cfg:4) has no effect: this server is standalone",
    });
    expect(lines.map(({ msg }) => msg)).toEqual(expect.arrayContaining(["serving", "stopping", "stopped"]));
  });

  it("serve exits with 2 for invalid settings, and changes no file", () => {
    expect(run("serve", "--tick-time=soon", "--data-dir=data")).toMatchObject({
      code: 2,
      problem: expect.stringContaining(
        'tickTime = "soon"  (flag --tick-time)\n    must be a whole number of milliseconds',
      ),
    });
    expect(run("serve", "--config=none.cfg")).toMatchObject({
      code: 2,
      problem: "rookery: The configuration file none.cfg cannot be read: it does not exist.\n",
    });
    expect(readdirSync(at.directory)).toEqual([]);
  });

  it("serve exits with 2 for an invalid ensemble, and changes no file", () => {
    const servers = ["--server=1=127.0.0.1:2888:3888", "--server=2=127.0.0.1:2888:3889"];
    expect(run("serve", ...servers, "--data-dir=data")).toMatchObject({
      code: 2,
      problem: expect.stringContaining(
        'server.2 = "127.0.0.1:2888:3889"  (flag --server)\n    has the first port of server.1 (flag --server)',
      ),
    });
    expect(run({ ROOKERY_MEMBERS: "1=a:1:2;2181 2=b:1:2 3=c:1:2" }, "serve", "--data-dir=data")).toMatchObject({
      code: 2,
      problem: expect.stringContaining(`mkdir -p ${join(realpathSync(at.directory), "data")} && echo 1 > `),
    });
    expect(readdirSync(at.directory)).toEqual([]);
  });

  it.each([
    [["serve", "--takeover-login=rookery:hunter2"], "--takeover-login was removed: use --takeover-credentials"],
    [["serve", "--rollback-window-hours", "0"], "--rollback-window-hours was removed: delete it"],
    [["dev", "--", "--way-back-hours", "0"], "--way-back-hours was removed: delete it"],
    [["takeover", "release", "--anew"], "--anew was removed: use --start-over"],
  ])("a removed flag exits with 2 and its remedy, and changes no file: %j", (words, remedy) => {
    const { code, problem } = run(...words);
    expect(code).toBe(2);
    expect(problem).toContain(remedy);
    expect(problem).not.toContain("hunter2");
    expect(readdirSync(at.directory)).toEqual([]);
  });

  it.each([
    ["ssl.keyStore.location=own.pem\nssl.crl=true", 2, "need CRL files"],
    ["ssl.keyStore.location=own.pem\nssl.ocspResponder=http://127.0.0.1/", 2, "needs ocsp=true"],
    ["", 2, "TLS needs a key and a certificate"],
    ["clientPort=2181\nclient.portUnification=true", 2, "TLS needs a key and a certificate"],
    ["clientPort=2181", 0, "# Warning: secureClientPort stays closed"],
    ["ssl.keyStore.location=own.pem", 0, "# Warning: the server would not start here with its settings ssl.*: own.pem"],
  ])("--show-config reports that TLS would fail the start with %j", (lines, status, message) => {
    writeFileSync(join(at.directory, "zoo.cfg"), `dataDir=data\nsecureClientPort=2281\n${lines}\n`);
    const { code, out, problem } = run("serve", "--config=zoo.cfg", "--show-config");
    expect([code, problem + out]).toEqual([status, expect.stringContaining(message)]);
  });

  it("a secure port without a key store stays closed if there is a plaintext port", async () => {
    const secure = await freePorts();
    const { port } = await start("--client-port=0", `--secure-client-port=${secure}`);
    expect(await ask(port, "srvr")).toContain("Mode: standalone");
    await expect(ask(secure, "srvr")).rejects.toThrow("ECONNREFUSED");
  });

  it("x509 ACLs are accepted without a secure port if the provider is named", async () => {
    const provider = "org.apache.zookeeper.server.auth.X509AuthenticationProvider";
    const { port } = await start("--client-port=0", `--auth-provider=${provider}`);
    const created = run("shell", "-server", `127.0.0.1:${port}`, "create", "/a", "", "x509:CN=alice:r");
    expect(created).toMatchObject({ code: 0 });
  });

  it("--show-config prints the memory limits in force, which follow the heap limit", () => {
    const heap = { NODE_OPTIONS: "--max-old-space-size=177 --max-semi-space-size=1" };
    const { out } = run(heap, "serve", "--unread-bytes-max=1000", "--show-config");
    expect(out).toContain("heap of 180m:\n#   watchBytesMax=55m\n#   cacheBytesMax=30m\n#   unreadBytesMax=1000\n");
  });

  it("serve reads myid and the dynamic configuration file of an ensemble", () => {
    mkdirSync(join(at.directory, "data"));
    writeFileSync(join(at.directory, "data", "myid"), "2\n");
    writeFileSync(
      join(at.directory, "dynamic"),
      "server.1=a:1:2\nserver.2=b:1:2;5181\nserver.3=c:1:2\nversion=100000000\n",
    );
    writeFileSync(join(at.directory, "zoo.cfg"), "dataDir=data\ndynamicConfigFile=dynamic\n");
    const { code, out } = run("serve", "--config=zoo.cfg", "--show-config");
    expect(code).toBe(0);
    expect(out).toContain(`# ${join(realpathSync(at.directory), "data", "myid")}\nmyid=2\n`);
    expect(out).toContain("# dynamic:2\nserver.2=b:1:2;5181\n");
    expect(out).toContain("# dynamic:2\nclientPort=5181\n");
  });

  it("serve exits with 3 if the data directory is another server's", async () => {
    const alone = await start("--client-port=0", "--data-dir=data");
    await createZnode(alone.port, "/written", "");
    alone.child.kill("SIGTERM");
    await alone.ended;
    const servers = [1, 2, 3].map((sid) => `--server=${sid}=127.0.0.1:${2887 + sid}:${3887 + sid}`);
    expect(run("serve", ...servers, "--myid=2", "--client-port=0", "--data-dir=data")).toMatchObject({
      code: 3,
      problem: expect.stringContaining(
        "This server is member 2 of its ensemble, according to its myid.\n" +
          "If this directory is the right one, correct myid. Otherwise choose this server's own with --data-dir.\n" +
          "A standalone server's data belongs to member 1: in an ensemble, only server.1 can use it.",
      ),
    });
  });

  it("serve exits with 3 if the data directory cannot be used", async () => {
    writeFileSync(join(at.directory, "file"), "");
    expect(run("serve", "--client-port=0", "--data-dir=file")).toMatchObject({ code: 3 });
    expect(run("serve", "--client-port=0", "--data-dir=gone", "--datadir-autocreate=false")).toMatchObject({
      code: 3,
      problem: expect.stringContaining("it does not exist"),
    });
    mkdirSync(join(at.directory, "zookeeper", "version-2"), { recursive: true });
    expect(run("serve", "--client-port=0", "--data-dir=zookeeper")).toMatchObject({
      code: 3,
      problem: expect.stringContaining("contains ZooKeeper's data"),
    });
    mkdirSync(join(at.directory, "zookeeper", "log", "version-2"), { recursive: true });
    expect(run("serve", "--client-port=0", "--data-dir=zookeeper", "--data-log-dir=zookeeper/log")).toMatchObject({
      code: 3,
      problem: expect.stringContaining("contains ZooKeeper's data"),
    });
    const server = await start("--client-port=0", "--data-dir=data");
    expect(run("serve", "--client-port=0", "--data-dir=data")).toMatchObject({
      code: 3,
      problem: expect.stringContaining(`${server.child.pid}`),
    });
  });

  it("serve exits with 1 and a remedy if the client port is in use", async () => {
    const other = createServer().listen(0, "127.0.0.1");
    await once(other, "listening");
    const { port } = other.address() as { port: number };
    const { code, problem } = run("serve", `--client-port=${port}`);
    other.close();
    expect(code).toBe(1);
    expect(problem).toContain(`Port ${port} on 127.0.0.1 is already in use`);
    expect(problem).toContain("--client-port");
  });

  it("an acknowledged write survives a kill of the server", async () => {
    const first = await start("--client-port=0", "--data-dir=data");
    expect(await createZnode(first.port, "/kept", "yes")).toBe("/kept");
    first.child.kill("SIGKILL");
    await first.ended;
    const second = await start("--client-port=0", "--data-dir=data");
    expect(await readZnode(second.port, "/kept")).toBe("yes");
  });

  it("serve keeps running if nobody reads its output", async () => {
    const child = startIn("true", "--log-level=info");
    child.stdout.destroy();
    const { port } = await logged(child.stderr, "serving");
    expect(await ask(Number(port), "ruok")).toBe("imok");
  });

  it.skipIf(!existsSync("/dev/full"))("serve keeps running if the disk of its log output is full", async () => {
    const child = startIn("exec 2>/dev/full", "--log-level=debug");
    const [greeting] = await once(child.stdout, "data");
    expect(await ask(Number(/:(\d+),/.exec(`${greeting}`)?.[1]), "ruok")).toBe("imok");
    child.kill("SIGTERM");
    expect(await once(child, "close")).toEqual([0, null]);
  });

  it("serve notifies systemd that it is ready, and waits until the message is read", async () => {
    const notify = join(at.directory, "systemd-notify");
    writeFileSync(notify, '#!/bin/sh\necho "$@" > said.part && mv said.part said\n', { mode: 0o755 });
    const watcher = watch(at.directory);
    const told = new Promise<void>((resolve) => {
      watcher.on("change", (_kind, name) => {
        if (name === "said") resolve();
      });
    });
    await start({ NOTIFY_SOCKET: "/run/none", PATH: `${at.directory}:${process.env.PATH}` }, "--client-port=0");
    await told;
    watcher.close();
    // There is no --no-block, with which systemd may never see a server of another user.
    expect(readFileSync(join(at.directory, "said"), "utf8")).toBe("READY=1\n");
  });

  it.skipIf(!existsSync("/proc/self/limits"))(
    "file descriptors stay reserved for storage when clients take all others",
    async () => {
      const child = startIn(
        "ulimit -n 256",
        "--log-level=info",
        "--max-client-cnxns=0",
        "--nio-sessionless-cnxn-timeout=1000",
      );
      const lines = logLines(child.stderr);
      const { port } = await logged(lines, "serving");
      const clients = Array.from({ length: 256 }, () => connect(Number(port), "127.0.0.1").on("error", () => {}));
      const warning = await logged(lines, "out of file descriptors");
      expect(warning).toMatchObject({ level: "warn", limit: 256 });
      expect(warning.connections).toBeLessThan(256 - 32);
      expect(readdirSync(`/proc/${child.pid}/fd`).length).toBeLessThan(256 - 16);
      for (const client of clients) client.destroy();
    },
  );

  it.skipIf(!existsSync("/proc/self/limits"))(
    "probes are answered, and storage keeps its file descriptors, when idle connections fill the admin port",
    async () => {
      const admin = ["--admin-server-port=0", "--admin-server-address=127.0.0.1"];
      const child = startIn("ulimit -n 128", "--log-level=info", ...admin);
      const lines = logLines(child.stderr);
      const port = Number((await logged(lines, "a port for operators")).port);
      await logged(lines, "serving");
      const idle = [];
      for (let count = 0; count < 150; count++) {
        const socket = connect(port, "127.0.0.1").on("error", () => {});
        idle.push(socket);
        await once(socket, "connect");
      }
      expect((await fetch(`http://127.0.0.1:${port}/livez`)).status).toBe(200);
      expect(readdirSync(`/proc/${child.pid}/fd`).length).toBeLessThan(128 - 16);
      for (const socket of idle) socket.destroy();
    },
  );

  it.skipIf(!existsSync("/proc/self/limits"))(
    "serve reports a limit of open files that is too low for any client",
    async () => {
      for (const limit of [24, 50]) {
        const child = startIn(`ulimit -n ${limit}`);
        const said = text(child.stderr);
        expect(await once(child, "close")).toEqual([1, null]);
        expect(await said).toMatch(/^rookery: This process may open too few files\. Raise the limit: .*\n$/);
      }
    },
  );

  it.skipIf(!existsSync("/proc/self/task"))("the thread pool for storage has twelve threads", async () => {
    const server = await start("--client-port=0");
    const fewer = await start({ UV_THREADPOOL_SIZE: "2" }, "--client-port=0", "--data-dir=other");
    expect(threads(server.child.pid) - threads(fewer.child.pid)).toBe(10);
  });
});

function logLines(stream: Readable): AsyncIterableIterator<string> {
  return createInterface({ input: stream })[Symbol.asyncIterator]();
}

/** The first log line whose message begins with this text. */
async function logged(
  from: Readable | AsyncIterableIterator<string>,
  message: string,
): Promise<Record<string, unknown>> {
  const lines = from instanceof Readable ? logLines(from) : from;
  for (;;) {
    const { value, done } = await lines.next();
    if (done === true) throw new Error(`ended without: ${message}`);
    const line = JSON.parse(value) as Record<string, unknown>;
    if (`${line.msg}`.startsWith(message)) return line;
  }
}

function threads(pid: number | undefined): number {
  return readdirSync(`/proc/${pid}/task`).length;
}
