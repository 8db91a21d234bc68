/** One run: an ensemble under load and faults, then a quiet period, a read of the final state, and the checks. */

import { mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { stream } from "@rookery/stage/chance";
import { atExit, removeDirectory } from "@rookery/testkit/cleanup";
import { abilities } from "./abilities.ts";
import type { RunOptions } from "./arguments.ts";
import { availability, type FaultSpan, stoppages } from "./availability.ts";
import { runChecks } from "./checks/run-checks.ts";
import { Ensemble } from "./ensemble.ts";
import type { Violation } from "./evidence.ts";
import { SPOILS, selfCheck } from "./falsifications.ts";
import { begin } from "./faults/begin.ts";
import { mountSmallDisk, SMALL_DISK } from "./faults/disk.ts";
import type { FaultContext } from "./faults/injection.ts";
import { gather, Incidents, makeDirectories, messageOf, recovered, SESSION_TIMEOUT_MS } from "./final-state.ts";
import { growAndShrink } from "./growth.ts";
import { startKazoo } from "./kazoo.ts";
import { PoweredDisk } from "./power.ts";
import { Recorder } from "./recorder.ts";
import { progress, reportOutages, reportSummary, reportViolations } from "./report.ts";
import { describeSchedule, FAULT_KINDS, type Fault, mayOverlap, schedule } from "./schedule.ts";
import { targetNamed } from "./targets.ts";
import { serves } from "./waits.ts";
import { Workload } from "./workload.ts";

/**
 * How long after a disk fault a leader may still refuse requests, in milliseconds. It checks its disk space
 * periodically.
 */
const DISK_NOTICED_MS = 5000;
/** Pause between a fault and the next one if the first took longer than planned, in milliseconds. */
const RECOVERY_PAUSE_MS = 4000;
/** How long after the empty servers the one that has the data is started. */
const GROWS_LATER_MS = 2000;
const LARGE_DISK = "8g";
const STATUS_MS = 1000;
/** How many znodes are searched for a linearization. */
const SAMPLE = 400;
/**
 * The end of the servers' host names in runs with slow look-ups, and the module that slows down look-ups in a server's
 * process.
 */
const SLOW_NAMES = ".rookery.test";
const SLOW_NAMES_MODULE = new URL("../slow-names.mjs", import.meta.url).href;

/** @returns Whether all guarantees held. @throws NotRun if there is nothing to run. */
export async function run(options: RunOptions): Promise<boolean> {
  const { seed, minutes } = options;
  const target = await targetNamed(options.target, options.storageEngine);
  const faulty = selfCheck();
  if (faulty.length > 0) throw new Error(`the checks do not check: ${faulty.join("; ")}`);
  let passed = false;
  let growthPassed = true;
  const keep = () => options.keep || !passed || !growthPassed;
  const directory = mkdtempSync(join(tmpdir(), "rookery-torture-"));
  atExit(() => {
    if (!keep()) removeDirectory(directory);
  });
  const able = abilities(options.faultVariable !== undefined, target, options.servers);
  const kinds = options.faults.filter((kind) => able.kinds.includes(kind));
  const faults = kinds.length === 0 ? [] : schedule(seed, kinds, minutes * 60);
  const isStandalone = options.servers === 1;
  const servers = isStandalone ? "a standalone server" : `${options.servers} servers`;
  process.stdout.write(`${target.name}: ${servers}${options.observer ? " and an observer" : ""}, `);
  process.stdout.write(`${minutes} minutes, --seed ${seed}\n${describeSchedule(faults)}`);
  for (const reason of able.missing) process.stdout.write(`  not run: ${reason}\n`);

  const began = performance.now();
  if (options.growth && target.growth === undefined) {
    const growth = await growAndShrink({ target, directory: join(directory, "growth"), seed, rate: options.rate });
    const { ensemble, evidence, checkResults } = growth;
    growthPassed = checkResults.violations.length === 0;
    const seconds = ((performance.now() - began) / 1000).toFixed(0);
    process.stdout.write(`An ensemble grew from one server to five and back in ${seconds} s, and lost five disks:\n`);
    reportSummary(evidence, checkResults, Number(seconds));
    reportViolations(checkResults.violations, { seed, directory, ensemble, history: evidence.history });
  }
  /** What is left of the time for the load, in milliseconds. */
  const loadMs = Math.max(30_000 * minutes, 60_000 * minutes - (performance.now() - began));

  const incidents = new Incidents();
  const onIncident = incidents.add;
  /** The servers that may crash, each with what its last line of output must contain. */
  const mayCrash = new Map<number, string>();
  const fakeTimeFile = (server: number) => join(directory, `server-${server}`, "clock");
  const diskFaultFile = (server: number) => join(directory, `server-${server}`, "disk-faults");
  const { faultVariable } = options;
  const nameDelayFile = (server: number) => join(directory, `server-${server}`, "name-delay");
  const hasNames = kinds.includes("slow-names");
  const smallDisk = kinds.some((kind) => kind === "full-disk" || kind === "full-disk-leader")
    ? options.servers
    : undefined;
  const has = (...some: readonly Fault["kind"][]) => faults.some(({ kind }) => some.includes(kind));
  const disks = new Map<number, PoweredDisk>();
  if (has("power-cut-all", "power-cut-leader", "touch-power-cut")) {
    for (let server = 1; server <= options.servers + Number(options.observer); server++) {
      const size = server === smallDisk ? SMALL_DISK : LARGE_DISK;
      disks.set(server, new PoweredDisk(join(directory, `server-${server}`, "data"), size, keep));
    }
  } else if (smallDisk !== undefined) {
    const dataDirectory = join(directory, `server-${smallDisk}`, "data");
    mkdirSync(dataDirectory, { recursive: true });
    mountSmallDisk(dataDirectory, keep);
  }
  const recorder = new Recorder();
  const ensemble = await Ensemble.prepare({
    target,
    voters: options.servers,
    observer: options.observer,
    directory,
    hostOf: (server) => (hasNames ? `server-${server}${SLOW_NAMES}` : "127.0.0.1"),
    // Those two faults expect the log in its usual place.
    hasLogDirectory: (server) => disks.size > 0 && server % 2 === 0 && !has("old-disk", "kill-all-flushing"),
    onStart: (server) => recorder.started(server),
    environment: (server) => ({
      ...(hasNames ? { NODE_OPTIONS: `--import=${SLOW_NAMES_MODULE}`, NAME_DELAY_FILE: nameDelayFile(server) } : {}),
      ...(faultVariable === undefined ? {} : { [faultVariable]: diskFaultFile(server) }),
      ...(able.fakeTime === undefined || !kinds.includes("clock-jump")
        ? {}
        : fakeTimeVariables(able.fakeTime, fakeTimeFile(server))),
    }),
    onCrash: (server, how) => {
      const cause = mayCrash.get(server);
      if (cause !== undefined && how.includes(cause)) progress(`server ${server} ended with ${how}, as it may now`);
      else onIncident(`server ${server} ended with ${how}`);
    },
  });
  for (const { server } of ensemble.members) {
    writeFileSync(fakeTimeFile(server), "+0");
    writeFileSync(diskFaultFile(server), "");
    writeFileSync(nameDelayFile(server), "0");
  }
  for (const disk of disks.values()) await disk.flush();
  const context: FaultContext = {
    disks,
    ensemble,
    fakeTimeFile,
    nameDelayFile,
    diskFaultFile: faultVariable === undefined ? undefined : diskFaultFile,
    smallDisk,
    expectCrash: (server, expected, cause = "") => (expected ? mayCrash.set(server, cause) : mayCrash.delete(server)),
    onIncident,
  };
  try {
    ensemble.setAlone(1, isStandalone);
    const grows = !isStandalone && target.growth === undefined && stream(seed, "growth").happens(0.5);
    if (grows) await grow(ensemble, seed);
    else {
      for (const { server } of ensemble.members) ensemble.start(server);
    }
    await recovered(ensemble, seed);
    const missing = await makeDirectories(ensemble, seed);
    if (grows && missing > 0) onIncident(`${missing} znodes that server 1 had alone are gone since others joined it`);
    const kazoo = options.kazoo ? startKazoo(ensemble.endpoints) : undefined;
    if (kazoo === undefined) process.stdout.write("  not run: the clients of kazoo\n");
    const workload = new Workload({
      endpoints: ensemble.endpoints,
      recorder,
      chance: (purpose) => stream(seed, purpose),
      rate: options.rate,
      sessionTimeoutMs: SESSION_TIMEOUT_MS,
      onIncident,
      onRefusal: (server, error, invoked) => {
        // A leader without space on its disk refuses requests that any server has received.
        if (error !== "SYSTEMERROR" || !status.hadDiskFault(invoked))
          onIncident(`server ${server} refused a request with ${error}`);
      },
    });
    const loadBegan = recorder.now();
    const status = new Status(ensemble, recorder, workload);
    workload.start();
    const until = loadBegan + loadMs;
    const spans = await doFaults(faults, { context, recorder, workload, began: loadBegan, until, status });
    await sleep(Math.max(0, until - recorder.now()));
    const ended = recorder.now();
    progress("no more load; waiting for all servers and sessions");
    await workload.stop();
    const remains = await gather({ ensemble, recorder, workload, kazoo, onIncident, seed });
    for (const stoppage of stoppages(recorder.history, spans)) onIncident(stoppage);
    const evidence = { ...remains, incidents: incidents.all };
    status.stop();
    workload.end();
    const spoil = SPOILS.find(({ name }) => name === options.spoil);
    const judged = spoil === undefined ? evidence : spoil.apply(evidence);
    if (judged === undefined) throw new Error(`nothing was seen that '${options.spoil}' could be made of`);
    progress("judging");
    const checkResults = runChecks(judged, { sample: SAMPLE, staleSyncs: target.staleSyncs });
    passed = checkResults.violations.every(({ known }) => known !== undefined);
    reportOutages(availability(evidence.history, spans, ended));
    reportSummary(judged, checkResults, (ended - loadBegan) / 1000);
    reportViolations(checkResults.violations, { seed, directory, ensemble, history: judged.history });
    return passed && growthPassed;
  } catch (error) {
    onIncident(messageOf(error));
    const violations = incidents.all.map((message): Violation => ({ check: "incidents", message, operations: [] }));
    reportViolations(violations, { seed, directory, ensemble, history: recorder.history });
    return false;
  } finally {
    await ensemble.close();
  }
}

/** Fakes the time of the whole process, except for its monotonic clock, which must not jump. */
function fakeTimeVariables(library: string, file: string): Readonly<Record<string, string>> {
  return {
    LD_PRELOAD: library,
    FAKETIME_TIMESTAMP_FILE: file,
    FAKETIME_CACHE_DURATION: "1",
    FAKETIME_DONT_FAKE_MONOTONIC: "1",
    DONT_FAKE_MONOTONIC: "1",
  };
}

interface FaultRun {
  readonly context: FaultContext;
  readonly recorder: Recorder;
  readonly workload: Workload;
  /** When the load began and when it ends, on the recorder's clock. */
  readonly began: number;
  readonly until: number;
  readonly status: Status;
}

/**
 * Injects the faults when they are due. A fault that has to wait for others to end delays all later faults. A fault
 * that would then outlast the load is skipped.
 */
async function doFaults(faults: readonly Fault[], run: FaultRun): Promise<readonly FaultSpan[]> {
  const { context, recorder, workload, began, until, status } = run;
  const spans: FaultSpan[] = [];
  const active = new Map<Fault, Promise<void>>();
  let lateMs = 0;
  for (const fault of faults) {
    const due = began + fault.at * 1000 + lateMs;
    await sleep(Math.max(0, due - recorder.now()));
    const inTheWay = [...active].filter(([other]) => !mayOverlap(other.kind, fault.kind));
    if (inTheWay.length > 0) {
      await Promise.all(inTheWay.map(([, over]) => over));
      await sleep(RECOVERY_PAUSE_MS);
    }
    if (active.size === 0) {
      // Some faults use up the ensemble's whole fault tolerance, so the servers that the last one hit must be serving
      // again.
      for (const { server } of context.ensemble.members) await serves(context.ensemble, server);
      // The next fault may close connections, and so hide a request that would never be answered.
      await workload.answered();
    }
    lateMs += Math.max(0, recorder.now() - due);
    if (recorder.now() + fault.lasts * 1000 > until) {
      progress(`no time left for ${fault.kind}`);
      continue;
    }
    const from = recorder.now();
    status.on(fault, fault.kind);
    const { detail, healed } = await begin(fault, context);
    progress(`fault: ${detail}${fault.lasts === 0 ? "" : ` for ${fault.lasts} s`}`);
    status.on(fault, detail);
    const on = recorder.now();
    const over = healed.then(() => {
      status.off(fault);
      active.delete(fault);
      spans.push({ kind: fault.kind, detail, from, on, healed: recorder.now() });
    });
    over.catch(() => {}); // Thrown when the faults end.
    active.set(fault, over);
  }
  await Promise.all(active.values());
  return spans.sort((a, b) => a.from - b.from);
}

/**
 * Lets server 1 take writes alone. Then the others join it with empty disks. They start first, and could elect one of
 * themselves.
 */
async function grow(ensemble: Ensemble, seed: number): Promise<void> {
  progress("server 1 begins alone");
  ensemble.setAlone(1, true);
  ensemble.start(1);
  await recovered(ensemble, seed, ensemble.endpoints.slice(0, 1));
  await makeDirectories(ensemble, seed);
  await ensemble.shutDown(1);
  ensemble.setAlone(1, false);
  progress("the others join it");
  for (const { server, dataDirectory } of ensemble.members.slice(1)) {
    writeFileSync(join(dataDirectory, "initialize"), "");
    ensemble.start(server);
  }
  await sleep(GROWS_LATER_MS);
  ensemble.start(1);
}

/** Prints a status line every second. */
class Status {
  readonly #on = new Map<Fault, string>();
  readonly #timer: NodeJS.Timeout;
  #answered = 0;
  #unknown = 0;
  readonly #recorder: Recorder;
  /** When the last disk fault ended. */
  #diskHealed = Number.NEGATIVE_INFINITY;

  constructor(ensemble: Ensemble, recorder: Recorder, workload: Workload) {
    this.#recorder = recorder;
    const began = recorder.now();
    this.#timer = setInterval(() => {
      void ensemble.leader().then((leader) => {
        const seconds = Math.round((recorder.now() - began) / 1000);
        const rate = recorder.answered - this.#answered;
        const unknown = recorder.unknown - this.#unknown;
        this.#answered = recorder.answered;
        this.#unknown = recorder.unknown;
        const states = ensemble.members
          .map(({ server, state }) => (state === "up" ? "" : ` ${server} ${state}`))
          .join("");
        progress(
          `${String(seconds).padStart(4)} s  ${String(rate).padStart(5)} ops/s  ${String(unknown).padStart(3)} unknown  ` +
            `leader ${leader ?? "-"}  ${workload.connected} sessions${states}  ${[...this.#on.values()].join(", ")}`,
        );
      });
    }, STATUS_MS);
  }

  on(fault: Fault, detail: string): void {
    this.#on.set(fault, detail);
  }

  off(fault: Fault): void {
    this.#on.delete(fault);
    if (FAULT_KINDS[fault.kind].area === "disk") this.#diskHealed = this.#recorder.now();
  }

  /** Whether a fault hit the disk of some server at this time of the recorder's clock, or had just done so. */
  hadDiskFault(at: number): boolean {
    if (at < this.#diskHealed + DISK_NOTICED_MS) return true;
    return [...this.#on.keys()].some(({ kind }) => FAULT_KINDS[kind].area === "disk");
  }

  stop(): void {
    clearInterval(this.#timer);
  }
}
