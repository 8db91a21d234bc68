/**
 * A delete that is retried until it succeeds: Curator's `guaranteed()`. On a working connection it is one plain delete.
 * After an outage it first reads the znode, and later calls wait meanwhile (see {@link Turn}).
 *
 * **Invariant**: the target znode is fixed when the call is made. A successor, a znode created later at the same path,
 * is not deleted.
 */
import { ErrorCode, OpCode } from "@rookery/protocol/client";
import { parentPath } from "@rookery/protocol/internal";
import { detached } from "../async-context.ts";
import { afterEarlierWrite, CoordinationError, isCoordinationError } from "../errors.ts";
import { INT32_MAX } from "../options/validation.ts";
import type { Session } from "../session/session.ts";
import type { CallOptions, Stat } from "../types.ts";
import { offAbort, onAbort } from "./aborts.ts";
import type { Turn } from "./call.ts";
import { readData, readNothing, readStat } from "./replies.ts";
import { requestOf } from "./requests.ts";
import { isTransient, pause } from "./retry.ts";
import { TargetZnode } from "./target-znode.ts";

export interface Deletion {
  /** The path as the caller wrote it. */
  readonly path: string;
  readonly absolute: string;
  readonly version: number;
}

/**
 * How many attempts may follow a broken connection while other calls wait. After that the delete queues behind them.
 */
const ATTEMPTS_IN_TURN = 3;
const PAUSE_MS = 10;
const PAUSE_MS_MAX = 1000;
/** The client's `callTimeoutMs` does not apply: a request that timed out would lose its position in the call order. */
const UNLIMITED: CallOptions = { timeoutMs: INT32_MAX, expectedCodes: ["NO_NODE"] };

/** The limits end the caller's wait. The delete goes on until it is done or the client is closed. */
export function deleteGuaranteed(session: Session, deletion: Deletion, limits: CallOptions): Promise<void> {
  const { signal, timeoutMs } = limits;
  const { path } = deletion;
  return new Promise((resolve, reject) => {
    const giveUp = (code: "ABORTED" | "TIMEOUT", text: string, cause?: unknown) => {
      stopWaiting();
      const about = { operation: "delete", path, outcome: "unknown", cause } as const;
      reject(new CoordinationError(code, `delete ${path} ${text}, and continues in the background`, about));
    };
    const abort = () => giveUp("ABORTED", "was aborted", signal?.reason);
    const onTime = () => giveUp("TIMEOUT", "has timed out");
    const timer = timeoutMs === undefined ? undefined : session.environment.after(timeoutMs, onTime);
    const stopWaiting = () => {
      timer?.stop();
      if (signal !== undefined) offAbort(signal, abort);
    };
    if (signal?.aborted === true) abort();
    else if (signal !== undefined) onAbort(signal, abort);
    deleteUntilGone(session, deletion).finally(stopWaiting).then(resolve, reject);
  });
}

async function deleteUntilGone(session: Session, deletion: Deletion): Promise<void> {
  const { path, absolute, version } = deletion;
  const turn = session.calls.newTurn();
  const target = new TargetZnode(session, absolute);
  const request = requestOf(OpCode.delete, path, { path: absolute, version }, readNothing, { turn });
  const deleteAgain = async () => {
    if (await isStillThere(session, deletion, turn, target)) {
      await session.callOnce(request, UNLIMITED);
    }
  };
  let isUncertain = false;
  try {
    for (let attempt = 0, inTurn = 0; ; attempt++) {
      try {
        // The retries may go on long after the caller has stopped waiting.
        await (attempt === 0 ? session.callOnce(request, UNLIMITED) : detached(deleteAgain));
        return;
      } catch (error) {
        if (isCoordinationError(error, "NO_NODE")) return;
        if (!isCoordinationError(error) || !(isTransient(error) || error.code === "NOT_READ_ONLY"))
          throw isUncertain ? afterEarlierWrite(error, "delete", path) : error;
        isUncertain ||= error.outcome === "unknown";
        if (error.code === "CONNECTION_LOSS" && inTurn++ < ATTEMPTS_IN_TURN) continue;
      }
      session.calls.endTurn(turn);
      inTurn = 0;
      await pause(Math.random() * Math.min(PAUSE_MS * 2 ** Math.min(attempt, 10), PAUSE_MS_MAX), undefined);
    }
  } finally {
    session.calls.endTurn(turn);
  }
}

async function isStillThere(
  session: Session,
  { path, absolute }: Deletion,
  turn: Turn,
  target: TargetZnode,
): Promise<boolean> {
  const statOf = (at: string): Promise<Stat | undefined> =>
    session.callOnce(
      requestOf(OpCode.exists, path, { path: at, watch: false }, readStat, { turn }, ErrorCode.NONODE),
      UNLIMITED,
    );
  const get = requestOf(OpCode.getData, path, { path: absolute, watch: false }, readData, { turn });
  // This server may be behind the one that has the znode, or that got the first attempt.
  await session.callOnce(requestOf(OpCode.sync, path, { path: absolute }, readNothing, { turn }), UNLIMITED);
  try {
    const stat = await statOf(absolute);
    return stat !== undefined && (await target.is(stat, async () => (await session.callOnce(get, UNLIMITED)).data));
  } catch (error) {
    if (!isCoordinationError(error, "NO_AUTH")) throw error;
    // A delete needs no READ permission on the znode. The parent's Stat may still prove that the znode is not a
    // successor.
    const parent = await statOf(parentPath(absolute));
    if (parent !== undefined && !target.isUnchangedBelow(parent)) throw error;
    return parent !== undefined;
  }
}
