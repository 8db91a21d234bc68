/**
 * Clients connect to the gate instead of the server. The gate is a listener that passes connections on to the server,
 * and makes them fail on demand. It keeps its port while there is no server behind it, so that a server can come back
 * to the same port.
 */
import { connect, createServer, type Server, type Socket } from "node:net";
import { sessionPassword } from "@rookery/protocol/internal";
import { type Direction, Relay, type RelayOwner, type Reply } from "./relay.ts";

/** Selects a reply by its request's opcode and session. A field that is left out matches any. */
export interface ReplyFilter {
  /** A number from `OpCode` of `@rookery/protocol/client`: 1 is create, 5 is setData. */
  readonly opcode?: number;
  readonly session?: bigint;
}

/** A reply that its client never saw. */
export interface LostReply {
  readonly session: bigint;
  readonly xid: number;
  readonly opcode: number;
  /** 0 if the server did what was asked. Otherwise it is ZooKeeper's error code. */
  readonly error: number;
}

interface Loss {
  readonly filter: ReplyFilter;
  resolve(reply: LostReply): void;
  reject(error: Error): void;
}

const HOST = "127.0.0.1";
/** The gates of this process that listen. */
const OPEN_GATES = new Set<Gate>();

export class Gate implements RelayOwner {
  /**
   * The port where the server listens. While there is no server it is undefined, and new connections are turned away.
   */
  target: number | undefined;
  /** New connections are turned away. Open connections may stay. */
  refusing = false;
  readonly frameBytesMax: number;
  paused = false;
  held: Direction | undefined;
  delayMs = 0;
  readonly passwords = new Map<bigint, Uint8Array>();
  private readonly server: Server;
  private readonly relays = new Set<Relay>();
  private losses: Loss[] = [];

  constructor(frameBytesMax: number) {
    this.frameBytesMax = frameBytesMax;
    this.server = createServer({ noDelay: true, allowHalfOpen: true }, (socket) => this.onConnection(socket));
  }

  /** Rejects with the system's error if the port is unavailable. */
  listen(port: number): Promise<void> {
    return new Promise((resolve, reject) => {
      this.server.once("error", reject);
      this.server.listen({ port, host: HOST }, () => {
        this.server.off("error", reject);
        OPEN_GATES.add(this);
        resolve();
      });
    });
  }

  get port(): number {
    return (this.server.address() as { port: number }).port;
  }

  /** The sessions of the connections, in the order in which these were made. */
  get sessions(): readonly bigint[] {
    return [...this.relays].map(({ session }) => session).filter((id) => id !== 0n);
  }

  /**
   * The password of a session that has passed this gate, or another one, as in front of another server of the ensemble.
   * Of any other session, only ZooKeeper's password is known.
   */
  passwordOf(id: bigint): Uint8Array {
    return [this, ...OPEN_GATES].find((gate) => gate.passwords.has(id))?.passwords.get(id) ?? sessionPassword(id);
  }

  /** @param way - If it is given, only this direction is paused. */
  setPaused(paused: boolean, way?: Direction): void {
    this.paused = paused && way === undefined;
    this.held = paused ? way : undefined;
    for (const relay of this.relays) relay.applyPause();
  }

  setDelay(ms: number): void {
    this.delayMs = ms;
    for (const relay of this.relays) relay.applyPause();
  }

  /** Cuts the connections of one session, or all connections. Resolves with their number when they are gone. */
  async cut(session: bigint | undefined): Promise<number> {
    const meant = [...this.relays].filter((relay) => session === undefined || relay.session === session);
    await Promise.all(meant.map((relay) => relay.cut()));
    return meant.length;
  }

  /**
   * Resolves with the next reply that matches, which gets lost. Rejects if there is none before {@link cancelLosses}.
   */
  loseNext(filter: ReplyFilter): Promise<LostReply> {
    const lost = new Promise<LostReply>((resolve, reject) => this.losses.push({ filter, resolve, reject }));
    // A test that only wants the reply to get lost need not handle a rejection.
    lost.catch(() => {});
    return lost;
  }

  cancelLosses(reason: string): void {
    for (const { reject } of this.losses.splice(0)) reject(new Error(reason));
  }

  async close(): Promise<void> {
    OPEN_GATES.delete(this);
    this.cancelLosses("the server was stopped before there was a reply to lose");
    const closed = new Promise<void>((resolve) => this.server.close(() => resolve()));
    await this.cut(undefined);
    await closed;
  }

  loses(reply: Reply): boolean {
    const at = this.losses.findIndex(
      ({ filter: { opcode = reply.opcode, session = reply.session } }) =>
        opcode === reply.opcode && session === reply.session,
    );
    if (at < 0) return false;
    const [loss] = this.losses.splice(at, 1);
    loss?.resolve(reply);
    return true;
  }

  onClosed(relay: Relay): void {
    this.relays.delete(relay);
  }

  private onConnection(socket: Socket): void {
    if (this.refusing || this.target === undefined) {
      socket.on("error", () => {});
      socket.resetAndDestroy();
      return;
    }
    const upstream = connect({ port: this.target, host: HOST, noDelay: true, allowHalfOpen: true });
    this.relays.add(new Relay(socket, upstream, this));
  }
}
