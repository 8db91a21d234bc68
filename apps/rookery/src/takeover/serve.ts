/** `rookery serve` on the data of a ZooKeeper server. */
import { mkdir, rmdir } from "node:fs/promises";
import { join } from "node:path";
import { lockDirectory } from "@rookery/storage-lmdb/internal";
import { runTakeover } from "@rookery/takeover";
import type { Logger } from "pino";
import { TAKEOVER_DIRECTORY } from "../data-directory.ts";
import { codeOf, printError, sentence } from "../errors.ts";
import { FAILED, UNABLE_TO_ACCESS_DATADIR } from "../exit-codes.ts";
import type { ReadSettings, SettingsRequest } from "../read-settings.ts";
import { exitOnUncaughtError, firstSignal, type Signal } from "../serve/signals.ts";
import { hostOf } from "./host.ts";

/** Resolves to the exit code. */
export async function serveTakeover(
  request: SettingsRequest,
  configuration: ReadSettings,
  logger: Logger,
  stopping: Promise<Signal> = firstSignal(),
): Promise<number> {
  const asked = new AbortController();
  void stopping.then(() => asked.abort());
  exitOnUncaughtError(logger);
  // Load these modules now, so that loading them does not lengthen the cutover's pause.
  await Promise.all([
    import("@rookery/admin"),
    import("@rookery/admin/internal"),
    import("../control/snapshots.ts"),
    import("../control/replacement.ts"),
  ]);
  try {
    const host = await hostOf(request, configuration, logger, stopping);
    return await exclusively(host.settings.dataDir, () => runTakeover(host, asked.signal));
  } catch (error) {
    if (codeOf(error) === "") throw error;
    printError(sentence(error));
    return ["REFUSED", "LOCKED", "UNUSABLE", "NEWER_FORMAT"].includes(codeOf(error))
      ? UNABLE_TO_ACCESS_DATADIR
      : FAILED;
  }
}

/**
 * Runs `act` as the only process that changes who has this server's vote. The engine's own lock is not held all the
 * time.
 */
export async function exclusively<T>(dataDir: string, act: () => Promise<T>): Promise<T> {
  const directory = join(dataDir, TAKEOVER_DIRECTORY);
  await mkdir(directory, { recursive: true, mode: 0o700 });
  const lock = await lockDirectory(directory);
  try {
    return await act();
  } finally {
    await lock.release();
    // The directory is empty if no takeover is under way.
    await rmdir(directory).catch(() => {});
  }
}
