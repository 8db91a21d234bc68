/**
 * Runs a client call or a recipe again and again, with a fault at each of its steps, and compares what the caller was
 * told with the server's tree. Every single fault is tried at every step. A second fault, during the recovery from the
 * first, is drawn by a seed. The call also begins during an outage, runs below a locked parent, and meets a rival
 * client before each of its steps. The server and `connect` are passed in, because their packages depend on this one.
 */
import { setImmediate as nextTurn } from "node:timers/promises";
import { inspect, isDeepStrictEqual } from "node:util";
import { stream } from "@rookery/stage/chance";
import { outcomeOf, untilDoneOrWaiting } from "./rival.ts";
import { type Step, StepProxy } from "./step-proxy.ts";

/** What the harness needs of `@rookery/client`. */
export interface FaultClient {
  readonly sessionId: bigint;
  readonly state: string;
  readonly stats: { readonly callsSent: number };
  ensurePath(path: string): Promise<void>;
  create(path: string, data: Uint8Array): Promise<unknown>;
  setAcl(path: string, acl: readonly { perms: number; scheme: string; id: string }[]): Promise<unknown>;
  sync(): Promise<void>;
  subtree(path: string): AsyncIterable<string>;
  get(path: string): Promise<{ data: Buffer; stat: { version: number; aversion: number; ephemeralOwner: bigint } }>;
  close(options: { timeoutMs: number }): Promise<void>;
}

export interface Znode {
  readonly data: string;
  readonly version: number;
  readonly aversion: number;
  /** The session of an ephemeral znode, or 0. */
  readonly owner: bigint;
}

/** The znodes by path, without the root. */
export type Tree = ReadonlyMap<string, Znode>;

/** One run. It has a chroot of its own. */
export interface Run<Client> {
  /** The client whose steps fail. */
  readonly client: Client;
  /** A client without faults. */
  readonly observer: Client;
  /** Give these to the call: the faults `abort` and `timeout` work through them. The timeout never passes by itself. */
  readonly limits: { readonly signal: AbortSignal; readonly timeoutMs: number };
  /** The names of the faults that were injected so far. */
  readonly injected: readonly string[];
  tree(): Promise<Tree>;
}

export interface Ending<Result, Prepared> {
  readonly told: PromiseSettledResult<Result>;
  readonly prepared: Prepared;
  /** The tree after `prepare`. */
  readonly before: Tree;
  /** The tree when the call settled. No background clean-up has run since. */
  readonly atEnd: Tree;
  /** The client's session when the call settled. */
  readonly sessionAtEnd: bigint;
}

export interface Scenario<Client, Result, Prepared = undefined> {
  readonly server: { readonly port: number; expireSession(id: bigint): Promise<unknown> };
  connect(servers: string): Promise<Client>;
  /** Runs without faults. */
  prepare?(run: Run<Client>): Promise<Prepared>;
  act(run: Run<Client>, prepared: Prepared): Promise<Result>;
  /**
   * Throws if the call's result or error is wrong. By now the client is connected again, and expired sessions are gone.
   */
  check(run: Run<Client>, ending: Ending<Result, Prepared>): void | Promise<void>;
  /**
   * The harness checks that an error with the outcome `not-applied` has left the tree as it was. These znodes are
   * exempt.
   */
  mayChange?(path: string): boolean;
  /** Default: all of {@link FAULTS}. */
  readonly faults?: readonly Fault[];
  /**
   * Further faults by name, such as the deletion of a znode. Each runs between the server's work on a step and its
   * reply.
   */
  readonly ownFaults?: Readonly<Record<string, (run: Run<Client>, prepared: Prepared) => Promise<unknown>>>;
  /** What the rival does. Its run has a client of its own. Default: `act`. */
  rival?(run: Run<Client>, prepared: Prepared): Promise<unknown>;
  /**
   * Replaces `check` in the runs with a rival, which may still be waiting for the caller. Default: the calls must be
   * serializable, see `rival.ts`.
   */
  checkRival?(
    run: Run<Client>,
    ending: Ending<Result, Prepared>,
    rival: Promise<PromiseSettledResult<unknown>>,
  ): void | Promise<void>;
  /** Whether the rival also acts right after each broken connection. Default true. */
  readonly hasRivalAfterFaults?: boolean;
  /**
   * The call creates or deletes a child of the root, so a locked root must refuse it. Otherwise it must work there,
   * once an operator has created the children of the root that it uses.
   */
  readonly needsOpenParent?: boolean;
  /** How many runs get two faults. Default: `FAULT_PAIRS` in the environment, or 20. */
  readonly pairs?: number;
  /** Runs only single faults, and at most this many: no pairs, no rival and no locked parent. */
  readonly singlesMax?: number;
  /** Chooses the pairs and the single faults. Default: `PROPERTY_SEED` in the environment, or 1. */
  readonly seed?: number;
  /** Runs only this plan, as a failure names it: `lost-reply@1 timeout@3`. */
  readonly replay?: string;
  /** How many runs share the server at a time, at most 100. Default 16. */
  readonly concurrency?: number;
}

/**
 * - `disconnect`: the connection breaks before the request arrives.
 * - `lost-reply`: it breaks after the server has answered.
 * - `expiry`: the reply is lost, and the server ends the session.
 * - `client-expiry`: the reply is lost and the client gives the session up. The server keeps its ephemerals until the
 *   caller has been told.
 * - `abort`, `timeout`: the caller gives up while the reply is on its way.
 */
export const FAULTS = ["disconnect", "lost-reply", "expiry", "client-expiry", "abort", "timeout"] as const;
export type Fault = (typeof FAULTS)[number];

/**
 * Beside the faults, a plan may have:
 *
 * - `outage@0`: the call begins without a connection. Step 1 is the handshake.
 * - `locked-parent@0`: everybody may only read the root.
 * - `rival@N`: the rival acts before step N. `rival@0` is before the call, and `rival@999` after it.
 */
type Plan = readonly { readonly fault: string; readonly step: number }[];

const AFTER_THE_CALL = 999;
/** A call that fails with one of these codes may have done a part of its work. */
const INTERRUPTIONS = ["CONNECTION_LOSS", "SESSION_EXPIRED"];
const READ_ONLY = [{ perms: 1, scheme: "world", id: "anyone" }];

/** The results of runs without faults. */
interface Reference {
  /** The tree at the end of the call. */
  readonly tree: Tree;
  /** The outcomes of the call and the rival, one after the other. Undefined while they are being found. */
  readonly serial: readonly string[] | undefined;
}

interface Report {
  readonly steps: number;
  readonly tree: Tree;
  /** The outcome of a run with a rival. */
  readonly outcome: string;
}

/** Only catches hangs. */
const RUN_MS_MAX = 60_000;
/** Each concurrent run has its own multiple of this as `timeoutMs`, by which its timers are recognised. */
const SLOT_MS = 10_000_000;
let chroots = 0;

/**
 * Resolves with the number of runs. It replaces `setTimeout` meanwhile, so do not use it in concurrent tests.
 * @throws Error that names the plan of the first run that failed.
 */
export async function injectFaults<Client extends FaultClient, Result, Prepared = undefined>(
  scenario: Scenario<Client, Result, Prepared>,
): Promise<number> {
  const { seed = Number(process.env.PROPERTY_SEED ?? 1), pairs = Number(process.env.FAULT_PAIRS ?? 20) } = scenario;
  const faults = [...(scenario.faults ?? FAULTS), ...Object.keys(scenario.ownFaults ?? {})];
  const extend = (plan: Plan, steps: number): Plan[] =>
    Array.from({ length: steps }, (_, at) => at + 1)
      .filter((step) => step > (plan.at(-1)?.step ?? 0))
      .flatMap((step) => faults.map((fault) => [...plan, { fault, step }]));
  const timeouts = new Timeouts();
  try {
    let reference: Reference = { tree: new Map(), serial: undefined };
    const runAll = (plans: readonly Plan[]) =>
      inSlots(plans, scenario.concurrency ?? 16, (plan, slot) => runOnce(scenario, plan, reference, timeouts, slot));
    const [{ steps, tree }] = (await runAll([[]])) as [Report];
    if (steps === 0) throw new Error("the scenario sends no request through run.client");
    const singles = [...extend([], steps), parsePlan("outage@0")];
    if (scenario.singlesMax !== undefined && scenario.replay === undefined) {
      return 1 + (await runAll(stream(seed, "singles").shuffled(singles).slice(0, scenario.singlesMax))).length;
    }
    const orders = scenario.checkRival === undefined ? ["rival@0", `rival@${AFTER_THE_CALL}`] : [];
    reference = { tree, serial: (await runAll(orders.map(parsePlan))).map(({ outcome }) => outcome) };
    if (scenario.replay !== undefined) return (await runAll([parsePlan(scenario.replay)])).length;
    const reports = await runAll(singles);
    const all = singles.flatMap((plan, at) => extend(plan, (reports[at] as Report).steps));
    const drawn = stream(seed, "pairs").shuffled(all).slice(0, pairs);
    const others = [parsePlan("locked-parent@0"), ...rivalPlans(steps, scenario.hasRivalAfterFaults ?? true)];
    await runAll([...others, ...drawn]);
    return 1 + singles.length + others.length + drawn.length;
  } finally {
    timeouts.restore();
  }
}

/** The step after a broken connection is the handshake, so a rival at that step acts during the outage. */
function rivalPlans(steps: number, isAfterFaults: boolean): Plan[] {
  const around = (step: number) => [
    `rival@${step}`,
    ...(isAfterFaults ? ["disconnect", "lost-reply"] : []).map((fault) => `${fault}@${step} rival@${step + 1}`),
  ];
  return ["outage@0 rival@1", ...Array.from({ length: steps }, (_, at) => around(at + 1)).flat()].map(parsePlan);
}

/** Creates the children of the root that the call has created in `open`, as an operator would, and locks the root. */
async function lockRoot(observer: FaultClient, open: Tree): Promise<void> {
  const present = await treeOf(observer);
  for (const [path, { data }] of open) {
    if (path.lastIndexOf("/") === 0 && !present.has(path)) await observer.create(path, Buffer.from(data, "latin1"));
  }
  await observer.setAcl("/", READ_ONLY);
}

async function runOnce<Client extends FaultClient, Result, Prepared>(
  scenario: Scenario<Client, Result, Prepared>,
  plan: Plan,
  reference: Reference,
  timeouts: Timeouts,
  slot: number,
): Promise<Report> {
  const { server } = scenario;
  const chroot = `/faults-${process.pid}-${++chroots}`;
  const proxy = new StepProxy(server.port);
  const client = await scenario.connect(`127.0.0.1:${await proxy.listen()}${chroot}`);
  const observer = await scenario.connect(`127.0.0.1:${server.port}${chroot}`);
  const has = (name: string, at?: number) => plan.some(({ fault, step }) => fault === name && step === (at ?? step));
  const rival = has("rival") ? await scenario.connect(`127.0.0.1:${server.port}${chroot}`) : undefined;
  let rivalTold: Promise<PromiseSettledResult<unknown>> | undefined;
  const stop = new AbortController();
  const injected: string[] = [];
  const limits = { signal: stop.signal, timeoutMs: (slot + 1) * SLOT_MS };
  const run: Run<Client> = { client, observer, limits, injected, tree: () => treeOf(observer) };
  const expired = new Set<bigint>();
  const expire = async (id: bigint) => {
    if (id === 0n || expired.has(id)) return;
    expired.add(id);
    await server.expireSession(id);
  };
  /** Set if the call has succeeded without waiting for the step of an `expiry`. That fault then came after the call. */
  let beforeExpiry: Tree | undefined;
  let told: PromiseSettledResult<Result> | undefined;

  function startRival(prepared: Prepared): Promise<PromiseSettledResult<unknown>> {
    const act = scenario.rival ?? scenario.act;
    rivalTold ??= Promise.allSettled([act({ ...run, client: rival as Client }, prepared)]).then(([result]) => result);
    return rivalTold;
  }

  async function inject(fault: string, step: Step, prepared: Prepared): Promise<void> {
    injected.push(fault);
    if (fault === "rival") return untilDoneOrWaiting(startRival(prepared), rival as Client);
    const { sessionId } = client;
    if (fault !== "disconnect") await step.forward();
    if (fault === "expiry") {
      const tree = await run.tree();
      if (told?.status === "fulfilled") beforeExpiry = tree;
    }
    if (fault === "abort") stop.abort();
    else if (fault === "timeout") timeouts.fire(slot);
    else if (fault === "expiry") await expire(sessionId);
    else if (fault === "client-expiry" && sessionId !== 0n) proxy.disowned.add(sessionId);
    else await scenario.ownFaults?.[fault]?.(run, prepared);
    if (["disconnect", "lost-reply", "expiry", "client-expiry"].includes(fault)) step.cut();
    // The client reads its input once more before it reports a timeout.
    else await nextTurn().then(() => nextTurn());
  }

  /** Starts the call. In an outage, no handshake passes before that. */
  async function begin(prepared: Prepared, onStep: StepProxy["onStep"]): Promise<Result> {
    const start = () => {
      proxy.onStep = onStep;
      return { result: Promise.resolve().then(() => scenario.act(run, prepared)) };
    };
    if (!has("outage")) return start().result;
    injected.push("outage");
    const started = await proxy.holding(async () => {
      proxy.cut();
      while (client.state === "connected") await nextTurn();
      const { result } = start();
      await Promise.race([result.catch(() => {}), nextTurn()]);
      return { result };
    });
    return started.result;
  }

  /** Returns the outcome, unless the scenario has its own check. */
  async function checkRival(ending: Ending<Result, Prepared>): Promise<string> {
    const other = startRival(ending.prepared);
    if (scenario.checkRival !== undefined) {
      await scenario.checkRival(run, ending, other);
      return "";
    }
    const { told } = ending;
    const outcome = outcomeOf([told, await other], await run.tree());
    const isInterrupted = plan.length > 1 && told.status === "rejected" && INTERRUPTIONS.includes(told.reason?.code);
    if (!isInterrupted && reference.serial?.includes(outcome) === false)
      throw new Error(`the outcome is\n${outcome}\nbut one call after the other gives\n${reference.serial.join("\n")}`);
    return outcome;
  }

  async function play(): Promise<Report> {
    await observer.ensurePath("/");
    const prepared = (await scenario.prepare?.(run)) as Prepared;
    const isRefused = has("locked-parent") && scenario.needsOpenParent === true;
    if (has("locked-parent")) await lockRoot(observer, isRefused ? new Map() : reference.tree);
    if (has("rival", 0)) await startRival(prepared);
    const before = await run.tree();
    let steps = 0;
    let injecting: Promise<void> = Promise.resolve();
    const onStep: StepProxy["onStep"] = () => {
      steps++;
      const due = plan.find(({ step }) => step === steps);
      if (due === undefined) return undefined;
      return (step) => {
        injecting = inject(due.fault, step, prepared);
        return injecting;
      };
    };
    [told] = await Promise.allSettled([begin(prepared, onStep)]);
    proxy.onStep = () => undefined;
    const sessionAtEnd = client.sessionId;
    const atEnd = await proxy.holding(() => injecting.then(() => beforeExpiry ?? run.tree()));
    await reconnected(client);
    for (const id of proxy.disowned) await expire(id);
    const ending = { told, prepared, before, atEnd, sessionAtEnd };
    if (rival !== undefined) return { steps, tree: atEnd, outcome: await checkRival(ending) };
    if (told.status === "rejected" && (told.reason as { outcome?: string } | undefined)?.outcome === "not-applied") {
      for (const tree of [atEnd, await run.tree()]) {
        const changed = changes(before, tree, expired).filter((path) => scenario.mayChange?.(path) !== true);
        if (changed.length > 0) throw new Error(`the outcome is not-applied, but ${changed.join(", ")} changed`);
      }
    }
    if (!isRefused) await scenario.check(run, ending);
    else if (told.status === "fulfilled" || told.reason?.code !== "NO_AUTH") throw new Error("NO_AUTH was expected");
    return { steps, tree: atEnd, outcome: "" };
  }

  let guard: NodeJS.Timeout | undefined;
  try {
    return await new Promise<Report>((resolve, reject) => {
      proxy.onError = reject;
      guard = setTimeout(() => reject(new Error(`no end within ${RUN_MS_MAX} ms`)), RUN_MS_MAX);
      play().then(resolve, reject);
    });
  } catch (cause) {
    const name = plan.map(({ fault, step }) => `${fault}@${step}`).join(" ");
    const said = told?.status === "rejected" ? String(told.reason) : inspect(told?.value, { depth: 1 });
    throw new Error(`replay: "${name}": ${(cause as Error).message}\nThe caller was told: ${said}`, { cause });
  } finally {
    clearTimeout(guard);
    stop.abort();
    await Promise.all([client, observer, rival].map((each) => each?.close({ timeoutMs: 1000 })));
    proxy.close();
  }
}

/** The paths whose znodes differ. The ephemerals of expired sessions may be gone. */
function changes(before: Tree, after: Tree, expired: ReadonlySet<bigint>): string[] {
  return [...new Set([...before.keys(), ...after.keys()])].filter(
    (path) =>
      !isDeepStrictEqual(before.get(path), after.get(path)) &&
      (after.has(path) || !expired.has(before.get(path)?.owner ?? 0n)),
  );
}

export async function treeOf(observer: FaultClient): Promise<Tree> {
  const tree = new Map<string, Znode>();
  await observer.sync();
  for await (const path of observer.subtree("/")) {
    if (path === "/") continue;
    try {
      const { data, stat } = await observer.get(path);
      const { version, aversion, ephemeralOwner: owner } = stat;
      tree.set(path, { data: data.toString("latin1"), version, aversion, owner });
    } catch (error) {
      if ((error as { code?: string }).code !== "NO_NODE") throw error;
    }
  }
  return tree;
}

/** Resolves when everything that the client has sent so far is answered, or the client is closed. */
async function reconnected(client: FaultClient): Promise<void> {
  for (;;) {
    try {
      return await client.sync();
    } catch (error) {
      const { code } = error as { code?: string };
      if (client.state === "closed" || code === "CLOSED") return;
      if (code !== "CONNECTION_LOSS" && code !== "SESSION_EXPIRED") throw error;
    }
  }
}

function parsePlan(text: string): Plan {
  return [...text.matchAll(/(\S+)@(\d+)/g)].map(([, fault = "", step]) => ({ fault, step: Number(step) }));
}

/** Rejects with the error of the first item that failed, once nothing runs any more. */
export async function inSlots<Item, Result>(
  items: readonly Item[],
  slots: number,
  act: (item: Item, slot: number) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = [];
  const failures: { at: number; error: unknown }[] = [];
  let next = 0;
  const work = async (slot: number) => {
    while (next < items.length && failures.length === 0) {
      const at = next++;
      try {
        results[at] = await act(items[at] as Item, slot);
      } catch (error) {
        failures.push({ at, error });
      }
    }
  };
  await Promise.all(Array.from({ length: slots }, (_, slot) => work(slot)));
  const [first] = failures.sort((a, b) => a.at - b.at);
  if (first !== undefined) throw first.error;
  return results;
}

/** Lets the timeout of a run pass on demand, so that no test waits for one or depends on the machine's speed. */
class Timeouts {
  private readonly real = { setTimeout, clearTimeout };
  private readonly pending = new Map<unknown, { readonly slot: number; readonly act: () => void }>();

  constructor() {
    const { real, pending } = this;
    globalThis.setTimeout = Object.assign((act: (...args: unknown[]) => void, ms = 0, ...args: unknown[]) => {
      const timer = real.setTimeout(act, ms, ...args);
      if (ms > SLOT_MS - RUN_MS_MAX && Math.ceil(ms / SLOT_MS) * SLOT_MS - ms < RUN_MS_MAX)
        pending.set(timer, { slot: Math.ceil(ms / SLOT_MS) - 1, act: () => act(...args) });
      return timer;
    }, real.setTimeout) as typeof setTimeout;
    globalThis.clearTimeout = (timer) => {
      pending.delete(timer);
      real.clearTimeout(timer);
    };
  }

  fire(slot: number): void {
    for (const [timer, due] of Array.from(this.pending)) {
      if (due.slot !== slot || !this.pending.has(timer)) continue;
      clearTimeout(timer as NodeJS.Timeout);
      due.act();
    }
  }

  restore(): void {
    Object.assign(globalThis, this.real);
  }
}
