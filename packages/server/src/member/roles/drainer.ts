/**
 * Drains this server for an operator. A drained server still votes, but refuses clients and counts as unhealthy, so the
 * consensus moves the leadership to another voter. Once it follows, it closes its clients' connections gradually.
 *
 * **Invariant**: no connection is closed unless another voter takes clients. If none does for long, the drain ends.
 */
import { Membership } from "@rookery/consensus/internal";
import type { Client } from "../clients/client.ts";
import type { Connections } from "../clients/connections.ts";
import type { MemberContext } from "../context.ts";
import type { Replication } from "../replication/replication.ts";
import type { Resilience } from "./failure-tolerance.ts";
import type { Role } from "./role.ts";

/** Takes a server of an ensemble out of service, until that is undone or the server restarts. */
export interface Drain {
  /** Returns the obstacle, if there is one. Nothing has changed then. */
  begin(): string | undefined;
  undo(): void;
  readonly state: DrainState;
}

export interface DrainState {
  /** `draining` while the server leads or has clients, and `drained` afterwards. */
  readonly phase: "off" | "draining" | "drained";
  readonly isLeader: boolean;
  readonly clients: number;
}

/** The connections are closed within this time, in milliseconds. */
const MOVE_MS = 10_000;
/** For how many election timeouts no other voter may take clients. A leader without a quorum steps down sooner. */
const ALONE_ELECTIONS_MAX = 2;

export class Drainer implements Drain {
  /** Both times are counted in ticks, so that a pause of the process counts for nothing. */
  private movingMs = 0;
  private aloneMs = 0;
  private isReported = false;

  constructor(
    private readonly base: MemberContext,
    private readonly role: Role,
    private readonly replication: Replication,
    private readonly connections: Connections,
    private readonly resilience: Resilience,
  ) {}

  get state(): DrainState {
    const isLeader = this.role.leading !== undefined;
    const clients = this.movable.length;
    return {
      phase: !this.role.isDrained ? "off" : isLeader || clients > 0 ? "draining" : "drained",
      isLeader,
      clients,
    };
  }

  begin(): string | undefined {
    if (this.role.isDrained) return undefined;
    if (this.base.options.ensemble === undefined) return "A standalone server has no other server for its clients.";
    // mutation: drain-needs-quorum
    if (!this.membership.isQuorum((sid) => this.isOtherReady(sid)))
      return ["The ensemble has no quorum without this server.", ...(this.resilience.summary?.reasons ?? [])].join(" ");
    this.movingMs = 0;
    this.aloneMs = 0;
    this.isReported = false;
    this.setDrained(true);
    this.base.logger.info({ code: "DRAIN_STARTED", clients: this.movable.length }, "draining this server");
    return undefined;
  }

  undo(): void {
    if (!this.role.isDrained) return;
    this.setDrained(false);
    this.base.logger.info({ code: "DRAIN_UNDONE" }, "the drain was undone; accepting clients");
  }

  /** Must be called every `checkMs` milliseconds. */
  tick(): void {
    const { base, role } = this;
    if (!role.isDrained) return;
    const hasTaker = this.membership.voters.some((sid) => this.takesClients(sid));
    this.aloneMs = role.hasLeader && !hasTaker ? this.aloneMs + base.checkMs : 0;
    // mutation: drain-ends-when-alone
    if (this.aloneMs > ALONE_ELECTIONS_MAX * this.replication.timeouts.electionMs) {
      this.setDrained(false);
      base.logger.warn({ code: "DRAIN_CANCELLED" }, "the drain was cancelled: no other server accepts clients");
      return;
    }
    if (role.forwarding !== undefined && hasTaker) this.moveSome();
    if (this.isReported || this.state.phase !== "drained") return;
    this.isReported = true;
    base.logger.info({ code: "DRAIN_DONE" }, "this server is drained");
  }

  /**
   * Closes this tick's share of the connections. A request in flight would fail with a connection loss, so a busy
   * connection is closed only if the time would not suffice otherwise.
   */
  private moveSome(): void {
    const { movable, base } = this;
    const share = movable.length / Math.max(1, (MOVE_MS - this.movingMs) / base.checkMs);
    this.movingMs += base.checkMs;
    // mutation: drain-is-gradual
    const idle = movable.filter(isIdle).slice(0, Math.ceil(share));
    const busy = movable.filter((client) => !isIdle(client)).slice(0, Math.max(0, Math.floor(share) - idle.length));
    // mutation: drain-moves-busy-clients
    this.connections.dropSome([...idle, ...busy], "this server is drained");
  }

  private setDrained(isDrained: boolean): void {
    this.role.isDrained = isDrained;
    // The peers learn it at once, so that a drain of one of them does not count on this server.
    this.resilience.tick();
  }

  /** A connection that has not asked for a session may be a four-letter word. The admin port's sessions cannot move. */
  private get movable(): readonly Client[] {
    return [...this.connections.clients].filter(({ state, transport }) => state !== "new" && !transport.isAdmitted);
  }

  private get membership(): Membership {
    const { outgoing, configurations } = this.replication.core;
    return new Membership([...outgoing, ...configurations]);
  }

  private takesClients(sid: number): boolean {
    const refuses = this.base.options.ensemble?.leaderServes === false && sid === this.role.forwarding?.leader;
    return !refuses && this.isOtherReady(sid);
  }

  private isOtherReady(sid: number): boolean {
    const state = sid === this.base.sid ? undefined : this.base.peers?.stateOf?.(sid);
    return typeof state === "object" && state.problem === undefined;
  }
}

function isIdle({ waiting, inbox, outbox }: Client): boolean {
  return waiting.length === 0 && inbox.length === 0 && outbox.backlogBytes === 0;
}
