/** Which server may write for each session, as one leader has decided it. `failover-rules.ts` has the decisions. */
import type { Reporter } from "../replication/peer-lease.ts";
import { releaseMsOf } from "./expiry-rule.ts";
import type { Owned } from "./failover-rules.ts";

interface Row extends Owned {
  owner: number;
  loggedOwner: number;
  generation: number;
  /** The session has no log entry behind this index. */
  lastIndex: number;
  /** The other servers that may have a connection of the session. A late message can make the wrong one its owner. */
  holders: readonly { readonly server: Reporter; heardMs: number }[];
}

const NO_HOLDERS: Row["holders"] = [];

export class Owners<Session extends { readonly gone: boolean; readonly heardMs: number; readonly timeoutMs: number }> {
  private readonly rows = new Map<Session, Row>();

  /**
   * @param startIndex - The end of the log when this leader began to serve.
   * @param reporterOf - Finds the present process of another server.
   */
  constructor(
    private readonly startIndex: number,
    private readonly reporterOf: (sid: number) => Reporter | undefined,
  ) {}

  of(session: Session): Readonly<Row> {
    return this.rowOf(session);
  }

  /** The server has created, resumed or reclaimed the session. */
  assign(session: Session, sid: number): void {
    this.rowOf(session).owner = sid;
    this.heard(session, sid, session.heardMs);
  }

  /** The server has heard the session's client no later than this. */
  heard(session: Session, sid: number, heardMs: number): void {
    const server = this.reporterOf(sid);
    if (server === undefined) return;
    const row = this.rowOf(session);
    const known = row.holders.find((holder) => holder.server === server);
    if (known !== undefined) {
      known.heardMs = Math.max(known.heardMs, heardMs);
      return;
    }
    // mutation: earlier-holders-count
    const others = row.holders.filter((holder) => releaseMsOf(holder, session.timeoutMs) > heardMs);
    row.holders = [...others, { server, heardMs }];
  }

  /** What the log shows of the session's server; 0 if it shows nothing. */
  logged(session: Session, sid: number): void {
    this.rowOf(session).loggedOwner = sid;
  }

  /** The requests that the session has sent so far are void. */
  nextGeneration(session: Session): void {
    this.rowOf(session).generation++;
  }

  proposed(session: Session, index: number): void {
    this.rowOf(session).lastIndex = index;
  }

  forget(session: Session): void {
    this.rows.delete(session);
  }

  private rowOf(session: Session): Row {
    let row = this.rows.get(session);
    if (row === undefined) {
      row = { owner: 0, loggedOwner: 0, generation: 0, lastIndex: this.startIndex, holders: NO_HOLDERS };
      // A request can outlive its session, and nothing would remove that row.
      if (!session.gone) this.rows.set(session, row);
    }
    return row;
  }
}
