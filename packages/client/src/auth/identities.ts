/** The identities of a client. They are sent on every connection, ahead of all calls. */

import { OpCode, Xid } from "@rookery/protocol/client";
import { authPacket, Fifo } from "@rookery/protocol/internal";
import { type CoordinationError, serverError } from "../errors.ts";
import type { AuthInfo } from "../options/session-options.ts";
import type { Connection } from "../session/connection.ts";

interface Waiting {
  readonly resolve: () => void;
  readonly reject: (error: CoordinationError) => void;
}

const NOBODY: Waiting = { resolve: () => {}, reject: () => {} };

export class Identities {
  private readonly known: AuthInfo[];
  private readonly replies = new Fifo<Waiting>();

  constructor(known: readonly AuthInfo[]) {
    this.known = [...known];
  }

  /**
   * Resolves when the server has accepted the identity. Without a connection it resolves at once, and the next
   * connection sends the identity.
   */
  add(info: AuthInfo, connection: Connection | undefined): Promise<void> {
    if (!this.known.some(({ scheme, auth }) => scheme === info.scheme && Buffer.compare(auth, info.auth) === 0))
      this.known.push(info);
    if (connection === undefined) return Promise.resolve();
    return new Promise((resolve, reject) => this.send(connection, info, { resolve, reject }));
  }

  sendAll(connection: Connection): void {
    for (const info of this.known) this.send(connection, info, NOBODY);
  }

  private send(connection: Connection, { scheme, auth }: AuthInfo, waiting: Waiting): void {
    connection.request(Xid.auth, OpCode.auth, authPacket, { type: 0, scheme, auth });
    this.replies.push(waiting);
  }

  /**
   * Returns the error if the server refuses an identity. Such a server closes the connection, and would close the next
   * one, too.
   */
  answer(err: number): CoordinationError | undefined {
    const reply = this.replies.shift();
    if (err === 0) {
      reply?.resolve();
      return undefined;
    }
    const error = serverError(err, "auth", undefined, false);
    reply?.reject(error);
    return error;
  }

  /** Resolves the pending `add` calls when the connection breaks. The next connection sends all identities again. */
  settle(): void {
    for (const reply of this.replies.drain()) reply.resolve();
  }

  fail(error: CoordinationError): void {
    for (const reply of this.replies.drain()) reply.reject(error);
  }
}
