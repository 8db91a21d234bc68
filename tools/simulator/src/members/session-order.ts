/**
 * Checks that a session's requests take effect in the order in which they were sent, across reconnects. A write whose
 * connection was lost may never happen. If it does, every reply to a later request must show it.
 */

import type { Entry } from "@rookery/consensus";
import { ENTRY } from "@rookery/consensus/internal";
import { decodeTransaction, sessionIdOf } from "@rookery/tree/internal";
import { Violation } from "../violation.ts";
import { describeOperation } from "./checker.ts";
import type { Operation } from "./client.ts";
import { hex, zxidNumber } from "./model.ts";

interface History {
  /** The committed writes, by ascending xid and zxid. A client's xids go on from one connection to the next. */
  readonly writes: { readonly xid: number; readonly zxid: number }[];
  /** The last request that was answered. */
  answered: Operation | undefined;
}

export class SessionOrder {
  private readonly histories = new Map<bigint, History>();
  private index = 0;

  /**
   * Called before any member applies an entry.
   * @param xid - The number of the entry's request in its session.
   */
  onApply({ index, kind, epoch, counter, payload }: Entry, xid: number): void {
    if (index <= this.index) return;
    this.index = index;
    if (kind !== ENTRY.transaction) return;
    if (xid <= 0) return;
    const session = sessionIdOf(decodeTransaction(payload));
    const { writes, answered } = this.historyOf(session);
    const last = writes.at(-1);
    if (last !== undefined && last.xid >= xid)
      throw new Violation("session-order", `${hex(session)}/${xid} is committed after ${hex(session)}/${last.xid}`);
    if (answered !== undefined && answered.xid > xid)
      throw new Violation(
        "session-order",
        `${hex(session)}/${xid} is committed after the reply to ${describeOperation(answered)}`,
      );
    writes.push({ xid, zxid: zxidNumber(epoch, counter) });
  }

  onReturned(operation: Operation): void {
    const history = this.historyOf(operation.session);
    history.answered = operation;
    const before = history.writes.findLast(({ xid }) => xid < operation.xid);
    if (before !== undefined && operation.zxid >= 0 && before.zxid > operation.zxid)
      throw new Violation(
        "session-order",
        `the reply to ${describeOperation(operation)} does not show the write ${before.xid}`,
      );
  }

  private historyOf(session: bigint): History {
    const history = this.histories.get(session) ?? { writes: [], answered: undefined };
    this.histories.set(session, history);
    return history;
  }
}
