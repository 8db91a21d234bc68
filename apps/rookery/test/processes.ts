/** For tests of the command as people run it: built, in a process and a directory of its own. */
import { type ChildProcess, type ChildProcessWithoutNullStreams, spawnSync } from "node:child_process";
import { mkdtempSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { OPEN_ACL, OpCode } from "@rookery/protocol/client";
import { removeDirectory } from "@rookery/testkit/cleanup";
import { RawClient } from "@rookery/testkit/client";
import { reservePorts } from "@rookery/testkit/ports";
import { type Command, environment, Process } from "@rookery/testkit/process";
import { afterEach, beforeEach, onTestFinished } from "vitest";
import { ELECTION_PORT_OFFSET, PEER_PORT_OFFSET } from "../src/dev/dev.ts";

const main = fileURLToPath(new URL("../dist/main.js", import.meta.url));

/** An election closes connections, so a busy machine must not cause one. */
export const ELECTION_TIMEOUT = "--election-timeout=6000";

/** A free admin port, and small log segments: with the default size, each new server first writes 128 MiB of zeros. */
const DEFAULTS = { ROOKERY_ADMIN_SERVER_PORT: "0", ROOKERY_PRE_ALLOC_SIZE: "4096" };

export interface StartedDev {
  readonly child: ChildProcess;
  readonly clientPort: number;
  readonly ended: Promise<{ readonly code: number | null; readonly signal: string | null }>;
  type(line: string): void;
  /** Resolves when the process has printed this, after what was awaited before. */
  said(what: string | RegExp): Promise<RegExpExecArray>;
}

export interface Rookery {
  /** Where commands run; new for each test. */
  readonly directory: string;
  /** Runs a command to its end. */
  run(...words: Words): { readonly code: number | null; readonly out: string; readonly problem: string };
  /** Resolves when `rookery serve` has said where it listens. */
  start(...words: Words): Promise<Started>;
  /**
   * Starts `rookery serve` on a port of the system's choice, in a shell that first runs a command such as
   * `ulimit -n 256`.
   */
  startIn(shell: string, ...flags: readonly string[]): ChildProcessWithoutNullStreams;
  /** Starts `rookery dev` on ports of its own. */
  startDev(...flags: readonly string[]): Promise<StartedDev>;
}

/** Builds the command once, and ends whatever a test has started. */
export function useRookery(): Rookery {
  let directory = "";
  let children: Process[] = [];

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), "rookery-"));
    children = [];
  });

  afterEach(async () => {
    await Promise.all(children.map((child) => child.kill()));
    removeDirectory(directory);
  });

  return {
    get directory() {
      return directory;
    },
    run,
    start,
    startIn,
    startDev,
  };

  function launch(command: Command, env = sorted([]).env) {
    const started = new Process(command, { cwd: directory, env });
    children.push(started);
    return { started, child: started.child, ended: started.ended.then(({ code, signal }) => ({ code, signal })) };
  }

  function startIn(shell: string, ...flags: readonly string[]) {
    const words = [process.execPath, main, "serve", "--client-port=0", ...flags];
    return launch(["sh", "-c", `${shell}; exec "$0" "$@"`, ...words]).child;
  }

  function run(...words: Words) {
    const { flags, env } = sorted(words);
    const options = { cwd: directory, env: environment(env), timeout: 60_000 };
    const { status, stdout, stderr } = spawnSync(process.execPath, [main, ...flags], options);
    return { code: status, out: stdout.toString(), problem: stderr.toString() };
  }

  async function start(...words: Words): Promise<Started> {
    const { flags, env } = sorted(words);
    const { started, child, ended } = launch([process.execPath, main, "serve", ...flags], env);
    const [greeting] = await started.waitFor(/^.*\n$/s);
    return { child, greeting, port: Number(/:(\d+),/.exec(greeting)?.[1]), ended, problems: () => started.stderr };
  }

  async function startDev(...flags: readonly string[]): Promise<StartedDev> {
    const clientPort = await freePorts();
    const { started, child, ended } = launch([process.execPath, main, "dev", `--client-port=${clientPort}`, ...flags]);
    return {
      child,
      clientPort,
      ended,
      type: (line) => started.write(`${line}\n`),
      said: (what) => started.waitFor(what),
    };
  }
}

function sorted(words: Words): { readonly flags: readonly string[]; readonly env: NodeJS.ProcessEnv } {
  const env = Object.assign({ ...DEFAULTS }, ...words.filter((word) => typeof word !== "string"));
  return { flags: words.filter((word) => typeof word === "string"), env };
}

/**
 * The first of {@link NEIGHBOURS} free ports. Those that `rookery dev` derives from them are free, too, until the test
 * has ended.
 */
export async function freePorts(): Promise<number> {
  const { first, release } = await reservePorts(NEIGHBOURS, [0, PEER_PORT_OFFSET, ELECTION_PORT_OFFSET]);
  onTestFinished(release);
  return first;
}

const NEIGHBOURS = 24;

export interface Started {
  readonly child: ChildProcess;
  readonly greeting: string;
  readonly port: number;
  readonly ended: Promise<{ readonly code: number | null; readonly signal: string | null }>;
  readonly problems: () => string;
}

/** Arguments of the command line, and environment variables. */
type Words = readonly (string | Readonly<Record<string, string>>)[];

export async function ask(port: number, word: string): Promise<string> {
  const socket = connect(port, "127.0.0.1");
  socket.end(word);
  let answer = "";
  for await (const chunk of socket) answer += chunk;
  return answer;
}

/** Creates a znode in a new session, and returns its path. */
export async function createZnode(port: number, path: string, text: string): Promise<string | null> {
  const client = await RawClient.open(port);
  const request = { path, data: Buffer.from(text), acl: OPEN_ACL, flags: 0 };
  return (await client.call(OpCode.create, request).finally(() => client.drop())).path;
}

/** Reads a znode's data in a new session. */
export async function readZnode(port: number, path: string): Promise<string> {
  const client = await RawClient.open(port);
  return String((await client.call(OpCode.getData, { path, watch: false }).finally(() => client.drop())).data);
}
