/**
 * Checks that something which runs until it is closed outlives a bad minute. It is started, loses its session, and has
 * to do its work again, while the server refuses a request or all znodes have foreign data. Each of these is tried at
 * every step. Afterwards it must work as before, and leave no ephemeral when it is closed.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { type FaultClient, inSlots, type Tree, treeOf } from "./fault-injection.ts";
import { StepProxy } from "./step-proxy.ts";

export interface RecoveryClient extends FaultClient {
  set(path: string, data: Uint8Array, options: { version: number }): Promise<unknown>;
  getEphemerals(): Promise<readonly string[]>;
}

/** One run. It has a chroot of its own. */
export interface RecoveryRun<Client> {
  /** The client whose requests are refused. */
  readonly client: Client;
  /** A client without faults. */
  readonly observer: Client;
  /** Call it for each problem that the subject reports. */
  onProblem(): void;
  /** Call it if the subject ends by itself. That fails the run. */
  onEnd(error: unknown): void;
}

export interface Subject {
  /** Gives the subject something new to do, and resolves when it has done that. */
  works(round: Round): Promise<unknown>;
  close(): Promise<unknown>;
}

export interface Round {
  /** Counts from 1. */
  readonly number: number;
  readonly signal: AbortSignal;
  until(condition: () => unknown): Promise<void>;
}

export interface RecoveryScenario<Client> {
  readonly server: { readonly port: number; expireSession(id: bigint): Promise<unknown> };
  connect(servers: string): Promise<Client>;
  start(run: RecoveryRun<Client>): Promise<Subject>;
  /** The error numbers of the refusals. */
  readonly refusals: readonly number[];
  /** Each of these refuses all requests, until the subject has reported a problem. */
  readonly lasting: readonly number[];
  /** What replaces the data of all znodes, for a while. */
  readonly foreignData: readonly Uint8Array[];
  /** Whether each step gets every refusal and all foreign data. Otherwise the steps take turns with them. */
  readonly isExhaustive: boolean;
}

type Plan =
  | { readonly fault: "none" }
  | { readonly fault: "lasting"; readonly code: number }
  | { readonly fault: "refusal"; readonly code: number; readonly step: number }
  | { readonly fault: "foreign"; readonly data: Uint8Array; readonly step: number };

/** Only catches hangs. */
const RUN_MS_MAX = 60_000;
/** How long foreign data stays. On a busy machine the subject takes fewer steps meanwhile, and fails no sooner. */
const FOREIGN_MS = 100;
/** A client ends if the server refuses to restore its watches. */
const SET_WATCHES = [101, 105];
const POLL_MS = 10;
const CONCURRENCY = 16;
let chroots = 0;

/** Resolves with the number of runs. @throws Error that names the plan of the first run that failed. */
export async function injectRefusals<Client extends RecoveryClient>(
  scenario: RecoveryScenario<Client>,
): Promise<number> {
  const steps = await runOnce(scenario, { fault: "none" });
  if (steps === 0) throw new Error("the subject sends no request through run.client");
  const at = <T>(all: readonly T[], step: number) =>
    all.filter((_, index) => scenario.isExhaustive || index === step % all.length);
  const plans: Plan[] = scenario.lasting.map((code) => ({ fault: "lasting", code }));
  for (let step = 1; step <= steps; step++) {
    for (const code of at(scenario.refusals, step)) plans.push({ fault: "refusal", code, step });
    for (const data of at(scenario.foreignData, step)) plans.push({ fault: "foreign", data, step });
  }
  await inSlots(plans, CONCURRENCY, (plan) => runOnce(scenario, plan));
  return plans.length;
}

/** Resolves with the number of steps in the round with the faults. */
async function runOnce<Client extends RecoveryClient>(scenario: RecoveryScenario<Client>, plan: Plan): Promise<number> {
  const { server } = scenario;
  const chroot = `/recovery-${process.pid}-${++chroots}`;
  const proxy = new StepProxy(server.port);
  const client = await scenario.connect(`127.0.0.1:${await proxy.listen()}${chroot}`);
  const observer = await scenario.connect(`127.0.0.1:${server.port}${chroot}`);
  const over = new AbortController();
  const restored = new AbortController();
  let restoring: Promise<void> | undefined;
  let rounds = 0;
  let steps = 0;
  let problems = 0;

  const until = async (condition: () => unknown, signal = over.signal) => {
    while (!(await condition())) await sleep(POLL_MS, undefined, { signal });
  };
  const round = (signal: AbortSignal): Round => ({ number: ++rounds, signal, until: (is) => until(is, signal) });

  const onStep: StepProxy["onStep"] = () => async (step) => {
    if (step.opcode === undefined || SET_WATCHES.includes(step.opcode)) return;
    steps++;
    if (plan.fault === "none") return;
    if (plan.fault === "lasting" ? problems > 0 : plan.step !== steps) return;
    if (plan.fault !== "foreign") return step.refuse(plan.code);
    const spoiling = spoil(observer, plan.data);
    restoring = spoiling.then((restore) => sleep(FOREIGN_MS).then(restore)).finally(() => restored.abort());
    restoring.catch(proxy.onError);
    await spoiling;
  };

  async function play(onEnd: (error: unknown) => void): Promise<number> {
    await observer.ensurePath("/");
    let isClosing = false;
    const subject = await scenario.start({
      client,
      observer,
      onProblem: () => void problems++,
      onEnd: (error) => isClosing || onEnd(new Error(`the subject has ended: ${error}`, { cause: error })),
    });
    await subject.works(round(over.signal));
    problems = 0;
    const { sessionId } = client;
    await proxy.holding(async () => {
      proxy.onStep = onStep;
      await server.expireSession(sessionId);
    });
    await until(() => client.sessionId !== sessionId && client.state === "connected");
    // Foreign data may destroy the work of this round.
    await subject.works(round(AbortSignal.any([over.signal, restored.signal]))).catch((error) => {
      if (restoring === undefined) throw error;
    });
    if (plan.fault === "lasting" && problems === 0) throw new Error("no problem was reported");
    proxy.onStep = () => undefined;
    await restoring;
    await subject.works(round(over.signal));
    isClosing = true;
    await subject.close();
    // A mark is a recipe's own bookkeeping, and goes with its session.
    await until(async () => (await client.getEphemerals()).every((path) => path.endsWith("-mark")));
    return steps;
  }

  let guard: NodeJS.Timeout | undefined;
  try {
    return await new Promise<number>((resolve, reject) => {
      proxy.onError = reject;
      guard = setTimeout(() => reject(new Error(`round ${rounds} has not ended in ${RUN_MS_MAX} ms`)), RUN_MS_MAX);
      play(reject).then(resolve, reject);
    });
  } catch (cause) {
    throw new Error(`${JSON.stringify(plan)}: ${(cause as Error).message}`, { cause });
  } finally {
    clearTimeout(guard);
    over.abort();
    await Promise.all([client, observer].map((each) => each.close({ timeoutMs: 1000 })));
    proxy.close();
  }
}

/**
 * Overwrites every znode that takes data, which a recipe's containers do not. The returned function restores those that
 * still have the foreign data.
 */
async function spoil(observer: RecoveryClient, data: Uint8Array): Promise<() => Promise<void>> {
  const write = async (tree: Tree, dataOf: (path: string, now: string) => Uint8Array | undefined) => {
    const writes = [...tree].map(async ([path, { data: now, version }]) => {
      const next = dataOf(path, now);
      if (next !== undefined) await observer.set(path, next, { version });
    });
    for (const each of await Promise.allSettled(writes)) {
      if (each.status === "rejected" && !["NO_NODE", "BAD_VERSION", "NO_AUTH"].includes(each.reason.code))
        throw each.reason;
    }
  };
  const before = await treeOf(observer);
  await write(before, () => data);
  const foreign = Buffer.from(data).toString("latin1");
  return async () =>
    write(await treeOf(observer), (path, now) => {
      const old = before.get(path);
      return old !== undefined && now === foreign ? Buffer.from(old.data, "latin1") : undefined;
    });
}
