/**
 * One Rookery process: drives the real core of `@rookery/takeover` on the world's clock. It may stall or crash between
 * any two effects.
 */

import { TakeoverError } from "@rookery/takeover";
import {
  AgentState,
  type Call,
  type Effect,
  type Event,
  type Machine,
  machineOf,
  type Operations,
  step,
  type Task,
} from "@rookery/takeover/internal";
import { CLIENT_WRITE } from "./history.ts";
import { type Handlers, handlersOf } from "./operations.ts";
import type { Host, Program, Script, Session } from "./parts.ts";

/** Each is done at once, and may fail before or after it has reached the disk. */
const DISK_WRITES: readonly (keyof Operations)[] = [
  ...(["writeRecord", "removeRecord", "block", "unblock", "fenceEpoch", "unfenceEpoch", "writeAcceptedEpoch"] as const),
  ...(["removeData", "appendLogTail", "grantVote", "revokeVote", "truncateUnapplied"] as const),
  ...(["emptyDirectories", "removeOldFiles", "writeLog", "makeBarrier", "removeBarriers"] as const),
];

/** These change something that outlasts the process. */
const WRITES: ReadonlySet<keyof Operations> = new Set<keyof Operations>([
  ...DISK_WRITES,
  ...(["stopZooKeeper", "startZooKeeper", "startMember", "stopMember", "closePorts", "openBarrier"] as const),
  ...(["importBase", "writeSnapshot", "issueCommand", "renewCutover", "replaceCutover"] as const),
]);

const IO_ERROR = Object.assign(new Error("i/o error"), { code: "EIO" });

export class SimulatedProgram implements Program {
  readonly host: Host;
  session: Session | undefined;
  holdsBarrier = false;
  readonly #machine: Machine;
  readonly #handlers: Handlers;
  readonly #inbox: Event[] = [];
  #isStepping = false;
  readonly #isAlive = (): boolean => this.host.program === this;

  constructor(host: Host, task: (agent: AgentState) => Task<unknown>) {
    const agent = new AgentState(host.settings, { checksLinks: true, seesStart: true });
    this.host = host;
    this.#machine = machineOf(agent, task(agent));
    this.#handlers = handlersOf(this);
  }

  get isStopping(): boolean {
    return this.#machine.agent.isStopping;
  }

  start(): void {
    this.host.note("Rookery starts");
    this.deliver({ type: "start" });
  }

  /** As SIGTERM does. The member stops by itself. */
  stop(): void {
    this.host.note("Rookery is asked to stop");
    this.host.stopMember();
    this.deliver({ type: "stop" });
    this.deliver({ type: "memberEnded" });
  }

  deliver(event: Event): void {
    const { world } = this.host;
    this.#inbox.push(event);
    if (this.#isStepping) return;
    this.#isStepping = true;
    for (let next = this.#inbox.shift(); next !== undefined && this.#isAlive(); next = this.#inbox.shift()) {
      world.countEvent();
      for (const effect of step(this.#machine, { event: next, nowMs: world.now, dateMs: world.dateMs }))
        this.#perform(effect);
    }
    this.#isStepping = false;
  }

  #perform(effect: Effect): void {
    const { host } = this;
    const { world } = host;
    if (effect.type === "call") this.#schedule(effect.id, effect.call);
    else if (effect.type === "startTimer")
      world.after(Math.max(effect.ms, world.timerMsMin), () =>
        this.deliver({ type: "done", id: effect.id, value: undefined }),
      );
    else if (effect.type === "return") host.endProgram(`with ${effect.value}`);
    else if (effect.type === "throw") {
      // The model's own errors all have a code. Anything else is a bug.
      if (!(effect.error instanceof TakeoverError) && !(effect.error as { code?: string }).code) throw effect.error;
      host.endProgram((effect.error as Error).message);
    }
  }

  #schedule(id: number, call: Call): void {
    const { host } = this;
    const { world } = host;
    if (!WRITES.has(call.name)) return void this.#call(id, call);
    // Writes of clients are under way at the steps that matter.
    if (world.dice.happens(0.4)) {
      for (const side of [world.zooKeepers, world.members]) side.propose(CLIENT_WRITE);
    }
    world.after(world.latency() + world.stall(), () => {
      if (!this.#isAlive()) return;
      if (host.writesLeft-- <= 0) return world.faults.crash(host, call.name);
      host.note(describe(call));
      if (call.name === "revokeVote") world.counts.releases++;
      if (call.name === "writeRecord" && call.args[0].isReclaiming === true) world.counts.reclaims++;
      world.checker.beforeWrite(host, call);
      if (DISK_WRITES.includes(call.name) && world.failsWrite()) this.#fail(id, call);
      else this.#call(id, call);
      world.checker.afterWrite(host);
    });
  }

  #fail(id: number, { name, args }: Call): void {
    const isDone = name !== "appendLogTail" && this.host.world.dice.happens(0.3);
    if (isDone) (this.#handlers[name] as (...all: readonly unknown[]) => unknown)(...args);
    this.host.note(`it fails${isDone ? ", and has reached the disk" : ""}`);
    this.deliver({ type: "failed", id, error: IO_ERROR });
  }

  #call(id: number, { name, args }: Call): void {
    const done = (value: unknown) => this.deliver({ type: "done", id, value });
    const failed = (error: unknown) => this.deliver({ type: "failed", id, error });
    let result: unknown;
    try {
      result = (this.#handlers[name] as (...all: readonly unknown[]) => unknown)(...args);
    } catch (error) {
      return void failed(error);
    }
    if (isScript(result)) this.host.world.spawn(result, this.#isAlive, done, failed);
    else done(result);
  }
}

function isScript(value: unknown): value is Script<unknown> {
  return typeof value === "object" && value !== null && "throw" in value;
}

function describe(call: Call): string {
  if (call.name === "writeRecord")
    return `writeRecord ${call.args[0].stage}${call.args[0].isReclaiming ? ", reclaiming" : ""}`;
  return call.name === "issueCommand" ? `issueCommand ${JSON.stringify(call.args[0])}` : call.name;
}
