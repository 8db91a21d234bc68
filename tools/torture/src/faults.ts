/** Injects faults into an ensemble. */

import { execFileSync } from "node:child_process";
import { cpSync, existsSync, lstatSync, readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { cp, open, rm } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Chance } from "@rookery/testkit/chance";
import { atExit } from "@rookery/testkit/cleanup";
import { run, start } from "@rookery/testkit/process";
import type { Ensemble, Member } from "./ensemble.ts";
import { touchFiles } from "./file-faults.ts";
import { abandonedLock, countedWrites, dyingCrowd, flood } from "./floods.ts";
import { noisyNeighbours } from "./neighbours.ts";
import type { PoweredDisk } from "./power.ts";
import type { Fault } from "./schedule.ts";
import { acknowledgesMore, happens, newLeader, released, SERVES_TIMEOUT_MS, serves } from "./waits.ts";

/** Large enough for what a run writes, and small enough to be filled at once. */
export const SMALL_DISK = "1g";
const FILLING_BYTES = 1 << 20;
const WRITE_DELAY_US = 30_000;
/** Longer than any fault lasts. */
const HUNG_US = 300_000_000;
const NARROW_BYTES_PER_SECOND = 1_000_000;
const SLOW_BYTES_PER_SECOND = 50_000;
const PACKET_BYTES_MAX = 1400;
const NAME_DELAY_MS = 4000;
const EPHEMERALS = 50_000;
/** The session timeout of clients that die. */
const DEAD_TIMEOUT_MS = 4000;
/**
 * The timeout for something that must happen during a fault, in milliseconds. A healthy machine needs a tenth of it.
 * The fault stays until it has happened, so a busy machine only makes the run longer.
 */
const HAPPENS_MS_MAX = 60_000;
/** After an election, two sessions may end in any order, and one of them this much later. */
const OVERTAKING_MS = 4000;
const POLL_MS = 100;
/** All system calls with which Node and the JVM write and flush files. They use other calls for sockets. */
const DISK_CALLS = "pwrite64,pwritev,pwritev2,fsync,fdatasync";
const FLUSH_CALLS = "fsync,fdatasync,pwrite64,pwritev,pwritev2";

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

function isFileOrDirectory(path: string): boolean {
  return lstatSync(path).isFile() || lstatSync(path).isDirectory();
}

/** A fault that has begun. */
export interface Active {
  /** The kind of the fault, and the servers that it hit. */
  readonly detail: string;
  /** Resolves once everything is as before, as far as the fault itself has to undo it. */
  readonly healed: Promise<void>;
}

export interface FaultContext {
  readonly ensemble: Ensemble;
  readonly fakeTimeFile: (server: number) => string;
  /** A file that says how long a server's look-ups of names take, in milliseconds. */
  readonly nameDelayFile: (server: number) => string;
  /** The file in which a server looks for disk faults, if it was told to. */
  readonly diskFaultFile: ((server: number) => string) | undefined;
  /** The server whose data is on a small disk. */
  readonly smallDisk: number | undefined;
  /** Each server's disk. Empty in a run without power cuts. */
  readonly disks: ReadonlyMap<number, PoweredDisk>;
  /** Says whether a crash of this server is expected. An expected crash is no incident. */
  readonly expectCrash: (server: number, expected: boolean) => void;
  readonly onIncident: (message: string) => void;
}

/** Begins a fault. Resolves when it is on. */
export async function begin(fault: Fault, context: FaultContext): Promise<Active> {
  const { ensemble } = context;
  const chance = new Chance(fault.pick);
  const voters = ensemble.members.filter(({ observer }) => !observer).map(({ server }) => server);
  const all = ensemble.members.map(({ server }) => server);
  const leader = (await ensemble.leader()) ?? chance.one(voters);
  const follower = all.length === 1 ? leader : chance.one(all.filter((server) => server !== leader));
  const lastsMs = fault.lasts * 1000;
  /** What must happen while the fault is on. */
  let awaited: Promise<void> | undefined;
  const awaits = (what: Promise<boolean>, complaint: string) => {
    awaited = what.then((happened) => {
      if (!happened) context.onIncident(complaint);
    });
    awaited.catch(() => {}); // Thrown when the fault ends.
  };
  const on = (detail: string, heal: () => Promise<void> | void, ms = lastsMs): Active => ({
    detail: `${fault.kind} ${detail}`,
    healed: sleep(ms)
      .then(() => awaited)
      .then(heal),
  });
  switch (fault.kind) {
    case "kill-leader":
      return kill(leader);
    case "kill-follower":
      return kill(follower);
    case "kill-all":
      await Promise.all(all.map((server) => ensemble.kill(server)));
      return on("", () => {
        for (const server of all) ensemble.start(server);
      });
    case "kill-all-flushing": {
      // The delay comes before the call. So what a server had begun to write is not in the system's cache, as after a
      // loss of power.
      const words = ["-e", `trace=${DISK_CALLS}`, "-e", `inject=${DISK_CALLS}:delay_enter=${WRITE_DELAY_US}`];
      const traces = await Promise.all(
        all.map((server) => trace(server, "slow", [...words, ...onlySegments(ensemble.members[server - 1] as Member)])),
      );
      const healed = sleep(lastsMs - 500).then(async () => {
        await Promise.all(all.map((server) => ensemble.kill(server)));
        await Promise.all(traces.map(({ healed }) => healed));
        for (const server of all) ensemble.start(server);
      });
      return { detail: fault.kind, healed };
    }
    case "power-cut-all":
      return cutPower(all);
    case "power-cut-leader":
      return cutPower([leader]);
    case "hunt-leaders":
      return { detail: fault.kind, healed: huntLeaders(ensemble, lastsMs) };
    case "pause-leader":
    case "pause-leader-long":
      return pause(leader);
    case "pause-follower":
    case "pause-follower-long":
      return pause(follower);
    case "pause-all":
      return pauseAll();
    case "pause-all-short":
      for (const server of all) ensemble.pause(server);
      return on("", () => {
        for (const server of all) ensemble.resume(server);
      });
    case "stutter": {
      const server = chance.one(all);
      return { detail: `${fault.kind} ${server}`, healed: stutter(ensemble, server, lastsMs) };
    }
    case "rolling-restart":
      return { detail: fault.kind, healed: rollingRestart(context, chance.shuffled(all)) };
    case "isolate-leader":
      return cut(`${leader}`, [...pairsFrom(leader, all), ...pairsTo(leader, all)]);
    case "isolate-follower":
      return cut(`${follower}`, [...pairsFrom(follower, all), ...pairsTo(follower, all)]);
    case "mute-leader":
      return cut(`${leader}`, pairsFrom(leader, all));
    case "deafen-leader":
      return cut(`${leader}`, pairsTo(leader, all));
    case "cut-link": {
      const [a, b] = chance.shuffled(all) as [number, number];
      const pairs: Pair[] = [
        [a, b],
        [b, a],
      ];
      return cut(`${a}-${b}`, pairs);
    }
    case "one-way-link": {
      const [a, b] = chance.shuffled(all) as [number, number];
      return cut(`${a}→${b}`, [[a, b]]);
    }
    case "flap-links":
      return { detail: fault.kind, healed: flapLinks(ensemble, all, chance, lastsMs) };
    case "reset-links":
      ensemble.links.reset();
      return on("", () => {});
    case "slow-links":
      for (const [from, to] of allPairs(all)) ensemble.links.delay(from, to, chance.between(20, 150));
      return on("", () => ensemble.links.heal());
    case "narrow-links": {
      const pair = [leader, follower] as const;
      ensemble.links.narrow(...pair, NARROW_BYTES_PER_SECOND);
      ensemble.links.narrow(pair[1], pair[0], NARROW_BYTES_PER_SECOND);
      const writes = flood(ensemble.endpoints, chance, { clients: 4, ahead: 4, bytes: 100_000, writes: 200 }, lastsMs);
      return during(
        on(`${pair.join("-")}`, () => ensemble.links.heal()),
        writes,
      );
    }
    case "wrong-mtu":
    case "slow-server-links": {
      const server = chance.one([leader, follower]);
      for (const pair of [...pairsFrom(server, all), ...pairsTo(server, all)]) {
        if (fault.kind === "wrong-mtu") ensemble.links.limitPackets(...pair, PACKET_BYTES_MAX);
        else ensemble.links.narrow(...pair, SLOW_BYTES_PER_SECOND);
      }
      const others = ensemble.endpoints.filter((endpoint) => endpoint.server !== server);
      const writes = flood(others, chance, { clients: 4, ahead: 2, bytes: 4000, writes: 200 }, lastsMs);
      awaits(
        abandonedLock(others, chance, DEAD_TIMEOUT_MS).then((lock) => released(others, chance, lock, HAPPENS_MS_MAX)),
        `a dead client's lock stays while the links of server ${server} are half broken`,
      );
      return during(
        on(`${server}`, () => ensemble.links.heal()),
        writes,
      );
    }
    case "stalled-connections": {
      const writes = countedWrites(ensemble.endpoints, chance, COUNTED_WRITES, lastsMs).then((problems) => {
        for (const problem of problems) context.onIncident(problem);
      });
      return during({ detail: fault.kind, healed: stallConnections(ensemble, all, chance, lastsMs) }, writes);
    }
    case "three-of-five": {
      const [a, b, c, d, e] = chance.shuffled(voters) as [number, number, number, number, number];
      const pairs: Pair[] = [
        [a, d],
        [a, e],
        [b, e],
        [c, d],
        [d, e],
      ];
      return cut(`${a}, ${b}, ${c}`, [...pairs, ...pairs.map(([one, other]): Pair => [other, one])]);
    }
    case "slow-names":
      await ensemble.kill(follower);
      write(context.nameDelayFile(follower), String(NAME_DELAY_MS));
      ensemble.start(follower);
      awaits(
        serves(ensemble, follower, HAPPENS_MS_MAX),
        `server ${follower} found nobody while look-ups of names took 4 s each`,
      );
      return on(`${follower}`, () => write(context.nameDelayFile(follower), "0"));
    case "many-writes":
      return { detail: fault.kind, healed: flood(ensemble.endpoints, chance, MANY_WRITES, lastsMs) };
    case "large-writes":
      return { detail: fault.kind, healed: flood(ensemble.endpoints, chance, LARGE_WRITES, lastsMs) };
    case "noisy-neighbours": {
      const healed = noisyNeighbours(ensemble.endpoints, chance, lastsMs).then((problems) => {
        for (const problem of problems) context.onIncident(problem);
      });
      return { detail: fault.kind, healed };
    }
    case "dying-crowd":
      await dyingCrowd(ensemble.endpoints, chance, EPHEMERALS);
      return on("", () => {});
    case "full-disk":
      return fillDisk();
    case "full-disk-leader":
      return fillLeadersDisk();
    case "hung-disk-leader":
    case "hung-disk-follower": {
      const server = fault.kind === "hung-disk-leader" ? leader : follower;
      const words = ["-e", `trace=${DISK_CALLS}`, "-e", `inject=${DISK_CALLS}:delay_enter=${HUNG_US}`];
      return othersContinue(server, await trace(server, "hang", words));
    }
    case "old-disk":
      return putBackDisk(follower);
    case "touch-restart":
    case "touch-kill":
    case "touch-power-cut":
      return { detail: fault.kind, healed: touchAndEnd() };
    case "slow-disk":
      return trace(chance.one(all), "slow", [
        "-e",
        `trace=${DISK_CALLS}`,
        "-e",
        `inject=${DISK_CALLS}:delay_exit=${WRITE_DELAY_US}`,
      ]);
    case "failing-disk": {
      const server = chance.one(all);
      context.expectCrash(server, true);
      return trace(server, "fail", ["-e", `trace=${FLUSH_CALLS}`, "-e", `inject=${FLUSH_CALLS}:error=EIO`]);
    }
    case "wipe-majority": {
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
    case "clock-jump": {
      const server = chance.one(all);
      const hours = chance.one([-30, -3, 3, 30]);
      write(context.fakeTimeFile(server), `${hours > 0 ? "+" : ""}${hours}h`);
      return on(`${server} by ${hours} h`, () => write(context.fakeTimeFile(server), "+0"));
    }
  }

  async function kill(server: number): Promise<Active> {
    await ensemble.kill(server);
    return on(`${server}`, () => ensemble.start(server));
  }

  /**
   * Cuts the disk's power before it kills the server, so that flushes are in flight. A server may notice that, and exit
   * by itself.
   */
  async function cutPower(servers: readonly number[], downMs = lastsMs): Promise<Active> {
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
  async function touchAndEnd(): Promise<void> {
    for (const server of all) await serves(ensemble, server);
    const isOrderly = fault.kind === "touch-restart";
    const touches = ensemble.members.map(async (member) => {
      const touched = await touchFiles(member, Chance.stream(fault.pick, `touch ${member.server}`));
      if (isOrderly) await ensemble.shutDown(member.server);
      else if (!(await sleep(lastsMs).then(() => happens(HAPPENS_MS_MAX, touched.isLeft))))
        context.onIncident(`server ${member.server} still uses a segment that another program has touched`);
      await touched.close();
    });
    await Promise.all(touches);
    if (fault.kind === "touch-power-cut") return (await cutPower(all, 0)).healed;
    await Promise.all(all.map((server) => ensemble.kill(server)));
    for (const server of all) ensemble.start(server);
  }

  function pause(server: number): Active {
    ensemble.pause(server);
    return on(`${server}`, () => ensemble.resume(server));
  }

  function cut(who: string, pairs: readonly Pair[]): Active {
    for (const [from, to] of pairs) ensemble.links.cut(from, to);
    return on(who, () => ensemble.links.heal());
  }

  /**
   * Pauses all servers. The pause must not renew the session of a client that died before it. So that client's lock
   * must be released before the lock of a client that dies after the pause.
   */
  async function pauseAll(): Promise<Active> {
    const before = await abandonedLock(ensemble.endpoints, chance, DEAD_TIMEOUT_MS);
    for (const server of all) ensemble.pause(server);
    return on("", async () => {
      for (const server of all) ensemble.resume(server);
      const after = await abandonedLock(ensemble.endpoints, chance, DEAD_TIMEOUT_MS);
      await released(ensemble.endpoints, chance, after, HAPPENS_MS_MAX);
      if (await released(ensemble.endpoints, chance, before, OVERTAKING_MS)) return;
      context.onIncident("the lock of a client that died before a pause outlasts that of one that died after it");
    });
  }

  /** Makes the member on the small disk the leader, by killing each other leader. Then fills that disk. */
  async function fillLeadersDisk(): Promise<Active> {
    const server = context.smallDisk ?? 0;
    const until = performance.now() + SERVES_TIMEOUT_MS;
    for (let leads = leader; leads !== server && performance.now() < until; ) {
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
    await fill(file);
    return othersContinue(
      server,
      on(`${server}`, () => rmSync(file)),
    );
  }

  /**
   * While one server's disk accepts no writes, the others must commit many writes, and must release the lock of a dead
   * client.
   */
  async function othersContinue(server: number, fault: Active): Promise<Active> {
    const others = ensemble.endpoints.filter((endpoint) => endpoint.server !== server);
    const lock = await abandonedLock(others, chance, DEAD_TIMEOUT_MS);
    const writes = flood(others, chance, SMALL_WRITES, lastsMs);
    awaits(
      released(others, chance, lock, HAPPENS_MS_MAX),
      `a dead client's lock stays while the disk of server ${server} takes nothing`,
    );
    return during(fault, writes);
  }

  /**
   * Gives a server another disk, uses that disk, and later restores an older copy of it. The server must not vote then.
   */
  async function putBackDisk(server: number): Promise<Active> {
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

  async function fillDisk(): Promise<Active> {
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

  /** Injects system call faults into one server with strace. A server that has a fault file injects them itself. */
  async function trace(server: number, word: string, words: readonly string[]): Promise<Active> {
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
}

/** Tells strace to leave all other files alone. The newest acknowledged entries are then in side files only. */
function onlySegments({ dataDirectory }: Member): string[] {
  const log = join(dataDirectory, "log");
  const names = existsSync(log) ? readdirSync(log) : [];
  return names
    .filter((name) => /^[0-9a-f]{12}(-reused)?\.(log|wal)$/.test(name))
    .flatMap((name) => ["-P", join(log, name)]);
}

/** More writes than a leader keeps in memory. */
const SMALL_WRITES = { clients: 8, ahead: 64, bytes: 100, writes: 4000 } as const;
const MANY_WRITES = { clients: 24, ahead: 100, bytes: 2048, writes: 20_000 } as const;
/** The servers keep each of these writes in their logs for a while, so there are not many. */
const LARGE_WRITES = { clients: 40, ahead: 2, bytes: 1_000_000, writes: 6 } as const;
/** Enough to fill the leader's window for a follower. */
const COUNTED_WRITES = { clients: 18, bytes: 1_000_000, writes: 20 } as const;

type Pair = readonly [from: number, to: number];

function pairsFrom(server: number, all: readonly number[]): Pair[] {
  return all.filter((other) => other !== server).map((other) => [server, other]);
}

function pairsTo(server: number, all: readonly number[]): Pair[] {
  return pairsFrom(server, all).map(([from, to]) => [to, from]);
}

function allPairs(all: readonly number[]): Pair[] {
  return all.flatMap((server) => pairsFrom(server, all));
}

/** The same fault, extended until the load has ended. */
function during(fault: Active, load: Promise<void>): Active {
  return { ...fault, healed: Promise.all([fault.healed, load]).then(() => {}) };
}

async function huntLeaders(ensemble: Ensemble, lastsMs: number): Promise<void> {
  const until = performance.now() + lastsMs;
  while (performance.now() < until) {
    const leader = await ensemble.leader();
    if (leader !== undefined) {
      await ensemble.kill(leader);
      ensemble.start(leader);
    }
    await sleep(POLL_MS);
  }
}

async function stutter(ensemble: Ensemble, server: number, lastsMs: number): Promise<void> {
  const until = performance.now() + lastsMs;
  while (performance.now() < until) {
    ensemble.pause(server);
    await sleep(180);
    ensemble.resume(server);
    await sleep(20);
  }
}

async function flapLinks(ensemble: Ensemble, all: readonly number[], chance: Chance, lastsMs: number): Promise<void> {
  const until = performance.now() + lastsMs;
  while (performance.now() < until) {
    for (const [from, to] of allPairs(all)) {
      if (chance.happens(0.3)) ensemble.links.cut(from, to);
    }
    await sleep(chance.between(100, 800));
    ensemble.links.heal();
    await sleep(chance.between(0, 400));
  }
}

/**
 * Stalls one connection between the leader and another server at a time, most often the one with the log's entries,
 * behind a large message. Then the connection goes on or breaks, or the leader dies.
 */
async function stallConnections(ensemble: Ensemble, all: readonly number[], chance: Chance, lastsMs: number) {
  const until = performance.now() + lastsMs;
  while (performance.now() < until) {
    const leader = (await ensemble.leader()) ?? chance.one(all);
    const other = chance.one(all.filter((server) => server !== leader));
    const outgoing = ensemble.links.connections(leader, other);
    const isBusiest = chance.happens(0.7);
    const connection = isBusiest
      ? outgoing[0]
      : chance.shuffled([...outgoing, ...ensemble.links.connections(other, leader)])[0];
    connection?.stall(isBusiest ? COUNTED_WRITES.bytes : undefined);
    await sleep(chance.between(400, 1000));
    const ending = chance.one(["resume", "reset", "kill"]);
    if (ending === "kill") await ensemble.kill(leader);
    if (ending !== "resume") connection?.destroy();
    ensemble.links.heal();
    if (ending === "kill") ensemble.start(leader);
    await sleep(chance.between(100, 500));
  }
}

async function rollingRestart({ ensemble, onIncident }: FaultContext, servers: readonly number[]): Promise<void> {
  for (const server of servers) {
    if (!(await ensemble.shutDown(server))) onIncident(`server ${server} did not stop when told to`);
    ensemble.start(server);
    await serves(ensemble, server);
  }
}

/** Removes everything except the file with the server's id. */
export async function wipe(dataDirectory: string): Promise<void> {
  for (const name of readdirSync(dataDirectory)) {
    if (name !== "myid") await rm(join(dataDirectory, name), { recursive: true, force: true });
  }
}

/** Atomically replaces a file that a server may read at any time, so that it is never seen empty. */
function write(file: string, text: string): void {
  writeFileSync(`${file}.next`, text);
  renameSync(`${file}.next`, file);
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
