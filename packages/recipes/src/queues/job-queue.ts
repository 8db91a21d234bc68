/** A queue for background jobs: priorities, delays, deduplication by id, and repeating schedules. */

import { type Client, checkArgument, type OptionRules, type Rule, rules } from "@rookery/client";
import { ifExists, upToDate } from "../support/calls.ts";
import { addUnchanged, creationsBelow } from "../support/same-node.ts";
import { about, limit, WAIT_RULES, type WaitOptions } from "../support/waiting.ts";
import { BaseQueue, type Putable, type QueueOptions } from "./base-queue.ts";
import type { ConsumeOptions, Handler } from "./consume-options.ts";
import { Consumer } from "./consumer.ts";
import { DELAY_RULES, dueMsOf } from "./delay-options.ts";
import { JOBS, jobIdPath, jobPrefix, PRIORITY_DEFAULT, PRIORITY_MAX } from "./layout.ts";
import { offerOptions } from "./offer-options.ts";
import { commitOnce, isConflict, type Write } from "./queue-context.ts";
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
const COMMON_RULES = { ...WAIT_RULES, jobId: ID, priority: rules.integer(0, PRIORITY_MAX) };
const JOB_RULES: OptionRules<JobOptions> = { ...COMMON_RULES, ...DELAY_RULES };
const NO_DELAY = rules.unsupported("The jobs of a schedule are due at its times.");
const SCHEDULE_RULES: OptionRules<ScheduleOptions & JobOptions> = {
  ...COMMON_RULES,
  delayMs: NO_DELAY,
  notBefore: NO_DELAY,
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

  /** Adds a job, once even if replies are lost. Resolves with false if a job with the same `jobId` waits or runs. */
  async add(item: Putable<T>, options: JobOptions = {}): Promise<boolean> {
    const { jobId, priority = PRIORITY_DEFAULT } = offerOptions("JobQueue.add", options, JOB_RULES);
    const prefix = jobPrefix(priority, dueMsOf(options, this.path) ?? 0, jobId);
    const idPath = jobId === undefined ? undefined : jobIdPath(this.path, jobId);
    const reserve: Write = (all) =>
      idPath === undefined ? all : all.create(idPath, undefined, { acl: this.host.acl });
    try {
      await this.put(prefix, [item], options, JOB_RULES, reserve);
      return true;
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
   * Removes the job with this id, unless it is running. Resolves with false if none was removed. This lists the queue.
   * It also frees an id whose job was deleted with another tool.
   */
  remove(jobId: string, options?: WaitOptions): Promise<boolean> {
    const { client, path, acl } = this.host;
    return limit(about(client, "removing from", path), options, (signal) =>
      this.inOrder(signal, async () => {
        checkArgument("jobId", jobId, ID, path);
        const idPath = jobIdPath(path, jobId);
        const idsPath = idPath.slice(0, idPath.lastIndexOf("/"));
        for (;;) {
          const [ids, id] = await upToDate(client, signal, () =>
            Promise.all([client.exists(idsPath, { signal }), client.exists(idPath, { signal })]),
          );
          if (ids === undefined || id === undefined) return false;
          const name = (await this.names(signal)).find((each) => JOBS.jobId?.(each) === jobId);
          if (name !== undefined) return this.taker.remove(name, signal);
          // The guard fails if the id may belong to a new job by now.
          const free: Write = (all) => addUnchanged(all, idsPath, creationsBelow(ids) ?? 0, acl).delete(idPath);
          await ifExists(commitOnce(this.host, free, signal));
        }
      }),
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
