/**
 * Counts the writes of one try of `retry`, which must not run them again. A call belongs to the try in whose async
 * context it is made. Outside a try nothing is counted, and no context is tracked.
 */
import { AsyncLocalStorage } from "node:async_hooks";
import { isCoordinationError } from "../errors.ts";

export interface Tally {
  /** The calls that have written, may have written, or have not ended. */
  writes: number;
}

interface Tallies {
  readonly storage: AsyncLocalStorage<Tally>;
  open: number;
}

/** Shared by all copies of this package, since a client of one may be used in a `retry` of another. */
const KEY = Symbol.for("rookery.client.tallies");
const shared = globalThis as { [KEY]?: Tallies };
shared[KEY] ??= { storage: new AsyncLocalStorage(), open: 0 };
const tallies = shared[KEY];

export function isTallying(): boolean {
  return tallies.open > 0;
}

/** Runs a try, and counts its writes in `tally`. They also count for a try around it, whatever its error says. */
export async function asTry<T>(tally: Tally, act: () => Promise<T>): Promise<T> {
  const outer = currentTally() ?? { writes: 0 };
  outer.writes++;
  try {
    return await tallied(tally, act);
  } finally {
    if (tally.writes === 0) outer.writes--;
  }
}

function currentTally(): Tally | undefined {
  return isTallying() ? tallies.storage.getStore() : undefined;
}

async function tallied<T>(tally: Tally, act: () => Promise<T>): Promise<T> {
  tallies.open++;
  try {
    return await tallies.storage.run(tally, act);
  } finally {
    // Before Node 24, an enabled storage slows all promises of the process.
    if (--tallies.open === 0) tallies.storage.disable();
  }
}

/**
 * Makes the steps of `act` one call for `retry`, as the recipes do for their methods. If it fails with the outcome
 * `not-applied`, it has not written, whatever its steps did.
 *
 * @param effect - `write`: it writes, although its requests may be made elsewhere. `none`: its writes leave nothing
 *   that another try would double, as those of a lock that is released again. Default: it writes if a step does.
 */
export function asOneCall<T>(act: () => Promise<T>, effect?: "write" | "none"): Promise<T> {
  const outer = currentTally();
  if (outer === undefined) return act();
  const inner = { writes: effect === "write" ? 1 : 0 };
  return effect === "none" ? tallied(inner, act) : countIn(outer, inner, act);
}

async function countIn<T>(outer: Tally, inner: Tally, act: () => Promise<T>): Promise<T> {
  outer.writes++;
  let isRefused = false;
  try {
    return await tallied(inner, act);
  } catch (error) {
    isRefused = isCoordinationError(error) && error.outcome === "not-applied";
    throw error;
  } finally {
    if (isRefused || inner.writes === 0) outer.writes--;
  }
}
