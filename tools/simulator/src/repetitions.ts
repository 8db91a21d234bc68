/**
 * Checks that nothing is sent twice over a connection that is still open (I19). What was sent arrives, however late. It
 * may be sent again only if its receiver says that something is missing, or joins again. This is checked only where the
 * network neither loses nor forges messages.
 */

import type { Message } from "@rookery/consensus";
import type { Append } from "@rookery/consensus/internal";
import type { Network } from "./network.ts";
import type { Plan } from "./plan.ts";
import { Violation } from "./violation.ts";

interface Sender {
  readonly sid: number;
  readonly life: number;
}

interface Sent {
  readonly connection: number;
  readonly life: number;
  readonly epoch: number;
  to: number;
  /** The first of these appends may predate the learner's permit, which is then still unused. */
  mayRepeat: boolean;
}

export class Repetitions {
  private readonly network: Network;
  private readonly watches: boolean;
  private readonly last = new Map<number, Sent>();
  /** The learners that have permitted a resend in their leader's present turn, whose appends may predate that. */
  private readonly permits = new Set<number>();

  constructor({ network: { loss, duplication, reordering }, faults }: Plan, network: Network) {
    this.network = network;
    const honest = !faults.some(({ kind }) => kind === "replay" || kind === "forge");
    this.watches = honest && loss + duplication + reordering === 0;
  }

  sent({ sid, life }: Sender, to: number, { epoch, entries }: Append): void {
    const first = entries[0]?.index;
    const last = entries.at(-1)?.index;
    if (!this.watches || first === undefined || last === undefined) return;
    const connection = this.network.knownTo(sid, to);
    const key = sid * 256 + to;
    const before = this.last.get(key);
    if (before === undefined || before.connection !== connection || before.life !== life || before.epoch !== epoch) {
      this.last.set(key, { connection, life, epoch, to: last, mayRepeat: this.permits.has(key) });
      return;
    }
    if (first <= before.to && !before.mayRepeat)
      throw new Violation("I19", `${sid} sends ${to} entry ${first} again, over the connection it went by`);
    before.mayRepeat &&= first > before.to;
    before.to = last;
  }

  /** Called when `sid` receives a message. Some messages of a learner permit the leader to resend. */
  heard(sid: number, from: number, message: Message): void {
    if (message.type !== "ackEpoch" && (message.type !== "appendAck" || message.reject === undefined)) return;
    this.last.delete(sid * 256 + from);
    this.permits.add(sid * 256 + from);
  }

  /** Called when everything that `sid` has decided is sent. */
  afterTurn(sid: number): void {
    for (const key of this.permits) {
      if (key >> 8 === sid) this.permits.delete(key);
    }
  }
}
