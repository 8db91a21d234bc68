/** Lets a real ZooKeeper load a copy of a snapshot, as a standalone server, and reports what it holds then. */

import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { constants, createReadStream } from "node:fs";
import { copyFile, mkdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { type AddressInfo, createServer } from "node:net";
import { basename, join } from "node:path";
import type { Writable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "@rookery/client";
import { ask } from "@rookery/protocol/internal";
import { startProgram } from "@rookery/server/internal";
import { fromZooKeeper, readLog, zooKeeperFiles } from "@rookery/zookeeper-files/internal";
import type { Launch } from "../agent/stage-file.ts";
import { STALL_MS, STALLED } from "../core/load-watch.ts";
import type { Loaded, TestClient } from "../host.ts";
import { formatHostPort, type HostPort } from "../settings.ts";
import { messageOf, refusal } from "../takeover-error.ts";
import { configPathOf, testLoadConfigOf, testLoadLaunchOf } from "./launch.ts";
import { snapshotOffsetOf } from "./processes.ts";

const POLL_MS = 100;
const ANSWER_MS = 2000;
const SESSION_MS = 60_000;
const OUTPUT_CHARS_MAX = 16_384;
/**
 * The shell execs the JVM, which is killed when descriptor 3 closes without a line. So it never outlives a Rookery that
 * crashes.
 */
const WATCHDOG_SCRIPT = '{ read -r _ <&3 || kill -9 $$; } >/dev/null 2>&1 & exec "$@" 3<&-';

/** Starts the ZooKeeper of a test load. Both methods get its directory. */
export interface TestLoadRunner {
  /** The text of ZooKeeper's own zoo.cfg. */
  config(directory: string, signal: AbortSignal): Promise<string>;
  /** The directory has the test's zoo.cfg by then. */
  start(directory: string): TestLoadServer;
}

interface TestLoadServer {
  /** Undefined while it runs. */
  ending(): Promise<{ readonly how: string; readonly output: string } | undefined>;
  /** Its position in the snapshot, which it first reads and then writes. */
  offset?(): Promise<number>;
  stop(): Promise<void>;
}

/** Runs the recorded command line as a child process. */
export function processRunner(launch: Launch): TestLoadRunner {
  return {
    config: () => configOf(launch),
    start: (directory) => new Jvm(testLoadLaunchOf(launch, join(directory, "zoo.cfg"))),
  };
}

/** The text of the zoo.cfg that the launch names. */
export async function configOf(launch: Launch): Promise<string> {
  const path = configPathOf(launch);
  if (path === undefined) return "";
  return readFile(path, "latin1").catch((error) => {
    throw refusal(`ZooKeeper's configuration cannot be read: ${messageOf(error)}.`);
  });
}

/**
 * @param directory - Is created for the test, and removed afterwards.
 * @param quote - Formats the JVM's output for an error message.
 * @throws {@link TakeoverError} `REFUSED` if ZooKeeper never serves, or does not admit the client.
 */
export async function testLoad(
  runner: TestLoadRunner,
  snapshot: string,
  directory: string,
  quote: (output: string) => string,
  signal: AbortSignal,
  client?: TestClient,
): Promise<Loaded> {
  // A server in a sidecar may still write there.
  const remove = () => rm(directory, { recursive: true, force: true, maxRetries: 5 });
  let server: TestLoadServer | undefined;
  await remove();
  await mkdir(join(directory, "version-2"), { recursive: true, mode: 0o700 });
  try {
    // Copy, and do not link: a standalone server overwrites the snapshot that it has loaded.
    await copyFile(snapshot, join(directory, "version-2", basename(snapshot)), constants.COPYFILE_FICLONE);
    const config = await runner.config(directory, signal);
    const plain = await freeEndpoint(client?.isSecure === false ? client.host : "127.0.0.1");
    let secure: HostPort | undefined;
    while (client?.isSecure === true && (secure === undefined || secure.port === plain.port))
      secure = await freeEndpoint(client.host);
    await writeFile(join(directory, "zoo.draft"), testLoadConfigOf(config, directory, plain, secure), "latin1");
    await rename(join(directory, "zoo.draft"), join(directory, "zoo.cfg"));
    server = runner.start(directory);
    for (let moved = { offset: 0, atMs: performance.now() }; ; await sleep(POLL_MS, undefined, { signal })) {
      const srvr = await ask(plain, "srvr", { timeoutMs: ANSWER_MS }).catch(() => "");
      const [, count] = /^Node count: (\d+)$/m.exec(srvr) ?? [];
      if (count !== undefined) {
        const digest = await digestAt(plain, directory, signal);
        await client?.write((secure ?? plain).port).catch((error) => {
          throw signal.aborted
            ? error
            : refusal(`In the test load, ${messageOf(error)}. Correct the settings, or set takeover.testLoad=false.`);
        });
        // ZooKeeper counts the root twice.
        return { znodes: Number(count) - 1, digest };
      }
      const ending = await server.ending();
      if (ending !== undefined)
        throw refusal(`In the test load, ZooKeeper exited with ${ending.how}${quote(lastErrorIn(ending.output))}`);
      const offset = (await server.offset?.()) ?? 0;
      if (offset !== moved.offset) moved = { offset, atMs: performance.now() };
      if (performance.now() - moved.atMs > STALL_MS)
        throw refusal(`In the test load, ZooKeeper did not start: ${STALLED}.`);
    }
  } finally {
    await server?.stop();
    await remove();
  }
}

function lastErrorIn(output: string): string {
  return output.split("\n").findLast((line) => /^\S.*(Exception|Error)\b/.test(line)) ?? output;
}

class Jvm implements TestLoadServer {
  /** How it has ended. Undefined while it runs. */
  #end: string | undefined;
  readonly #child: ChildProcess;
  readonly #ended: Promise<void>;
  #output = "";

  constructor({ command, folder: directory, variables }: Launch) {
    const child = startProgram("/bin/sh", ["-c", WATCHDOG_SCRIPT, "sh", ...command], {
      cwd: directory,
      env: variables,
      stdio: ["ignore", "pipe", "pipe", "pipe"],
    });
    this.#child = child;
    for (const stream of [child.stdout, child.stderr])
      stream?.setEncoding("utf8").on("data", (text: string) => {
        const all = this.#output + text;
        // Only complete lines are kept, since a secret is masked by its name, which may be at the beginning of a line.
        this.#output = all.length > OUTPUT_CHARS_MAX ? all.slice(-OUTPUT_CHARS_MAX).replace(/^.*/, "") : all;
      });
    const guard = child.stdio[3] as Writable | undefined;
    guard?.on("error", () => {});
    this.#ended = new Promise<string>((resolve) => {
      child.once("error", (error) => resolve(`${error.message} in ${directory}`));
      child.once("exit", (code, signal) => resolve(signal ?? `code ${code}`));
    }).then((end) => {
      guard?.end("\n");
      this.#end = end;
    });
  }

  async ending(): ReturnType<TestLoadServer["ending"]> {
    return this.#end === undefined ? undefined : { how: this.#end, output: this.#output };
  }

  async offset(): Promise<number> {
    const { pid } = this.#child;
    return pid === undefined ? 0 : snapshotOffsetOf(pid);
  }

  async stop(): Promise<void> {
    this.#child.kill("SIGKILL");
    await this.#ended;
  }
}

/**
 * Reads ZooKeeper's digest of its tree by opening a session. That changes no znode, and ZooKeeper logs the digest with
 * it.
 */
async function digestAt(endpoint: HostPort, dataDir: string, stop: AbortSignal): Promise<bigint | undefined> {
  const signal = AbortSignal.any([stop, AbortSignal.timeout(SESSION_MS)]);
  const client = await connect(formatHostPort(endpoint), { signal });
  await client.close({ timeoutMs: ANSWER_MS }).catch(() => {});
  for (const { path } of (await zooKeeperFiles({ dataDir })).logs) {
    for await (const transaction of readLog(createReadStream(path), path)) return fromZooKeeper(transaction).digest;
  }
  throw refusal("In the test load, ZooKeeper opened a session and did not log it.");
}

async function freeEndpoint(host: string): Promise<HostPort> {
  const server = createServer();
  await once(server.listen(0, host), "listening");
  const { port } = server.address() as AddressInfo;
  await new Promise((resolve) => server.close(resolve));
  return { host, port };
}
