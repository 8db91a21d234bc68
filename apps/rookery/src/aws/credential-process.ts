/** Runs a profile's `credential_process`, directly or through Amazon's providers, and ends it at a deadline. */
import type { ChildProcess } from "node:child_process";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { once } from "node:events";
import { readdirSync, readFileSync } from "node:fs";
import { isatty } from "node:tty";
import { Refusal } from "../stored-data/refusal.ts";

const UNATTENDED_MS = 100_000;
/** At a terminal, the program may wait for a password, a second factor or a browser. */
const ATTENDED_MS = 900_000;
/** Credentials take a few thousand characters. */
const OUTPUT_CHARS_MAX = 1 << 20;
const NAME = "The credential_process in ~/.aws/config";

/**
 * Runs a command in a shell, as Amazon's tools do, and resolves to its output. It inherits standard error.
 * @throws {@link Refusal}
 */
export async function runCredentialProcess(
  command: string,
  signal: AbortSignal | undefined,
  timeoutMs = defaultTimeoutMs(),
): Promise<string> {
  const { startProgram } = await import("@rookery/server/internal");
  signal?.throwIfAborted();
  const child = startProgram(command, [], { shell: true, stdio: ["ignore", "pipe", "inherit"] });
  const read = async () => {
    let text = "";
    for await (const chunk of child.stdout?.setEncoding("utf8") ?? []) {
      text += chunk;
      if (text.length > OUTPUT_CHARS_MAX) throw new Refusal(`${NAME} printed more than 1 MiB, and was stopped.`);
    }
    return text;
  };
  const late = `${NAME} did not finish within ${timeoutMs / 1000} s, and was stopped.`;
  const ended = Promise.all([read(), once(child, "close")]);
  const [text, [code, killedBy]] = await within(timeoutMs, late, signal, ended).catch((error: unknown) => {
    kill(child);
    throw error;
  });
  if (code !== 0) throw new Refusal(`${NAME} exited with ${code ?? killedBy}.`);
  return text;
}

/**
 * Asks Amazon's providers. They run the `credential_process` of a role's source profile, without a deadline or a way to
 * abort it.
 * @throws {@link Refusal} at the deadline.
 */
export async function runProviders<T>(
  provide: () => Promise<T>,
  profile: string,
  signal: AbortSignal | undefined,
  timeoutMs = defaultTimeoutMs(),
): Promise<T> {
  const children: ChildProcess[] = [];
  const onStart = (message: unknown) => children.push((message as { readonly process: ChildProcess }).process);
  const late = `The profile ${profile} gave no credentials for S3 within ${timeoutMs / 1000} s. Check its credential_process or that of its source_profile, and the connection to STS.`;
  subscribe("child_process", onStart);
  try {
    return await within(timeoutMs, late, signal, provide());
  } finally {
    unsubscribe("child_process", onStart);
    for (const child of children) kill(child);
  }
}

/** Settles as `work` does, or rejects with the message `late` after `ms`, or with the signal's reason. */
async function within<T>(ms: number, late: string, signal: AbortSignal | undefined, work: Promise<T>): Promise<T> {
  let reject = (_reason: unknown) => {};
  const abort = () => reject(signal?.reason);
  const timer = setTimeout(() => reject(new Refusal(late)), ms);
  signal?.addEventListener("abort", abort);
  try {
    return await new Promise<T>((resolve, fail) => {
      reject = fail;
      work.then(resolve, fail);
      if (signal?.aborted === true) abort();
    });
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener("abort", abort);
  }
}

/**
 * Kills a shell, and on Linux all that it has started. A process group would be simpler, but Node makes one only
 * together with a session, in which the program cannot prompt on the terminal.
 */
function kill(child: ChildProcess): void {
  child.stdout?.destroy();
  child.stderr?.destroy();
  if (child.pid === undefined || child.exitCode !== null || child.signalCode !== null) return;
  const processes = process.platform === "linux" ? listProcesses() : [];
  const doomed = new Set([child.pid]);
  for (const one of doomed) {
    for (const { pid, parent } of processes) {
      if (parent === one) doomed.add(pid);
    }
    orUndefined(() => process.kill(one, "SIGKILL"));
  }
}

function listProcesses(): readonly { readonly pid: number; readonly parent: number }[] {
  const names = orUndefined(() => readdirSync("/proc")) ?? [];
  return names
    .filter((name) => /^\d+$/.test(name))
    .map((name) => {
      const status = orUndefined(() => readFileSync(`/proc/${name}/status`, "utf8")) ?? "";
      return { pid: Number(name), parent: Number(/^PPid:\s+(\d+)/m.exec(status)?.[1]) };
    });
}

/** A process may have ended meanwhile, or belong to another user. */
function orUndefined<T>(act: () => T): T | undefined {
  try {
    return act();
  } catch {
    return undefined;
  }
}

function defaultTimeoutMs(): number {
  return isatty(0) || isatty(2) ? ATTENDED_MS : UNATTENDED_MS;
}
