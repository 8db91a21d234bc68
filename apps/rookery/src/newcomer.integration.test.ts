/**
 * What a newcomer does first, with the built command and packages. It must pass on every system, so it uses no shell,
 * link or signal other than a kill.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { constants } from "node:os";
import { join } from "node:path";
import { outputOf, type Process, start } from "@rookery/testkit/process";
import { rookeryCommand, untilServing } from "@rookery/testkit/server";
import { testDirectory } from "@rookery/testkit/vitest";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { ELECTION_TIMEOUT, freePorts } from "../test/processes.ts";

/** As in a synchronised home directory: with spaces and an accent, and too long for the address of a socket. */
const HOME = "José M/Library/CloudStorage/OneDrive - Example Corporation/Documents/evaluations/rookery";
const SERVER_FLAGS = ["--admin-server-port=0", "--pre-alloc-size=4096"];
/** A preload that imitates another system must reach every process. */
const env = { NODE_OPTIONS: process.env.NODE_OPTIONS };

const built = (name: string) => JSON.stringify(new URL(`../../../packages/${name}/dist/index.js`, import.meta.url));

/** A program that counts its runs under a lock, on the server at `address`. */
const COUNT_UNDER_LOCK = `
  import { connect } from ${built("client")};
  import { Locks } from ${built("recipes")};
  const zk = await connect(address);
  await new Locks(zk, "/locks").withLock("order 17", async () => {
    await zk.create("/run-", "", { sequential: true });
    console.log((await zk.getChildren("/")).children.filter((name) => name.startsWith("run-")).length);
  });
  await zk.close();`;

let cwd: string;
let port: number;
const running: Process[] = [];

beforeEach(async () => {
  cwd = join(testDirectory(), HOME);
  mkdirSync(cwd, { recursive: true });
  port = await freePorts();
});

afterEach(() => Promise.all(running.splice(0).map((child) => child.kill())));

describe("a newcomer", { timeout: 600_000 }, () => {
  it("serves, uses the shell and a lock, and finds the data again after a kill", async () => {
    const server = await serve();
    await shell("create", "/café", "blue");
    const program = `const address = "127.0.0.1:${port}"; ${COUNT_UNDER_LOCK}`;
    expect(await node(program)).toBe("1");
    await server.kill();
    await serve();
    expect(await shell("get", "/café")).toBe("blue");
    expect(await node(program)).toBe("2");
  });

  it("cannot start a second server on the same directory", async ({ skip }) => {
    skip("WINEHOMEDIR" in process.env, "wine lets two processes listen on one named pipe");
    const { pid } = await serve();
    const { code, stderr } = await launch("serve", `--client-port=${port + 1}`, ...SERVER_FLAGS).exit();
    expect(stderr).toContain(`Process ${pid} has`);
    expect(code).toBe(3);
  });

  it("backs up a running server and restores it, in directories that a file manager has shown", async () => {
    for (const directory of ["rookery-data", "backups", "restored", "exported/version-2"]) {
      mkdirSync(join(cwd, directory), { recursive: true });
      for (const name of [".DS_Store", "desktop.ini"]) writeFileSync(join(cwd, directory, name), "view");
    }
    const server = await serve();
    await rookery("backup", "backups/");
    await shell("create", "/config", "green");
    await rookery("backup", "backups/", "--incremental");
    await rookery("export", "exported");
    await server.kill();
    await rookery("restore", "backups/", "--data-dir=restored");
    await serve("--data-dir=restored");
    expect(await shell("get", "/config")).toBe("green");
  });

  it("kills the leader of `rookery dev`, and keeps the shell's ephemeral znode", async () => {
    const dev = launch("dev", `--client-port=${port}`, "--", ELECTION_TIMEOUT, ...SERVER_FLAGS);
    const leader = Number((await dev.waitFor(/server (\d) leads/))[1]);
    for (const offset of [0, 1, 2]) await untilServing(dev, port + offset);
    const follower = (leader % 3) + 1;
    const prompt = launch("shell", "-waitforconnection", "-server", `127.0.0.1:${port + follower - 1}`);
    prompt.write("create -e /me here\r\n");
    await prompt.waitFor("Created /me", { stream: "output" });

    dev.write(`k ${leader}\r\n`);
    await dev.waitFor(RegExp(`server [^${leader}] leads`));
    prompt.write("set /me still-here\r\nget /me\r\n");
    await prompt.waitFor(/^still-here$/m);

    dev.write(`p ${follower}\r\n`);
    await dev.waitFor("SIGSTOP" in constants.signals ? "is paused" : "cannot pause");
    dev.write("q\r\n");
    expect((await dev.exit()).code).toBe(0);
  });

  it("embeds a server, which keeps its data across a stop", async () => {
    const program = `
      import { STATE_TABLES, startServer } from ${built("server")};
      import { openLmdbEngine } from ${built("storage-lmdb")};
      const engine = await openLmdbEngine({ directory: "data", tables: STATE_TABLES });
      const server = await startServer(engine, { clientPort: 0 });
      const address = "127.0.0.1:" + server.address.port;
      ${COUNT_UNDER_LOCK}
      await server.stop();`;
    expect(await node(program)).toBe("1");
    expect(await node(program)).toBe("2");
  });
});

function launch(...args: string[]): Process {
  const child = start(rookeryCommand(args), { cwd, env });
  running.push(child);
  return child;
}

async function serve(...flags: string[]): Promise<Process> {
  const server = launch("serve", `--client-port=${port}`, ...SERVER_FLAGS, ...flags);
  await server.waitFor("listens on");
  return server;
}

/** Runs a command that must succeed, and returns its output. */
async function rookery(...args: string[]): Promise<string> {
  return (await outputOf(rookeryCommand(args), { cwd, env })).trim();
}

function shell(...args: string[]): Promise<string> {
  return rookery("shell", "-q", "-waitforconnection", "-server", `localhost:${port}`, ...args);
}

async function node(program: string): Promise<string> {
  writeFileSync(join(cwd, "program.mjs"), program);
  return (await outputOf([process.execPath, "program.mjs"], { cwd, env })).trim();
}
