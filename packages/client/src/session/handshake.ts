/** The handshake on a new connection: ask for the session, then authenticate with SASL if there are credentials. */
import { ErrorCode, type JuteReader, OpCode, ProtocolError } from "@rookery/protocol/client";
import { getSASLRequest, setSASLResponse } from "@rookery/protocol/internal";
import { type Authenticator, TransientAuthError } from "../auth/authenticator.ts";
import { isBytes } from "../calls/bytes.ts";
import { CoordinationError, serverError } from "../errors.ts";
import type { Connection } from "./connection.ts";

/** The session that the handshake is for. */
export interface HandshakeHost {
  /** Writes the connect request. */
  writeConnectRequest(connection: Connection): void;
  /** Reads the connect response. Returns undefined if the server refuses the session. */
  accepted(connection: Connection, input: JuteReader): { readonly readOnly: boolean } | undefined;
  refused(): void;
  /** Called when the handshake is complete and the connection carries the session. */
  begin(connection: Connection, readOnly: boolean): void;
  /** Called when authentication has failed, after the connection was ended. */
  unauthenticated(error: CoordinationError): void;
}

export class Handshake {
  private readonly host: HandshakeHost;
  private readonly connection: Connection;
  private readonly authenticator: Authenticator | undefined;
  private readonly done: () => void;
  private connected = false;
  /** The xid of the last SASL token that was sent; 0 before the first. */
  private xid = 0;
  private readOnly = false;

  constructor(host: HandshakeHost, connection: Connection, authenticator: Authenticator | undefined, done: () => void) {
    this.host = host;
    this.connection = connection;
    this.authenticator = authenticator;
    this.done = done;
  }

  onFrame(input: JuteReader): void {
    this.connection.contact.answer(this.connection.inputMs);
    if (this.connected) this.onSasl(input, this.authenticator as Authenticator);
    else this.onConnect(input);
  }

  private onConnect(input: JuteReader): void {
    const { host, connection } = this;
    if (isReadOnlyRefusal(input)) {
      connection.end(new Error(`${connection.name} is read-only and cannot create sessions`));
      return;
    }
    const accepted = host.accepted(connection, input);
    if (accepted === undefined) {
      connection.end(new Error(`${connection.name} refuses the session`));
      host.refused();
      return;
    }
    this.readOnly = accepted.readOnly;
    this.connected = true;
    if (this.authenticator === undefined) this.finish();
    else this.answer(this.authenticator, new Uint8Array());
  }

  /** Sends the client's response to the server's token. With Kerberos the answer may have to wait for a KDC. */
  private answer(authenticator: Authenticator, token: Uint8Array): void {
    const fail = (error: unknown) => {
      // The session outlives this attempt, as it outlives a server that cannot be reached.
      if (error instanceof TransientAuthError) this.connection.end(error);
      else this.refuse((error as Error).message, ErrorCode.AUTHFAILED);
    };
    try {
      const answer = authenticator.answer(token);
      if (isBytes(answer)) this.sendToken(answer);
      else answer.then((ready) => this.sendToken(ready), fail);
    } catch (error) {
      fail(error);
    }
  }

  private sendToken(token: Uint8Array): void {
    if (this.connection.ended) return;
    this.xid++;
    this.connection.request(this.xid, OpCode.sasl, getSASLRequest, { token });
  }

  private onSasl(input: JuteReader, authenticator: Authenticator): void {
    const xid = input.int();
    if (xid !== this.xid) throw new ProtocolError("BAD_TYPE", `request ${xid} was answered in place of SASL`, xid);
    input.skip(8);
    const err = input.int();
    if (err !== ErrorCode.OK) {
      this.refuse(`the server refuses ${authenticator.who}`, err);
      return;
    }
    const { token } = setSASLResponse.decode(input);
    if (authenticator.isComplete) {
      try {
        authenticator.verify(token);
      } catch (error) {
        this.refuse((error as Error).message, ErrorCode.AUTHFAILED);
        return;
      }
      this.finish();
    } else if (token === null) {
      this.refuse("the server does not support SASL", ErrorCode.AUTHFAILED);
    } else {
      this.answer(authenticator, token);
    }
  }

  private refuse(text: string, err: number): void {
    const { code } = serverError(err, "sasl", undefined, false);
    const error = new CoordinationError(code, `SASL: ${text}`, { operation: "sasl" });
    this.connection.end(error);
    this.host.unauthenticated(error);
  }

  private finish(): void {
    // The answer may have waited in this process for so long that the session has ended since.
    if (this.connection.endIfExpired(this.connection.inputMs)) return;
    this.host.begin(this.connection, this.readOnly);
    this.done();
  }
}

/**
 * Whether a reply header with NOTREADONLY came in place of the connect response. ZooKeeper's read-only servers without
 * local sessions send that.
 */
function isReadOnlyRefusal({ source, position, remaining }: JuteReader): boolean {
  return remaining === 16 && source.readInt32BE(position + 12) === ErrorCode.NOTREADONLY;
}
