/**
 * The links between members. A connection keeps order and loses nothing. When a message is lost, its connection breaks,
 * each end learns of that after its own delay, and a new connection is made. Further faults are separate features:
 * undetected loss, duplication and reordering (D6), one-way cuts, clogging, and replays of old messages.
 */
import type { Message } from "@rookery/consensus";
import { decodePeerMessage, encodePeerMessage, type WireMessage } from "@rookery/protocol/peer";
import { Lane, type Link, Links, stream, type Time } from "@rookery/stage";
import type { Network as Rates } from "./plan.ts";

/** What a network needs from the world around it. Times are in microseconds. */
export interface Surroundings extends Time {
  isUp(sid: number): boolean;
  /** Makes a message arrive at `to`. `connection` is 0 for a message from the past. */
  arriveAt(at: number, to: number, from: number, connection: number, message: Message): void;
  /**
   * Notifies a member of a change, once the member is not paused. If `still` returns false by then, the change is
   * cancelled.
   */
  notify(
    sid: number,
    delayUs: number,
    still: () => boolean,
    what: "up" | "down" | "pause" | "resume",
    peer: number,
  ): void;
}

/** Limits for the messages in flight in one direction. At the first the sender is paused, and at the second resumed. */
const CONGESTED = 40;
const DRAINED = 10;
const CAPTURED = 24;

class Direction extends Lane {
  /** The connection that the sender's core was told of. 0 when it was told that there is none. */
  knownConnection = 0;
  inFlight = 0;
  congested = false;
  readonly captured: Message[] = [];
  sent = 0;
}

export class Network extends Links<Direction, Rates> {
  private readonly around: Surroundings;
  private readonly codec: boolean;

  /** @param codec - Messages pass as bytes. */
  constructor(seed: number, count: number, rates: Rates, codec: boolean, around: Surroundings) {
    super(around, rates, {
      count,
      handshake: 2,
      laneOf: (from, to) => new Direction(from, to, stream(seed, "direction", from, to)),
      chanceOf: (a, b) => stream(seed, "link", a, b),
    });
    this.codec = codec;
    this.around = around;
  }

  isConnected(from: number, to: number): boolean {
    if (from === to) return false;
    const link = this.link(from, to);
    return link.alive && this.knownTo(from, to) === link.connection;
  }

  /** The connection to `peer` that the core of `sid` knows of. 0 for none. */
  knownTo(sid: number, peer: number): number {
    return this.lane(sid, peer).knownConnection;
  }

  /**
   * Whether `receiver` was told of this connection and not yet of its end. Only then may the connection's messages
   * reach it.
   */
  accepts(receiver: number, from: number, connection: number): boolean {
    const knownConnection = this.knownTo(receiver, from);
    return connection === 0
      ? knownConnection !== 0
      : knownConnection === connection && this.link(receiver, from).connection === connection;
  }

  /** Called when a process is gone. Its own end forgets the connections, and the others learn of the break. */
  stopped(sid: number): void {
    for (const link of this.linksOf([sid])) {
      for (const { from, to } of link.lanes) {
        if (from === sid) this.markDown(sid, to);
      }
      this.break(link);
    }
  }

  send(from: number, to: number, said: Message): void {
    if (!this.isConnected(from, to)) return;
    const direction = this.lane(from, to);
    const message = this.codec ? throughWire(said) : said;
    const { chance, captured } = direction;
    direction.sent++;
    if (captured.length < CAPTURED) captured.push(message);
    // Half of the captured messages are recent, and half are of any age.
    else if (direction.sent % 40 === 0) captured[CAPTURED / 2 + chance.below(CAPTURED / 2)] = message;
    else captured[direction.sent % (CAPTURED / 2)] = message;
    const { rates } = this;
    if (direction.cuts > 0) {
      direction.broken = true;
      return;
    }
    if (chance.happens(rates.loss)) return;
    if (chance.happens(rates.breaking)) {
      this.break(this.link(from, to));
      return;
    }
    this.pass(direction, message);
    if (chance.happens(rates.duplication)) this.pass(direction, message);
  }

  /** Called when a message was delivered or dropped. Messages of an earlier connection do not count for this one. */
  landed(from: number, to: number, connection: number): void {
    const link = this.link(from, to);
    if (!link.alive || connection !== link.connection) return;
    const direction = this.lane(from, to);
    direction.inFlight--;
    if (!direction.congested || direction.inFlight > DRAINED) return;
    direction.congested = false;
    const { knownConnection } = direction;
    if (knownConnection !== 0)
      this.around.notify(from, 0, () => direction.knownConnection === knownConnection, "resume", to);
  }

  replay(from: number, to: number, count: number): void {
    if (from === to) return;
    const { captured, chance, knownConnection } = this.lane(from, to);
    if (knownConnection === 0) return;
    for (let n = 0; n < count && captured.length > 0; n++) {
      const at = this.time.now() + this.delay(chance);
      this.around.arriveAt(at, to, from, 0, chance.one(captured));
    }
  }

  /**
   * Called before the core of `sid` is told that the connection is there. Returns whether the core still has an old
   * one.
   */
  markUp(sid: number, peer: number): boolean {
    const direction = this.lane(sid, peer);
    const stale = direction.knownConnection !== 0;
    direction.knownConnection = this.link(sid, peer).connection;
    direction.congested = false;
    return stale;
  }

  markDown(sid: number, peer: number): void {
    const direction = this.lane(sid, peer);
    direction.knownConnection = 0;
    direction.congested = false;
  }

  protected listens(sid: number): boolean {
    return this.around.isUp(sid);
  }

  protected onConnected(link: Link<Direction>): void {
    const { connection } = link;
    for (const { from: sid, to: peer } of link.lanes) {
      const delay = this.delay(link.chance);
      // Nothing may arrive before the receiver knows of the connection.
      this.lane(peer, sid).lastAt = this.time.now() + delay;
      this.around.notify(sid, delay, () => link.alive && link.connection === connection, "up", peer);
    }
  }

  protected onBroken({ lanes, connection, chance }: Link<Direction>): void {
    for (const direction of lanes) {
      direction.inFlight = 0;
      this.around.notify(
        direction.from,
        this.delay(chance),
        () => direction.knownConnection === connection,
        "down",
        direction.to,
      );
    }
  }

  private pass(direction: Direction, message: Message): void {
    const { from, to, chance, knownConnection } = direction;
    const soonest = this.time.now() + this.delay(chance);
    const at = chance.happens(this.rates.reordering)
      ? Math.max(soonest, direction.cloggedUntil) + chance.below(this.rates.meanUs * 4)
      : direction.inOrder(soonest);
    direction.inFlight++;
    if (!direction.congested && direction.inFlight >= CONGESTED) {
      direction.congested = true;
      this.around.notify(
        from,
        0,
        () => direction.knownConnection === knownConnection && direction.congested,
        "pause",
        to,
      );
    }
    this.around.arriveAt(at, to, from, knownConnection, message);
  }
}

/** @throws Error if encoding and decoding changes the message's type. */
function throughWire(said: Message): Message {
  const heard: WireMessage = decodePeerMessage(encodePeerMessage(said));
  if (heard.type !== said.type) throw new Error(`the wire makes a ${heard.type} of a ${said.type}`);
  return heard as Message;
}
