/**
 * The links between the servers 1 to `count`, and what can happen to them: cuts, flaps, clogs and healing. A link has
 * one connection at a time, and makes the next by itself. What passes over it, and how the ends learn of it, is left to
 * the subclass.
 */
import type { Stream } from "./chance.ts";

export interface Time {
  now(): number;
  after(delayUs: number, call: () => void): void;
}

export interface Rates {
  /** A message takes `leastUs`, plus a random time with the mean `meanUs`. */
  readonly leastUs: number;
  readonly meanUs: number;
  /** Probability that a message is lost and its connection breaks. */
  readonly breaking: number;
}

export const INSTANT: Rates = { leastUs: 0, meanUs: 0, breaking: 0 };

/** One direction of a link. */
export class Lane {
  readonly from: number;
  readonly to: number;
  readonly chance: Stream;
  /** Cuts may overlap. Nothing passes until each of them is healed. */
  cuts = 0;
  /** A cut has dropped a message. The connection breaks once the cut ends. */
  broken = false;
  cloggedUntil = 0;
  /** When the newest message arrives. */
  lastAt = 0;

  constructor(from: number, to: number, chance: Stream) {
    this.from = from;
    this.to = to;
    this.chance = chance;
  }

  /** The arrival time of a message that could arrive at `at`: after a clog, and after all that was sent before it. */
  inOrder(at: number): number {
    this.lastAt = Math.max(at, this.cloggedUntil, this.lastAt);
    return this.lastAt;
  }
}

export interface Link<L extends Lane> {
  /** From the lower sid to the higher, and back. */
  readonly lanes: readonly [L, L];
  readonly chance: Stream;
  alive: boolean;
  /** Number of the newest connection. 0 before the first. */
  connection: number;
  /** Number of the attempt to connect that is under way, or 0. */
  attempt: number;
  /** No new connection is made before this time. */
  downUntil: number;
}

interface Layout<L extends Lane> {
  readonly count: number;
  /** How many messages it takes to make a connection. */
  readonly handshake: number;
  laneOf(from: number, to: number): L;
  chanceOf(a: number, b: number): Stream;
}

export abstract class Links<L extends Lane, R extends Rates = Rates> {
  rates: R;
  protected readonly time: Time;
  protected readonly links: Link<L>[] = [];
  /** By the sids of both ends, in either order. */
  private readonly between: Link<L>[][];
  private readonly handshake: number;
  private attempts = 0;

  constructor(time: Time, rates: R, { count, handshake, laneOf, chanceOf }: Layout<L>) {
    this.time = time;
    this.rates = rates;
    this.handshake = handshake;
    this.between = Array.from({ length: count + 1 }, () => []);
    for (let a = 1; a <= count; a++) {
      for (let b = a + 1; b <= count; b++) {
        const lanes = [laneOf(a, b), laneOf(b, a)] as const;
        const link = { lanes, chance: chanceOf(a, b), alive: false, connection: 0, attempt: 0, downUntil: 0 };
        this.links.push(link);
        (this.between[a] as Link<L>[])[b] = link;
        (this.between[b] as Link<L>[])[a] = link;
      }
    }
  }

  /** Whether the server's process is there and listens. */
  protected abstract listens(sid: number): boolean;
  /** A connection was made. Its ends do not know yet. */
  protected abstract onConnected(link: Link<L>): void;
  /** A connection has broken. Its ends do not know yet. */
  protected abstract onBroken(link: Link<L>): void;

  link(one: number, other: number): Link<L> {
    const link = this.between[one]?.[other];
    if (link === undefined) throw new Error(`there is no link between ${one} and ${other}`);
    return link;
  }

  lane(from: number, to: number): L {
    return this.link(from, to).lanes[from < to ? 0 : 1];
  }

  /** Called when a server has begun to listen. */
  started(sid: number): void {
    for (const link of this.linksOf([sid])) this.connect(link);
  }

  /**
   * Blocks traffic from these servers to those. A loud cut breaks their connections. A quiet one drops messages
   * silently.
   */
  cut(from: readonly number[], to: readonly number[], loud: boolean): void {
    for (const lane of this.across(from, to)) {
      lane.cuts++;
      if (loud) this.break(this.link(lane.from, lane.to));
    }
  }

  /** Ends one {@link cut}. */
  endCut(from: readonly number[], to: readonly number[]): void {
    for (const lane of this.across(from, to)) {
      if (lane.cuts === 0 || --lane.cuts > 0) continue;
      const link = this.link(lane.from, lane.to);
      if (this.hasLost(lane)) this.break(link);
      this.connect(link);
    }
  }

  /** Breaks the connection, and lets no other be made for `us` microseconds. */
  flap(a: number, b: number, us: number): void {
    if (a === b) return;
    const link = this.link(a, b);
    link.downUntil = Math.max(link.downUntil, this.time.now() + us);
    this.break(link);
  }

  /** Holds everything back for `us` microseconds. Then all of it arrives. */
  clog(from: number, to: number, us: number): void {
    if (from === to) return;
    const lane = this.lane(from, to);
    lane.cloggedUntil = Math.max(lane.cloggedUntil, this.time.now() + us);
  }

  /** Ends the cuts, flaps and clogs of these servers' links. By default of all links. */
  heal(sids?: readonly number[]): void {
    for (const link of sids === undefined ? this.links : this.linksOf(sids)) {
      const renews = this.needsRenewal(link);
      this.clear(link);
      if (renews) this.break(link);
      this.connect(link);
    }
  }

  /**
   * Whether healing breaks the connection. Otherwise delayed messages from the time of the faults would still arrive.
   */
  protected needsRenewal({ lanes }: Link<L>): boolean {
    return lanes.some(({ cuts, cloggedUntil }) => cuts > 0 || cloggedUntil > this.time.now());
  }

  protected hasLost(lane: L): boolean {
    return lane.broken;
  }

  protected clear(link: Link<L>): void {
    link.downUntil = 0;
    for (const lane of link.lanes) {
      lane.cuts = 0;
      lane.cloggedUntil = 0;
    }
  }

  protected break(link: Link<L>): void {
    if (link.alive) {
      link.alive = false;
      this.onBroken(link);
    }
    this.connect(link);
  }

  protected isReachable({ lanes }: Link<L>): boolean {
    return lanes.every(({ to, cuts }) => cuts === 0 && this.listens(to));
  }

  protected delay(chance: Stream): number {
    return this.rates.leastUs + chance.around(this.rates.meanUs);
  }

  protected linksOf(sids: readonly number[]): Link<L>[] {
    return this.links.filter(({ lanes }) => lanes.some(({ to }) => sids.includes(to)));
  }

  /**
   * Makes a connection soon, unless there is one or something prevents it. The code that removes the obstacle calls
   * this again.
   */
  private connect(link: Link<L>): void {
    if (link.alive || link.attempt !== 0) return;
    const { time } = this;
    const attempt = ++this.attempts;
    link.attempt = attempt;
    time.after(Math.max(0, link.downUntil - time.now()) + this.delay(link.chance) * this.handshake, () => {
      if (link.attempt !== attempt) return;
      link.attempt = 0;
      if (!this.isReachable(link)) return;
      if (link.downUntil > time.now()) {
        this.connect(link);
        return;
      }
      link.alive = true;
      link.connection++;
      for (const lane of link.lanes) lane.broken = false;
      this.onConnected(link);
    });
  }

  private across(from: readonly number[], to: readonly number[]): L[] {
    return from.flatMap((a) => to.filter((b) => b !== a).map((b) => this.lane(a, b)));
  }
}
