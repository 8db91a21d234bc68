/**
 * The calls that are not sent yet, and which of them is next. It does no I/O.
 *
 * **Invariant**: from the first request of a call with several requests until that call ends, no request of a later
 * call is sent. Only calls with `ordered: false` are exempt.
 */
import { Fifo } from "@rookery/protocol/internal";
import type { Call, Turn } from "./call.ts";

/** How many settled calls may stay in the queue before it is cleared of them. */
const SETTLED_MAX = 256;

export class CallQueue {
  /** How many of the calls are not settled. */
  length = 0;
  /** The turn whose first request has been sent. */
  private turn: Turn | undefined;
  private readonly ofTurn = new Fifo<Call>();
  private readonly ordered = new Fifo<Call>();
  private readonly unordered = new Fifo<Call>();

  /** Whether a call with several requests holds back the calls that wait. */
  get isHeld(): boolean {
    return this.turn !== undefined && this.length > 0;
  }

  /** Whether the request belongs to the call whose turn it is. */
  isInTurn({ turn }: Pick<Call, "turn">): boolean {
    return turn !== undefined && turn === this.turn;
  }

  /** Whether a new call need not wait for any other. */
  isNext(call: Call): boolean {
    if (this.turn === undefined) return this.length === 0;
    if (this.isInTurn(call)) return this.ofTurn.length === 0;
    return !call.isOrdered && this.unordered.length === 0;
  }

  push(call: Call): void {
    this.length++;
    (this.isInTurn(call) ? this.ofTurn : call.isOrdered ? this.ordered : this.unordered).push(call);
  }

  /** Removes the call that is next. Undefined if none may be sent now. */
  shift(): Call | undefined {
    for (;;) {
      const call = this.nextLane().shift();
      if (call === undefined) return undefined;
      if (call.settled) continue;
      this.length--;
      return call;
    }
  }

  private nextLane(): Fifo<Call> {
    const { ofTurn, ordered, unordered } = this;
    if (ofTurn.length > 0) return ofTurn;
    if (this.turn !== undefined) return unordered;
    const position = (lane: Fifo<Call>) => lane.peek()?.position ?? Number.POSITIVE_INFINITY;
    return position(ordered) < position(unordered) ? ordered : unordered;
  }

  onSend(call: Call): void {
    if (call.turn?.hasEnded === false) this.turn = call.turn;
  }

  end(turn: Turn): void {
    turn.hasEnded = true;
    if (this.turn === turn) this.turn = undefined;
  }

  /** A call was given up. Without a connection, callers may go on making calls and giving them up: none may pile up. */
  forget(call: Call): void {
    this.length--;
    const lanes = [this.ofTurn, this.ordered, this.unordered];
    if (lanes.reduce((sum, lane) => sum + lane.length, -this.length) <= Math.max(SETTLED_MAX, this.length)) return;
    for (const lane of lanes) lane.keep((each) => !each.settled && each !== call);
  }

  /** Removes all calls, the oldest first. */
  drain(): Call[] {
    this.length = 0;
    const all = [...this.ofTurn.drain(), ...this.ordered.drain(), ...this.unordered.drain()];
    return all.sort((a, b) => a.position - b.position);
  }
}
