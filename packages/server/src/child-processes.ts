/**
 * Starts other programs, and keeps this process's descriptors from them. Two kinds lack close-on-exec, and Node cannot
 * set it: LMDB's file, whose disk space would stay in use after its removal, and the sockets of I/O threads, whose
 * clients would not see their connections end. A lint rule keeps the rest of a server from using `child_process`.
 */
import { type ChildProcess, type SpawnOptions, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, existsSync, openSync, readdirSync, readFileSync, readlinkSync } from "node:fs";
import { devNull } from "node:os";

export interface ProgramOptions extends SpawnOptions {
  readonly stdio: (number | "ignore" | "inherit" | "ipc" | "pipe")[];
}

const OWN_FILES = "/proc/self/fd";
const O_CLOEXEC = 0o2000000;

/**
 * Like `spawn`, but the program gets /dev/null in the place of each such descriptor. Only the main thread makes them,
 * so none appears between the scan and the start.
 */
export function startProgram(program: string, args: readonly string[], options: ProgramOptions): ChildProcess {
  const nothing = openSync(devNull, "r+");
  try {
    const stdio = [...options.stdio];
    for (const name of existsSync(OWN_FILES) ? readdirSync(OWN_FILES) : []) {
      if (Number(name) >= options.stdio.length && isInherited(name)) stdio[Number(name)] = nothing;
    }
    return spawn(program, args, { ...options, stdio: Array.from(stdio, (one) => one ?? "ignore") });
  } finally {
    closeSync(nothing);
  }
}

/** Resolves to the program's standard output. Rejects if it cannot be started, or fails. */
export async function runProgram(program: string, args: readonly string[], timeoutMs = 60_000): Promise<string> {
  const child = startProgram(program, args, { stdio: ["ignore", "pipe", "pipe"], timeout: timeoutMs });
  const output = { stdout: "", stderr: "" };
  for (const name of ["stdout", "stderr"] as const)
    child[name]?.setEncoding("utf8").on("data", (text: string) => {
      output[name] += text;
    });
  const [code, signal] = await once(child, "close");
  if (code !== 0) throw new Error(`${program} failed with ${signal ?? `code ${code}`}: ${output.stderr.trim()}`);
  return output.stdout;
}

function isInherited(descriptor: string): boolean {
  try {
    const target = readlinkSync(`${OWN_FILES}/${descriptor}`);
    if (!target.startsWith("socket:")) return target.includes(".mdb");
    const [, flags = "0"] = /^flags:\s*(\d+)/m.exec(readFileSync(`/proc/self/fdinfo/${descriptor}`, "latin1")) ?? [];
    return (Number.parseInt(flags, 8) & O_CLOEXEC) === 0;
  } catch {
    // It was closed meanwhile.
    return false;
  }
}
