/** Lets a real ZooKeeper load a copy of a snapshot, as a standalone server on loopback, and reports what it holds then. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { constants, createReadStream } from "node:fs";
import { copyFile, mkdir, readFile, rm, writeFile } from "node:fs/promises";
import { type AddressInfo, connect as connectSocket, createServer } from "node:net";
import { basename, join } from "node:path";
import type { Writable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "@rookery/client";
import { fromZooKeeper, readLog, zooKeeperFiles } from "@rookery/zookeeper-files";
import type { Launch } from "../agent/stage-file.ts";
import type { Loaded } from "../host.ts";
import { messageOf, refusal } from "../takeover-error.ts";
import { configPathOf, trialConfigOf, trialLaunchOf } from "./launch.ts";

const LOAD_MS = 600_000;
const LOOK_MS = 100;
const ANSWER_MS = 2000;
const SESSION_MS = 60_000;
const OUTPUT_CHARS_MAX = 16_384;
/** The JVM takes the shell's place. It is killed when descriptor 3 closes without a line, so it never outlives a Rookery that crashes. */
const GUARDED = '{ read -r _ <&3 || kill -9 $$; } >/dev/null 2>&1 & exec "$@" 3<&-';

/** The text of the zoo.cfg that the launch names. */
export async function configOf(launch: Launch): Promise<string> {
  const path = configPathOf(launch);
  if (path === undefined) return "";
  return readFile(path, "latin1").catch((error) => {
    throw refusal(`ZooKeeper's configuration cannot be read: ${messageOf(error)}.`);
  });
}

/**
 * @param directory - Is created for the trial, and removed afterwards.
 * @param quote - Makes the end of a sentence from the JVM's output.
 * @throws {@link TakeoverError} `REFUSED` if ZooKeeper does not come to serve.
 */
export async function trialLoad(
  launch: Launch,
  snapshot: string,
  directory: string,
  quote: (output: string) => string,
  signal: AbortSignal,
): Promise<Loaded> {
  await rm(directory, { recursive: true, force: true });
  await mkdir(join(directory, "version-2"), { recursive: true, mode: 0o700 });
  try {
    // No link: a standalone server writes over the snapshot that it has loaded.
    await copyFile(snapshot, join(directory, "version-2", basename(snapshot)), constants.COPYFILE_FICLONE);
    const [port, configPath] = [await freePort(), join(directory, "zoo.cfg")];
    await writeFile(configPath, trialConfigOf(await configOf(launch), directory, port), "latin1");
    await using jvm = new Jvm(trialLaunchOf(launch, configPath));
    for (const endMs = performance.now() + LOAD_MS; ; await sleep(LOOK_MS, undefined, { signal })) {
      const [, count] = /^Node count: (\d+)$/m.exec(await askSrvr(port)) ?? [];
      // ZooKeeper counts the root twice.
      if (count !== undefined) return { znodes: Number(count) - 1, digest: await digestAt(port, directory, signal) };
      if (jvm.end !== undefined) throw refusal(`In a trial, ZooKeeper ended with ${jvm.end}${quote(jvm.lastError)}`);
      if (performance.now() > endMs) throw refusal("In a trial, ZooKeeper did not load the data within ten minutes.");
    }
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

class Jvm implements AsyncDisposable {
  /** How it has ended. Undefined while it runs. */
  end: string | undefined;
  readonly #child: ChildProcess;
  readonly #ended: Promise<void>;
  #output = "";

  constructor({ command, folder, variables }: Launch) {
    const child = spawn("/bin/sh", ["-c", GUARDED, "sh", ...command], {
      cwd: folder,
      env: variables,
      stdio: ["ignore", "pipe", "pipe", "pipe"],
    });
    this.#child = child;
    for (const stream of [child.stdout, child.stderr])
      stream?.setEncoding("utf8").on("data", (text: string) => {
        const all = this.#output + text;
        // Only complete lines are kept: the name of a secret may stand at the beginning of one.
        this.#output = all.length > OUTPUT_CHARS_MAX ? all.slice(-OUTPUT_CHARS_MAX).replace(/^.*/, "") : all;
      });
    const guard = child.stdio[3] as Writable | undefined;
    guard?.on("error", () => {});
    this.#ended = new Promise<string>((resolve) => {
      child.once("error", (error) => resolve(`${error.message} in ${folder}`));
      child.once("exit", (code, signal) => resolve(signal ?? `code ${code}`));
    }).then((end) => {
      guard?.end("\n");
      this.end = end;
    });
  }

  get lastError(): string {
    return this.#output.split("\n").findLast((line) => /^\S.*(Exception|Error)\b/.test(line)) ?? this.#output;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#child.kill("SIGKILL");
    await this.#ended;
  }
}

/** A new session changes no znode, and ZooKeeper logs the digest of its tree with it. */
async function digestAt(port: number, dataDir: string, stop: AbortSignal): Promise<bigint | undefined> {
  const signal = AbortSignal.any([stop, AbortSignal.timeout(SESSION_MS)]);
  const client = await connect(`127.0.0.1:${port}`, { signal });
  await client.close({ timeoutMs: ANSWER_MS }).catch(() => {});
  for (const { path } of (await zooKeeperFiles({ dataDir })).logs)
    for await (const transaction of readLog(createReadStream(path), path)) return fromZooKeeper(transaction).digest;
  throw refusal("In a trial, ZooKeeper opened a session and did not log it.");
}

/** Empty if no server answers. */
function askSrvr(port: number): Promise<string> {
  return new Promise((resolve) => {
    let text = "";
    const socket = connectSocket({ host: "127.0.0.1", port, timeout: ANSWER_MS }, () => socket.write("srvr"));
    socket.on("timeout", () => socket.destroy()).on("error", () => {});
    socket.on("close", () => resolve(text));
    socket.on("data", (bytes) => {
      text = `${text}${bytes}`.slice(0, OUTPUT_CHARS_MAX);
    });
  });
}

async function freePort(): Promise<number> {
  const server = createServer();
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo;
  await new Promise((resolve) => server.close(resolve));
  return port;
}
