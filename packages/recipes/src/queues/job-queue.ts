/** A queue for background jobs: priorities, delays, deduplication by id, and repeating schedules. */

import { randomUUID } from "node:crypto";
import { type Client, checkArgument, type OptionRules, type Rule, rules } from "@rookery/client";
import { ifExists, upToDate } from "../support/calls.ts";
import { addUnchanged, creationsBelow } from "../support/same-node.ts";
import { about, limit, WAIT_RULES, type WaitOptions } from "../support/waiting.ts";
import { BaseQueue, type Putable, type QueueOptions } from "./base-queue.ts";
import type { ConsumeOptions, Handler } from "./consume-options.ts";
import { Consumer } from "./consumer.ts";
import { decodedItem } from "./dead-letters.ts";
import { DELAY_RULES, dueMsOf } from "./delay-options.ts";
import { addReservation, stepsOf } from "./item-writes.ts";
import { removeJob, retryJob, setPaused } from "./job-control.ts";
import type { JobInfo } from "./job-info.ts";
import { getJob, isQueuePaused, type JobPage, type JobSelection, listJobs, SELECTION_RULES } from "./job-lookup.ts";
import { JOBS, jobIdPath, jobPrefix, PRIORITY_DEFAULT, PRIORITY_MAX } from "./layout.ts";
import { offerOptions } from "./offer-options.ts";
import { commitOnce, ensureQueue, isConflict, type Write } from "./queue-context.ts";
import { clientStore } from "./queue-store.ts";
import { firstTime } from "./recurrence.ts";
import { type Schedule, Schedules } from "./schedules.ts";

export interface JobOptions extends WaitOptions {
  /**
   * While a job with this id waits or runs, no second one is added. The id is free again when the job is done or is a
   * dead letter.
   */
  readonly jobId?: string | undefined;
  /** An integer from 0, the most urgent, to 999. Default 100. */
  readonly priority?: number | undefined;
  /** The job runs this many milliseconds from now at the earliest. */
  readonly delayMs?: number | undefined;
  /** The job runs at this time at the earliest: a date, or milliseconds since 1970. */
  readonly notBefore?: Date | number | undefined;
  /** Makes `add` resolve with the job's id instead of true. Without a `jobId`, the job gets a random one. */
  readonly returnId?: boolean | undefined;
}

export interface ListJobsOptions extends JobSelection, WaitOptions {}

export interface ForceOptions extends WaitOptions {
  /**
   * Also acts on a job that is running. Its worker aborts the handler's signal, waits for the handler for up to a
   * second, and gives the job up. The call fails with `TIMEOUT` if that has not happened after ten seconds.
   */
  readonly force?: boolean | undefined;
}

export interface JobDetails<T> extends JobInfo {
  /** Undefined if the item cannot be read or decoded. */
  readonly item: T | undefined;
}

/**
 * Either `everyMs` or `cron` is required. Each occurrence adds one job, however many workers run. Occurrences that pass
 * without a worker are coalesced into one job. A change of the timing keeps an occurrence that is due. A worker whose
 * clock is ahead fires schedules early, but the others correct the times that it has stored.
 */
export interface ScheduleOptions extends WaitOptions {
  /** The interval in milliseconds. The first job comes one interval after the schedule was created. */
  readonly everyMs?: number | undefined;
  /** A cron expression of five fields, or of six with the seconds first. */
  readonly cron?: string | undefined;
  /** The IANA time zone of `cron`, such as `Europe/Paris`. Default `UTC`, so that all workers agree. */
  readonly timeZone?: string | undefined;
  /** The priority of its jobs. Default 100. */
  readonly priority?: number | undefined;
  /** The id of its jobs. With one, a time is skipped while the job before it still waits or runs. */
  readonly jobId?: string | undefined;
}

const ID_LENGTH_MAX = 200;
const ID: Rule = {
  must: `a string of 1 to ${ID_LENGTH_MAX} characters`,
  allows: (value) =>
    typeof value === "string" && value.length > 0 && value.length <= ID_LENGTH_MAX && !/\p{Surrogate}/u.test(value),
};
/** A name or a path may be longer than a `jobId`. */
const REFERENCE: Rule = {
  must: "the id or the path of a job",
  allows: (value) => typeof value === "string" && value.length > 0 && !/\p{Surrogate}/u.test(value),
};
const LIST_RULES: OptionRules<ListJobsOptions> = { ...WAIT_RULES, ...SELECTION_RULES };
const FORCE_RULES: OptionRules<ForceOptions> = { ...WAIT_RULES, force: rules.boolean };
const COMMON_RULES = { ...WAIT_RULES, jobId: ID, priority: rules.integer(0, PRIORITY_MAX) };
const JOB_RULES: OptionRules<JobOptions> = { ...COMMON_RULES, ...DELAY_RULES, returnId: rules.boolean };
const NO_DELAY = rules.unsupported("The jobs of a schedule are due at its times.");
const SCHEDULE_RULES: OptionRules<ScheduleOptions & JobOptions> = {
  ...COMMON_RULES,
  delayMs: NO_DELAY,
  notBefore: NO_DELAY,
  returnId: rules.unsupported("Its jobs are added later. Give them a jobId."),
  everyMs: rules.integer(1),
  cron: rules.string,
  timeZone: rules.string,
};

/**
 * A queue of jobs. Those that are due come by priority, and then in the order in which they were added.
 *
 * ```ts
 * const jobs = new JobQueue(client, "/jobs/mail", { codec: jsonCodec<Mail>() });
 * await jobs.add({ to: "ada@example.org" }, { jobId: "welcome ada" });
 * await jobs.schedule("digest", { to: "all@example.org" }, { cron: "0 8 * * MON" });
 * await jobs.consume(send, { signal, concurrency: 4, attemptsMax: 5, jobTimeoutMs: 60_000 });
 * ```
 *
 * Layout: `<path>/job-<priority>-<due time>-<id>-<digits>`, `<path>/ids/<id>` and `<path>/schedules/<name>`. Curator
 * and kazoo do not read it. It also takes the items of a {@link Queue} or {@link PriorityQueue} at the same path, so
 * such a queue can be upgraded in place: first its consumers, then its producers.
 */
export class JobQueue<T = Buffer> extends BaseQueue<T> {
  private readonly timetable: Schedules;

  constructor(client: Client, path: string, options: QueueOptions<T> = {}) {
    super(client, path, JOBS, options);
    this.timetable = new Schedules(this.host);
  }

  /** Adds a job, and resolves with its id. Resolves with false if a job with the same `jobId` waits or runs. */
  add(item: Putable<T>, options: JobOptions & { readonly returnId: true }): Promise<string | false>;
  /** Adds a job, once even if replies are lost. Resolves with false if a job with the same `jobId` waits or runs. */
  add(item: Putable<T>, options?: JobOptions & { readonly returnId?: false | undefined }): Promise<boolean>;
  add(item: Putable<T>, options?: JobOptions): Promise<string | boolean>;
  async add(item: Putable<T>, options: JobOptions = {}): Promise<string | boolean> {
    const given = offerOptions("JobQueue.add", options, JOB_RULES);
    const { returnId = false, jobId = returnId ? randomUUID() : undefined, priority = PRIORITY_DEFAULT } = given;
    const prefix = jobPrefix(priority, { dueMs: dueMsOf(options, this.path) ?? 0 }, jobId);
    const idPath = jobId === undefined ? undefined : jobIdPath(this.path, jobId);
    const reserve = stepsOf((steps) => {
      if (idPath !== undefined) addReservation(steps, idPath, prefix, this.host.acl);
    });
    try {
      await this.put(prefix, [item], options, JOB_RULES, reserve);
      return returnId ? (jobId as string) : true;
    } catch (error) {
      if (isConflict(error) && error.code === "NODE_EXISTS" && error.path === idPath) return false;
      throw error;
    }
  }

  /** Whether a job with this id waits or runs. */
  has(jobId: string, options?: WaitOptions): Promise<boolean> {
    const { client, path } = this;
    return limit(about(client, "looking into", path), options, async (signal) => {
      checkArgument("jobId", jobId, ID, path);
      return (await this.readInOrder(signal, () => client.exists(jobIdPath(path, jobId), { signal }))) !== undefined;
    });
  }

  /**
   * A page of jobs, in the order of their znodes' names. On Rookery its cost does not depend on the length of the
   * queue. A job that keeps its state meanwhile is on exactly one page.
   */
  list(options: ListJobsOptions = {}): Promise<JobPage> {
    const read = (signal: AbortSignal) =>
      this.readInOrder(signal, () => listJobs(clientStore(this.host, signal), options));
    return limit(about(this.client, "listing", this.path), options, read, LIST_RULES);
  }

  /**
   * The job with this id or path, or else the last dead letter with this id. Undefined if there is none, as after the
   * job is completed. Looking for a dead letter by its id reads the names of all dead letters.
   */
  get(id: string, options?: WaitOptions): Promise<JobDetails<T> | undefined> {
    return limit(about(this.client, "looking into", this.path), options, (signal) => {
      checkArgument("id", id, REFERENCE, this.path);
      const store = clientStore(this.host, signal);
      return this.readInOrder(signal, async () => {
        const { job, data } = (await getJob(store, id)) ?? {};
        return job && { ...job, item: data && decodedItem(this.host, data) };
      });
    });
  }

  /**
   * Runs a job again as soon as a worker is free: a dead letter goes back to the queue, and a backoff ends. Resolves
   * with false if there is no such job, if it has not run yet or is running, or if another job has its id by now.
   */
  retry(id: string, options: ForceOptions = {}): Promise<boolean> {
    const act = (signal: AbortSignal) => {
      checkArgument("id", id, REFERENCE, this.path);
      const store = clientStore(this.host, signal);
      return this.inOrder(signal, async () => (await retryJob(store, id, options.force === true)) === "done");
    };
    return limit(about(this.client, "retrying in", this.path), options, act, FORCE_RULES);
  }

  /**
   * Removes the job with this id or path, unless it is running. Resolves with false if none was removed. A dead letter
   * has given its `jobId` up, so pass its path. This also frees an id whose job was deleted with another tool.
   */
  remove(id: string, options: ForceOptions = {}): Promise<boolean> {
    const { client, path, acl } = this.host;
    const act = (signal: AbortSignal) =>
      this.inOrder(signal, async () => {
        checkArgument("id", id, REFERENCE, path);
        const idPath = jobIdPath(path, id);
        const idsPath = idPath.slice(0, idPath.lastIndexOf("/"));
        for (;;) {
          const [ids, reserved] = await upToDate(client, signal, () =>
            Promise.all([client.exists(idsPath, { signal }), client.exists(idPath, { signal })]),
          );
          const outcome = await removeJob(clientStore(this.host, signal), id, options.force === true);
          if (outcome !== "missing" || ids === undefined || reserved === undefined) return outcome === "done";
          // The guard fails if the id may belong to a new job by now.
          const free: Write = (all) => addUnchanged(all, idsPath, creationsBelow(ids) ?? 0, acl).delete(idPath);
          await ifExists(commitOnce(this.host, free, signal));
        }
      });
    return limit(about(client, "removing from", path), options, act, FORCE_RULES);
  }

  /**
   * Pauses the queue for all its consumers, until {@link resume}. Once this has resolved, no job is locked or taken.
   * Running jobs go on, and jobs are still added, also by schedules.
   *
   * @throws CoordinationError `BAD_ARGUMENTS` if the queue's own znode holds data, since the flag is stored there.
   */
  pause(options?: WaitOptions): Promise<void> {
    return limit(about(this.client, "pausing", this.path), options, (signal) =>
      this.inOrder(signal, async () => {
        await ensureQueue(this.host, signal);
        await setPaused(clientStore(this.host, signal), true);
      }),
    );
  }

  resume(options?: WaitOptions): Promise<void> {
    return limit(about(this.client, "resuming", this.path), options, async (signal) => {
      await this.inOrder(signal, () => setPaused(clientStore(this.host, signal), false));
    });
  }

  isPaused(options?: WaitOptions): Promise<boolean> {
    return limit(about(this.client, "looking into", this.path), options, (signal) =>
      this.readInOrder(signal, () => isQueuePaused(clientStore(this.host, signal))),
    );
  }

  /**
   * Creates or replaces a schedule, which adds `item` at each of its times: once, however many consumers there are. The
   * consumers fire it, by their clocks. Times that pass without a consumer become one job. The schedule keeps its next
   * time if that is due, or if its timing is unchanged.
   */
  schedule(name: string, item: Putable<T>, options: ScheduleOptions): Promise<void> {
    const act = (signal: AbortSignal) => {
      checkArgument("The name of a schedule", name, ID, this.path);
      const {
        everyMs,
        cron,
        timeZone,
        jobId,
        priority = PRIORITY_DEFAULT,
      } = offerOptions("schedule", options ?? {}, SCHEDULE_RULES);
      const nextMs = firstTime({ everyMs, cron, timeZone }, Date.now());
      const data = Buffer.from(this.encode(item)).toString("base64");
      const wanted = { everyMs, cron, timeZone, priority, jobId, nextMs, data };
      return this.inOrder(signal, () => this.timetable.put(name, wanted, signal));
    };
    return limit(about(this.client, "scheduling in", this.path), options, act, SCHEDULE_RULES);
  }

  /** Deletes a schedule. The jobs that it has added stay. Resolves with false if there is no such schedule. */
  unschedule(name: string, options?: WaitOptions): Promise<boolean> {
    return limit(about(this.client, "unscheduling in", this.path), options, (signal) => {
      checkArgument("The name of a schedule", name, ID, this.path);
      return this.inOrder(signal, () => this.timetable.delete(name, signal));
    });
  }

  schedules(options?: WaitOptions): Promise<readonly Schedule[]> {
    const what = about(this.client, "reading the schedules of", this.path);
    return limit(what, options, (signal) => this.readInOrder(signal, () => this.timetable.list(signal)));
  }

  /** As {@link BaseQueue.consume}. It also fires the schedules. */
  override async consume(handler: Handler<T>, options: ConsumeOptions<T> = {}): Promise<void> {
    await new Consumer(this.host, handler, options).run((signal) => this.timetable.run(signal));
  }
}
