/**
 * A service of several processes: all consume jobs, one of them leads and creates the jobs, and their settings change
 * while they run.
 */
import { setTimeout as sleep } from "node:timers/promises";
import {
  Config,
  Counter,
  type ItemContext,
  jsonCodec,
  LeaderSelector,
  type Lease,
  Queue,
  setting,
} from "@rookery/recipes";
import { openClient, type ProgramContext } from "../support/program.ts";
import { runTogether } from "./together.ts";

const ROOT = "/examples/service";
const schema = {
  workers: setting.number({ default: 2, min: 0, max: 100, integer: true }),
  jobMs: setting.number({ default: 500, min: 0, max: 60_000 }),
  everyMs: setting.number({ default: 250, min: 1, max: 60_000 }),
};

interface Job {
  readonly number: number;
}

export async function runService({ name, ...context }: ProgramContext & { readonly name: string }): Promise<void> {
  const { signal, out } = context;
  await using zk = await openClient(context);
  await using config = new Config(zk, `${ROOT}/config`, { schema });
  await config.ready({ signal });
  const jobs = new Queue(zk, `${ROOT}/jobs`, { codec: jsonCodec<Job>() });
  const numbers = new Counter(zk, `${ROOT}/numbers`);

  async function work({ number }: Job, { attempt }: ItemContext) {
    out(`${name} works on job ${number}.`);
    await sleep(config.values.jobMs);
    if (number % 10 === 0 && attempt === 1) throw new Error(`job ${number} fails on its first attempt`);
    out(`${name} completed job ${number}.`);
  }

  /** Called each time that this process leads. When the leadership is lost, what it waits for is aborted. */
  async function lead({ signal: leading }: Lease) {
    out(`${name} leads.`);
    try {
      for (;;) {
        // The job is made before it is counted. So a crash in between makes it twice, and leaves no number out.
        const number = (await numbers.get({ signal: leading })) + 1;
        await jobs.offer({ number }, { signal: leading });
        await numbers.set(number, { signal: leading });
        await sleep(config.values.everyMs, undefined, { signal: leading });
      }
    } finally {
      out(`${name} is no longer the leader.`);
    }
  }

  async function follow(stop: AbortSignal) {
    for await (const change of config.changes({ signal: stop })) {
      if (change.type === "changed") out(`${name} has ${change.values.workers} workers now.`);
    }
  }

  const onFailure = (error: unknown, { attempt }: ItemContext) => {
    out(`${name}, attempt ${attempt}: ${(error as Error).message}.`);
    return "retry" as const;
  };
  const consuming = { concurrency: () => config.values.workers, attemptsMax: 5, onFailure };
  const leader = new LeaderSelector(zk, `${ROOT}/leader`, lead, { id: name, autoRequeue: true });
  await runTogether(signal, [
    (stop) => jobs.consume(work, { ...consuming, signal: stop }),
    (stop) => leader.run({ signal: stop }),
    follow,
  ]);
  out(`${name} has stopped.`);
}
