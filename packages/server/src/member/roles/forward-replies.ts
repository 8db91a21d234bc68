/**
 * Collects the leader's answers to forwarded requests into messages, one for each run of consecutive
 * numbers. **Invariant**: a server gets its answers in the order of their log indexes, and learns of a gap in its
 * requests before it gets any answer from behind the gap.
 */
import type { PeerMessage } from "@rookery/protocol/peer";
import { type Decision, errorCodeOf, isAccepted, logIndexOf } from "./decision.ts";

export type Forward = Extract<PeerMessage, { type: "forward" }>;

interface Run {
  readonly type: "forwardReply";
  readonly first: number;
  readonly indexes: number[];
  readonly codes: number[];
  readonly mayOvertake: boolean;
}

export class ForwardReplies {
  /** For each server: the number that its next request should have. */
  private readonly streams = new Map<number, { next: number }>();
  private run: Run | undefined;
  private to = 0;

  constructor(private readonly send: (to: number, message: PeerMessage) => void) {}

  /**
   * Must be called for each batch, before any of its requests is answered.
   * @returns False if the batch does not continue the one before. The caller must then discard the server's earlier
   *   requests.
   */
  received(from: number, { first, requests }: Forward): boolean {
    const stream = this.streams.get(from);
    if (stream?.next === first) {
      stream.next += requests.length;
      return true;
    }
    this.streams.set(from, { next: first + requests.length });
    // This message is sent even without answers. A server that still waits for earlier requests learns from it that
    // they are lost.
    this.open(from, first, false);
    return false;
  }

  add(to: number, number: number, decision: Decision): void {
    let { run } = this;
    if (run === undefined || to !== this.to || number !== run.first + run.indexes.length)
      run = this.open(to, number, this.streams.has(to));
    run.indexes.push(logIndexOf(decision));
    if (!isAccepted(decision)) run.codes.push(errorCodeOf(decision));
  }

  /** Must be called before the turn ends, so that the answers leave ahead of their entries. */
  flush(): void {
    if (this.run !== undefined) this.send(this.to, this.run);
    this.run = undefined;
  }

  /** The connection to the server has ended. */
  forget(sid: number): void {
    this.streams.delete(sid);
  }

  private open(to: number, first: number, mayOvertake: boolean): Run {
    this.flush();
    this.to = to;
    this.run = { type: "forwardReply", first, indexes: [], codes: [], mayOvertake };
    return this.run;
  }
}
