/** Faults of disks: they lose power, fill up, hang, fail, are wiped, or are restored from an old copy. */
import { execFileSync } from "node:child_process";
import { cpSync, existsSync, lstatSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { cp, open, rm } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { stream } from "@rookery/stage/chance";
import { atExit } from "@rookery/testkit/cleanup";
import { run, start } from "@rookery/testkit/process";
import type { Member } from "../ensemble.ts";
import { touchFiles } from "../file-faults.ts";
import { abandonedLock, flood } from "../floods.ts";
import type { PoweredDisk } from "../power.ts";
import { acknowledgesMore, happens, newLeader, released, SERVES_TIMEOUT_MS, serves } from "../waits.ts";
import { type Active, DEAD_TIMEOUT_MS, during, HAPPENS_MS_MAX, type Injection, POLL_MS, write } from "./injection.ts";

/** Large enough for what a run writes, and small enough to be filled at once. */
export const SMALL_DISK = "1g";
const FILLING_BYTES = 1 << 20;
/** How long a commit of the state may take, with the exit after its failure. A full disk lasts longer. */
const COMMIT_MS = 2000;
const WRITE_DELAY_US = 30_000;
/** Longer than any fault lasts. */
const HUNG_US = 300_000_000;
/** All system calls with which Node and the JVM write and flush files. They use other calls for sockets. */
const DISK_CALLS = "pwrite64,pwritev,pwritev2,fsync,fdatasync";
const FLUSH_CALLS = "fsync,fdatasync,pwrite64,pwritev,pwritev2";
/** More writes than a leader keeps in memory. */
const SMALL_WRITES = { clients: 8, ahead: 64, bytes: 100, writes: 4000 } as const;

/**
 * Puts a server's data on a small disk of its own, for as long as the run lasts.
 *
 * @param keep - Whether the data stays after the run, in a directory beside this one.
 */
export function mountSmallDisk(directory: string, keep: () => boolean): void {
  execFileSync("mount", ["-t", "tmpfs", "-o", `size=${SMALL_DISK}`, "tmpfs", directory]);
  atExit(() => {
    if (keep()) cpSync(directory, `${directory}-of-the-small-disk`, { recursive: true, filter: isFileOrDirectory });
    execFileSync("umount", ["--lazy", directory]);
  });
}

export async function killAllWhileFlushing(injection: Injection): Promise<Active> {
  const { fault, ensemble, all, lastsMs } = injection;
  // The delay comes before the call. So what a server had begun to write is not in the system's cache, as after a
  // loss of power.
  const words = ["-e", `trace=${DISK_CALLS}`, "-e", `inject=${DISK_CALLS}:delay_enter=${WRITE_DELAY_US}`];
  const traces = await Promise.all(
    all.map((server) =>
      trace(injection, server, "slow", [...words, ...onlySegments(ensemble.members[server - 1] as Member)]),
    ),
  );
  const healed = sleep(lastsMs - 500).then(async () => {
    await Promise.all(all.map((server) => ensemble.kill(server)));
    await Promise.all(traces.map(({ healed }) => healed));
    for (const server of all) ensemble.start(server);
  });
  return { detail: fault.kind, healed };
}

/**
 * Cuts the disk's power before it kills the server, so that flushes are in flight. A server may notice that, and exit
 * by itself.
 */
export async function cutPower(
  injection: Injection,
  servers: readonly number[],
  downMs = injection.lastsMs,
): Promise<Active> {
  const { context, ensemble, on } = injection;
  const expectCrashes = (isExpected: boolean) => {
    for (const server of servers) {
      context.expectCrash(server, isExpected);
      ensemble.supervise(server, !isExpected);
    }
  };
  expectCrashes(true);
  const cuts = servers.map(async (server) => {
    const disk = context.disks.get(server) as PoweredDisk;
    await disk.cut();
    await ensemble.kill(server);
    await disk.restore();
  });
  await Promise.all(cuts);
  return on(
    servers.join(),
    () => {
      expectCrashes(false);
      for (const server of servers) ensemble.start(server);
    },
    downMs,
  );
}

/** A crash comes only after the repair, since a server may refuse to start otherwise. */
export async function touchAndEnd(injection: Injection): Promise<void> {
  const { fault, context, ensemble, all, lastsMs } = injection;
  for (const server of all) await serves(ensemble, server);
  const isOrderly = fault.kind === "touch-restart";
  const touches = ensemble.members.map(async (member) => {
    const touched = await touchFiles(member, stream(fault.pick, `touch ${member.server}`));
    if (isOrderly) await ensemble.shutDown(member.server);
    else if (!(await sleep(lastsMs).then(() => happens(HAPPENS_MS_MAX, touched.isLeft))))
      context.onIncident(`server ${member.server} still uses a segment that another program has touched`);
    await touched.close();
  });
  await Promise.all(touches);
  if (fault.kind === "touch-power-cut") return (await cutPower(injection, all, 0)).healed;
  await Promise.all(all.map((server) => ensemble.kill(server)));
  for (const server of all) ensemble.start(server);
}

export async function fillDisk({ context, ensemble, lastsMs, on }: Injection): Promise<Active> {
  const server = context.smallDisk ?? 0;
  const { dataDirectory } = ensemble.members[server - 1] as { readonly dataDirectory: string };
  const file = join(dataDirectory, "filling");
  context.expectCrash(server, true);
  ensemble.supervise(server, false);
  await fill(file);
  // The space that the server has reserved may last for a while. A start needs more.
  await sleep(lastsMs / 3);
  await ensemble.kill(server);
  ensemble.start(server);
  return on(`${server}`, async () => {
    rmSync(file);
    // However the server handled the full disk, it must recover from what it wrote.
    await ensemble.kill(server);
    context.expectCrash(server, false);
    ensemble.supervise(server, true);
    ensemble.start(server);
  });
}

/** Makes the member on the small disk the leader, by killing each other leader. Then fills that disk. */
export async function fillLeadersDisk(injection: Injection): Promise<Active> {
  const { context, ensemble, voters, leader, on } = injection;
  const server = context.smallDisk ?? 0;
  const until = performance.now() + SERVES_TIMEOUT_MS;
  for (let leads = leader; leads !== server && performance.now() < until;) {
    await ensemble.kill(leads);
    await sleep(POLL_MS);
    ensemble.start(leads);
    const next = await newLeader(ensemble, until);
    if (next === undefined) break;
    leads = next;
  }
  // Without this disk, the ensemble needs all the others.
  for (const other of voters) await serves(ensemble, other);
  const { dataDirectory } = ensemble.members[server - 1] as { readonly dataDirectory: string };
  const file = join(dataDirectory, "filling");
  // A commit of the state checks the disk space first, and ends the server if that is gone when it writes. So only a
  // commit that is under way may fail. The log and all later commits must cope with the full disk.
  context.expectCrash(server, true, "a commit to");
  await fill(file);
  void sleep(COMMIT_MS).then(() => context.expectCrash(server, false));
  return othersContinue(
    injection,
    server,
    on(`${server}`, () => rmSync(file)),
  );
}

export async function hangDisk(injection: Injection, server: number): Promise<Active> {
  const words = ["-e", `trace=${DISK_CALLS}`, "-e", `inject=${DISK_CALLS}:delay_enter=${HUNG_US}`];
  return othersContinue(injection, server, await trace(injection, server, "hang", words));
}

export function slowDisk(injection: Injection): Promise<Active> {
  const { chance, all } = injection;
  return trace(injection, chance.one(all), "slow", [
    "-e",
    `trace=${DISK_CALLS}`,
    "-e",
    `inject=${DISK_CALLS}:delay_exit=${WRITE_DELAY_US}`,
  ]);
}

export function failDisk(injection: Injection): Promise<Active> {
  const { context, chance, all } = injection;
  const server = chance.one(all);
  context.expectCrash(server, true);
  return trace(injection, server, "fail", ["-e", `trace=${FLUSH_CALLS}`, "-e", `inject=${FLUSH_CALLS}:error=EIO`]);
}

/**
 * Gives a server another disk, uses that disk, and later restores an older copy of it. The server must not vote then.
 */
export async function putBackDisk({ context, ensemble, lastsMs, on }: Injection, server: number): Promise<Active> {
  const { dataDirectory, directory } = ensemble.members[server - 1] as Member;
  const copy = join(directory, "older");
  const replace = async () => {
    await ensemble.kill(server);
    await wipe(dataDirectory);
    writeFileSync(join(dataDirectory, "initialize"), "");
    ensemble.start(server);
    await serves(ensemble, server);
  };
  await replace();
  await ensemble.shutDown(server);
  // The links between the servers run in this process, so the copy must not block it.
  await cp(dataDirectory, copy, { recursive: true, filter: isFileOrDirectory });
  ensemble.start(server);
  const knowsMore = await acknowledgesMore(ensemble, server, lastsMs / 4);
  await ensemble.kill(server);
  context.expectCrash(server, true);
  ensemble.supervise(server, false);
  await wipe(dataDirectory);
  // The data directory may be a mount of its own, so the copy cannot be renamed into it.
  await cp(copy, dataDirectory, { recursive: true });
  await rm(copy, { recursive: true });
  ensemble.start(server);
  return on(`${server}`, async () => {
    const role = (await ensemble.roles()).get(server) ?? "";
    if (role !== "" && knowsMore)
      context.onIncident(`server ${server} is ${role} although its disk was put back to an older day`);
    await replace();
    context.expectCrash(server, false);
    ensemble.supervise(server, true);
  });
}

export async function wipeMajority({ ensemble, voters, all, on }: Injection): Promise<Active> {
  await Promise.all(all.map((server) => ensemble.kill(server)));
  const wiped = voters.slice(0, Math.floor(voters.length / 2) + 1);
  for (const server of wiped) await wipe(ensemble.members[server - 1]?.dataDirectory ?? "");
  for (const server of wiped) ensemble.start(server);
  return on(wiped.join(), async () => {
    // A server that still has data must not rejoin before the wiped ones have elected a leader.
    await newLeader(ensemble, performance.now() + SERVES_TIMEOUT_MS);
    for (const server of all) ensemble.start(server);
  });
}

/** Removes everything except the file with the server's id. */
export async function wipe(dataDirectory: string): Promise<void> {
  for (const name of readdirSync(dataDirectory)) {
    if (name !== "myid") await rm(join(dataDirectory, name), { recursive: true, force: true });
  }
}

/**
 * While one server's disk accepts no writes, the others must commit many writes, and must release the lock of a dead
 * client.
 */
async function othersContinue(
  { ensemble, chance, lastsMs, awaits }: Injection,
  server: number,
  active: Active,
): Promise<Active> {
  const others = ensemble.endpoints.filter((endpoint) => endpoint.server !== server);
  const lock = await abandonedLock(others, chance, DEAD_TIMEOUT_MS);
  const writes = flood(others, chance, SMALL_WRITES, lastsMs);
  awaits(
    released(others, chance, lock, HAPPENS_MS_MAX),
    `a dead client's lock stays while the disk of server ${server} takes nothing`,
  );
  return during(active, writes);
}

/** Injects system call faults into one server with strace. A server that has a fault file injects them itself. */
async function trace(
  { fault, context, ensemble, on }: Injection,
  server: number,
  word: string,
  words: readonly string[],
): Promise<Active> {
  const member = ensemble.members[server - 1];
  const done = async () => {
    if (fault.kind !== "failing-disk") return;
    // The server must not go on with data that it could not flush. If it is still running, a restart has to show what
    // it kept.
    await ensemble.kill(server);
    context.expectCrash(server, false);
    ensemble.start(server);
  };
  if (context.diskFaultFile !== undefined) {
    const file = context.diskFaultFile(server);
    write(file, word);
    return on(`${server}`, async () => {
      write(file, "");
      await done();
    });
  }
  const logFile = join(member?.directory ?? ".", "strace.txt");
  const tracer = start(["strace", "-f", "-qq", ...words, "-o", "/dev/null", "-p", String(member?.pid)], { logFile });
  return on(`${server}`, async () => {
    tracer.signal("SIGINT");
    await tracer.ended;
    await done();
  });
}

/** Tells strace to leave all other files alone. The newest acknowledged entries are then in side files only. */
function onlySegments({ dataDirectory }: Member): string[] {
  const log = join(dataDirectory, "log");
  const names = existsSync(log) ? readdirSync(log) : [];
  return names
    .filter((name) => /^[0-9a-f]{12}(-reused)?\.(log|wal)$/.test(name))
    .flatMap((name) => ["-P", join(log, name)]);
}

async function fill(path: string): Promise<void> {
  // On ext4 this takes nearly all space at once, and then fails. A tmpfs refuses the size.
  await run(["fallocate", "--length", "1t", path]);
  const file = await open(path, "a");
  const bytes = Buffer.alloc(FILLING_BYTES);
  try {
    for (;;) await file.write(bytes);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOSPC") throw error;
  } finally {
    await file.close();
  }
}

function isFileOrDirectory(path: string): boolean {
  return lstatSync(path).isFile() || lstatSync(path).isDirectory();
}
