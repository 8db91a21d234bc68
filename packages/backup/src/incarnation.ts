/**
 * Where zxids continue in data that was restored, imported, exported or replaced. A server rejects clients that have
 * seen a later zxid than its own. Clients may have seen zxids that are in no backup, of the ensemble from which the
 * data comes, or of one that was restored from the same backup before. So the new incarnation must begin after all of
 * them.
 *
 * Only the clock bounds the zxids that other incarnations have issued. The first epoch of a new incarnation is the
 * second in which it begins. An ensemble opens a new epoch with each election, and a standalone server with each start.
 * Neither keeps happening every second. So no incarnation overtakes the clock, and of two incarnations the later one
 * has the higher epochs.
 */
import { FORMAT } from "@rookery/protocol/internal/peer";
import type { StorageEngine } from "@rookery/storage";
import { rowOfFormat } from "@rookery/tree/internal";

/** The time, and a way to wait for it. */
export interface Clock {
  nowMs(): number;
  sleep(ms: number): Promise<void>;
}

export const SYSTEM_CLOCK: Clock = {
  nowMs: Date.now,
  sleep: (ms) => new Promise((resolve) => setTimeout(resolve, ms)),
};

/** Epochs count the seconds since this time, so that they fit into 31 bits until 2093. */
const EPOCH_ORIGIN_MS = Date.UTC(2026, 0);
/**
 * The highest first epoch. Clients read a zxid with its top bit set as negative, and the incarnation needs some epochs
 * of its own.
 */
const EPOCH_MAX = 2 ** 31 - 2 ** 24;
/** How many epochs are skipped if the clock was set back, or the data has epochs ahead of it. */
const EPOCHS_SKIPPED = 1000;

/**
 * The first epoch of an incarnation that begins now.
 * @param known - The highest epoch that the data knows of.
 */
export function firstEpoch(known: number, nowMs: number): number {
  const second = Math.min(Math.floor((nowMs - EPOCH_ORIGIN_MS) / 1000) + 1, EPOCH_MAX);
  return second > known ? second : known + EPOCHS_SKIPPED;
}

/**
 * Lets the next leader open a {@link firstEpoch}. Resolves when the second is over, so that no later incarnation begins
 * with the same epoch.
 */
export async function beginIncarnation(
  engine: StorageEngine,
  known: number,
  clock: Clock = SYSTEM_CLOCK,
): Promise<void> {
  const nowMs = clock.nowMs();
  await engine.writeMeta({ ...engine.meta, acceptedEpoch: firstEpoch(known, nowMs) - 1, acceptedLeader: 0 });
  await clock.sleep(1000 - (((nowMs % 1000) + 1000) % 1000));
}

/** Restored or imported data begins a new ensemble, which has the current format from its start. */
export async function useNewestFormat({ state }: StorageEngine): Promise<void> {
  await state.commit([rowOfFormat(FORMAT)], state.applied);
}
