/**
 * The deadline of a backup. A schedule waits for each run, so one that hangs would end all backups. The deadline limits
 * the time without progress, and not the total, which depends on the amount of data.
 */
import { printError } from "../errors.ts";
import { Refusal } from "../stored-data/refusal.ts";

/**
 * The time is counted in ticks, so that a suspended process does not take its pause for a stall. An hour covers the
 * wait behind other backups of the server, and the flush of a large file to a slow file server.
 */
const TICK_MS = 60_000;
const STALLED_TICKS = 60;

export interface Watched {
  readonly signal: AbortSignal;
  readonly onProgress: () => void;
}

/**
 * Runs `act`, and aborts it after an hour without progress.
 * @param what - The work, as the subject of a message.
 * @param giveUp - Called if `act` has not ended a minute after that.
 * @throws {@link Refusal} after a stall.
 */
export async function unlessStalled<T>(
  what: string,
  signal: AbortSignal,
  act: (watched: Watched) => Promise<T>,
  giveUp: (message: string) => void = killProcess,
): Promise<T> {
  const message = `${what} made no progress for an hour, and was stopped. Check the target's storage and the server's disk.`;
  const stall = new AbortController();
  let idleTicks = 0;
  const timer = setInterval(() => {
    if (++idleTicks <= STALLED_TICKS) return;
    if (stall.signal.aborted) giveUp(message);
    else stall.abort(new Refusal(message));
  }, TICK_MS);
  const onProgress = () => {
    idleTicks = 0;
  };
  try {
    return await act({ signal: AbortSignal.any([signal, stall.signal]), onProgress });
  } catch (error) {
    throw stall.signal.aborted ? stall.signal.reason : error;
  } finally {
    clearInterval(timer);
  }
}

/** A call on a file system that hangs cannot be aborted, and `process.exit` would wait for its thread. */
function killProcess(message: string): void {
  printError(message);
  process.kill(process.pid, "SIGKILL");
}
