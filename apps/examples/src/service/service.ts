/**
 * A service of several processes: all are registered and consume jobs, one of them leads and creates the jobs, and
 * their settings change while they run.
 */
import { setTimeout as sleep } from "node:timers/promises";
import {
  Config,
  Counter,
  type ItemContext,
  JobQueue,
  jsonCodec,
  LeaderSelector,
  type Lease,
  Locks,
  ServiceDiscovery,
  serviceInstance,
  setting,
} from "@rookery/recipes";
import { aborted, openClient, type ProgramContext } from "../support/program.ts";
import { securedBy } from "./secrets.ts";
import { runTogether } from "./together.ts";

const ROOT = "/examples/service";
/** A container runtime kills a process ten seconds after SIGTERM. */
const GRACE_MS = 5000;
const CUSTOMERS = 7;
const schema = {
  workers: setting.number({ default: 2, min: 0, max: 100, integer: true }),
  jobMs: setting.number({ default: 500, min: 0, max: 60_000 }),
  everyMs: setting.number({ default: 250, min: 1, max: 60_000 }),
};

interface Job {
  readonly number: number;
  readonly customer: string;
}

interface ServiceOptions extends ProgramContext {
  readonly name: string;
  /** The directory with the certificates and the password, if the servers require them. */
  readonly secrets: string | undefined;
}

export async function runService({ name, secrets, ...context }: ServiceOptions): Promise<void> {
  const { signal, out } = context;
  await using zk = await openClient(context, secrets === undefined ? {} : securedBy(secrets));
  await using config = new Config(zk, `${ROOT}/config`, { schema });
  await config.ready({ signal });
  const jobs = new JobQueue(zk, `${ROOT}/jobs`, { codec: jsonCodec<Job>() });
  const numbers = new Counter(zk, `${ROOT}/numbers`);
  const customers = new Locks(zk, `${ROOT}/customers`);

  /** The jobs of one customer never overlap, whichever processes run them. */
  async function work({ number, customer }: Job, { attempt, signal: running }: ItemContext) {
    if (number % 10 === 0 && attempt === 1) throw new Error(`job ${number} fails on its first attempt`);
    const section = async ({ workSignal }: { readonly workSignal: AbortSignal }) => {
      out(`${name} works on job ${number} of ${customer}.`);
      await sleep(config.values.jobMs, undefined, { signal: workSignal });
      out(`${name} completed job ${number}.`);
    };
    await customers.withLock(customer, section, { signal: running });
  }

  /** The process leaves the registry as soon as it is to stop, while its jobs still run. */
  async function register(stop: AbortSignal) {
    await using discovery = new ServiceDiscovery(zk, `${ROOT}/discovery`);
    await discovery.register(serviceInstance({ name: "workers", id: name }), { signal: stop });
    await aborted(stop);
  }

  /** Called each time that this process leads. When the leadership is lost, what it waits for is aborted. */
  async function lead({ signal: leading }: Lease) {
    out(`${name} leads.`);
    try {
      for (;;) {
        // The job is made before it is counted. So a crash in between may make it twice, and leaves no number out.
        const number = (await numbers.get({ signal: leading })) + 1;
        const job = { number, customer: `customer-${number % CUSTOMERS}` };
        await jobs.add(job, { jobId: `report-${number}`, signal: leading });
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
  const consuming = { concurrency: () => config.values.workers, attemptsMax: 5, graceMs: GRACE_MS, onFailure };
  const leader = new LeaderSelector(zk, `${ROOT}/leader`, lead, { id: name, autoRequeue: true });
  await runTogether(signal, [
    (stop) => jobs.consume(work, { ...consuming, signal: stop }),
    (stop) => leader.run({ signal: stop }),
    register,
    follow,
  ]);
  out(`${name} has stopped.`);
}
