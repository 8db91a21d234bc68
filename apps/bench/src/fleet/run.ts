/**
 * One scenario on one system, from the start of its servers to the result. Its process ends afterwards, and takes all
 * of that with it.
 */
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { Worker } from "node:worker_threads";
import { COLD_SHARE, cpuBetween, scheduled, Usage } from "../system/usage.ts";
import { now, until } from "./crowd.ts";
import { Ensemble } from "./ensemble.ts";
import type { Feed } from "./feed.ts";
import { Fleet, QUIET_PATH } from "./fleet.ts";
import { assess, totalOf } from "./incidents.ts";
import type { Job, ReaderCost, Result, Steady } from "./job.ts";
import { createNetwork } from "./network.ts";
import type { QuietJob, QuietReport } from "./quiet-worker.ts";
import { describeStep, describeTopic, type Step } from "./scenario.ts";
import { Lateness, type Starvation } from "./starvation.ts";

/** Where the CPU time per reader is measured, the quiet clients must add next to nothing to it. */
const QUIET_INTERVAL_MS = { usual: 40, cost: 250 };
const LATENESS_INTERVAL_MS = 50;
const START_TIMEOUT_MS = 120_000;
const SAMPLE_MS = 500;
const PROGRESS_POLL_MS = 500;
/** The least time from one change of the warm-up to the next. */
const WARM_ROUND_MS = 100;
/** A cost is measured again while the JVM is still compiling, for at most this share of the patience. */
const COST_PATIENCE = 0.5;
/** A round of the rehearsal lasts at least this long. */
const REHEARSAL = { roundMs: 5000, roundsMin: 2 };

export async function run(job: Job): Promise<Result> {
  const network = await createNetwork(job.cgroups.length, job.scenario.link, job.delayProgram);
  const ensemble = new Ensemble(job, network);
  if (!(await finishes(ensemble.untilServing(), START_TIMEOUT_MS)) || ensemble.crashes.length > 0) {
    throw new Error(`the servers did not start: ${ensemble.crashes[0] ?? `not serving after ${START_TIMEOUT_MS} ms`}`);
  }
  const result = await new Run(job, ensemble).perform();
  if (network.delayLine?.isRunning === false) throw network.delayLine.error("ended during the run");
  return result;
}

class Run {
  readonly #job: Job;
  readonly #ensemble: Ensemble;
  readonly #fleet: Fleet;
  readonly #usage: Usage;
  readonly #stalls: string[] = [];
  readonly #readerCosts: ReaderCost[] = [];
  /** In the last round of the rehearsal. */
  #compilerShare = 1;
  #rehearsedSteps = 0;
  #steady: Steady | undefined;

  constructor(job: Job, ensemble: Ensemble) {
    this.#job = job;
    this.#ensemble = ensemble;
    this.#fleet = new Fleet(job, ensemble);
    this.#usage = new Usage(() => ensemble.pids.values());
    setInterval(() => this.#usage.sample(), SAMPLE_MS);
  }

  async perform(): Promise<Result> {
    const { scenario, patienceMs } = this.#job;
    const fleet = this.#fleet;
    const startedAt = now();
    const starvation = watchStarvation();
    // The set-up's length grows with the scenario, so only its progress has a deadline.
    const progress = () => fleet.setUpProgress;
    await this.#attempt("the fill", patienceMs, () => fleet.fill(), progress);
    const quiet = this.#startQuietClients();
    await this.#attempt("the set-up", patienceMs, () => Promise.all([once(quiet, "message"), fleet.join()]), progress);
    const setUpSeconds = (now() - startedAt) / 1000;
    fleet.runLoads(true);
    await this.#attempt("the warm-up", scenario.warmSeconds * 1000 + patienceMs, () => this.#warmUp());
    const rehearsalMs = (scenario.steadySeconds ?? 0) * 1000;
    await this.#attempt("the rehearsal", rehearsalMs + patienceMs, () => this.#rehearse(rehearsalMs));
    const answered = () => BigInt(fleet.answered);
    const isLevel = () => fleet.answered >= (this.#job.requests?.beforeSteps ?? 0);
    await this.#attempt("the other system's requests", patienceMs, () => until(isLevel), answered);

    quiet.postMessage("measure");
    const journals = [fleet.crowd.journal, ...(fleet.caches ? [fleet.caches.journal] : [])];
    const warmUpJournals = structuredClone(journals);
    const before = { at: now(), threads: this.#usage.sample(), answered: fleet.answered };
    const steps = [];
    for (const step of scenario.steps) {
      const name = describeStep(step);
      const from = now();
      const timeoutMs = (step.type === "cost" ? fleet.feeds.length : 1) * patienceMs;
      const isDone = await this.#attempt(`the step "${name}"`, timeoutMs, () =>
        this.#take(step, this.#job.requests?.hold),
      );
      if (!("seconds" in step)) steps.push({ step: name, seconds: isDone ? (now() - from) / 1000 : null });
    }
    const cpu = cpuBetween(before.threads, this.#usage.sample());
    const loadPerSecond = ((fleet.answered - before.answered) * 1000) / (now() - before.at);

    fleet.runLoads(false);
    const report = requestReport(quiet);
    await this.#attempt("the final roll call", patienceMs, () => fleet.rollCall());
    const { journal, warmUpJournal, slowestReadMs, slowestWriteMs } = await report;
    const { kills, crashes } = this.#ensemble;
    const warmUp = assess({ journals: [...warmUpJournals, warmUpJournal], kills: [], crashes: [], stalls: [] });
    return {
      ...assess({ journals: [...journals, journal], kills, crashes, stalls: this.#stalls }),
      warmUpIncidents: totalOf(warmUp.incidents),
      requestsBeforeSteps: before.answered,
      steady: this.#steady,
      steps,
      setUpSeconds,
      loadPerSecond,
      slowestReadMs,
      slowestWriteMs,
      // Any JVM that takes over as leader or starts again must compile, so the rehearsal shows whether it was warm.
      cpu: { ...cpu, compilerShare: Math.min(cpu.compilerShare, this.#compilerShare) },
      readerCosts: this.#readerCosts,
      rehearsedSteps: this.#rehearsedSteps,
      anonymousMib: this.#usage.anonymousMib,
      residentMib: this.#usage.residentMib,
      generator: starvation(fleet.caches?.lateness),
    };
  }

  /** Resolves to whether the work was done in time. After one stall, nothing further is attempted. */
  async #attempt(
    what: string,
    timeoutMs: number,
    work: () => Promise<unknown>,
    progress?: () => bigint,
  ): Promise<boolean> {
    if (this.#stalls.length > 0) return false;
    if (await finishes(work(), timeoutMs, progress)) return true;
    this.#stalls.push(`${what} did not converge in ${timeoutMs / 1000} s; ${this.#fleet.backlog}`);
    return false;
  }

  async #warmUp(): Promise<void> {
    const fleet = this.#fleet;
    const endAt = now() + this.#job.scenario.warmSeconds * 1000;
    for (let turn = 0; now() < endAt; turn++) {
      const feed = fleet.feeds[turn % fleet.feeds.length];
      await Promise.all([feed && this.#changeOnce(feed), sleep(WARM_ROUND_MS)]);
    }
  }

  /** Repeats the steps that leave the servers running: until a JVM is warm, and as often as for the other system. */
  async #rehearse(msMax: number): Promise<void> {
    const steps = this.#job.scenario.steps.filter(({ type }) => type !== "kill" && type !== "cost");
    const endAt = now() + msMax;
    const isCold = () => this.#compilerShare > COLD_SHARE || this.#rehearsedSteps < (this.#job.rehearsedSteps ?? 0);
    for (let round = 0; now() < endAt && (round < REHEARSAL.roundsMin || isCold()); round++) {
      const before = { at: now(), threads: this.#usage.sample() };
      while (now() < before.at + REHEARSAL.roundMs) {
        for (const step of steps) await this.#take(step);
        // Loads are matched by their requests instead, so that both systems have the same tree.
        if (this.#fleet.answered === 0) this.#rehearsedSteps += steps.length;
        await sleep(WARM_ROUND_MS);
      }
      this.#compilerShare = cpuBetween(before.threads, this.#usage.sample()).compilerShare;
    }
  }

  async #take(step: Step, holdRequests?: number): Promise<void> {
    const fleet = this.#fleet;
    switch (step.type) {
      case "change":
        await fleet.change();
        break;
      case "hold":
        this.#steady = await this.#hold(step.seconds, holdRequests);
        break;
      case "reconnect":
        fleet.reconnect();
        break;
      case "deploy":
        fleet.deploy();
        break;
      case "kill":
        this.#usage.sample();
        await this.#ensemble.kill(step.role, step.restarts);
        await Promise.all([fleet.change(), this.#ensemble.untilServing()]);
        break;
      case "cost":
        for (const feed of fleet.feeds) this.#readerCosts.push(await this.#measureCost(feed, step.seconds));
        break;
    }
    await fleet.converge();
  }

  async #hold(seconds: number, count: number | undefined): Promise<Steady | undefined> {
    const before = { at: now(), threads: this.#usage.sample(), answered: this.#fleet.answered };
    await (count ? until(() => this.#fleet.answered >= before.answered + count) : sleep(seconds * 1000));
    const { processMs, busiestThreadMs } = cpuBetween(before.threads, this.#usage.sample());
    const requests = this.#fleet.answered - before.answered;
    if (requests === 0) return undefined;
    return {
      requests,
      perSecond: (1000 * requests) / (now() - before.at),
      processUs: (1000 * processMs) / requests,
      busiestThreadUs: (1000 * busiestThreadMs) / requests,
    };
  }

  async #changeOnce(feed: Feed): Promise<void> {
    await this.#fleet.change([feed]);
    await this.#fleet.converge();
  }

  async #measureCost(feed: Feed, seconds: number): Promise<ReaderCost> {
    await this.#changeOnce(feed);
    for (const lastTryAt = now() + COST_PATIENCE * this.#job.patienceMs; ;) {
      const before = { at: now(), threads: this.#usage.sample(), reads: this.#fleet.reads };
      while (now() < before.at + seconds * 1000) await this.#changeOnce(feed);
      const { processMs, busiestThreadMs, compilerShare } = cpuBetween(before.threads, this.#usage.sample());
      if (compilerShare > COLD_SHARE && now() < lastTryAt) continue;
      const perReader = (ms: number) => (ms * 1000) / (this.#fleet.reads - before.reads);
      const shape = describeTopic(feed.topic);
      return { shape, processUs: perReader(processMs), busiestThreadUs: perReader(busiestThreadMs), compilerShare };
    }
  }

  /**
   * One pair starts on the leader, and one on a follower. They bypass the links, whose queues would hide the servers'
   * part.
   */
  #startQuietClients(): Worker {
    const { steps, sessionTimeoutMs, observers } = this.#job.scenario;
    const ensemble = this.#ensemble;
    const voters = [...ensemble.withRole("leader"), ...ensemble.withRole("follower")].map((id) => ensemble.direct(id));
    const workerData: QuietJob = {
      hosts: [voters, [...voters].reverse()],
      path: QUIET_PATH,
      intervalMs: QUIET_INTERVAL_MS[steps.some(({ type }) => type === "cost") ? "cost" : "usual"],
      sessionTimeoutMs,
      isLocal: observers > 0,
    };
    return new Worker(new URL("fleet-quiet.js", import.meta.url), { workerData });
  }
}

/** After a stall, the worker's first message may still be under way. */
function requestReport(quiet: Worker): Promise<QuietReport> {
  quiet.postMessage("report");
  return new Promise((resolve) => {
    quiet.on("message", (message: QuietReport | "connected") => message !== "connected" && resolve(message));
  });
}

/** @param progress - Each change of its value restarts the timeout. */
async function finishes(work: Promise<unknown>, timeoutMs: number, progress = () => 0n): Promise<boolean> {
  const done = work.then(() => true);
  for (let seen = progress(), changedAt = now(); now() - changedAt < timeoutMs;) {
    if (await Promise.race([done, sleep(PROGRESS_POLL_MS, false)])) return true;
    if (progress() !== seen) [seen, changedAt] = [progress(), now()];
  }
  return false;
}

/** @returns A function that sums up the time since this call. Another generator's lateness counts where it is worse. */
function watchStarvation(): (other?: Lateness) => Starvation {
  const lateness = new Lateness();
  const start = { at: now(), ...scheduled("/proc/self") };
  let lastAt = start.at;
  setInterval(() => {
    lateness.record(now() - lastAt - LATENESS_INTERVAL_MS);
    lastAt = now();
  }, LATENESS_INTERVAL_MS);
  return (other = lateness) => {
    const { runMs, waitMs } = scheduled("/proc/self");
    const elapsedMs = now() - start.at;
    return {
      longestDelayMs: Math.max(lateness.longestMs, other.longestMs),
      lateShare: Math.max(lateness.lateMs, other.lateMs) / elapsedMs,
      runShare: (runMs - start.runMs) / elapsedMs,
      waitShare: (waitMs - start.waitMs) / elapsedMs,
    };
  };
}
