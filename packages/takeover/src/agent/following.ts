/** The stage `following`: keeps a copy of the ZooKeeper server of this host, answers questions, and waits for its turn. */
import { isCoordinationError } from "@rookery/client";
import { type Answer, type Finding, type Go, isDue, serversIn, sessionsOf } from "../control-messages.ts";
import { type ControlZnodes, isOverdue, MARK, OVERDUE, type View, viewOfTree } from "../control-znodes.ts";
import type { Progress } from "../host.ts";
import { localAddress, serversOf } from "../settings.ts";
import { codeOf, hex, messageOf, refusal } from "../takeover-error.ts";
import { isEnsembleOurs, srvrOf } from "../zookeeper/srvr.ts";
import { type AgentState, isUnanswered } from "./agent-state.ts";
import { GapRelay, GapRepair } from "./gap-repair.ts";
import { identityOf } from "./initial-import.ts";
import { LinkCheck } from "./link-check.ts";
import { LiveCopy } from "./live-copy.ts";
import { findingsOf, needsLogin } from "./preflight.ts";
import type { Launch, Mark } from "./stage-file.ts";

/** How often the log is read, in milliseconds: usually, and while votes are taken. */
const LOOK_MS = 100;
const LOOK_MS_ORDERED = 10;
const RETRY_MS = 1000;
const IMPORT_AGAIN_MS = 10_000;
/** While votes are taken, a server that does not serve for so long has lost its quorum. */
const FENCED_MS = 1500;
/** A damaged record is one that is being written, unless it stays so for this long. */
const DAMAGED_MS = 10_000;
/** Each new mark makes all servers read everything again. So a server that fails with it waits this long, and then twice as long each time. */
const RENEW_MS = 2000;
const RENEW_MS_MAX = 3_600_000;
/** A copy that has held for so long shows that the trouble before it is over. */
const HELD_MS = 60_000;
/** A copy that is further behind is worth a look. */
const BEHIND_MS = 5000;

/** How following has ended. */
export type Followed =
  | { readonly next: "stop" }
  /** It is this server's turn. */
  | { readonly next: "take"; readonly order: Go; readonly copy: LiveCopy; readonly view: View }
  /** The others are Rookery's, and no order has named this server. */
  | { readonly next: "join" };

export class Shadow {
  readonly #agent: AgentState;
  #copy: LiveCopy | undefined;
  #endOffer: (() => Promise<void>) | undefined;
  /** The highest zxid that the server beside this one is known to have applied. */
  #applied = 0n;
  /** When the copy last had all of that, when the server last answered, and when the copy was opened. */
  #levelMs = 0;
  #heardMs = performance.now();
  #openedMs = 0;
  #damagedMs: number | undefined;
  /** A mark from which this server cannot follow. */
  #useless: string | undefined;
  #renewals = 0;
  #renewMs = 0;
  /** When an import that has failed is tried again. 0 if the last one has not failed. */
  #importMs = 0;
  #differences = 0;
  #isImporting = false;
  #isOpen = false;
  #hasSaid = false;
  /** The trial connections for the last question, and the answer that waits for them. */
  #asked: { readonly links: LinkCheck; readonly answer: Answer } | undefined;

  /** While another server sends what ZooKeeper's log lacks. `gap` ends the copy if none can. */
  #repair: { readonly repair: GapRepair; readonly gap: unknown } | undefined;
  readonly #relay = new GapRelay();
  readonly #freePort = (): void => void this.#asked?.links.close();

  constructor(agent: AgentState) {
    this.#agent = agent;
  }

  async follow(): Promise<Followed> {
    const agent = this.#agent;
    const endShow = await agent.host.show(() => this.#progress());
    try {
      while (!agent.signal.aborted) {
        const outcome = await this.#look().catch((error) => this.#failed(error));
        if (typeof outcome !== "number") return outcome;
        if (outcome > 0) await agent.pause(outcome);
      }
      return { next: "stop" };
    } finally {
      agent.missing = undefined;
      agent.control?.client.events.off("state", this.#freePort);
      await this.#asked?.links.close();
      await this.#endOffer?.();
      await endShow();
    }
  }

  /** Resolves to the pause before the next look, or to the end of following. */
  async #look(): Promise<Followed | number> {
    const agent = this.#agent;
    const { settings } = agent.host;
    if (this.#copy === undefined && agent.record.base !== undefined) await this.#openCopy();
    // The session is at this host's server alone. So the zxid of a reply is one that this server has applied, and its log has nothing else below.
    const control = await agent.connect([localAddress(settings)]);
    const stat = await control.client.exists(MARK, { timeoutMs: FENCED_MS });
    this.#heardMs = performance.now();
    this.#applied = control.client.lastZxid;
    if (stat === undefined || !this.#isOpen) {
      await control.open();
      this.#isOpen = true;
      return 0;
    }
    const copy = this.#copy;
    if (copy === undefined || hex(stat.mzxid) !== agent.record.base?.mark.zxid) return this.#begin(control);
    const askedMs = this.#heardMs;
    if (this.#repair !== undefined) return this.#repairGap(control, this.#repair.repair, this.#repair.gap);
    if (await copy.readOn(this.#applied, askedMs).catch((error) => this.#beginRepair(copy, error))) return 0;
    this.#damagedMs = undefined;
    // A leader shows the first zxid of its epoch, which no transaction has.
    const isLevel = copy.zxid >= this.#applied || (this.#applied & 0xffff_ffffn) === 0n;
    if (isLevel) this.#levelMs = askedMs;
    // Under load a follower's log is always a little behind what it has applied.
    else if (copy.zxid >> 32n === this.#applied >> 32n && this.#applied - copy.zxid < 1000n) this.#levelMs = askedMs;
    else return LOOK_MS;
    return this.#act(control, copy);
  }

  /** Rethrows the error, unless it is a gap that another copy may fill. */
  async #beginRepair(copy: LiveCopy, gap: unknown): Promise<true> {
    const { host } = this.#agent;
    const isGap = gap instanceof Error && codeOf(gap.cause) === "GAP";
    const repair = isGap ? await GapRepair.begin(host.settings, copy, this.#applied) : undefined;
    if (repair === undefined) throw gap;
    host.logger.info(
      { problem: messageOf(gap) },
      "asks another server for the transactions that ZooKeeper's log lacks",
    );
    this.#repair = { repair, gap };
    return true;
  }

  async #repairGap(control: ControlZnodes, repair: GapRepair, gap: unknown): Promise<number> {
    const agent = this.#agent;
    const view = await control.read();
    const state = await repair.step(control, view.statuses, performance.now());
    agent.missing = state === "waiting" ? repair.missing : undefined;
    if (state !== "waiting") this.#repair = undefined;
    if (state === "failed") throw gap;
    agent.problem = undefined;
    await agent.say("following", this.#passed, view);
    return state === "waiting" ? LOOK_MS / 2 : 0;
  }

  async #act(control: ControlZnodes, copy: LiveCopy): Promise<Followed | number> {
    const agent = this.#agent;
    const { host } = agent;
    const view = viewOfTree(copy.tree, host.settings.login);
    agent.problem = undefined;
    if (!this.#hasSaid) {
      await this.#noteLaunch();
      host.say(this.#progress().text);
    }
    this.#hasSaid = true;
    if (performance.now() - this.#openedMs > HELD_MS) [this.#renewals, this.#differences] = [0, 0];
    const order = this.#orderFor(view);
    if (view.order?.kind === "go" && view.order.id === agent.record.doneWith && agent.failure !== undefined)
      await this.#cancel(control, view, agent.failure);
    else if (isOverdue(view, Date.now())) await this.#cancel(control, view, OVERDUE);
    if (order === undefined && view.question !== undefined && agent.answer?.question !== view.question)
      await this.#answer(control, copy, view, view.question);
    if (order !== undefined || this.#asked?.links.isOver(view.statuses)) await this.#asked?.links.close();
    await agent.say("following", this.#passed, view);
    await this.#relay.serve(control, host.settings, await agent.open(), view.statuses);
    if (order === undefined) return LOOK_MS;
    if (isDue(order, agent.id, serversOf(host.settings), view.statuses)) return { next: "take", order, copy, view };
    return LOOK_MS_ORDERED;
  }

  /** The last order under which the vote was taken, and went back without a failure. */
  get #passed(): string | undefined {
    const { failure, record } = this.#agent;
    return failure === undefined ? record.doneWith : undefined;
  }

  #orderFor(view: View): Go | undefined {
    const { order } = view;
    const { id, record, host, engine } = this.#agent;
    if (order?.kind !== "go" || order.id === record.doneWith || !serversIn(order).includes(id)) return undefined;
    return isOverdue(view, Date.now()) || needsLogin(host.settings, engine?.state) ? undefined : order;
  }

  async #cancel(control: ControlZnodes, view: View, why: string): Promise<void> {
    if (view.order?.kind === "go")
      await control.give({ kind: "release", id: view.order.id, why: `server ${this.#agent.id}: ${why}` }, view);
  }

  /** Is called with each look until the trial connections have ended. */
  async #answer(control: ControlZnodes, copy: LiveCopy, view: View, question: string): Promise<void> {
    if (this.#asked?.links.question !== question) await this.#examine(control, copy, view, question);
    const { links, answer } = this.#asked ?? {};
    if (links?.question !== question || links.result === undefined || answer === undefined) return;
    const { failure } = links.result;
    const stops = failure === undefined ? [] : [{ level: "stop", text: `no trial connections: ${failure}` } as const];
    const called = this.#agent.host.openPeerTrial && links.result.links;
    this.#agent.answer = { ...answer, findings: [...answer.findings, ...stops], links: called };
  }

  async #examine(control: ControlZnodes, copy: LiveCopy, view: View, question: string): Promise<void> {
    await this.#asked?.links.close();
    const agent = this.#agent;
    const { host, record } = agent;
    const { atQuestion, tree } = copy;
    if (atQuestion === undefined || hex(atQuestion.zxid) !== question || record.base === undefined) return;
    const srvr = await srvrOf(host, localAddress(host.settings));
    if (srvr === undefined) return;
    const engine = await agent.open();
    await copy.commit();
    const findings = await host
      .reread()
      .then(() => findingsOf(host, srvr, control.client, engine.state))
      .catch((error): readonly Finding[] => [{ level: "stop", text: messageOf(error) }]);
    const answer: Answer = {
      question,
      mode: srvr.mode,
      zxid: hex(copy.zxid),
      clusterId: identityOf(host.settings, record.base).clusterId,
      fingerprint: atQuestion.fingerprint,
      text: this.#progress().text,
      findings,
      canStart: host.old.canStart(await this.#noteLaunch()),
      znodes: tree.nodeCount,
      stateBytes: engine.sizes().stateBytes,
      connections: srvr.connections,
      sessions: sessionsOf(tree.sessions.values()),
    };
    const links = new LinkCheck(host, question, view.statuses, srvr.mode !== "leader");
    this.#asked = { links, answer };
    // ZooKeeper closes its clients' connections when an election begins, and needs the quorum port if it wins.
    control.client.events.off("state", this.#freePort).on("state", this.#freePort);
  }

  /** Writes down how ZooKeeper was started. Its process may be gone when the vote is taken, and the way back must start it. */
  async #noteLaunch(): Promise<Launch | undefined> {
    const agent = this.#agent;
    const launch = (await agent.host.old.find())?.launch;
    if (launch !== undefined && JSON.stringify(launch) !== JSON.stringify(agent.record.launch))
      await agent.write({ launch });
    return agent.record.launch;
  }

  /** Makes a copy from the mark, or sets a new mark. */
  async #begin(control: ControlZnodes): Promise<number> {
    const agent = this.#agent;
    await this.#drop();
    const view = await control.read();
    const { mark, order } = view;
    // An ensemble that was given back has a new history.
    if (mark === undefined || mark.zxid === this.#useless || order?.kind === "return" || order?.kind === "finish") {
      await agent.say("importing", this.#passed, view);
      if (performance.now() < this.#renewMs) return RETRY_MS;
      // The votes that are Rookery's must go back first. Nobody could join them any more.
      if (order?.kind === "go" && !(order.isDry && order.id === this.#passed))
        await this.#cancel(control, view, agent.failure ?? agent.problem ?? "it has no copy");
      else if (await control.renew(view)) {
        this.#renewMs = performance.now() + Math.min(RENEW_MS * 2 ** this.#renewals++, RENEW_MS_MAX);
      }
      return LOOK_MS;
    }
    if (performance.now() < this.#importMs) return RETRY_MS;
    // An import that has failed may well fail again.
    if (this.#importMs === 0) agent.problem = undefined;
    await agent.say("importing", this.#passed, view);
    await this.#import(mark);
    return 0;
  }

  async #import(mark: Mark): Promise<void> {
    const agent = this.#agent;
    const { host } = agent;
    this.#isImporting = true;
    try {
      host.logger.info({ mark: mark.zxid }, "reads ZooKeeper's data up to the mark");
      await host.reread();
      await host.removeData();
      await agent.write({ base: await host.importBase(mark, agent.signal) });
      this.#importMs = 0;
    } catch (error) {
      if (codeOf(error) === "STALE" || codeOf(error) === "DIFFERS") this.#useless = mark.zxid;
      // Another mark would not help against a full disk, and reading everything at once again would only load the host.
      else this.#importMs = performance.now() + IMPORT_AGAIN_MS;
      throw error;
    } finally {
      this.#isImporting = false;
    }
  }

  async #openCopy(): Promise<void> {
    const agent = this.#agent;
    const engine = await agent.open();
    const copy = await LiveCopy.open(engine, agent.host.settings);
    this.#copy = copy;
    this.#openedMs = performance.now();
    this.#levelMs = this.#openedMs;
    this.#hasSaid = false;
    this.#endOffer = await agent.host.offer(engine, async () => {
      await copy.commit();
      return performance.now() - this.#levelMs < RETRY_MS;
    });
  }

  async #drop(): Promise<void> {
    const agent = this.#agent;
    this.#copy = undefined;
    await this.#asked?.links.close();
    [this.#asked, this.#repair, agent.missing] = [undefined, undefined, undefined];
    await this.#endOffer?.();
    this.#endOffer = undefined;
    agent.answer = undefined;
    await agent.closeEngine().catch(() => {});
    if (agent.record.base !== undefined) await agent.write({ base: undefined });
  }

  async #failed(error: unknown): Promise<Followed | number> {
    const agent = this.#agent;
    if (agent.signal.aborted) return 0;
    if (isUnanswered(error)) return this.#unanswered();
    const code = codeOf(error);
    if (code === "DAMAGED") {
      this.#damagedMs ??= performance.now();
      if (performance.now() - this.#damagedMs < DAMAGED_MS) return LOOK_MS;
    }
    if (code === "DIFFERS" && ++this.#differences >= 2) {
      throw refusal(
        `${messageOf(error)} That is the second time. ZooKeeper goes on as it is, and Rookery's copy stays in ${agent.host.settings.dataDir} for a report. ` +
          "If ZooKeeper's own digest is wrong (digest_mismatches_count in its mntr), takeover.compareDigests=false goes on without.",
      );
    }
    agent.trouble(error);
    if (["STALE", "DIFFERS", "DAMAGED"].includes(code ?? ""))
      this.#useless = agent.record.base?.mark.zxid ?? this.#useless;
    // An engine that has failed must be opened anew, and a copy is quickly made again.
    if (["STALE", "DIFFERS", "DAMAGED", "FAILED", "CORRUPT", "FULL"].includes(code ?? "")) await this.#drop();
    const control = isCoordinationError(error) ? undefined : agent.control;
    await control
      ?.read()
      .then((view) => agent.say(this.#copy === undefined ? "importing" : "following", this.#passed, view))
      .catch(() => {});
    return code === "STALE" ? LOOK_MS : RETRY_MS;
  }

  /** The server beside this one does not serve. It may restart, or its ensemble may be Rookery's. */
  async #unanswered(): Promise<Followed | number> {
    const agent = this.#agent;
    const copy = this.#copy;
    if (performance.now() - this.#heardMs < FENCED_MS) return LOOK_MS;
    if (copy !== undefined) {
      const view = viewOfTree(copy.tree, agent.host.settings.login);
      const order = this.#orderFor(view);
      if (order?.isDry === false) return { next: "take", order, copy, view };
    }
    if (await isEnsembleOurs(agent.host, agent.others)) return { next: "join" };
    agent.trouble(`ZooKeeper does not serve at ${localAddress(agent.host.settings)}. Rookery waits for it.`);
    return RETRY_MS;
  }

  #progress(): Progress {
    const { id, problem } = this.#agent;
    const copy = this.#copy;
    if (copy === undefined) {
      const text = this.#isImporting
        ? `Rookery reads the data of ZooKeeper's server ${id}.`
        : `Rookery has no copy of ZooKeeper's server ${id} yet.`;
      return {
        text: problem === undefined ? text : `${text} ${problem}`,
        isWell: false,
        figures: { takeover_following: 0 },
      };
    }
    const behindMs = Math.round(performance.now() - this.#levelMs);
    const isSameEpoch = copy.zxid >> 32n === this.#applied >> 32n;
    const behind = Math.max(0, Number(isSameEpoch ? this.#applied - copy.zxid : this.#applied & 0xffff_ffffn));
    const compared =
      copy.compared === 0 ? "" : `; ${copy.compared.toLocaleString("en")} transactions compared, all alike`;
    const text = `Rookery follows ZooKeeper's server ${id} at zxid ${hex(copy.zxid)}, ${(behindMs / 1000).toFixed(1)} s behind${compared}.`;
    return {
      text: problem === undefined ? text : `${text} ${problem}`,
      isWell: problem === undefined && behindMs < BEHIND_MS,
      figures: {
        takeover_following: 1,
        takeover_behind_ms: behindMs,
        takeover_behind_transactions: behind,
        takeover_digests_compared: copy.compared,
        znode_count: copy.tree.nodeCount,
        global_sessions: copy.tree.sessions.size,
      },
    };
  }
}
