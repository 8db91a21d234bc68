/** A server's standard error: a file, or something that takes nothing. */
import { type ChildProcessWithoutNullStreams, execFileSync } from "node:child_process";
import { once } from "node:events";
import { closeSync, constants, existsSync, openSync, readFileSync, readSync, writeFileSync, writeSync } from "node:fs";
import { join } from "node:path";
import { OPEN_ACL, OpCode } from "@rookery/protocol/client";
import { RawClient } from "@rookery/testkit/client";
import { until } from "@rookery/testkit/process";
import { describe, expect, it, onTestFinished } from "vitest";
import { createZnode, useRookery } from "../../test/processes.ts";

const rookery = useRookery();
const at = (name: string) => join(rookery.directory, name);
/** With these, each start, write and stop logs a line. */
const TALKATIVE = ["--log-level=info", "--audit-enable", "--data-dir=data"];
/** Lets a test cause an uncaught error. */
const FAULTY = `echo 'process.on("SIGUSR2", () => { throw new Error("the reason") })' > fault.cjs; export NODE_OPTIONS="-r ./fault.cjs"`;

/** The named pipe `pipe`, which is full until the test reads it. */
class FullPipe {
  private readonly descriptor: number;
  private text = "";

  constructor() {
    execFileSync("mkfifo", [at("pipe")]);
    this.descriptor = openSync(at("pipe"), constants.O_RDWR | constants.O_NONBLOCK);
    onTestFinished(() => closeSync(this.descriptor));
    untilItWouldBlock(() => writeSync(this.descriptor, Buffer.alloc(4096, "\n")));
  }

  /** All that has been read so far. */
  read(): string {
    const chunk = Buffer.alloc(1 << 16);
    untilItWouldBlock(() => {
      this.text += chunk.toString("utf8", 0, readSync(this.descriptor, chunk));
    });
    return this.text;
  }
}

function untilItWouldBlock(act: () => unknown): void {
  try {
    for (;;) act();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "EAGAIN") throw error;
  }
}

async function portOf(server: ChildProcessWithoutNullStreams): Promise<number> {
  const [greeting] = await once(server.stdout, "data");
  return Number(/:(\d+),/.exec(`${greeting}`)?.[1]);
}

async function exitOf(server: ChildProcessWithoutNullStreams, signal: NodeJS.Signals): Promise<unknown> {
  const exited = once(server, "exit");
  server.kill(signal);
  return (await exited)[0];
}

describe.runIf(process.platform === "linux")("a server whose log cannot be written", { timeout: 120_000 }, () => {
  it("serves, and gives a stalled reader its lines when that reads again", async () => {
    const pipe = new FullPipe();
    const port = await portOf(rookery.startIn("exec 2>pipe", ...TALKATIVE));
    expect(await createZnode(port, "/a", "")).toBe("/a");
    await until("the lines", [], () => /SERVER_STARTED.*znode=\/a\b/s.test(pipe.read()));
  });

  it("serves after another process has made the shared pipe blocking", async () => {
    new FullPipe();
    writeFileSync(
      at("child.cjs"),
      `process.on("SIGUSR2", () => {
        require("node:child_process").spawnSync("true", { stdio: "inherit" });
        require("node:fs").writeFileSync("spawned", "");
      });`,
    );
    const server = rookery.startIn(`export NODE_OPTIONS="-r ./child.cjs"; exec 2>pipe`, ...TALKATIVE);
    const port = await portOf(server);
    server.kill("SIGUSR2");
    await until("the other process", [], () => existsSync(at("spawned")));
    for (const path of ["/a", "/b"]) expect(await createZnode(port, path, "")).toBe(path);
  });

  it("serves while its terminal is stopped", async () => {
    // The terminal's other end stays open in the server, and nobody reads it.
    const stopped = [
      "import os, sys, termios",
      "master, terminal = os.openpty()",
      "os.set_inheritable(master, True)",
      "termios.tcflow(terminal, termios.TCOOFF)",
      "os.dup2(terminal, 2)",
      "os.execv(sys.argv[1], sys.argv[1:])",
    ];
    const port = await portOf(rookery.startIn(`exec python3 -c '${stopped.join("; ")}' "$0" "$@"`, ...TALKATIVE));
    expect(await createZnode(port, "/a", "")).toBe("/a");
  });

  it("stops on SIGTERM although both streams are stalled", async () => {
    new FullPipe();
    const server = rookery.startIn("exec >pipe 2>&1", ...TALKATIVE);
    await until("the server", [], () => existsSync(at("data/control")));
    expect(await exitOf(server, "SIGTERM")).toBe(0);
    expect(existsSync(at("data/last-exit"))).toBe(false);
  });

  it.each([
    ["a stalled reader", "pipe"],
    ["a full disk", "/dev/full"],
  ])("exits after an error despite %s, and logs the reason at its next start", async (_, destination) => {
    new FullPipe();
    const server = rookery.startIn(`${FAULTY}; exec 2>${destination}`, ...TALKATIVE);
    await portOf(server);
    expect(await exitOf(server, "SIGUSR2")).toBe(1);
    const next = await rookery.start("--client-port=0", "--data-dir=data");
    await until("the reason", [], () => /PREVIOUS_EXIT_NOT_LOGGED.*UNCAUGHT_ERROR.*the reason/.test(next.problems()));
    await until("the record's removal", [], () => !existsSync(at("data/last-exit")));
  });

  it("saves why it cannot start", async () => {
    new FullPipe();
    const other = await rookery.start("--client-port=0", "--data-dir=other");
    const server = rookery.startIn("exec 2>pipe", "--data-dir=data", `--client-port=${other.port}`);
    expect((await once(server, "exit"))[0]).toBe(1);
    expect(readFileSync(at("data/last-exit"), "utf8")).toContain("is already in use");
  });
});

describe.runIf(process.platform === "linux")("a server that logs to a file", { timeout: 120_000 }, () => {
  it("writes the reason for its exit there, and saves nothing", async () => {
    const server = rookery.startIn(`${FAULTY}; exec 2>log`, ...TALKATIVE);
    await portOf(server);
    expect(await exitOf(server, "SIGUSR2")).toBe(1);
    expect(readFileSync(at("log"), "utf8")).toMatch(/UNCAUGHT_ERROR.*the reason.*\n$/);
    expect(existsSync(at("data/last-exit"))).toBe(false);
  });

  it("has written the audit line of a write when it acknowledges that, so that a kill loses none", async () => {
    const client = await RawClient.open(await portOf(rookery.startIn("exec 2>log", ...TALKATIVE)));
    onTestFinished(() => void client.drop());
    const missing: string[] = [];
    const writers = Array.from({ length: 50 }, async (_, writer) => {
      for (let round = 0; round < 10; round++) {
        const path = `/${writer}-${round}`;
        await client.call(OpCode.create, { path, data: Buffer.alloc(0), acl: OPEN_ACL, flags: 0 });
        if (!readFileSync(at("log"), "utf8").includes(`znode=${path}\t`)) missing.push(path);
      }
    });
    await Promise.all(writers);
    expect(missing).toEqual([]);
  });
});
