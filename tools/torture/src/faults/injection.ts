/** What all faults share: their surroundings, the servers that they may hit, and how they end. */
import { renameSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { type Stream, stream } from "@rookery/stage/chance";
import type { Ensemble } from "../ensemble.ts";
import type { PoweredDisk } from "../power.ts";
import type { Fault } from "../schedule.ts";

/** The session timeout of clients that die. */
export const DEAD_TIMEOUT_MS = 4000;
/**
 * The timeout for something that must happen during a fault, in milliseconds. A healthy machine needs a tenth of it.
 * The fault stays until it has happened, so a busy machine only makes the run longer.
 */
export const HAPPENS_MS_MAX = 60_000;
export const POLL_MS = 100;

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
  /**
   * Says whether a crash of this server is expected. An expected crash is no incident.
   * @param cause - If given, a crash is expected only if the server's last line of output contains this.
   */
  readonly expectCrash: (server: number, expected: boolean, cause?: string) => void;
  readonly onIncident: (message: string) => void;
}

/** One fault, at the time when it begins. */
export interface Injection {
  readonly fault: Fault;
  readonly context: FaultContext;
  readonly ensemble: Ensemble;
  readonly chance: Stream;
  readonly voters: readonly number[];
  readonly all: readonly number[];
  /** A random voter if there is no leader. */
  readonly leader: number;
  /** Any other server, or the leader if that is the only one. */
  readonly follower: number;
  readonly lastsMs: number;
  /** Keeps the fault on until `what` settles, and reports `complaint` as an incident if that did not happen. */
  awaits(what: Promise<boolean>, complaint: string): void;
  /** Declares the fault on. `heal` ends it after `ms`, by default `lastsMs`. */
  on(detail: string, heal: () => Promise<void> | void, ms?: number): Active;
}

export async function injectionOf(fault: Fault, context: FaultContext): Promise<Injection> {
  const { ensemble } = context;
  const chance = stream(fault.pick);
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
  return { fault, context, ensemble, chance, voters, all, leader, follower, lastsMs, awaits, on };
}

/** The same fault, extended until the load has ended. */
export function during(fault: Active, load: Promise<void>): Active {
  return { ...fault, healed: Promise.all([fault.healed, load]).then(() => {}) };
}

/** Atomically replaces a file that a server may read at any time, so that it is never seen empty. */
export function write(file: string, text: string): void {
  writeFileSync(`${file}.next`, text);
  renameSync(`${file}.next`, file);
}
