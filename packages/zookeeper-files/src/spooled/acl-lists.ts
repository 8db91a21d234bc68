/**
 * Numbers the distinct ACLs of a tree in the order of their bytes, so that the ids do not depend on the files from which
 * it was read. Every znode may have an ACL of its own. Until all are known, a znode has a ticket in place of the id.
 */
import { OPEN_ACL_ID } from "@rookery/tree/internal";
import { Lookup } from "../scratch/lookup.ts";
import { keyOfBytes } from "../scratch/runs.ts";
import type { Scratch } from "../scratch/scratch.ts";
import { Sorter } from "../scratch/sorter.ts";
import { OPEN_ACL } from "../znode.ts";

export interface AclList {
  readonly id: number;
  readonly bytes: Uint8Array;
}

interface Ticket {
  readonly number: number;
  uses: number;
}

const OPEN_KEY = keyOfBytes(OPEN_ACL);
const OPEN: AclList = { id: OPEN_ACL_ID, bytes: OPEN_ACL };
const OPEN_TICKET = 0;
const HELD_BYTES_MAX = 2 << 20;
const ENTRY_BYTES = 128;
const TICKETS_AT_ONCE = 4096;

export class AclLists {
  /** How many lists there are beside the open one, after {@link seal}. */
  count = 0;
  readonly #tickets: Sorter;
  readonly #byTicket: Lookup;
  readonly #held = new Map<string, Ticket>();
  #heldBytes = 0;
  #issued = OPEN_TICKET;
  /** Most neighbours share one list. */
  #lastKey = { acl: OPEN_ACL, key: OPEN_KEY };
  #lastList = { ticket: OPEN_TICKET, list: OPEN };

  constructor(scratch: Scratch) {
    this.#tickets = new Sorter(scratch);
    this.#byTicket = new Lookup(scratch);
  }

  /** Counts one use of an ACL. Returns its ticket. */
  use(acl: Uint8Array): number {
    if (acl !== this.#lastKey.acl) this.#lastKey = { acl, key: keyOfBytes(acl) };
    const { key } = this.#lastKey;
    if (key === OPEN_KEY) return OPEN_TICKET;
    let ticket = this.#held.get(key);
    if (ticket === undefined) {
      if (this.#heldBytes > HELD_BYTES_MAX) this.#flush();
      ticket = { number: ++this.#issued, uses: 0 };
      this.#held.set(key, ticket);
      this.#heldBytes += ENTRY_BYTES + key.length;
    }
    ticket.uses++;
    return ticket.number;
  }

  async seal(): Promise<void> {
    this.#flush();
    const tickets = this.#tickets.sorted();
    let last: string | undefined;
    for (let done = 1; tickets.top !== undefined; tickets.advance()) {
      const { key } = tickets.top;
      if (key !== last) this.count++;
      last = key;
      const value = Buffer.allocUnsafe(8 + key.length);
      value.writeDoubleBE(OPEN_ACL_ID + this.count, 0);
      value.write(key, 8, "latin1");
      this.#byTicket.add(`${tickets.top.value().readDoubleBE(0)}`, value);
      if (done++ % TICKETS_AT_ONCE === 0) await new Promise(setImmediate);
    }
    await this.#byTicket.seal();
  }

  listOf(ticket: number): AclList {
    if (ticket === OPEN_TICKET) return OPEN;
    if (ticket !== this.#lastList.ticket) {
      const value = this.#byTicket.get(`${ticket}`)[0] as Buffer;
      this.#lastList = { ticket, list: { id: value.readDoubleBE(0), bytes: value.subarray(8) } };
    }
    return this.#lastList.list;
  }

  /** All lists but the open one, by id. */
  *all(): Generator<AclList & { readonly uses: number }, void> {
    const tickets = this.#tickets.sorted();
    for (let id = OPEN_ACL_ID + 1; tickets.top !== undefined; id++) {
      const { key } = tickets.top;
      let uses = 0;
      for (; tickets.top?.key === key; tickets.advance()) uses += tickets.top.value().readDoubleBE(8);
      yield { id, uses, bytes: Buffer.from(key, "latin1") };
    }
  }

  #flush(): void {
    for (const [key, { number, uses }] of this.#held) {
      const at = this.#tickets.reserve(key, 16);
      this.#tickets.buffer.writeDoubleBE(number, at);
      this.#tickets.buffer.writeDoubleBE(uses, at + 8);
    }
    this.#held.clear();
    this.#heldBytes = 0;
  }
}
