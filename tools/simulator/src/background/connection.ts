/** One client connection, which a story drives step by step. It neither pings nor reconnects by itself. */
import {
  connectRequest,
  connectResponse,
  createRequest,
  JuteReader,
  JuteWriter,
  OpCode,
} from "@rookery/protocol/client";
import { existsRequest } from "@rookery/protocol/internal";
import type { Story, World } from "../ensembles/world.ts";
import { OPEN } from "../members/model.ts";
import type { Wire } from "../members/wire.ts";

export interface Hello {
  /** The session to resume. By default a new one is opened. */
  readonly session?: bigint;
  readonly timeoutMs?: number;
  readonly acceptsReadOnly?: boolean;
}

export interface Request {
  readonly opcode: number;
  encode(out: JuteWriter): void;
}

const PING_XID = -2;
/** How long a server may take to answer or to close the connection, in milliseconds. */
const ANSWER_MS = 5000;

export class Connection {
  state: "connecting" | "open" | "expired" | "closed" = "connecting";
  session: bigint;
  /** The server has announced read-only mode. */
  isReadOnly = false;
  /** When the last frame was sent, in microseconds. */
  sentUs = 0;
  private readonly wire: Wire;
  private xid = 0;
  /** Receives the code of each outstanding request, by xid. */
  private readonly outstanding = new Map<number, (code: number) => void>();

  constructor(
    private readonly world: World,
    readonly host: number,
    { session = 0n, timeoutMs = 4000, acceptsReadOnly = false }: Hello = {},
  ) {
    this.session = session;
    this.wire = world.dial(host, {
      onFrame: (frame) => this.onFrame(frame),
      onClosed: () => {
        if (this.state !== "expired") this.state = "closed";
      },
    });
    const password = world.passwords.get(session) ?? new Uint8Array(16);
    const hello = { protocolVersion: 0, lastZxidSeen: 0n, timeoutMs, sessionId: session, password };
    this.write((out) => connectRequest.encode(out, { ...hello, readOnly: acceptsReadOnly }));
  }

  /** Connects, and waits until the server has answered or closed the connection. */
  static *open(world: World, host: number, hello?: Hello): Story<Connection> {
    const connection = new Connection(world, host, hello);
    yield* world.until("L2", `host ${host} answers a client`, ANSWER_MS, () => connection.state !== "connecting");
    return connection;
  }

  send({ opcode, encode }: Request, onAnswer: (code: number) => void = () => {}): void {
    this.outstanding.set(++this.xid, onAnswer);
    this.write((out) => {
      out.int(this.xid);
      out.int(opcode);
      encode(out);
    });
  }

  /** Returns the code of the answer, or undefined if the connection is closed first. */
  *ask(request: Request): Story<number | undefined> {
    let answer: number | undefined;
    this.send(request, (code) => {
      answer = code;
    });
    const isOver = () => answer !== undefined || this.state !== "open";
    yield* this.world.until("L2", `host ${this.host} answers a request`, ANSWER_MS, isOver);
    return answer;
  }

  ping(): void {
    this.write((out) => {
      out.int(PING_XID);
      out.int(OpCode.ping);
    });
  }

  close(): void {
    this.wire.close();
    this.state = "closed";
  }

  private write(encode: (out: JuteWriter) => void): void {
    const out = new JuteWriter();
    encode(out);
    this.sentUs = this.world.now;
    this.world.deadlines.heardUs.set(this.session, this.sentUs);
    this.wire.send(Buffer.from(out.take()));
  }

  private onFrame(frame: Buffer): void {
    if (this.state === "connecting") {
      const { timeoutMs, sessionId, password, readOnly } = connectResponse.decode(new JuteReader(frame, 0));
      this.state = timeoutMs > 0 ? "open" : "expired";
      this.session = sessionId;
      this.world.passwords.set(sessionId, Uint8Array.from(password ?? []));
      this.isReadOnly = readOnly === true;
      return;
    }
    // The header of a reply: xid, zxid, code.
    const xid = frame.readInt32BE(0);
    this.outstanding.get(xid)?.(frame.readInt32BE(12));
    this.outstanding.delete(xid);
  }
}

export function create(path: string, flags = 0, opcode: number = OpCode.create): Request {
  return { opcode, encode: (out) => createRequest.encode(out, { path, data: null, acl: OPEN, flags }) };
}

export function exists(path: string): Request {
  return { opcode: OpCode.exists, encode: (out) => existsRequest.encode(out, { path, watch: false }) };
}
