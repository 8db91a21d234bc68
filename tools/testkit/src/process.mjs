/**
 * Child processes with bounded output. Every wait has a deadline, and its error shows the command and its last output.
 */
import { spawn, spawnSync } from "node:child_process";
import { appendFileSync } from "node:fs";
import { killAtExit, sendSignal } from "./cleanup.mjs";

/**
 * @typedef {readonly [program: string, ...args: string[]]} Command
 *
 * @typedef {object} StartOptions
 * @property {string | undefined} [cwd]
 * @property {NodeJS.ProcessEnv | undefined} [env] Added to this process's environment, less {@link NOT_INHERITED}.
 *   `undefined` unsets.
 * @property {string | Uint8Array | undefined} [input] All of standard input. Without it, standard input stays open.
 * @property {string} [logFile] Both output streams are also appended to this file.
 * @property {boolean} [group] Starts a process group, so that `kill` also ends the program's own children.
 *
 * @typedef {object} Ended
 * @property {number | null} code
 * @property {NodeJS.Signals | null} signal
 * @property {number | string} status The exit code, else the signal, else why it could not start, as "ENOENT".
 * @property {string} stdout
 * @property {string} stderr
 *
 * @typedef {{ readonly timeoutMs?: number | undefined }} Deadline
 */

/**
 * Environment variables that would configure a server or a runtime behind a test's back. `ROOKERY_IO_THREADS` is
 * inherited, so that any suite can run with I/O threads.
 */
const NOT_INHERITED =
  /^(ROOKERY_(?!IO_THREADS$).*|NODE_OPTIONS|NOTIFY_SOCKET|FORCE_COLOR|JAVA_TOOL_OPTIONS|JDK_JAVA_OPTIONS)$/;
/** Deadlines only catch hangs, so they are long enough for a busy machine. */
const TIMEOUT_MS = 120_000;
const POLL_MS = 50;
export const OUTPUT_CHARS_MAX = 4 * 2 ** 20;
const ERROR_CHARS_MAX = 4000;

/** Thrown when this machine lacks something that a run needs. It is no failure of what is tested. */
export class NotRun extends Error {
  /** @override */
  name = "NotRun";
}

/** @param {Command} command @param {StartOptions} [options] */
export function start(command, options) {
  return new Process(command, options);
}

/**
 * Runs a program to its end, whatever its exit code.
 * @param {Command} command @param {StartOptions & Deadline} [options]
 */
export function run(command, options = {}) {
  return start(command, { ...options, input: options.input ?? "" }).exit(options);
}

/**
 * Runs a program that must succeed, and returns its standard output.
 * @param {Command} command @param {StartOptions & Deadline} [options]
 */
export async function outputOf(command, options = {}) {
  const child = start(command, { ...options, input: options.input ?? "" });
  const { status, stdout } = await child.exit(options);
  if (status !== 0) throw child.error(`ended with ${status}`);
  return stdout;
}

/** Whether a program exists and succeeds. @param {Command} command */
export function succeeds(...[program, ...args]) {
  return spawnSync(program, args, { stdio: "ignore", timeout: TIMEOUT_MS }).status === 0;
}

/** The environment of a child. @param {NodeJS.ProcessEnv} [added] @returns {NodeJS.ProcessEnv} */
export function environment(added) {
  return { ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !NOT_INHERITED.test(name))), ...added };
}

/**
 * Polls until `check` is true: another process's readiness has no event. Rejects if `check` throws or one of the
 * processes ends.
 * @param {string} what Completes "waiting for …".
 * @param {readonly Pick<Process, "status" | "error">[]} processes
 * @param {() => boolean | Promise<boolean>} check
 * @param {Deadline & { readonly overlap?: boolean }} [options] With `overlap`, an unanswered check does not delay the
 *   next.
 * @returns {Promise<void>}
 */
export function until(what, processes, check, { timeoutMs = TIMEOUT_MS, overlap = false } = {}) {
  /** @type {NodeJS.Timeout} */
  let timer;
  return new Promise((resolve, reject) => {
    const deadline = performance.now() + timeoutMs;
    let pending = 0;
    const poll = async () => {
      const ended = processes.find((child) => child.status !== undefined);
      if (ended !== undefined) throw ended.error(`ended with ${ended.status} while waiting for ${what}`);
      if (performance.now() > deadline) {
        const outputs = processes.map((child) => child.error("is running").message);
        throw new Error([`waited ${timeoutMs} ms for ${what}`, ...outputs].join("\n"));
      }
      if (pending > 0 && !overlap) return;
      pending++;
      if (await check()) resolve(undefined);
      pending--;
    };
    timer = setInterval(() => poll().catch(reject), POLL_MS);
    poll().catch(reject);
  }).finally(() => clearInterval(timer));
}

export class Process {
  /** As in {@link Ended}. Undefined until the process has ended. @type {number | string | undefined} */
  status;
  #command;
  #isGroup;
  #streams = { stdout: new Output(), stderr: new Output(), output: new Output() };
  /** @type {Set<() => void>} */
  #waiting = new Set();

  /** @param {Command} command @param {StartOptions} [options] */
  constructor(command, { cwd, env, input, logFile, group = false } = {}) {
    const [program, ...args] = command;
    this.#command = command;
    this.#isGroup = group;
    const child = spawn(program, args, { cwd, env: environment(env), detached: group });
    /** For its streams. @readonly */
    this.child = child;
    /** 0 if it could not start. @readonly */
    this.pid = child.pid ?? 0;
    // A group's id stays taken while a member lives. A single pid is free for reuse at exit.
    if (this.pid !== 0) child.once(group ? "close" : "exit", killAtExit(group ? -this.pid : this.pid));
    for (const name of /** @type {const} */ (["stdout", "stderr"])) {
      child[name].setEncoding("utf8").on("data", (/** @type {string} */ text) => {
        this.#streams[name].append(text);
        this.#streams.output.append(text);
        if (logFile !== undefined) appendFileSync(logFile, text);
        for (const wake of this.#waiting) wake();
      });
    }
    // A program may end without reading its input.
    child.stdin.on("error", () => {});
    if (input !== undefined) child.stdin.end(input);
    /** @type {string | undefined} */
    let failure;
    child.on("error", (/** @type {NodeJS.ErrnoException} */ error) => {
      failure = error.code;
    });
    /** Resolves when the process has ended and all its output is read. No deadline. @readonly @type {Promise<Ended>} */
    this.ended = new Promise((resolve) => {
      child.once("close", (code, signal) => {
        this.status = failure ?? code ?? signal ?? "unknown";
        resolve({ code, signal, status: this.status, stdout: this.stdout, stderr: this.stderr });
        for (const wake of this.#waiting) wake();
      });
    });
  }

  get stdout() {
    return this.#streams.stdout.text;
  }

  get stderr() {
    return this.#streams.stderr.text;
  }

  /** Both streams, in the order of arrival. */
  get output() {
    return this.#streams.output.text;
  }

  get isRunning() {
    return this.child.exitCode === null && this.child.signalCode === null;
  }

  /** Writes to standard input. @param {string} text */
  write(text) {
    this.child.stdin.write(text);
  }

  /**
   * Resolves to the first match after the previous one on that stream. Rejects if the process ends without one.
   * @param {string | RegExp} pattern
   * @param {Deadline & { readonly stream?: "stdout" | "stderr" | "output", readonly line?: boolean }} [options]
   *   With `line`, it also waits for the rest of the matching line and skips it.
   * @returns {Promise<RegExpExecArray>}
   */
  async waitFor(pattern, { stream = "stdout", line = false, timeoutMs } = {}) {
    const expression = typeof pattern === "string" ? RegExp(pattern.replace(/[.*+?^${}()|[\]\\]/g, "\\$&")) : pattern;
    const output = this.#streams[stream];
    return this.#wait(`print ${pattern}`, timeoutMs, () => {
      const match = expression.exec(output.text.slice(output.cursor));
      if (match === null) return undefined;
      const end = output.cursor + match.index + match[0].length;
      const next = line ? output.text.indexOf("\n", end) + 1 : end;
      // A killed program may leave its last line unfinished.
      if (next < end && this.status === undefined) return undefined;
      output.cursor = next < end ? output.text.length : next;
      return match;
    });
  }

  /** Awaits the end. At the deadline it kills the process and rejects. @param {Deadline} [options] */
  async exit({ timeoutMs } = {}) {
    try {
      await this.#wait("end", timeoutMs, () => this.status);
    } catch (error) {
      await this.kill();
      throw error;
    }
    return this.ended;
  }

  /** @param {NodeJS.Signals} signal @returns {boolean} False if the process had ended. */
  signal(signal) {
    return this.pid !== 0 && this.child.kill(signal);
  }

  /** Sends SIGTERM, also to a paused process, and SIGKILL at the deadline. @param {Deadline} [options] */
  async stop({ timeoutMs = TIMEOUT_MS / 2 } = {}) {
    this.signal("SIGTERM");
    if (process.platform !== "win32") this.signal("SIGCONT");
    await this.exit({ timeoutMs }).catch(() => {});
    return this.ended;
  }

  /** Sends SIGKILL and awaits the end. */
  async kill() {
    if (this.#isGroup && this.pid !== 0 && this.status === undefined) sendSignal(-this.pid, "SIGKILL");
    this.signal("SIGKILL");
    // A grandchild that survives may hold the pipes open.
    const timer = setTimeout(() => {
      for (const stream of [this.child.stdout, this.child.stderr]) stream.destroy();
    }, 5000);
    return this.ended.finally(() => clearTimeout(timer));
  }

  /** An error with the command and its last output. @param {string} problem */
  error(problem) {
    const command = this.#command.join(" ").slice(0, 300);
    return new Error(`${command} ${problem}:\n${this.output.slice(-ERROR_CHARS_MAX).trimEnd()}`);
  }

  /**
   * @template T
   * @param {string} what @param {number | undefined} timeoutMs @param {() => T | undefined} find
   * @returns {Promise<T>}
   */
  #wait(what, timeoutMs = TIMEOUT_MS, find) {
    return new Promise((resolve, reject) => {
      const check = (isLate = false) => {
        const found = find();
        if (found !== undefined) resolve(found);
        else if (this.status !== undefined) reject(this.error(`ended with ${this.status} and did not ${what}`));
        else if (isLate) reject(this.error(`did not ${what} within ${timeoutMs} ms`));
        else return;
        clearTimeout(timer);
        this.#waiting.delete(check);
      };
      const timer = setTimeout(check, timeoutMs, true);
      this.#waiting.add(check);
      check();
    });
  }
}

/** The end of a stream: at least its last half of {@link OUTPUT_CHARS_MAX} characters. */
class Output {
  text = "";
  /** Where the next search begins. */
  cursor = 0;

  /** @param {string} text */
  append(text) {
    this.text += text;
    if (this.text.length <= OUTPUT_CHARS_MAX) return;
    const dropped = this.text.length - OUTPUT_CHARS_MAX / 2;
    this.text = this.text.slice(dropped);
    this.cursor = Math.max(0, this.cursor - dropped);
  }
}
