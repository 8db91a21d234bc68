/** Waits until something has happened to an ensemble, for a limited time. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Stream } from "@rookery/stage/chance";
import type { Ensemble } from "./ensemble.ts";
import { isThere } from "./floods.ts";
import type { Endpoint } from "./session-client.ts";
import { Lost } from "./walk.ts";

/** How long a server may take until it serves clients, in milliseconds. */
export const SERVES_TIMEOUT_MS = 30_000;
const POLL_MS = 100;
/** How long an acknowledgement may be on its way from a follower to its leader, in milliseconds. */
const ACKNOWLEDGED_MS = 1000;

/**
 * Resolves when a server serves clients, or after a long time. The end of the run shows whether the server has
 * recovered.
 *
 * @returns Whether the server serves clients.
 */
export async function serves(ensemble: Ensemble, server: number, limitMs = SERVES_TIMEOUT_MS): Promise<boolean> {
  return happens(limitMs, async () => ((await ensemble.roles()).get(server) ?? "") !== "");
}

/**
 * Lets a server that has just been started acknowledge entries that it did not have before.
 *
 * @param leastMs - How long it takes at least.
 * @returns Whether there were any.
 */
export async function acknowledgesMore(ensemble: Ensemble, server: number, leastMs: number): Promise<boolean> {
  await serves(ensemble, server);
  const zxid = async () => /^Zxid: (\w+)$/m.exec(await ensemble.ask(server, "srvr"))?.[1];
  const before = await zxid();
  await sleep(leastMs);
  const more = await happens(SERVES_TIMEOUT_MS, async () => {
    const now = await zxid();
    return before !== undefined && now !== undefined && now !== before;
  });
  await sleep(ACKNOWLEDGED_MS);
  return more;
}

/**
 * Resolves when a lock is gone.
 *
 * @returns False if it is still there after `limitMs`. While nobody answers, such as during an election, this waits
 *   longer.
 */
export async function released(
  endpoints: readonly Endpoint[],
  chance: Stream,
  lock: string,
  limitMs: number,
): Promise<boolean> {
  const until = performance.now() + limitMs;
  for (;;) {
    const found = await isThere(endpoints, chance, lock).catch((error: unknown) => {
      if (error instanceof Lost) return undefined;
      throw error;
    });
    if (found === false) return true;
    if (performance.now() > (found ? until : until + SERVES_TIMEOUT_MS)) return false;
    await sleep(POLL_MS);
  }
}

/** Polls until something has happened. @returns False if it has not after `limitMs`. */
export async function happens(limitMs: number, hasHappened: () => Promise<boolean>): Promise<boolean> {
  const until = performance.now() + limitMs;
  for (;;) {
    if (await hasHappened()) return true;
    if (performance.now() > until) return false;
    await sleep(POLL_MS);
  }
}

/** The next server that leads. Undefined if there is none until then, by `performance.now()`. */
export async function newLeader(ensemble: Ensemble, until: number): Promise<number | undefined> {
  for (;;) {
    const leader = await ensemble.leader();
    if (leader !== undefined || performance.now() > until) return leader;
    await sleep(POLL_MS);
  }
}
