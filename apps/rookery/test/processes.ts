/** For tests of the command as people run it: built, in a process and a folder of its own. */
import { type ChildProcess, type ChildProcessByStdio, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Readable } from "node:stream";
import { fileURLToPath } from "node:url";
import { OPEN_ACL, OpCode } from "@rookery/protocol/client";
import { reservePorts } from "@rookery/server/internal";
import { RawClient } from "@rookery/testkit/client";
import { afterEach, beforeEach, onTestFinished } from "vitest";
import { ELECTION_PORT_AWAY, PEER_PORT_AWAY } from "../src/dev.ts";

const main = fileURLToPath(new URL("../dist/main.js", import.meta.url));

/** Without variables of ours but for an admin port that is free, and without colours. */
const environment = Object.fromEntries([
  ...Object.entries(process.env).filter(([name]) => !/^(ROOKERY_|FORCE_COLOR|NODE_OPTIONS|NOTIFY_SOCKET)/.test(name)),
  ["ROOKERY_ADMIN_SERVER_PORT", "0"],
]);

export interface StartedDev {
  readonly child: ChildProcess;
  readonly clientPort: number;
  readonly ended: Promise<{ readonly code: number | null; readonly signal: string | null }>;
  type(line: string): void;
  /** Resolves when it has been said, after what was awaited before. */
  said(what: string | RegExp): Promise<RegExpExecArray>;
}

export interface Rookery {
  /** Where commands run; new for each test. */
  readonly folder: string;
  /** Runs a command to its end. */
  run(...words: Words): { readonly code: number | null; readonly out: string; readonly problem: string };
  /** Resolves when `rookery serve` has said where it listens. */
  start(...words: Words): Promise<Started>;
  /** Starts `rookery serve` on a port of the system's choice, in a shell that was told something before, as `ulimit -n 256`. */
  startIn(shell: string, ...flags: readonly string[]): ChildProcessByStdio<null, Readable, Readable>;
  /** Starts `rookery dev` on ports of its own. */
  startDev(...flags: readonly string[]): Promise<StartedDev>;
}

/** Builds the command once, and ends whatever a test has started. */
export function useRookery(): Rookery {
  let folder = "";
  let children: ChildProcess[] = [];

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), "rookery-"));
    children = [];
  });

  afterEach(async () => {
    const running = children.filter(({ exitCode, signalCode }) => exitCode === null && signalCode === null);
    const ends = running.map((child) => once(child, "exit"));
    for (const child of running) child.kill("SIGKILL");
    await Promise.all(ends);
    // Servers that a killed `rookery dev` leaves stop by themselves, and write until then.
    rmSync(folder, { recursive: true, force: true, maxRetries: 10 });
  });

  return {
    get folder() {
      return folder;
    },
    run,
    start,
    startIn,
    startDev,
  };

  function startIn(shell: string, ...flags: readonly string[]) {
    const words = [process.execPath, main, "serve", "--client-port=0", ...flags];
    const child = spawn("sh", ["-c", `${shell}; exec "$0" "$@"`, ...words], {
      ...{ cwd: folder, env: environment },
      stdio: ["ignore", "pipe", "pipe"],
    });
    children.push(child);
    return child;
  }

  function run(...words: Words) {
    const { flags, env } = sorted(words);
    const { status, stdout, stderr } = spawnSync(process.execPath, [main, ...flags], {
      cwd: folder,
      env,
      timeout: 60_000,
    });
    return { code: status, out: stdout.toString(), problem: stderr.toString() };
  }

  async function start(...words: Words): Promise<Started> {
    const { flags, env } = sorted(words);
    const child = spawn(process.execPath, [main, "serve", ...flags], { cwd: folder, env });
    children.push(child);
    let problems = "";
    child.stderr.on("data", (chunk: Buffer) => {
      problems += chunk.toString();
    });
    const ended = once(child, "close").then(([code, signal]) => ({ code, signal }));
    let greeting = "";
    while (!greeting.endsWith("\n")) {
      const chunk = await Promise.race([once(child.stdout, "data"), ended]);
      if (!Array.isArray(chunk)) throw new Error(`ended with ${chunk.code}: ${problems}`);
      greeting += chunk[0].toString();
    }
    return { child, greeting, port: Number(/:(\d+),/.exec(greeting)?.[1]), ended, problems: () => problems };
  }

  async function startDev(...flags: readonly string[]): Promise<StartedDev> {
    const clientPort = await freePorts();
    const words = [main, "dev", `--client-port=${clientPort}`, ...flags];
    const child = spawn(process.execPath, words, { cwd: folder, env: environment });
    children.push(child);
    let output = "";
    let from = 0;
    child.stdout.on("data", (chunk: Buffer) => {
      output += chunk.toString();
    });
    const ended = once(child, "close").then(([code, signal]) => ({ code, signal }));
    return {
      child,
      clientPort,
      ended,
      type: (line) => void child.stdin.write(`${line}\n`),
      async said(what) {
        const pattern = typeof what === "string" ? new RegExp(what.replace(/[.*+?^${}()|[\]\\]/g, "\\$&")) : what;
        for (;;) {
          const match = pattern.exec(output.slice(from));
          if (match !== null) {
            from += match.index + match[0].length;
            return match;
          }
          const chunk = await Promise.race([once(child.stdout, "data"), ended]);
          if (!Array.isArray(chunk) && !pattern.test(output.slice(from)))
            throw new Error(`never said ${what}:\n${output}`);
        }
      },
    };
  }
}

function sorted(words: Words) {
  const variables = words.filter((word) => typeof word !== "string");
  return { flags: words.filter((word) => typeof word === "string"), env: Object.assign({}, environment, ...variables) };
}

/** The first of {@link NEIGHBOURS} free ports. Those that `rookery dev` derives from them are free, too, until the test has ended. */
export async function freePorts(): Promise<number> {
  const { ports, release } = await reservePorts(NEIGHBOURS, [0, PEER_PORT_AWAY, ELECTION_PORT_AWAY]);
  onTestFinished(release);
  return ports[0] as number;
}

const NEIGHBOURS = 24;

export interface Started {
  readonly child: ChildProcess;
  readonly greeting: string;
  readonly port: number;
  readonly ended: Promise<{ readonly code: number | null; readonly signal: string | null }>;
  readonly problems: () => string;
}

/** Words of the command line, and variables. */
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
