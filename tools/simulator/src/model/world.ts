/**
 * Three cores under the model's assumptions: a write is durable at once, and an entry arrives while its leader still
 * leads, or never. Servers restart, are cut off, lose their disks, join and leave. The run ends when its trace reaches
 * the bounds of the model.
 */
import {
  Core,
  DEFAULT_LIMITS,
  type Effects,
  type Entry,
  GENESIS,
  type MemberSpec,
  type Message,
  type Promises,
  type StoreOperation,
} from "@rookery/consensus";
import { ENTRY, GENESIS_ROW, rowOf } from "@rookery/consensus/internal";
import { type Stream, stream } from "@rookery/stage";
import { isConfiguration } from "../configurations.ts";
import { chainOf } from "../hash.ts";
import { Violation } from "../violation.ts";
import { nonceOf, SERVERS, Trace } from "./trace.ts";

/** `edits`: single servers get other lines. `markers`: the empty disks of the lines are vouched for. */
type Scenario = "plain" | "edits" | "markers";

export interface ModelRun {
  /** The server.N lines name servers 1 to this. */
  readonly lines: number;
  readonly scenario: Scenario;
  readonly trace: Trace;
  readonly events: number;
}

/** @throws {@link Violation} if a core stops, and the error of a core's own assertion. */
export function runForModel(seed: number): ModelRun {
  const scenario = stream(seed, "model scenario").one<Scenario>(["plain", "plain", "plain", "edits", "markers"]);
  return new World(stream(seed, "model"), scenario).run();
}

interface Server {
  readonly sid: number;
  disk: number;
  promises: Promises;
  log: Entry[];
  core: Core;
  commit: number;
}

const TIMEOUTS = { heartbeatMs: 50, electionMs: 200, syncMs: 1000, finalizeMs: 5, notifyMs: 10 };
const EVENTS_MAX = 3000;
const SIDS = Array.from({ length: SERVERS }, (_, at) => at + 1);

class World {
  private readonly trace = new Trace();
  private readonly servers: Server[] = [];
  private readonly lines: number;
  private readonly appendEntries: number;
  private queue: { readonly from: Server; readonly to: number; readonly message: Message }[] = [];
  /** Until when each direction, `from * 10 + to`, loses everything. */
  private readonly cutUntil = new Map<number, number>();
  /** The servers in the lines of each server whose file was edited. */
  private readonly edited = new Map<number, readonly number[]>();
  private isBootstrapped = false;
  private now = 0;
  private lives = 0;

  constructor(
    private readonly chance: Stream,
    private readonly scenario: Scenario,
  ) {
    this.lines = chance.one({ plain: [1, 2, 3, 3, 3, 3], edits: [3], markers: [1, 2, 3] }[scenario]);
    this.appendEntries = chance.one([1, 100]);
  }

  run(): ModelRun {
    const { chance, trace, servers, lines, scenario } = this;
    for (const sid of SIDS) this.start(sid, sid - 1);
    // The model begins where server 1 leads epoch 1, and all initial members hold its start.
    for (let left = EVENTS_MAX; !servers.slice(0, lines).every(({ core }) => core.role.canServe); left--) {
      if (left === 0) throw new Violation("L1", "the servers do not bootstrap");
      this.advance(0);
    }
    this.isBootstrapped = true;
    const loss = chance.one([0, 0, 0.1]);
    const weights = { changes: chance.one([0, 1, 3]), losses: chance.one([0, 1]) };
    let events = 0;
    for (; events < EVENTS_MAX && !trace.isFull; events++) {
      const before = trace.steps.length;
      this.advance(loss);
      // Most messages are heartbeats, so faults are likelier right after a step.
      if (chance.happens(trace.steps.length > before ? 0.3 : 0.02)) this.act(weights);
    }
    return { lines, scenario, trace, events };
  }

  /** Delivers a message, or lets time pass if there is none. */
  private advance(loss: number): void {
    const next = this.queue.shift();
    if (next === undefined) {
      this.now = Math.max(this.now + 1, Math.min(...this.servers.map(({ core }) => core.nextWakeup)));
      for (const server of this.servers) {
        server.core.tick(this.now);
        this.turn(server);
      }
      return;
    }
    const { from, to, message } = next;
    const isLate = message.type === "append" && message.epoch !== from.promises.acceptedEpoch;
    if (isLate || this.now < (this.cutUntil.get(from.sid * 10 + to) ?? 0) || this.chance.happens(loss)) return;
    this.server(to).core.receive(this.now, from.sid, message);
    this.turn(this.server(to));
  }

  private act({ changes, losses }: { readonly changes: number; readonly losses: number }): void {
    const { chance, servers, now } = this;
    const leaders = servers.filter(({ core }) => core.role.role === "leading");
    const leader = chance.one(leaders.length > 0 ? leaders : servers);
    const victim = chance.happens(0.5) ? leader : chance.one(servers);
    const times = <T>(count: number, action: T): T[] => Array.from({ length: count }, () => action);
    const sendFrom = (from: Server, type: "transferLead" | "followMe") =>
      this.queue.unshift({ from, to: victim.sid, message: { type, epoch: victim.promises.acceptedEpoch } });
    const cut = () => {
      const untilMs = now + chance.between(1, 4 * TIMEOUTS.electionMs);
      for (const sid of chance.some(SIDS, chance.between(2, SERVERS))) {
        this.cutUntil.set(victim.sid * 10 + sid, untilMs);
        if (chance.happens(0.8)) this.cutUntil.set(sid * 10 + victim.sid, untilMs);
      }
    };
    chance.one([
      ...times(3, () => void leader.core.propose(now, new Uint8Array(1))),
      ...times(2, cut),
      () => this.start(victim.sid, victim.disk),
      () => leader.core.transfer(now),
      // Elections are advice, so any server may be told to lead, or to follow any other.
      () => sendFrom(leader, "transferLead"),
      () => sendFrom(chance.one(servers), "followMe"),
      ...(this.scenario === "edits"
        ? times(3, () => this.edit(victim))
        : [...times(changes, () => this.resize(leader)), ...times(losses, () => this.lose(victim))]),
    ])();
    for (const server of servers) this.turn(server);
  }

  /** The model has no vote that waits for a disk, so only servers that follow are added. */
  private resize({ sid: self, core }: Server): void {
    const present = core.configurations.at(-1)?.members.map(({ sid }) => sid) ?? [];
    const follows = ({ active = false, ackAt = 0 } = {}) => active && ackAt > this.now - TIMEOUTS.electionMs;
    const known = SIDS.filter((sid) => sid === self || present.includes(sid) || follows(core.learners.get(sid)));
    const chosen = this.chance.some(known, this.chance.between(1, known.length));
    // Nobody calls a server that was removed, so a marker would let it bootstrap (`limit-marker`).
    const next = SIDS.filter((sid) => chosen.includes(sid) || (this.scenario === "markers" && sid <= this.lines));
    if (`${next}` !== `${present}`) core.reconfigure(this.now, { members: next.map(specOf) });
  }

  private edit({ sid: self, disk }: Server): void {
    const sids = SIDS.filter((sid) => sid === self || this.chance.happens(0.6));
    if (`${sids}` === `${this.edited.get(self) ?? SIDS}`) return;
    this.edited.set(self, sids);
    this.trace.onEdit(disk, sids);
    this.start(self, disk);
  }

  private lose({ sid, disk }: Server): void {
    if (disk >= SERVERS) return;
    this.trace.onLost(disk);
    this.start(sid, disk + SERVERS);
  }

  private server(sid: number): Server {
    return this.servers[sid - 1] as Server;
  }

  /** Starts or restarts a server. A disk that it did not have before is empty. */
  private start(sid: number, disk: number): void {
    const { now, lines, appendEntries } = this;
    const empty = { acceptedEpoch: 0, acceptedLeader: 0, nonce: nonceOf(disk), founders: [], belongs: false };
    const before = this.servers[sid - 1];
    const { promises, log } = before?.disk === disk ? before : { promises: empty, log: [] };
    const members = (this.edited.get(sid) ?? SIDS.filter((each) => each <= lines || each === sid)).map(specOf);
    const hasMarker = this.scenario === "markers" && sid <= lines && log.length === 0;
    const core = new Core(
      {
        sid,
        configuration: { version: { epoch: 0, counter: 0 }, members },
        guests: true,
        replacesDisks: true,
        timeouts: TIMEOUTS,
        limits: { ...DEFAULT_LIMITS, appendEntries },
        priority: !this.isBootstrapped && sid === 1 ? 1 : 0,
        configHash: members.length,
        chainOf,
      },
      {
        promises,
        bootId: ++this.lives,
        jitterSeed: this.chance.next(),
        firstIndex: 1,
        last: log.at(-1) ?? GENESIS,
        applied: GENESIS,
        epochs: [GENESIS_ROW, ...log.filter(({ kind }) => kind === ENTRY.epochStart).map(rowOf)],
        configurations: log.filter(isConfiguration),
        vouched: hasMarker,
        autocreate: !this.isBootstrapped && sid <= lines && !hasMarker,
        // The server's driver forbids a bootstrap once a server with data has called.
        mayBootstrap: this.isBootstrapped ? false : undefined,
      },
      now,
    );
    this.servers[sid - 1] = { sid, disk, promises, log, core, commit: 0 };
    this.queue = this.queue.filter(({ from, to }) => from.sid !== sid && to !== sid);
    for (const other of this.servers.filter((server) => server.sid !== sid)) {
      other.core.linkDown(now, sid);
      this.turn(other);
      other.core.linkUp(now, sid);
      core.linkUp(now, other.sid);
    }
    for (const server of this.servers) this.turn(server);
  }

  private turn(server: Server): void {
    for (let effects = server.core.takeEffects(); effects !== undefined; effects = server.core.takeEffects())
      this.carryOut(server, effects);
  }

  private carryOut(server: Server, { stores, sends, deliverTo, logReads, fatal }: Effects): void {
    const { core, sid, disk } = server;
    if (fatal !== undefined) throw new Violation("fatal", `${sid} stops: ${fatal.message}`);
    for (const operation of stores) this.store(server, operation);
    for (const { to, message } of sends) this.queue.push({ from: server, to, message });
    if (core.commit > server.commit && this.isBootstrapped) this.trace.onCommit(disk, server.log[core.commit - 1]);
    server.commit = core.commit;
    for (const { sequence } of stores) core.stored(this.now, sequence);
    if (deliverTo > 0) core.applied(this.now, deliverTo);
    for (const { id, from, to } of logReads) core.logRead(this.now, id, server.log.slice(from - 1, to));
  }

  private store(server: Server, operation: StoreOperation): void {
    const { disk, log, promises: before } = server;
    const trace = this.isBootstrapped ? this.trace : undefined;
    if (operation.type === "promise") {
      const { promises } = operation;
      server.promises = promises;
      if (before.founders.length === 0 && promises.founders.some(({ nonce }) => nonce === promises.nonce))
        trace?.onBootstrap(disk);
      if (promises.acceptedEpoch !== before.acceptedEpoch || promises.acceptedLeader !== before.acceptedLeader)
        trace?.onPromise(disk, promises, this.server(promises.acceptedLeader).disk);
    } else if (operation.type === "append") {
      for (const entry of operation.entries) {
        trace?.onAppend(disk, entry, log.at(-1), this.server(before.acceptedLeader).disk);
        log.push(entry);
      }
    } else if (operation.type === "truncate") log.length = operation.index;
    else throw new Violation("assertion", `${server.sid} installs a snapshot, although no log is trimmed`);
  }
}

function specOf(sid: number): MemberSpec {
  return { sid, role: "participant", weight: 1, group: 0 };
}
