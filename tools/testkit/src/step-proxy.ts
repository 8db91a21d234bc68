/**
 * A proxy for one client that numbers its steps, and lets a fault take the place of any of them. A step is a handshake
 * or a request.
 */
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";

/**
 * What a fault can do with its step. Nothing that the client has sent after the step passes until the fault has
 * returned.
 */
export interface Step {
  readonly isHandshake: boolean;
  /** Undefined for a handshake. */
  readonly opcode: number | undefined;
  /**
   * Sends the request to the server, and resolves when the reply has come. The client gets it when the fault returns.
   */
  forward(): Promise<void>;
  /** Answers the request with this error number. The server does not get it. */
  refuse(code: number): Promise<void>;
  /** Closes the connection. What was not delivered is lost. */
  cut(): void;
}

/** The answer to a handshake that says that the session has expired: its timeout is 0. */
const EXPIRED = Buffer.concat([Buffer.of(0, 0, 0, 37), Buffer.alloc(19), Buffer.of(16), Buffer.alloc(17)]);
/** A framed `exists("/")` without a watch. */
const EXISTS = Buffer.of(0, 0, 0, 14, 0, 0, 0, 0, 0, 0, 0, 3, 0, 0, 0, 1, 0x2f, 0);
/** A framed reply's header: length, xid, zxid and error. */
const HEADER_BYTES = 20;
/** Where a framed handshake has its session id. */
const SESSION_AT = 20;

export class StepProxy {
  /** Called for each step. It returns the fault, if there is one. */
  onStep: () => ((step: Step) => Promise<void>) | undefined = () => undefined;
  onError: (error: unknown) => void = () => {};
  /** Sessions that the client is told have expired, whatever the server thinks. */
  readonly disowned = new Set<bigint>();
  private readonly listener = createServer({ noDelay: true }, (socket) => this.relay(socket));
  private readonly sockets = new Set<Socket>();
  private readonly serverPort: number;
  private hold: Promise<unknown> = Promise.resolve();

  constructor(serverPort: number) {
    this.serverPort = serverPort;
  }

  async listen(): Promise<number> {
    await once(this.listener.listen(0, "127.0.0.1"), "listening");
    return (this.listener.address() as AddressInfo).port;
  }

  /** No request passes while `act` runs. */
  holding<T>(act: () => Promise<T>): Promise<T> {
    const done = act();
    this.hold = done.catch(() => {});
    return done;
  }

  close(): void {
    this.listener.close();
    this.cut();
  }

  /** Closes every connection. */
  cut(): void {
    for (const socket of this.sockets) socket.destroy();
  }

  private relay(client: Socket): void {
    const server = connect({ port: this.serverPort, host: "127.0.0.1", noDelay: true });
    /** The reply that a fault waits for, and the frames that are kept from the client from that reply on. */
    let awaited: { readonly xid: number | undefined; readonly resolve: () => void } | undefined;
    let withheld: Buffer[] | undefined;
    const cut = () => {
      client.destroy();
      server.destroy();
      awaited?.resolve();
    };
    for (const socket of [client, server]) {
      this.sockets.add(socket);
      socket.on("error", () => {}).on("close", () => this.sockets.delete(socket));
    }
    client.on("close", cut);
    server.on("close", () => {
      awaited?.resolve();
      if (withheld === undefined) client.end();
    });
    onFrames(server, (frame) => {
      if (awaited !== undefined && (awaited.xid === undefined || awaited.xid === frame.readInt32BE(4))) {
        withheld = [];
        awaited.resolve();
        awaited = undefined;
      }
      if (withheld === undefined) client.write(frame);
      else withheld.push(frame);
    });
    const pass = async (frame: Buffer, isHandshake: boolean) => {
      await this.hold;
      if (client.destroyed) return;
      if (isHandshake && this.disowned.has(frame.readBigInt64BE(SESSION_AT))) return void client.end(EXPIRED);
      const xid = isHandshake ? undefined : frame.readInt32BE(4);
      // Pings and credentials have negative xids. They are no steps.
      const fault = xid === undefined || xid > 0 ? this.onStep() : undefined;
      let isSent = false;
      const send = (request: Buffer) =>
        new Promise<void>((resolve) => {
          isSent = true;
          awaited = { xid, resolve };
          if (server.destroyed) resolve();
          else server.write(request);
        });
      // A read takes the request's place, so that the refusal comes in order and has the server's zxid.
      const refuse = async (code: number) => {
        const read = Buffer.from(EXISTS);
        read.writeInt32BE(xid as number, 4);
        await send(read);
        if (withheld?.[0] === undefined) return;
        const reply = Buffer.from(withheld[0].subarray(0, HEADER_BYTES));
        reply.writeInt32BE(HEADER_BYTES - 4);
        reply.writeInt32BE(code, HEADER_BYTES - 4);
        withheld[0] = reply;
      };
      const opcode = isHandshake ? undefined : frame.readInt32BE(8);
      await fault?.({ isHandshake, opcode, forward: () => send(frame), refuse, cut });
      if (!isSent) server.write(frame);
      for (const reply of withheld ?? []) client.write(reply);
      withheld = undefined;
      if (server.destroyed) client.end();
    };
    let queue = Promise.resolve();
    let count = 0;
    onFrames(client, (frame) => {
      const isHandshake = count++ === 0;
      queue = queue.then(() => pass(frame, isHandshake)).catch((error: unknown) => this.onError(error));
    });
  }
}

/** Each frame includes its length. */
function onFrames(socket: Socket, onFrame: (frame: Buffer) => void): void {
  let rest: Buffer = Buffer.alloc(0);
  socket.on("data", (chunk: Buffer) => {
    rest = Buffer.concat([rest, chunk]);
    while (rest.length >= 4 && rest.length >= 4 + rest.readInt32BE(0)) {
      const end = 4 + rest.readInt32BE(0);
      onFrame(rest.subarray(0, end));
      rest = rest.subarray(end);
    }
  });
}
