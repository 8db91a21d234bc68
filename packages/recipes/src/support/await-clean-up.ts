/**
 * Bounded waits for the removal of the znodes of a lease, a membership or a registration.
 *
 * The removal itself continues until it is done, see `cleanUp`, and ephemerals that it misses are deleted with the
 * session. So no caller needs to wait long, and a process that is shutting down must not: many are killed after ten
 * seconds. These waits and the client's `close` after them fit into that time.
 */
import type { Client } from "@rookery/client";
import { msLeft } from "./deadline.ts";
import { withBackgroundWrite } from "./multi-step-outcome.ts";
import { TIMER_MS_MAX, type WaitOptions, within } from "./waiting.ts";

/** How long the clean-ups of one client wait for servers that do not answer, all of them together, in milliseconds. */
export const CLEAN_UP_MS = 3000;

/** No timeout, for a wait that is nested in another one which has the limit. */
export const NO_TIMEOUT: WaitOptions = { timeoutMs: TIMER_MS_MAX };

/**
 * For each session, the start of the first clean-up that the servers have left unanswered. Clients of different
 * namespaces share a session.
 */
const unansweredSince = new WeakMap<Client["events"], number>();

/**
 * Waits for `removal`. With a `timeoutMs`, this fails with `TIMEOUT` like any other wait. Without one it resolves after
 * `CLEAN_UP_MS`, and the removal goes on in the background. Once the servers have left one clean-up of a client
 * unanswered for so long, those that follow do not wait again.
 *
 * @param client - Undefined if there are several.
 * @param work - The program's own work, which must end before there is anything to remove. It has no limit but that of
 *   `options`.
 */
export async function awaitCleanUp(
  client: Client | undefined,
  what: string,
  options: WaitOptions | undefined,
  removal: Promise<unknown>,
  work?: Promise<unknown>,
): Promise<void> {
  // The wait may end before the removal fails.
  removal.catch(() => {});
  const wait = (promise: Promise<unknown>) => withBackgroundWrite(within(what, options, promise));
  if (options?.timeoutMs === undefined) {
    if (work !== undefined) await wait(work);
    await wait(untilGivenUp(client, removal));
  } else await wait(removal);
}

async function untilGivenUp(client: Client | undefined, removal: Promise<unknown>): Promise<void> {
  const now = performance.now();
  const since = (client && unansweredSince.get(client.events)) ?? now;
  if (client !== undefined) {
    const { events } = client;
    const answered = () => unansweredSince.delete(events);
    unansweredSince.set(events, since);
    removal.then(answered, answered);
  }
  let timer: NodeJS.Timeout | undefined;
  const givenUp = new Promise<void>((resolve) => {
    // A removal that is already complete counts as success, even if no time is left.
    timer = setTimeout(resolve, Math.max(1, since + CLEAN_UP_MS - now));
  });
  try {
    await Promise.race([removal, givenUp]);
  } finally {
    clearTimeout(timer);
  }
}

/**
 * Waits for `removal` only while there is a connection. Without one the removal may take long, and the lease that it
 * removes is invalid anyway.
 *
 * @param signal - That of the surrounding call, whose deadline ends the wait too.
 */
export async function whileConnected(
  client: Client | undefined,
  removal: Promise<unknown>,
  signal?: AbortSignal,
): Promise<void> {
  if (client === undefined) {
    await removal;
    return;
  }
  removal.catch(() => {});
  let checkState = () => {};
  let timer: NodeJS.Timeout | undefined;
  const leftMs = msLeft(signal);
  const disconnected = new Promise<void>((resolve) => {
    if (leftMs <= 0) resolve();
    else if (leftMs <= TIMER_MS_MAX) timer = setTimeout(resolve, leftMs);
    checkState = () => {
      if (client.state !== "connected") resolve();
    };
    client.events.on("state", checkState);
    checkState();
  });
  try {
    await Promise.race([removal, disconnected]);
  } finally {
    clearTimeout(timer);
    client.events.off("state", checkState);
  }
}
