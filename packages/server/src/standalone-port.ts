/** The peer port of a standalone server whose data replaces an ensemble (`identity/replaced-ensemble-handshake.ts`). */
import { randomInt } from "node:crypto";
import type { StorageEngine } from "@rookery/storage";
import { lineageIn } from "@rookery/tree/internal";
import { standaloneGuard } from "./identity/replaced-ensemble-handshake.ts";
import type { Logger } from "./logger.ts";
import { DEFAULT_OPTIONS, type EnsembleOptions } from "./options.ts";
import { RUNTIME } from "./runtime.ts";
import { meshOf } from "./server.ts";

/**
 * Resolves to undefined if the data replaces no ensemble. Rejects if the port cannot be opened.
 * @param alone - The settings of an ensemble with only this server's line.
 */
export async function openStandalonePort(
  engine: StorageEngine,
  alone: EnsembleOptions,
  logger: Logger,
): Promise<{ close(): Promise<void> } | undefined> {
  const guard = standaloneGuard(() => engine.meta.clusterId, lineageIn(engine.state));
  if (guard === undefined) return undefined;
  const settings = { ...alone, listenAttempts: 1, discoveryHost: undefined };
  const mesh = await meshOf(DEFAULT_OPTIONS, settings, engine, randomInt(1, 2 ** 48 - 1), RUNTIME, logger);
  mesh.guardWith?.(guard);
  await mesh.start().catch(async (error: unknown) => {
    await mesh.close();
    throw error;
  });
  return mesh;
}
