/** Stops and starts the ZooKeeper server of this host: by the operator's commands, or else by its process. */
import type { ChildProcess, ChildProcessByStdio, SpawnOptions } from "node:child_process";
import { randomUUID } from "node:crypto";
import { closeSync, existsSync, fstatSync, openSync, readSync, unlinkSync, writeFileSync } from "node:fs";
import { connect, createServer } from "node:net";
import { devNull, tmpdir } from "node:os";
import { join } from "node:path";
import type { Readable } from "node:stream";
import { finished } from "node:stream/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { startProgram } from "@rookery/server/internal";
import { type Launch, TAKEOVER_DIRECTORY } from "../agent/stage-file.ts";
import type { OldServer } from "../host.ts";
import { formatHostPort, type HostPort, isEveryAddress, ownLine, type Settings } from "../settings.ts";
import { codeOf, messageOf, refusal } from "../takeover-error.ts";
import { logDirectory } from "./fence.ts";
import { withInstalledJava } from "./installation.ts";
import { withFlags } from "./launch.ts";
import { describeProcess, isAlive, isOpenInJava, serversOn, snapshotOffsetOf } from "./processes.ts";
import { sidecarRunner } from "./sidecar.ts";
import { processRunner, testLoad } from "./test-load.ts";

const STOP_MS = 30_000;
const POLL_MS = 5;
/** How much of a failed command's output is kept, how much is quoted, and how long it is awaited. */
const OUTPUT_BYTES_MAX = 8192;
const QUOTED_CHARS_MAX = 300;
const OUTPUT_WAIT_MS = 500;
/** `zkServer.sh stop` reads it. */
const PID_FILE = "zookeeper_server.pid";

/**
 * @param settings - Gives the settings as they are now.
 * @param isSecret - Whether the value of a setting, flag or variable with this name must not be shown.
 */
export function oldServer(settings: () => Settings, isSecret: (name: string) => boolean): OldServer {
  const quote = (output: string) => quoteOutput(output, isSecret);
  const isRunning = async (): Promise<boolean> => {
    const now = settings();
    if ((await serversOn(now.dataDir)).length > 0 || (await portInUse(now)) !== undefined) return true;
    return isOpenInJava(logDirectory(now));
  };
  return {
    async find() {
      const [pid] = await serversOn(settings().dataDir);
      return pid === undefined ? undefined : describeProcess(pid);
    },
    isRunning,
    async stop(mayRefuse = false) {
      const now = settings();
      const endMs = Date.now() + STOP_MS;
      let pids = await serversOn(now.dataDir);
      const failure = now.stopCommand === undefined ? undefined : await run(now.stopCommand, quote);
      // A command may also fail because the server has stopped already.
      if (failure !== undefined && mayRefuse && (await isRunning()))
        throw refusal(`ZooKeeper is still running, since takeover.stopCommand ${failure}`);
      for (;;) {
        // ZooKeeper has no graceful shutdown, and needs none: all that it has acknowledged is on its disk.
        for (const pid of pids) kill(pid);
        while (Date.now() < endMs && (await Promise.all(pids.map(isAlive))).includes(true)) await sleep(POLL_MS);
        const taken = await portInUse(now);
        if (taken === undefined && Date.now() < endMs) return;
        if (Date.now() >= endMs) {
          const what = taken === undefined ? "its process is still running" : `${formatHostPort(taken)} is still taken`;
          throw refusal(`ZooKeeper has not stopped within ${STOP_MS / 1000} s: ${what}. Check takeover.stopCommand.`);
        }
        await sleep(POLL_MS);
        // A supervisor may have started it again.
        pids = await serversOn(now.dataDir);
      }
    },
    canStart(launch) {
      // systemd ends the children of a service with it.
      const isService = process.env.INVOCATION_ID !== undefined && process.ppid === 1;
      const isRepeatable = launch !== undefined && launch.unit === undefined && launch.isContained !== true;
      return settings().startCommand !== undefined || (isRepeatable && !isService);
    },
    async start(launch, onFailure) {
      const { startCommand, dataDir, jvmFlags } = settings();
      if (startCommand === undefined)
        return relaunch(withFlags(withInstalledJava(launch as Launch), jvmFlags), dataDir, onFailure);
      const child = startDetached(startCommand, quote, onFailure);
      // A supervisor may end the command together with this process. It may also be the server itself, and never end.
      const hasEnded = () => child.pid === undefined || child.exitCode !== null || child.signalCode !== null;
      for (const endMs = Date.now() + STOP_MS; !hasEnded() && Date.now() < endMs; await sleep(50)) {
        if ((await serversOn(dataDir)).length > 0) return;
      }
    },
    async isUp() {
      // A server opens its election port when it has loaded its data and read its epochs.
      const line = ownLine(settings());
      return (
        line !== undefined &&
        accepts({ host: isEveryAddress(line.host) ? "127.0.0.1" : line.host, port: line.electionPort })
      );
    },
    async loadedBytes() {
      const [pid] = await serversOn(settings().dataDir);
      return pid === undefined ? 0 : snapshotOffsetOf(pid);
    },
    tryLoad: (launch, snapshot, signal, client) =>
      testLoad(
        processRunner(withInstalledJava(launch)),
        snapshot,
        testLoadDirectoryOf(settings()),
        quote,
        signal,
        client,
      ),
    tryLoadInSidecar: (snapshot, signal, client) =>
      testLoad(sidecarRunner(), snapshot, testLoadDirectoryOf(settings()), quote, signal, client),
  };
}

/** The directory of a test load. A crash may leave it behind. */
export function testLoadDirectoryOf({ dataDir }: Settings): string {
  return join(dataDir, TAKEOVER_DIRECTORY, "test-load");
}

function accepts(endpoint: HostPort): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ ...endpoint, timeout: OUTPUT_WAIT_MS }, () => {
      resolve(true);
      socket.destroy();
    });
    socket.on("timeout", () => socket.destroy()).on("error", () => {});
    socket.on("close", () => resolve(false));
  });
}

/** Whether the port is in use. Only this host's addresses can be tested. */
async function isPortInUse({ host, port }: HostPort): Promise<boolean> {
  const tried = (address: string | undefined) =>
    new Promise<string | undefined>((resolve) => {
      const server = createServer().once("error", (error) => resolve(codeOf(error)));
      server.listen({ port, ...(address !== undefined && { host: address }) }, () =>
        server.close(() => resolve(undefined)),
      );
    });
  const code = await tried(isEveryAddress(host) ? undefined : host);
  // The name in a server line may be that of a proxy.
  return code === "EADDRINUSE" || (code !== undefined && (await tried(undefined)) === "EADDRINUSE");
}

/**
 * Finds a port of the server that is in use. ZooKeeper has no lock file, but every server listens for clients, and
 * every member for elections.
 */
async function portInUse(settings: Settings): Promise<HostPort | undefined> {
  const line = ownLine(settings);
  const endpoints = [
    settings.clientPlace,
    ...(line === undefined ? [] : [{ host: line.host, port: line.electionPort }]),
  ];
  for (const endpoint of endpoints) {
    if (await isPortInUse(endpoint)) return endpoint;
  }
  return undefined;
}

function kill(pid: number): void {
  try {
    process.kill(pid, "SIGKILL");
  } catch (error) {
    if (codeOf(error) !== "ESRCH")
      throw refusal(`ZooKeeper's process ${pid} cannot be stopped: ${messageOf(error)}. Run Rookery as its user.`);
  }
}

/** Formats a command's output for the end of an error message. */
type Quoter = (output: string) => string;

/** Resolves to how the command has failed, with the end of its output. */
function run(command: string, quote: Quoter): Promise<string | undefined> {
  return new Promise((resolve, reject) => {
    const child = startProgram(command, [], {
      shell: true,
      stdio: ["ignore", "ignore", "pipe"],
      timeout: STOP_MS,
      env: ownVariables(),
    }) as ChildProcessByStdio<null, null, Readable>;
    let output = "";
    let isCut = false;
    child.stderr.setEncoding("utf8").on("data", (text: string) => {
      isCut ||= output.length + text.length > OUTPUT_BYTES_MAX;
      output = (output + text).slice(-OUTPUT_BYTES_MAX);
    });
    child.once("error", reject);
    child.once("exit", async (code, signal) => {
      // A child of the command may keep the pipe open.
      if (code !== 0) await finished(child.stderr, { signal: AbortSignal.timeout(OUTPUT_WAIT_MS) }).catch(() => {});
      child.stderr.destroy();
      resolve(
        code === 0
          ? undefined
          : `ended with ${signal ?? `code ${code}`}${quote(isCut ? completeLines(output) : output)}`,
      );
    });
  });
}

/**
 * The command may be the server itself and outlive this process, so its errors go to an unlinked file, and not into a
 * pipe.
 */
function startDetached(command: string, quote: Quoter, onFailure: (why: string) => void): ChildProcess {
  const errors = unlinkedFile();
  const child = detached(command, [], { shell: true, env: ownVariables() }, "ignore", errors ?? "ignore");
  watch(child, "takeover.startCommand", (why) =>
    onFailure(`${why}${quote(errors === undefined ? "" : endOf(errors))}`),
  );
  if (errors !== undefined) child.once("close", () => closeSync(errors));
  return child;
}

/** Returns undefined if no file can be made. A failure is then reported without the command's output. */
function unlinkedFile(): number | undefined {
  const path = join(tmpdir(), `rookery-start-${randomUUID()}`);
  try {
    const descriptor = openSync(path, "ax+", 0o600);
    unlinkSync(path);
    return descriptor;
  } catch {
    return undefined;
  }
}

function endOf(descriptor: number): string {
  const end = Buffer.alloc(OUTPUT_BYTES_MAX);
  const from = Math.max(0, fstatSync(descriptor).size - end.length);
  const output = end.toString("utf8", 0, readSync(descriptor, end, 0, end.length, from));
  return from > 0 ? completeLines(output) : output;
}

/**
 * Drops the first, truncated line: the part that is cut off may have had the name of a secret, by which it is masked.
 */
function completeLines(end: string): string {
  return end.replace(/^[^\n]*/, "");
}

/** The end of a command's output. Passwords are hidden, since a shell with `set -x` prints the flags of the JVM. */
function quoteOutput(output: string, isSecret: (name: string) => boolean): string {
  const masked = output.replace(/^.*$/gm, (line) => {
    // A value may have blanks, so the rest of its line goes with it.
    const secret = [...line.matchAll(/(?<![\w.-])([\w.-]+)=/g)].find(([, name = ""]) => isSecret(name));
    return secret === undefined ? line : `${line.slice(0, secret.index)}${secret[0]}(hidden)`;
  });
  const quote = masked.replace(/\s+/g, " ").trim().slice(-QUOTED_CHARS_MAX);
  return quote === "" ? "." : `: ${quote}`;
}

function relaunch(
  { command, folder: directory, variables, output }: Launch,
  dataDir: string,
  onFailure: (why: string) => void,
) {
  const [program = "", ...quote] = command;
  try {
    const to = openSync(output ?? devNull, "a");
    let child: ChildProcess;
    try {
      child = detached(program, quote, { cwd: directory, env: variables }, to, to);
    } finally {
      closeSync(to);
    }
    watch(child, output === undefined ? "its process" : `its process (see ${output})`, onFailure);
    if (child.pid !== undefined && existsSync(join(dataDir, PID_FILE)))
      writeFileSync(join(dataDir, PID_FILE), `${child.pid}`);
  } catch (error) {
    onFailure(messageOf(error));
  }
}

type Output = number | "ignore";

/** Starts a program that outlives this process. */
function detached(program: string, quote: readonly string[], options: SpawnOptions, output: Output, errors: Output) {
  return startProgram(program, quote, { ...options, detached: true, stdio: ["ignore", output, errors] });
}

function watch(child: ChildProcess, name: string, onFailure: (why: string) => void): void {
  child.once("error", (error) => onFailure(error.message));
  child.once("exit", (code, signal) => {
    if (code !== 0) onFailure(`${name} ended with ${signal ?? `code ${code}`}`);
  });
  child.unref();
}

/** The operator's commands do not need the credentials. */
function ownVariables(): NodeJS.ProcessEnv {
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith("ROOKERY_")));
}
