/** The stage `taken`: stands by a member until the takeover is finished. It answers questions, and carries out the way back. */
import { connect } from "node:net";
import type { StorageEngine } from "@rookery/storage";
import { areProved, type Order, type Prepare, sessionsOf } from "../control-messages.ts";
import { type ControlZnodes, isOverdue, OVERDUE, type View } from "../control-znodes.ts";
import type { Member } from "../host.ts";
import { idOf, isQuorum, localAddress, ownId, serversOf } from "../settings.ts";
import { hex, messageOf } from "../takeover-error.ts";
import { LoadBarrier } from "../zookeeper/load-barrier.ts";
import { type AgentState, isUnanswered } from "./agent-state.ts";
import { MAKE_LOGIN, needsLogin } from "./preflight.ts";
import { abandon, loadEarly, type Prepared, prepare, removeOld } from "./rollback.ts";
import { canTryLoad } from "./rollback-proof.ts";
import { removeRecord } from "./stage-file.ts";
import { hasPromised } from "./take-vote.ts";

/** How often the orders are read without a reason, in milliseconds: usually, and while something is under way. Watches tell of changes. */
const LOOK_MS = 5000;
const LOOK_MS_BUSY = 100;
/** A member whose ports are closed decides by itself when it has not reached the orders for this long. */
const CUT_OFF_MS = 8000;
/** A member that has promised nothing gives its vote back when neither side has served for this long. */
const NO_QUORUM_MS = 30_000;
/** A preparation is called off when one of its servers is missing for this long. */
const MISSING_MS = 60_000;
/** Clients that were sent away have this long to find another server, before ZooKeeper opens the port and lets them wait there. */
const MOVE_MS = 2500;
/**
 * The others learn of the order to return in this time, before they lose their leader. They stop a little later than the leader, so that no log
 * has more than theirs: ZooKeeper would send the whole state to its server.
 */
const SPREAD_MS = { leader: 80, others: 130 };
/** How often the other hosts are asked whether a ZooKeeper server runs there. */
const GUARD_MS = 30_000;

/** Why the member is to stop. */
export type Attended =
  /** It has stopped by itself, or the takeover is finished and the member goes on without an attendant. */
  | { readonly next: "end" | "finish" }
  | { readonly next: "restart" }
  /** `why` is there if no command has asked for it. */
  | { readonly next: "release"; readonly why?: string }
  | { readonly next: "return"; readonly order: string };

interface Preparation {
  readonly order: Prepare;
  readonly abort: AbortController;
  /** Never rejects. */
  ended: Promise<void>;
  state: "preparing" | "prepared" | "failed";
  missingSinceMs: number | undefined;
  /** Lets an early server close its ports. */
  readonly onAllProved: () => void;
}

export class Attendant {
  /** The snapshot for ZooKeeper. The caller gives it back or abandons it. */
  prepared: Prepared | undefined;
  readonly #agent: AgentState;
  readonly #member: Member;
  readonly #engine: StorageEngine;
  /** Orders up to this zxid are from before the vote was taken. */
  readonly #takenAt: bigint;
  #preparation: Preparation | undefined;
  #hasClosedPorts = false;
  #hasEnded = false;
  #isOpen = false;
  #heardMs = performance.now();
  #guardedMs = performance.now();
  #isDue = false;
  #wake: () => void = () => {};
  readonly #onChange = (): void => {
    this.#isDue = true;
    this.#wake();
  };

  constructor(agent: AgentState, member: Member, engine: StorageEngine) {
    this.#agent = agent;
    this.#member = member;
    this.#engine = engine;
    const { epoch, counter } = engine.log.last;
    this.#takenAt = (BigInt(epoch) << 32n) | BigInt(counter);
    void member.ended.then(() => {
      this.#hasEnded = true;
      this.#onChange();
    });
  }

  /** No preparation runs any more when this resolves. */
  async attend(): Promise<Attended> {
    const agent = this.#agent;
    agent.control?.client.updateServers(this.#addresses());
    try {
      while (!this.#hasEnded && !agent.signal.aborted) {
        this.#isDue = false;
        const outcome = await this.#look().catch((error) => this.#failed(error));
        if (typeof outcome !== "number") return outcome;
        await this.#nextLook(outcome);
      }
      return { next: "end" };
    } finally {
      this.#preparation?.abort.abort();
      await this.#preparation?.ended;
      agent.isProved = undefined;
    }
  }

  /** The clients have noticed nothing so far, and the member goes on. */
  async #callOff(preparation: Preparation): Promise<number> {
    preparation.abort.abort();
    await preparation.ended;
    this.#member.scaleConnectionLimits?.(1);
    const { prepared } = this;
    [this.prepared, this.#preparation, this.#agent.isProved] = [undefined, undefined, undefined];
    await abandon(this.#agent.host, prepared);
    return 0;
  }

  #addresses(): readonly string[] {
    return [...(this.#hasClosedPorts ? [] : [localAddress(this.#agent.host.settings)]), ...this.#agent.others];
  }

  #nextLook(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, this.#isDue ? 0 : ms);
      this.#wake = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }

  async #look(): Promise<Attended | number> {
    const agent = this.#agent;
    const control = await agent.connect(this.#addresses());
    const view = await control.read(this.#onChange);
    this.#heardMs = performance.now();
    const isServing = this.#member.facts().mode !== undefined;
    const isPromised = hasPromised(this.#engine);
    if (!isPromised && (await this.#isReleased(control, view))) return { next: "release" };
    if (isServing && (view.mark === undefined || !this.#isOpen)) {
      await control.open();
      this.#isOpen = true;
      return 0;
    }
    if (view.mark === undefined) return LOOK_MS;
    const preparation = this.#preparation;
    if (preparation === undefined) agent.problem = undefined;
    const order = this.#trusted(view.order);
    if (order?.kind === "go" && !isPromised && isOverdue(view, Date.now()))
      await control.give({ kind: "release", id: order.id, why: OVERDUE }, view);
    if (order?.kind === "finish" && (await this.#finish())) return { next: "finish" };
    if (order?.kind === "return" && order.id === agent.record.doneWith) await this.#stay(control, view, order.id);
    else if (order?.kind === "return" && isPromised) {
      await agent.pause(this.#member.facts().mode === "leader" ? SPREAD_MS.leader : SPREAD_MS.others);
      return { next: "return", order: order.id };
    }
    if (preparation !== undefined && (order?.kind !== "prepare" || order.id !== preparation.order.id))
      return this.#hasClosedPorts ? { next: "restart" } : this.#callOff(preparation);
    if (order?.kind === "prepare" && isServing && order.servers.includes(agent.id)) {
      if (preparation === undefined) this.#preparation = this.#prepare(order);
      else await this.#goOn(control, view, preparation);
    }
    if (view.question !== undefined && agent.answer?.question !== view.question) this.#answer(view.question);
    const state = this.#preparation?.state;
    const stage = state === undefined || state === "failed" ? (isServing ? "serving" : "member") : state;
    await agent.say(stage, order?.id, view);
    if (state === undefined && isServing) this.#guard();
    return state === undefined && isServing ? LOOK_MS : LOOK_MS_BUSY;
  }

  /** The tree may have got ACLs since a takeover without a login. */
  #trusted(order: Order | undefined): Order | undefined {
    const agent = this.#agent;
    if (this.#preparation !== undefined || !needsLogin(agent.host.settings, this.#engine.state)) return order;
    agent.problem = `it takes no orders, since any client could give them. ${MAKE_LOGIN}, and restart Rookery.`;
    return undefined;
  }

  /** A file that cannot be removed is no reason to stop serving. */
  async #finish(): Promise<boolean> {
    const agent = this.#agent;
    const { host } = agent;
    try {
      await removeOld(host, true);
      await removeRecord(host.files, host.settings.dataDir);
      return true;
    } catch (error) {
      agent.problem = `ZooKeeper's old files cannot be removed: ${messageOf(error)}`;
      return false;
    }
  }

  /** This member could not carry out the order to return. If a majority could not, the order is dead. */
  async #stay(control: ControlZnodes, view: View, id: string): Promise<void> {
    const agent = this.#agent;
    agent.problem = agent.failure ?? "its vote could not be given back";
    const staying = [...view.statuses.values()].filter(
      ({ stage, order, problem }) => stage === "serving" && order === id && problem !== undefined,
    );
    if (
      isQuorum(
        serversOf(agent.host.settings),
        staying.map((status) => status.id),
      )
    )
      await control.give({ kind: "stay", id, why: `server ${agent.id}: ${agent.problem}` }, view);
  }

  /** Whether ZooKeeper goes on without this server, and no order wants its vote. */
  async #isReleased(control: ControlZnodes, first: View): Promise<boolean> {
    const { base, order: takenUnder } = this.#agent.record;
    const isOver = ({ mark, order, orderZxid }: View): boolean => {
      if (base === undefined) return false;
      if (mark?.zxid !== base.mark.zxid) return true;
      if (order?.kind === "go") return false;
      // A vote that was taken without an order waits for one. Any other order shows that the ensemble has been Rookery's, or is.
      return takenUnder === undefined
        ? order?.kind === "release" && orderZxid > this.#takenAt
        : order === undefined || order.kind === "release";
    };
    const { order } = first;
    if (order?.kind === "go" && order.isDry && order.id === takenUnder) return true;
    if (order?.kind === "return" && base !== undefined) return true;
    if (!isOver(first)) return false;
    // The server that has answered may be behind.
    await control.sync();
    return isOver(await control.read());
  }

  #answer(question: string): void {
    const agent = this.#agent;
    const { host, record } = agent;
    const { mode, zxid, znodes, connections, sessions } = this.#member.facts();
    const role = mode === undefined ? "and waits for a majority" : mode === "standalone" ? "alone" : `as ${mode}`;
    agent.answer = {
      question,
      mode,
      zxid: hex(zxid),
      clusterId: this.#engine.meta.clusterId,
      text: `Rookery has the vote of server ${agent.id}, ${role}, at zxid ${hex(zxid)}.`,
      findings: [],
      canStart: host.old.canStart(record.launch),
      znodes,
      stateBytes: this.#engine.sizes().stateBytes,
      connections,
      sessions: sessionsOf(sessions),
      triesLoad: canTryLoad(host, record),
      ...this.#member.connectionFacts?.(),
    };
  }

  #prepare(order: Prepare): Preparation {
    const agent = this.#agent;
    const { host, record } = agent;
    const abort = new AbortController();
    let onAllProved = (): void => {};
    const allProved = new Promise<void>((resolve) => {
      onAllProved = resolve;
    });
    abort.signal.addEventListener("abort", onAllProved);
    agent.isProved = false;
    // The clients of the early servers come here, and each of those servers had limits of its own.
    // mutation: room-for-moved-clients
    this.#member.scaleConnectionLimits?.(Math.ceil(order.servers.length / (order.servers.length - order.early.length)));
    const run = async (): Promise<void> => {
      host.say("Rookery writes its data for ZooKeeper, and serves meanwhile.");
      await host.reread();
      await this.#member.commit();
      this.prepared = await prepare(host, this.#engine, record, abort.signal);
      agent.isProved = true;
      if (!order.early.includes(agent.id) || !(await LoadBarrier.isPossible())) return;
      await allProved;
      abort.signal.throwIfAborted();
      this.#hasClosedPorts = true;
      agent.control?.client.updateServers(this.#addresses());
      await this.#member.closePorts();
      await agent.pause(MOVE_MS);
      abort.signal.throwIfAborted();
      if (!host.old.canStart(record.launch))
        agent.problem = "start ZooKeeper on this host now. It loads the data, and waits";
      await loadEarly(host, this.prepared, record, abort.signal);
      agent.problem = undefined;
    };
    const preparation: Preparation = {
      order,
      abort,
      ended: Promise.resolve(),
      state: "preparing",
      missingSinceMs: undefined,
      onAllProved,
    };
    preparation.ended = run()
      .then(
        () => {
          preparation.state = "prepared";
        },
        (error) => {
          preparation.state = "failed";
          if (!abort.signal.aborted) agent.trouble(error);
        },
      )
      .then(this.#onChange);
    return preparation;
  }

  /** Any server turns the order into the next one. The first change of the znode decides between going and staying. */
  async #goOn(control: ControlZnodes, view: View, preparation: Preparation): Promise<void> {
    const agent = this.#agent;
    const { id, servers } = preparation.order;
    const missing = servers.filter((one) => !view.statuses.has(one));
    preparation.missingSinceMs = missing.length === 0 ? undefined : (preparation.missingSinceMs ?? performance.now());
    const isPrepared = (one: number) =>
      view.statuses.get(one)?.stage === "prepared" && view.statuses.get(one)?.order === id;
    if (areProved(preparation.order, view.statuses)) preparation.onAllProved();
    if (preparation.state === "failed") {
      await control.give({ kind: "stay", id, why: `server ${agent.id}: ${agent.problem}` }, view);
    } else if (performance.now() - (preparation.missingSinceMs ?? Number.POSITIVE_INFINITY) > MISSING_MS) {
      await control.give({ kind: "stay", id, why: `server ${missing.join(", ")} does not answer` }, view);
    } else if (preparation.state === "prepared" && servers.every(isPrepared)) {
      await control.give({ kind: "return", id, servers }, view);
    }
  }

  #failed(error: unknown): Attended | number {
    if (!isUnanswered(error)) {
      this.#agent.trouble(error);
      return 1000;
    }
    if (this.#isToAbort()) return { next: "release", why: `Rookery had no quorum within ${NO_QUORUM_MS / 1000} s` };
    const preparation = this.#preparation;
    if (preparation === undefined || performance.now() - this.#heardMs < CUT_OFF_MS) return LOOK_MS_BUSY;
    // With a leader, the servers whose ports are open have failed, and clients need these ports. Without one, the others have gone back.
    if (this.#member.facts().mode !== undefined) return this.#hasClosedPorts ? { next: "restart" } : LOOK_MS_BUSY;
    return preparation.state === "prepared" ? { next: "return", order: preparation.order.id } : { next: "restart" };
  }

  /** No quorum can call the takeover off then, so each host decides alone. That is safe as long as its disk has promised no epoch. */
  #isToAbort(): boolean {
    const { host, record } = this.#agent;
    // A vote that was taken without a command is a pod's, or waits for one on purpose.
    if (record.order === undefined || !host.old.canStart(record.launch)) return false;
    // mutation: abort-without-quorum
    return !hasPromised(this.#engine) && performance.now() - this.#heardMs > NO_QUORUM_MS;
  }

  /** Warns of a ZooKeeper server at the address of a member. Only ZooKeeper listens on the port for elections. */
  #guard(): void {
    if (performance.now() - this.#guardedMs < GUARD_MS) return;
    this.#guardedMs = performance.now();
    const { settings, logger } = this.#agent.host;
    for (const other of settings.members.filter((member) => idOf(member) !== ownId(settings))) {
      const { host, electionPort: port } = other;
      const socket = connect({ host, port, timeout: 2000 }, () => {
        socket.destroy();
        logger.error(
          { server: idOf(other), host, port },
          "a ZooKeeper server runs at the address of a member; a majority of such servers would serve old data: stop it",
        );
      });
      socket
        .on("timeout", () => socket.destroy())
        .on("error", (error) => logger.debug({ host, port, error: messageOf(error) }, "no ZooKeeper there"));
      socket.unref();
    }
  }
}
