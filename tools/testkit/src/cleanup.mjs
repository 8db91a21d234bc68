/** Removes what this process started and made, however it ends. */
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { constants, tmpdir } from "node:os";
import { join } from "node:path";

/** Reads one list of pids a line, and kills those of the last list when its input closes. */
const REAPER = 'while read -r line; do pids=$line; done; [ -z "$pids" ] || kill -s KILL -- $pids';

/** @type {Set<number>} */
const pids = new Set();
/** @type {Set<() => void>} */
const steps = new Set();
/** @type {import("node:net").Socket | undefined} */
let reaper;

process.on("exit", () => {
  for (const pid of pids) sendSignal(pid, "SIGKILL");
  for (const step of [...steps].reverse()) {
    try {
      step();
    } catch (error) {
      process.stderr.write(`cleanup failed: ${error instanceof Error ? error.message : error}\n`);
    }
  }
});

/**
 * Makes SIGINT, SIGTERM and SIGHUP a normal exit, so that the steps of {@link atExit} run. For programs, not for tests.
 */
export function exitOnSignals() {
  for (const signal of /** @type {const} */ (["SIGINT", "SIGTERM", "SIGHUP"])) {
    process.on(signal, () => process.exit(128 + constants.signals[signal]));
  }
}

/**
 * Runs a synchronous step at exit, after the children are killed. The newest step runs first.
 * @param {() => void} step
 * @returns {() => void} Runs the step now instead.
 */
export function atExit(step) {
  const once = () => {
    if (steps.delete(once)) step();
  };
  steps.add(once);
  return once;
}

/** A new directory that is removed at exit. @param {string} prefix @param {string} [parent] */
export function temporaryDirectory(prefix, parent = tmpdir()) {
  const directory = mkdtempSync(join(parent, prefix));
  atExit(() => removeDirectory(directory));
  return directory;
}

/**
 * Retries, because a process that is stopping may still create files. Node's `maxRetries` would not list the directory
 * again.
 * @param {string} directory
 */
export function removeDirectory(directory) {
  for (let retries = 10; ; retries--) {
    try {
      return rmSync(directory, { recursive: true, force: true, maxRetries: 2 });
    } catch (error) {
      if (retries === 0) throw error;
    }
  }
}

/**
 * Kills a process when this one ends. A signal ends a test worker without an exit event, so a shell watches for that
 * case.
 * @param {number} pid Negative for a process group.
 * @returns {() => void} Call it when the process has ended.
 */
export function killAtExit(pid) {
  // Windows has no such shell. There, libuv puts children into a job that ends with this process.
  if (reaper === undefined && process.platform !== "win32") {
    const shell = spawn("/bin/sh", ["-c", REAPER], { cwd: "/", detached: true, stdio: ["pipe", "ignore", "ignore"] });
    shell.unref();
    reaper = /** @type {import("node:net").Socket} */ (shell.stdin).unref().on("error", () => {});
  }
  const update = () => void reaper?.write(`${[...pids].join(" ")}\n`);
  pids.add(pid);
  update();
  return () => {
    pids.delete(pid);
    update();
  };
}

/** Sends a signal. Does nothing if the process is gone. @param {number} pid @param {NodeJS.Signals} signal */
export function sendSignal(pid, signal) {
  try {
    process.kill(pid, signal);
  } catch (error) {
    const { code } = /** @type {NodeJS.ErrnoException} */ (error);
    // macOS reports EPERM for a group of zombies.
    if (code !== "ESRCH" && code !== "EPERM") throw error;
  }
}
