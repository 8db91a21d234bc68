/**
 * Counts the replies and events that clients have not read, over all connections. Each connection has a bound of its own, but a thousand
 * connections within their bounds can hold far too much together. So there is a second bound, for all of them. Above half of it, clients
 * with something unread are not read. Above all of it, the client that has left most unread is closed.
 */
import type { Logger } from "../../logger.ts";
import { DEFAULT_OPTIONS, type ServerOptions } from "../../options.ts";
import { Refusals } from "../../refusals.ts";
import type { Runtime } from "../base/ports.ts";
import type { Client } from "./client.ts";

/** What {@link Unread} needs of the connections. */
export interface UnreadHost {
  readonly options: ServerOptions;
  readonly logger: Logger;
  readonly runtime: Runtime;
}

export class Unread {
  private readonly host: UnreadHost;
  private refusals: Refusals | undefined;
  private total = 0;

  constructor(host: UnreadHost) {
    this.host = host;
  }

  private get bytesMax(): number {
    return this.host.options.unreadBytesMax ?? DEFAULT_OPTIONS.unreadBytesMax;
  }

  /** Whether so much is unread that clients with something unread must wait with more requests. */
  get isMuch(): boolean {
    return 2 * this.total > this.bytesMax;
  }

  /** Notes how many bytes a client has not read. Returns whether that is too much, for this client or for all together. */
  note(client: Client, bytes: number): boolean {
    this.total += bytes - client.unreadBytes;
    client.unreadBytes = bytes;
    return bytes > this.host.options.outputBytesMax || this.total > this.bytesMax;
  }

  /** Returns the client that must be closed for it, or undefined when enough has been read since the last note. */
  culprit(client: Client, clients: Iterable<Client>): Client | undefined {
    const { outputBytesMax } = this.host.options;
    if (client.unreadBytes > outputBytesMax) {
      this.tell("outputBytesMax", client, outputBytesMax, "closed: it does not read its replies");
      return client;
    }
    let most = client;
    for (const one of clients) {
      // The kernel takes bytes without an event, so the noted numbers may be too high.
      this.note(one, Math.min(one.unreadBytes, unreadOf(one)));
      if (one.unreadBytes > most.unreadBytes) most = one;
    }
    if (this.total <= this.bytesMax) return undefined;
    const what = "closed: clients do not read their replies, and this one has left most of them";
    this.tell("unreadBytesMax", most, this.bytesMax, what);
    return most;
  }

  private tell(setting: string, client: Client, limit: number, what: string): void {
    this.refusals ??= new Refusals(this.host.logger, this.host.runtime);
    const { transport, session, unreadBytes } = client;
    const fields = { address: transport.address, session: session?.id.toString(16), unreadBytes, limit };
    this.refusals.tell(setting, fields, `connection ${what} (${setting})`);
  }
}

/** How many bytes the client has not read. Long replies do not count here, because they have a bound of their own. */
export function unreadOf({ transport, pieceBytes, pieceBytesAllowed }: Client): number {
  return transport.pendingBytes() + pieceBytes - pieceBytesAllowed;
}
