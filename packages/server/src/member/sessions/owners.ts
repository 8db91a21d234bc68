/** Which server may write for each session, as one leader has decided it. `rules.ts` has the decisions. */
import type { Owned } from "./rules.ts";

interface Row extends Owned {
  owner: number;
  loggedOwner: number;
  generation: number;
  /** The session has no log entry behind this index. */
  lastIndex: number;
  /** The last extension of the session: when it was really heard, and when it counts as heard instead. */
  excuse: { readonly heardMs: number; readonly countedMs: number } | undefined;
}

export class Owners<Session extends { readonly gone: boolean }> {
  private readonly rows = new Map<Session, Row>();

  /** @param startIndex - The end of the log when this leader began to serve. */
  constructor(private readonly startIndex: number) {}

  of(session: Session): Readonly<Row> {
    return this.rowOf(session);
  }

  /** The server has created, resumed or reclaimed the session. */
  assign(session: Session, sid: number): void {
    this.rowOf(session).owner = sid;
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

  excused(session: Session, heardMs: number, countedMs: number): void {
    this.rowOf(session).excuse = { heardMs, countedMs };
  }

  *ownedBy(sid: number): Generator<Session> {
    for (const [session, { owner }] of this.rows) if (owner === sid) yield session;
  }

  forget(session: Session): void {
    this.rows.delete(session);
  }

  private rowOf(session: Session): Row {
    let row = this.rows.get(session);
    if (row === undefined) {
      row = { owner: 0, loggedOwner: 0, generation: 0, lastIndex: this.startIndex, excuse: undefined };
      // A request can outlive its session, and nothing would remove that row.
      if (!session.gone) this.rows.set(session, row);
    }
    return row;
  }
}
