/** What `liveness.ts` has observed of one connection. The times exclude pauses of this process. */
export class Vitals {
  /** How long no bytes have come. */
  silentMs = 0;
  /** How long the server has been unable to read all that the client has sent. */
  behindMs = 0;
  /** The oldest unanswered request, and how long it has been that. */
  private oldest: object | undefined = undefined;
  oldestMs = 0;

  heard(): void {
    this.silentMs = 0;
  }

  countSilence(elapsedMs: number): void {
    this.silentMs += elapsedMs;
  }

  countBacklog(isBehind: boolean, elapsedMs: number): void {
    this.behindMs = isBehind ? this.behindMs + elapsedMs : 0;
  }

  /** @param isExcused - The request has a reason to wait, so its time starts over. */
  countOldest(oldest: object | undefined, isExcused: boolean, elapsedMs: number): void {
    this.oldestMs = oldest !== undefined && oldest === this.oldest && !isExcused ? this.oldestMs + elapsedMs : 0;
    this.oldest = oldest;
  }
}
