/**
 * A member's peer network without sockets, for tests that drive each message or handshake themselves. A connection
 * keeps order: its messages arrive in the order in which they were sent, or not at all once it has broken. Each end
 * learns of the break in its own time. Snapshots have a connection of their own.
 *
 * **Invariant**: everything that one member gets from another on one plane goes through one queue: the beginning of a
 * connection, its messages, and its end. So a member sees nothing of a connection before its beginning or after its
 * end.
 */

import { isBulk } from "@rookery/protocol/internal/peer";
import { decodePeerMessage, encodePeerMessage, type PeerMessage } from "@rookery/protocol/peer";
import type { Dice, Stream } from "./chance.ts";
import { Lane, type Link, Links, type Rates, type Time } from "./links.ts";

/** What the links need from the world around them. Times are in microseconds. */
interface Surroundings extends Time {
  /** Whether the member's process is there. */
  isOpen(sid: number): boolean;
  /** Runs `call` in the member's process, or never if the process is gone by then. */
  inProcess(sid: number, at: number, call: () => void): void;
}

/**
 * The part of the server's `PeerHandlers` that links call. The server's tests depend on this package, so it cannot
 * import the server.
 */
interface Handlers {
  onLinkUp(sid: number): void;
  onLinkDown(sid: number): void;
  onMessage(sid: number, message: PeerMessage): void;
  onTurnEnd(): void;
  onDrained(sid: number): void;
  onBulkDown(sid: number): void;
}

interface Item {
  readonly at: number;
  readonly what: "up" | "down" | PeerMessage | Buffer;
}

/**
 * Watermarks for the messages in flight in one direction. At the first the sender is congested, and at the second it is
 * told to resume.
 */
const CONGESTED = 60;
const DRAINED = 15;

/** One direction of one plane. */
class Plane extends Lane {
  /** What is on its way to `to`. */
  items: Item[] = [];
  planned = false;
  /** How many of `items` are messages. */
  inFlight = 0;
  congested = false;
  /** `to` knows that there is a connection, and has not been told of its end. */
  up = false;
  /** Messages of the bulk plane that wait at `from` for the connection. */
  waiting: (PeerMessage | Buffer)[] = [];

  empty(): void {
    this.items = [];
    this.planned = false;
    this.inFlight = 0;
    this.up = false;
    this.congested = false;
  }
}

/** The control plane. Its cuts, clogs and holds are those of the bulk plane, too. */
class Control extends Plane {
  readonly bulk: Plane;
  held = false;

  constructor(from: number, to: number, chance: Stream, bulk: Stream) {
    super(from, to, chance);
    this.bulk = new Plane(from, to, bulk);
  }
}

export class PeerLinks extends Links<Control> {
  private readonly around: Surroundings;
  /** The networks that have been started and not closed. */
  private readonly listening = new Map<number, { readonly handlers: Handlers }>();
  private readonly bulks = new Map<Link<Control>, "opening" | "alive">();
  private readonly count: number;
  private readonly codec: boolean;
  /** Each frame arrives in memory of its own, as from a socket. That only matters to a test that measures memory. */
  copiesFrames = false;

  /** @param codec - Messages pass as bytes. */
  constructor(dice: Dice, count: number, rates: Rates, codec: boolean, around: Surroundings) {
    super(around, rates, {
      count,
      handshake: 3,
      laneOf: (from, to) => new Control(from, to, dice("control", from, to), dice("bulk", from, to)),
      chanceOf: (a, b) => dice("peer link", a, b),
    });
    this.around = around;
    this.count = count;
    this.codec = codec;
  }

  /** The `PeerNetwork` of one run of a member's process. `isAlive` returns whether that process still runs. */
  networkOf<H extends Handlers>(sid: number, handlers: H, isAlive: () => boolean) {
    const network = {
      handlers,
      send: (to: number, message: PeerMessage): void => {
        if (this.listening.get(sid) === network) this.send(sid, to, message);
      },
      congested: (to: number): boolean => this.lane(sid, to).congested,
      start: async (): Promise<void> => {
        if (!isAlive()) return;
        this.listening.set(sid, network);
        this.started(sid);
      },
      close: async (): Promise<void> => {
        if (this.listening.get(sid) === network) this.stopped(sid);
      },
    };
    return network;
  }

  /**
   * Called when a process is gone. What was on its way to the process is lost, and the other members learn of its end.
   */
  stopped(sid: number): void {
    this.listening.delete(sid);
    for (const link of this.linksOf([sid])) {
      this.break(link);
      for (const lane of link.lanes) {
        lane.congested = false;
        if (lane.from === sid) lane.bulk.waiting = [];
        else {
          lane.held = false;
          lane.empty();
          lane.bulk.empty();
        }
      }
    }
  }

  /**
   * The messages of `from` to `to` stay on the wire, until {@link release} or the end of `to`. The connection does not
   * break.
   */
  hold(from: number, to: number): void {
    this.lane(from, to).held = true;
  }

  release(from: number, to: number): void {
    const lane = this.lane(from, to);
    lane.held = false;
    this.plan(lane);
    this.plan(lane.bulk);
  }

  /** Only the bulk connection breaks. The next message for it opens another. */
  breakBulk(a: number, b: number): void {
    if (a !== b) this.endBulk(this.link(a, b));
  }

  protected listens(sid: number): boolean {
    return this.listening.has(sid);
  }

  protected onConnected({ lanes }: Link<Control>): void {
    for (const lane of lanes) this.put(lane, this.delay(lane.chance), "up");
  }

  protected onBroken({ lanes }: Link<Control>): void {
    for (const lane of lanes) this.end(lane);
  }

  protected override hasLost(lane: Control): boolean {
    return lane.broken || lane.bulk.broken;
  }

  protected override break(link: Link<Control>): void {
    this.endBulk(link);
    super.break(link);
  }

  private frameOf(message: PeerMessage): Buffer {
    const frame = encodePeerMessage(message);
    return this.copiesFrames ? Buffer.from(new Uint8Array(frame).buffer) : frame;
  }

  private send(from: number, to: number, message: PeerMessage): void {
    if (from === to || to < 1 || to > this.count) return;
    const link = this.link(from, to);
    const lane = this.lane(from, to);
    const what = this.codec ? this.frameOf(message) : message;
    if (!isBulk(message)) {
      // The sender may not know yet that its connection is gone, or it never had a connection.
      if (link.alive && this.lane(to, from).up) this.carry(lane, what);
    } else if (this.bulks.get(link) === "alive") this.carry(lane.bulk, what);
    else {
      lane.bulk.waiting.push(what);
      this.openBulk(link);
    }
  }

  private carry(plane: Plane, message: PeerMessage | Buffer): void {
    const isControl = plane instanceof Control;
    plane.broken ||= this.lane(plane.from, plane.to).cuts > 0;
    if (plane.broken) return;
    this.put(plane, this.delay(plane.chance) * (isControl ? 1 : 3), message);
    plane.inFlight++;
    if (isControl && plane.inFlight >= CONGESTED) plane.congested = true;
  }

  private put(plane: Plane, delayUs: number, what: Item["what"]): void {
    const { cloggedUntil } = this.lane(plane.from, plane.to);
    plane.items.push({ at: plane.inOrder(Math.max(this.time.now() + delayUs, cloggedUntil)), what });
    this.plan(plane);
  }

  /** The item that arrives next, unless it is held. */
  private firstOf({ from, to, items: [first] }: Plane): Item | undefined {
    return isMessage(first) && this.lane(from, to).held ? undefined : first;
  }

  private plan(plane: Plane): void {
    const first = plane.planned ? undefined : this.firstOf(plane);
    if (first === undefined) return;
    plane.planned = true;
    const receiver = this.listening.get(plane.to);
    this.around.inProcess(plane.to, first.at, () => {
      if (this.listening.get(plane.to) === receiver) this.arrive(plane);
    });
  }

  /** Reads everything that has arrived by now in one go. */
  private arrive(plane: Plane): void {
    plane.planned = false;
    const { from, to } = plane;
    const handlers = this.listening.get(to)?.handlers;
    if (handlers === undefined) return;
    let messages = 0;
    for (let item = this.firstOf(plane); item !== undefined && item.at <= this.time.now(); item = this.firstOf(plane)) {
      plane.items.shift();
      const { what } = item;
      if (what === "up") {
        plane.up = true;
        handlers.onLinkUp(from);
      } else if (what === "down") {
        plane.up = false;
        this.lane(to, from).congested = false;
        if (plane instanceof Control) handlers.onLinkDown(from);
        else handlers.onBulkDown(from);
      } else {
        this.landed(plane);
        const message = Buffer.isBuffer(what) ? (decodePeerMessage(what) as PeerMessage) : what;
        handlers.onMessage(from, message);
        messages++;
      }
      // The member may have stopped while it handled this item.
      if (this.listening.get(to)?.handlers !== handlers) return;
    }
    if (messages > 0) handlers.onTurnEnd();
    this.plan(plane);
  }

  private landed(plane: Plane): void {
    plane.inFlight--;
    if (!plane.congested || plane.inFlight > DRAINED) return;
    plane.congested = false;
    const { from, to } = plane;
    const sender = this.listening.get(from);
    this.around.inProcess(from, this.time.now(), () => {
      if (this.listening.get(from) === sender && this.lane(to, from).up) sender?.handlers.onDrained(to);
    });
  }

  private openBulk(link: Link<Control>): void {
    if (this.bulks.has(link)) return;
    this.bulks.set(link, "opening");
    this.time.after(this.delay(link.chance) * 3, () => {
      const opens = this.isReachable(link) && link.downUntil <= this.time.now();
      if (opens) this.bulks.set(link, "alive");
      else this.bulks.delete(link);
      for (const { from, to, bulk } of link.lanes) {
        const waiting = bulk.waiting.splice(0);
        if (opens) {
          bulk.broken = false;
          for (const message of waiting) this.carry(bulk, message);
        } else if (waiting.length > 0) this.put(this.lane(to, from).bulk, 0, "down");
      }
    });
  }

  private endBulk(link: Link<Control>): void {
    if (this.bulks.get(link) !== "alive") return;
    this.bulks.delete(link);
    for (const { bulk } of link.lanes) this.end(bulk);
  }

  /** Ends a connection. Some of the messages under way still arrive, and then the end does. */
  private end(plane: Plane): void {
    if (!this.around.isOpen(plane.to)) {
      plane.empty();
      return;
    }
    const first = plane.items.findLastIndex((item) => !isMessage(item)) + 1;
    plane.items.length = first + plane.chance.below(plane.items.length - first + 1);
    plane.inFlight = plane.items.filter(isMessage).length;
    this.put(plane, this.delay(plane.chance), "down");
  }
}

function isMessage(item: Item | undefined): boolean {
  return typeof item?.what === "object";
}
