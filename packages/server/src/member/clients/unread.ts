import { DEFAULT_OPTIONS } from "../../options.ts";
import type { Base } from "../base/base.ts";
import type { Client } from "./client.ts";
import { whoIs } from "./refusing.ts";

export class Unread {
  /** Bytes that all clients together have not read, as last noted. */
  total = 0;

  constructor(private readonly base: Base) {}

  private get bytesMax(): number {
    return this.base.options.unreadBytesMax ?? DEFAULT_OPTIONS.unreadBytesMax;
  }

  /** Whether so much is unread that clients with something unread must wait with more requests. */
  get isMuch(): boolean {
    return 2 * this.total > this.bytesMax;
  }

  /** Notes how many bytes a client has not read. Returns whether that is too much, for this client or for all together. */
  note(client: Client, bytes: number): boolean {
    this.total += bytes - client.unreadBytes;
    client.unreadBytes = bytes;
    return bytes > this.base.options.outputBytesMax || this.total > this.bytesMax;
  }

  /** Returns the client that must be closed for it, or undefined when enough has been read since the last note. */
  culprit(client: Client, clients: Iterable<Client>): Client | undefined {
    const { outputBytesMax } = this.base.options;
    if (client.unreadBytes > outputBytesMax) {
      this.report("outputBytesMax", client, outputBytesMax, "it does not read its replies");
      return client;
    }
    let most = client;
    for (const one of clients) {
      // The kernel takes bytes without an event, so the noted numbers may be too high.
      this.note(one, Math.min(one.unreadBytes, unreadOf(one)));
      if (one.unreadBytes > most.unreadBytes) most = one;
    }
    if (this.total <= this.bytesMax) return undefined;
    const what = "clients do not read their replies, and this one has the largest backlog";
    this.report("unreadBytesMax", most, this.bytesMax, what);
    return most;
  }

  private report(setting: string, client: Client, limit: number, what: string): void {
    const fields = { ...whoIs(client), unreadBytes: client.unreadBytes, limit };
    this.base.refusals.record(
      setting,
      { code: "SLOW_CLIENT_CLOSED", ...fields },
      `connection closed: ${what} (${setting})`,
    );
  }
}

/** How many bytes the client has not read. Long replies do not count here, because they have a bound of their own. */
export function unreadOf({ transport, pieceBytes, pieceBytesAllowed }: Client): number {
  return transport.pendingBytes() + pieceBytes - pieceBytesAllowed;
}
