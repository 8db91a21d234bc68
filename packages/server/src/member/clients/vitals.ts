/** What `liveness.ts` has observed of one connection. The times exclude pauses of this process. */
export class Vitals {
  /** How long no bytes have come. */
  silentMs = 0;
  /** How long the server has been unable to read all that the client has sent. */
  behindMs = 0;
  /** The oldest unanswered request, and how long it has been that. */
  oldest: object | undefined = undefined;
  oldestMs = 0;
}
