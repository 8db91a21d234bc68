/**
 * Finds the process of a ZooKeeper server by its data directory, through Linux's /proc. On other systems it finds none.
 */
import { readdir, readFile, readlink, stat } from "node:fs/promises";
import { basename, isAbsolute, join } from "node:path";
import { runProgram } from "@rookery/server/internal";
import type { OldProcess } from "../host.ts";
import { missingFiles } from "./installation.ts";
import { MAIN_CLASSES } from "./launch.ts";

const SUPERVISORS = /^(supervisord|runsv|s6-supervise|supervise|daemon|circusd)$/;
/** Linux appends this to the path of a file that was removed. */
const DELETED = / \(deleted\)$/;
/**
 * How many descriptors are searched for jars and snapshots. The JVM opens them before any client connects, and a
 * server may have thousands of sockets.
 */
const EARLY_DESCRIPTORS_MAX = 512;

/** The pids of the servers whose `dataDir` is this directory. An embedded server is not found, and so never killed. */
export async function serversOn(dataDir: string): Promise<readonly number[]> {
  const own = await identityOf(dataDir);
  const found: number[] = [];
  for (const [pid, command] of await javaProcesses()) {
    const main = command.findIndex((arg) => MAIN_CLASSES.includes(arg));
    if (main < 0) continue;
    // The arguments are a file of settings, or a port and a directory.
    const [first = "", second] = command.slice(main + 1);
    const settings = second === undefined ? await textOf(pathSeenBy(pid, first)) : "";
    const directory = second ?? [...settings.matchAll(/^[ \t]*dataDir[ \t]*[=:][ \t]*(.*?)\s*$/gm)].at(-1)?.[1];
    if (directory !== undefined && own !== undefined && (await identityOf(pathSeenBy(pid, directory))) === own)
      found.push(pid);
  }
  return found;
}

/** Whether a Java program has a file in this directory open. A server keeps its newest log open. */
export async function isOpenInJava(directory: string): Promise<boolean> {
  const own = await identityOf(directory);
  for (const [pid] of await javaProcesses()) {
    for (const target of await openFiles(pid)) {
      if (basename(target).startsWith("log.") && (await identityOf(pathSeenBy(pid, join(target, "..")))) === own)
        return true;
    }
  }
  return false;
}

export async function describeProcess(pid: number): Promise<OldProcess | undefined> {
  const [calledAs, ...args] = splitAtNul(await textOf(`/proc/${pid}/cmdline`));
  const link = (name: string) => readlink(`/proc/${pid}/${name}`).catch(() => "");
  const variables = splitAtNul(await textOf(`/proc/${pid}/environ`)).map((entry) => entry.split(/=(.*)/s, 2));
  const output = await link("fd/1");
  const status = await textOf(`/proc/${pid}/status`);
  const parent = Number(/^PPid:\s*(\d+)/m.exec(status)?.[1] ?? 0);
  const unit = await unitOf(pid, parent);
  const launch = {
    // Java may have been upgraded since its start.
    command: [(await link("exe")).replace(DELETED, ""), ...args],
    calledAs,
    folder: (await link("cwd")).replace(DELETED, ""),
    variables: Object.fromEntries(variables) as Record<string, string>,
    output: (await stat(output).catch(() => undefined))?.isFile() ? output : undefined,
    unit: unit?.name,
    ...((await identityOf(`/proc/${pid}/root`)) !== (await identityOf("/")) && { isContained: true }),
  };
  const parentName = (await textOf(`/proc/${parent}/comm`)).trim();
  const isFirst = /^NSpid:.*\s1$/m.test(status) || /^(tini|dumb-init|docker-init)$/.test(parentName);
  const above = SUPERVISORS.test(parentName) ? parentName : isFirst ? "the runtime of its container" : undefined;
  const supervisor = unit?.restarts === true ? `systemd (${unit.name})` : above;
  const missing = missingFiles(launch, await openFiles(pid, EARLY_DESCRIPTORS_MAX));
  // A process that has ended meanwhile has given only a part of this.
  if ((await textOf(`/proc/${pid}/cmdline`)) === "") return undefined;
  return { pid, launch, supervisor, maySignal: maySignal(pid), missing };
}

/** How far the process has read or written the snapshot that it has open. 0 if there is none. */
export async function snapshotOffsetOf(pid: number): Promise<number> {
  for (const [descriptor, target] of await openDescriptors(pid, EARLY_DESCRIPTORS_MAX)) {
    if (!basename(target).startsWith("snapshot.")) continue;
    return Number(/^pos:\s*(\d+)/m.exec(await textOf(`/proc/${pid}/fdinfo/${descriptor}`))?.[1] ?? 0);
  }
  return 0;
}

/** False also for a zombie process. */
export async function isAlive(pid: number): Promise<boolean> {
  const state = /\) (\S)/.exec(await textOf(`/proc/${pid}/stat`))?.[1];
  // The first thread of a process may end before the others.
  return state !== undefined && (state !== "Z" || (await readdir(`/proc/${pid}/task`).catch(() => [])).length > 1);
}

/** The paths of a process's open files, as far as their descriptors are below `bound`. */
async function openFiles(pid: number, bound = Number.POSITIVE_INFINITY): Promise<readonly string[]> {
  return [...(await openDescriptors(pid, bound)).values()];
}

async function openDescriptors(pid: number, bound: number): Promise<ReadonlyMap<string, string>> {
  const descriptors = (await readdir(`/proc/${pid}/fd`).catch(() => [])).filter((name) => Number(name) < bound);
  const entries = descriptors.map(async (name) => {
    const target = await readlink(`/proc/${pid}/fd/${name}`).catch(() => "");
    return [name, target.replace(DELETED, "")] as const;
  });
  return new Map(await Promise.all(entries));
}

function maySignal(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

/**
 * The systemd service whose main process this is. Membership in a unit is not enough, since a shell's processes are in
 * one, too.
 */
async function unitOf(pid: number, parent: number): Promise<{ name: string; restarts: boolean } | undefined> {
  const name = /\/([^/\s]+\.service)$/m.exec(await textOf(`/proc/${pid}/cgroup`))?.[1];
  if (name === undefined) return undefined;
  const asked = runProgram("systemctl", ["show", "-p", "Restart", "-p", "MainPID", "--", name], 5000);
  const stdout = await asked.catch(() => "");
  const main = Number(/^MainPID=(\d+)$/m.exec(stdout)?.[1]);
  if (main !== pid && main !== parent) return undefined;
  return { name, restarts: !/^Restart=no$/m.test(stdout) };
}

async function javaProcesses(): Promise<readonly (readonly [pid: number, command: readonly string[]])[]> {
  const pids = (await readdir("/proc").catch(() => [])).filter((name) => /^\d+$/.test(name));
  const found: (readonly [number, readonly string[]])[] = [];
  for (const pid of pids) {
    const command = splitAtNul(await textOf(`/proc/${pid}/cmdline`));
    if (basename(command[0] ?? "") === "java") found.push([Number(pid), command]);
  }
  return found;
}

/** A path as that process sees it. */
function pathSeenBy(pid: number, path: string): string {
  return `/proc/${pid}/${isAbsolute(path) ? "root" : "cwd"}/${path}`;
}

async function identityOf(path: string): Promise<string | undefined> {
  const found = await stat(path, { bigint: true }).catch(() => undefined);
  return found && `${found.dev} ${found.ino}`;
}

/** Empty if the process has ended, or is another user's. */
function textOf(path: string): Promise<string> {
  return readFile(path, "utf8").catch(() => "");
}

function splitAtNul(text: string): readonly string[] {
  return text.split("\0").slice(0, -1);
}
