/**
 * Where zxids go on in data that was made anew: restored, imported, exported or replaced. A server turns clients away that have seen a later
 * zxid than its own. Clients may have seen zxids that are in no backup, of the ensemble from which the data comes, or of one that was
 * restored from the same backup before. So the new life must begin behind all of them.
 *
 * Nothing but time tells what other lives have given out. The first epoch of a new life is the second in which it begins. An ensemble opens a new
 * epoch with each election, and a server alone with each start. Neither goes on happening every second. So no life overtakes the clock, and of two
 * lives the later one has the higher epochs.
 */
import { FORMAT } from "@rookery/protocol/peer";
import type { StorageEngine } from "@rookery/storage";
import { rowOfFormat } from "@rookery/tree";

/** The time, and a way to wait for it. */
export interface Clock {
  nowMs(): number;
  sleep(ms: number): Promise<void>;
}

export const SYSTEM_CLOCK: Clock = {
  nowMs: Date.now,
  sleep: (ms) => new Promise((resolve) => setTimeout(resolve, ms)),
};

/** Seconds count from here, so that they fit into an epoch until 2093. */
const BEGINNING_MS = Date.UTC(2026, 0);
/** ZooKeeper's clients take a zxid with a higher epoch than this for a negative number. Some epochs are left for the life itself. */
const EPOCH_MAX = 2 ** 31 - 2 ** 24;
/** How many epochs are left out where the clock does not help: it has been set back, or the data has epochs from its future. */
const EPOCHS_SKIPPED = 1000;

/**
 * The first epoch of a life that begins now.
 * @param known - The highest epoch that the data knows of.
 */
export function firstEpoch(known: number, nowMs: number): number {
  const second = Math.min(Math.floor((nowMs - BEGINNING_MS) / 1000) + 1, EPOCH_MAX);
  return second > known ? second : known + EPOCHS_SKIPPED;
}

/** Lets the next leader open a {@link firstEpoch}. Resolves when the second is over, so that no later life begins with the same epoch. */
export async function beginLife(engine: StorageEngine, known: number, clock: Clock = SYSTEM_CLOCK): Promise<void> {
  const nowMs = clock.nowMs();
  await engine.writeMeta({ ...engine.meta, acceptedEpoch: firstEpoch(known, nowMs) - 1, acceptedLeader: 0 });
  await clock.sleep(1000 - (((nowMs % 1000) + 1000) % 1000));
}

/** Nobody goes back to an earlier release with data that was made anew, so its ensemble may use every format at once. */
export async function useNewestFormat({ state }: StorageEngine): Promise<void> {
  await state.commit([rowOfFormat(FORMAT)], state.applied);
}
