/**
 * The swarm `fleet`: a herd of clients reads large values and lists, through any combination of the admission gates,
 * on servers with a CPU cost and a bandwidth. The ordinary clients, faults and checkers run beside it. In a run without
 * faults, overload may only make requests wait.
 */
import type { Member, ServerOptions } from "@rookery/server/internal";
import { type Stream, stream } from "@rookery/stage";
import { Violation } from "../violation.ts";
import { BADGE, type SimulatedClient } from "./client.ts";
import { Link } from "./link.ts";
import { type FleetPlan, type MembersPlan, membersPlanOf } from "./plan.ts";
import type { Process } from "./process.ts";

export interface FleetHost {
  readonly now: number;
  readonly processes: readonly Process[];
  after(delayUs: number, call: () => void): void;
  inProcess(sid: number, at: number, call: () => void): void;
  fail(violation: Violation): void;
  addReader(): SimulatedClient;
}

/** The interval between the herd's bursts, and the time of the first. */
const ROUND_US = 1_500_000;
const FIRST_ROUND_US = 2_500_000;
/** How long a server may work without serving its peers and timers. The shortest election timeout is twice that. */
const BUSY_US_MAX = 200_000;
const WAKEUP_CHECK_US = 100_000;
const LIST = "/list";
const NAME_BYTES = 400;

export function fleetPlanOf(seed: number): MembersPlan {
  const chance = stream(seed, "fleet plan");
  const drawn = membersPlanOf(1 + (seed % 1000));
  const valueBytes = chance.one([5000, 20_000, 40_000]);
  const limits: Record<string, Record<string, number>> = {};
  if (chance.happens(0.3)) limits["address:*"] = { requestsPerSecond: chance.one([20, 100]) };
  if (chance.happens(0.3)) limits["address:10.0.0.0/24"] = { requestsPerSecond: 300, bytesPerSecond: 3_000_000 };
  const fleet: FleetPlan = {
    herd: chance.one([10, 40]),
    values: chance.one([1, 8]),
    valueBytes,
    link: { bytesPerMs: chance.one([4000, 100_000]), callUs: chance.one([20, 200]), kibibyteUs: chance.one([1, 400]) },
    providerUs: chance.happens(0.6) ? chance.one([100, 20_000]) : undefined,
    limits,
    options: {
      throttledRequestsMax: chance.one([0, 0, 2, 10]),
      outputBytesPause: chance.one([1000, 3 * valueBytes, 1 << 20]),
      longReplyBytesMax: chance.one([100_000, 1 << 28]),
      unreadBytesMax: chance.one([300_000, 1 << 28]),
    },
  };
  const faultsMs = 7000;
  const plan: MembersPlan = {
    ...drawn,
    seed,
    fleet,
    tickMs: 400,
    electionMs: 400,
    sessionTicks: 20,
    clients: Math.min(drawn.clients, 4),
    thinkUs: 60_000,
    network: { ...drawn.network, breaking: 0 },
    disk: { leastUs: 50, meanUs: 500 },
    // New epochs and a state commit for each entry are not what this swarm is about, and would take all its time.
    limits: { ...drawn.limits, counterMax: 1 << 30, uncommittedBytes: chance.one([2 * valueBytes, 1 << 26]) },
    bounds: { ...drawn.bounds, dirtyBytesMax: 1 << 20, dirtyBytesCommit: 1 << 19 },
    ...(chance.happens(0.4) ? { prefetchUs: chance.one([100, 2000]) } : {}),
    faultsMs,
    faults: chance.happens(0.6) ? [] : drawn.faults.filter(({ atMs }) => atMs < faultsMs),
  };
  // Without a fault, no connection may be lost. A leader that keeps hardly any log sends a snapshot to a follower that
  // lags by one entry, and that disconnects its clients.
  return plan.faults.length === 0 ? { ...plan, logEntriesKept: 100_000 } : plan;
}

export class Fleet {
  private readonly chance: Stream;
  private readonly links = new Map<Process, Link>();
  private herd: SimulatedClient[] = [];
  private rounds = 0;
  private isOver = false;
  /** No fault strikes, so nothing may be lost. */
  private readonly isCalm: boolean;

  constructor(
    private readonly host: FleetHost,
    plan: MembersPlan,
    private readonly fleet: FleetPlan,
  ) {
    this.chance = stream(plan.seed, "fleet");
    this.isCalm = plan.faults.length === 0;
  }

  start(): void {
    this.herd = Array.from({ length: this.fleet.herd }, () => this.host.addReader());
    for (const client of this.herd) client.quiet = true;
    this.host.after(FIRST_ROUND_US - 500_000, () => this.plant());
    this.host.after(FIRST_ROUND_US, () => this.round());
    if (this.isCalm) this.host.after(FIRST_ROUND_US, () => this.checkWakeups());
  }

  stop(): void {
    this.isOver = true;
  }

  optionsOf(sid: number): Partial<ServerOptions> {
    const { host, chance } = this;
    const { providerUs = 0, options } = this.fleet;
    const identify = (credentials: Uint8Array) =>
      new Promise<string>((resolve) =>
        host.inProcess(sid, host.now + chance.around(providerUs), () => resolve(Buffer.from(credentials).toString())),
      );
    return { ...options, authenticationProviders: [{ scheme: BADGE, identify }] };
  }

  /** Until its first burst, the whole herd is at one server, as after a rolling restart. */
  serverFor(client: SimulatedClient): Process | undefined {
    return this.rounds === 0 && this.herd.includes(client) ? this.host.processes[0] : undefined;
  }

  linkOf(process: Process): Link {
    const link = this.links.get(process) ?? new Link(process, this.fleet.link, () => this.checkLoad(process));
    this.links.set(process, link);
    return link;
  }

  onOpened(member: Member): void {
    member.clientLimits.set(this.fleet.limits);
  }

  /** Must be called when a client that had a session loses its connection without having asked for that. */
  onLost({ number }: SimulatedClient): void {
    if (this.isCalm && this.rounds > 0 && !this.isOver)
      throw new Violation("overload", `client ${number} lost its connection, and nothing was wrong but the load`);
  }

  /** Must be called when every request has been answered. */
  checkReleased(): void {
    for (const { sid, serving } of this.host.processes) {
      if (serving === undefined) continue;
      const { sharedBytes, reservedBytes } = serving.connections.memory;
      if (this.isCalm && sharedBytes + reservedBytes !== 0)
        throw new Violation("reply-memory", `${sid} counts ${sharedBytes} + ${reservedBytes} bytes for no reply`);
    }
  }

  /** A client that nothing wakes is served at its next ping, so no other rule would notice. */
  private checkWakeups(): void {
    if (this.isOver) return;
    for (const { sid, serving } of this.host.processes) {
      if (serving === undefined || serving.connections.memory.queued.size > 0) continue;
      for (const client of serving.connections.clients) {
        const { inbox, outbox, waiting } = client;
        const mayWait = client.state !== "open" || client.isAuthenticating || client.meter !== undefined;
        const hasOutput = waiting.length > 0 || outbox.backlogBytes > 0 || outbox.isHeld;
        if (inbox.isPaced && !client.isReady && !mayWait && !hasOutput)
          this.host.fail(
            new Violation("wakeup", `${sid} holds back ${inbox.length} requests of a client that has read all`),
          );
      }
    }
    this.host.after(WAKEUP_CHECK_US, () => this.checkWakeups());
  }

  private checkLoad({ sid, member, busyUntil }: Process): void {
    const busyUs = busyUntil - this.host.now;
    // A server that stops, and has handed over, sends its last replies at once, since it has no later iteration.
    const isEnding = member?.base.isStopping === true && member.role.leading === undefined;
    if (busyUs > BUSY_US_MAX && !isEnding)
      this.host.fail(
        new Violation("event-loop", `${sid} has worked for ${Math.floor(busyUs / 1000)} ms in one iteration`),
      );
    const memory = member?.connections.memory;
    // The reply that makes the memory tight is produced in full, and so are long reads that have begun.
    const limit = (memory?.sharedBytesMax ?? 0) + 2 * this.fleet.valueBytes + LONG_READS_BYTES;
    if (memory !== undefined && memory.sharedBytes > limit)
      this.host.fail(
        new Violation("reply-memory", `${sid} holds ${memory.sharedBytes} bytes of replies, above ${limit}`),
      );
  }

  private plant(): void {
    const [writer] = this.herd as [SimulatedClient];
    for (let n = 0; n < this.fleet.values; n++)
      writer.ask({ type: "create", path: `/v${n}`, data: this.value(), flags: 0 });
    const last = this.herd.at(-1) as SimulatedClient;
    last.ask({ type: "create", path: LIST, data: "", flags: 0 });
    const operations = Array.from({ length: 12 }, () => this.child());
    last.ask({ type: "multi", operations });
  }

  /** Something changes, and the whole herd asks at the same instant. */
  private round(): void {
    if (this.isOver) return;
    const { chance, fleet } = this;
    this.rounds++;
    const somePath = () => `/v${chance.below(fleet.values)}`;
    const set = () => ({ type: "setData", path: somePath(), data: this.value(), version: -1 }) as const;
    for (const client of this.herd) {
      const own = { type: "setData", path: LIST, data: `${client.number}`, version: -1 } as const;
      if (fleet.providerUs !== undefined && chance.happens(0.3)) client.authenticate();
      if (chance.happens(0.3)) client.ask(own);
      for (let left = chance.happens(0.1) ? 6 : 1; left > 0; left--)
        client.ask({ type: "getData", path: somePath(), watch: true });
      if (chance.happens(0.3)) client.ask({ type: "getChildren", path: LIST, watch: true });
      if (chance.happens(0.2)) client.ask(chance.one([own, own, set(), this.child()]));
    }
    this.host.after(ROUND_US, () => this.round());
  }

  private value(): string {
    return `${this.chance.next()}.`.padEnd(this.fleet.valueBytes, `${this.rounds}`);
  }

  private child() {
    return { type: "create", path: `${LIST}/${"n".repeat(NAME_BYTES)}`, data: "", flags: 2 } as const;
  }
}

/** A list that is read from the store pins pieces of 32 KiB. */
const LONG_READS_BYTES = 2 * (32 << 10);
