/** One server of `rookery dev`: a child process, and the server's answers to `srvr`. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { DEV_VARIABLE } from "@rookery/config/internal";
import { ask } from "@rookery/protocol/internal";

/** The state of the process. */
export type ProcessState = "running" | "paused" | "stopped";

/**
 * The server's role in the ensemble: one of ZooKeeper's words, or that the server looks for a leader, starts or does
 * not answer.
 */
export type Role =
  "leader" | "follower" | "observer" | "standalone" | "read-only" | "looking" | "starting" | "not answering";

/** The answer to `srvr`. */
export interface Status {
  readonly role: Role;
  readonly zxid: string | undefined;
  readonly connections: number | undefined;
}

/** How a process ended. */
export interface ProcessExit {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  /** Whether `rookery dev` has stopped or killed the process. */
  readonly asked: boolean;
}

export interface LocalServerOptions {
  readonly sid: number;
  readonly clientPort: number;
  /** Undefined for a standalone server. */
  readonly peerPort: number | undefined;
  /** The command that starts the server: a program and its arguments. */
  readonly command: readonly [string, ...string[]];
  /** Called with each line that the server logs. */
  readonly onLine: (line: string) => void;
  readonly onEnd: (end: ProcessExit) => void;
}

/** How long to wait for an answer, in milliseconds. */
const ANSWER_MS = 900;

const DOWN: Status = { role: "starting", zxid: undefined, connections: undefined };

export class LocalServer {
  readonly sid: number;
  readonly clientPort: number;
  readonly peerPort: number | undefined;
  readonly #options: LocalServerOptions;
  #child: ChildProcess | undefined;
  #state: ProcessState = "stopped";
  #asked = false;
  #status: Status = DOWN;

  constructor(options: LocalServerOptions) {
    this.#options = options;
    this.sid = options.sid;
    this.clientPort = options.clientPort;
    this.peerPort = options.peerPort;
  }

  get state(): ProcessState {
    return this.#state;
  }

  get pid(): number | undefined {
    return this.#child?.pid;
  }

  /** The status at the last {@link ask}. */
  get status(): Status {
    return this.#status;
  }

  /** Starts the process. It must be stopped. */
  start(): void {
    const { command, onLine, onEnd } = this.#options;
    const [program, ...words] = command;
    // This program chooses the server's settings, so variables with settings are not passed on. The process has a group
    // of its own, so that Ctrl+C reaches it only through this program, and once.
    const inherited = Object.entries(process.env).filter(([name]) => !name.startsWith("ROOKERY_"));
    // This program prints the changes of roles itself, so the servers log only problems.
    const env = { ...Object.fromEntries(inherited), [DEV_VARIABLE]: "1", ROOKERY_LOG_LEVEL: "warn" };
    const child = spawn(program, words, { env, detached: true, stdio: ["ignore", "ignore", "pipe", "ipc"] });
    this.#child = child;
    this.#state = "running";
    this.#asked = false;
    this.#status = DOWN;
    const { stderr } = child;
    if (stderr !== null) createInterface({ input: stderr }).on("line", onLine);
    // Node could not start the process or could not send it a signal. "close" follows all the same.
    child.on("error", (error) => onLine(error.message));
    child.once("close", (code, signal) => {
      this.#child = undefined;
      this.#state = "stopped";
      this.#status = DOWN;
      onEnd({ code, signal, asked: this.#asked });
    });
  }

  /** Kills the process, as a power loss would. It must be running or paused. */
  kill(): void {
    this.#asked = true;
    this.#child?.kill("SIGKILL");
  }

  /** Suspends the process until it is resumed. Its connections stay open. */
  pause(): void {
    this.#child?.kill("SIGSTOP");
    this.#state = "paused";
  }

  resume(): void {
    this.#child?.kill("SIGCONT");
    this.#state = "running";
  }

  /** Resolves when the process has ended, or at once if it has already. */
  async stop(): Promise<void> {
    const child = this.#child;
    if (child === undefined) return;
    this.#asked = true;
    const closed = once(child, "close");
    if (this.#state === "paused") this.resume();
    child.kill("SIGTERM");
    await closed;
  }

  /** Asks the server for its status, and remembers the answer. */
  async ask(): Promise<Status> {
    const child = this.#child;
    const status = child === undefined ? DOWN : await askSrvr(this.clientPort);
    // The process may have exited and restarted while the request was in flight.
    if (this.#child === child) this.#status = status;
    return this.#status;
  }
}

function askSrvr(port: number): Promise<Status> {
  // After any other error, the server does not listen yet, or has just exited. The next poll asks again.
  return ask({ host: "127.0.0.1", port }, "srvr", { timeoutMs: ANSWER_MS }).then(parseSrvr, (error) =>
    error.code === "ETIMEDOUT" ? { ...DOWN, role: "not answering" } : DOWN,
  );
}

/** Reads the answer to `srvr`. A server without a leader says only that it does not serve. */
export function parseSrvr(text: string): Status {
  const mode = /^Mode: (leader|follower|observer|standalone|read-only)$/m.exec(text)?.[1];
  if (mode === undefined) return { ...DOWN, role: "looking" };
  const connections = /^Connections: (\d+)$/m.exec(text)?.[1];
  return {
    role: mode as Role,
    zxid: /^Zxid: (\w+)$/m.exec(text)?.[1],
    // The connection that asks is counted, too.
    connections: connections === undefined ? undefined : Number(connections) - 1,
  };
}
