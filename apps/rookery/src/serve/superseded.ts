/**
 * Records in a file that this server's ensemble has stopped because it met its recorded replacement. Without the file, a
 * supervisor would restart the server, and it would serve until the two ensembles met again. The file holds the cluster
 * id, and then the message for operators.
 */
import { readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { type ConfigurationInput, configure } from "@rookery/config";
import type { RunningServer } from "@rookery/server";
import type { StorageEngine } from "@rookery/storage";
import type { Logger } from "pino";
import { codeOf } from "../errors.ts";

const FILE = "superseded";

/** Writes the file if that is why the server has failed. */
export async function recordSuperseded(directory: string, failure: unknown, logger: Logger): Promise<void> {
  if (codeOf(failure) !== "superseded") return;
  const { clusterId, message } = failure as Error & { readonly clusterId: string };
  try {
    await writeFile(join(directory, FILE), `${clusterId}\n${message}\n`, { flush: true });
  } catch (error) {
    logger.error(
      { code: "SUPERSEDED_WRITE_FAILED", err: error },
      "cannot record that this ensemble is superseded; do not restart this server",
    );
  }
}

/** Closes the engine and rejects with the recorded message, unless the directory has other data now. */
export async function refuseSuperseded(directory: string, engine: StorageEngine): Promise<void> {
  const path = join(directory, FILE);
  const text = await readFile(path, "utf8").catch((error: unknown) => {
    if (codeOf(error) !== "ENOENT") throw error;
  });
  if (text === undefined) return;
  const [clusterId, message] = (/^.+\n.+\n/.test(text) ? text : fallbackRecordOf(engine)).split("\n");
  // A server without a vote has no cluster id in its metadata.
  const isSame = engine.meta.clusterId === clusterId || (!engine.meta.belongs && engine.meta.founders.length > 0);
  if (!isSame) return rm(path);
  await engine.close();
  throw Object.assign(new Error(message), { code: "superseded" });
}

/** The record to assume if a full disk or a crash has left the file incomplete. It applies to the current data. */
function fallbackRecordOf({ meta }: StorageEngine): string {
  if (meta.founders.length === 0) return "";
  return `${meta.clusterId}\nTwo ensembles have met. This server belongs to ensemble ${meta.clusterId}, which has stopped for the other one. Its log of that time has the remedies.`;
}

/**
 * Opens the peer port of a standalone server's only line while that server runs, if its data replaces an ensemble.
 * Otherwise the old servers would never learn of that.
 */
export async function answerOldServers(
  { stopped }: RunningServer,
  engine: StorageEngine,
  sources: ConfigurationInput,
  logger: Logger,
): Promise<void> {
  const { openStandalonePort } = await import("@rookery/server/internal");
  const { lineageIn } = await import("@rookery/tree/internal");
  if (lineageIn(engine.state)?.replaces === undefined) return;
  const warn = (reason: string) =>
    logger.warn(
      { code: "REPLACEMENT_UNANNOUNCED", reason },
      "this standalone server has no peer port, so the servers that it replaces do not stop for it; keep them from starting",
    );
  // The settings for peers, such as TLS, count only for an ensemble.
  const outcome = configure({ ...sources, flags: { ...sources.flags, standaloneEnabled: "false" } });
  if (!outcome.ok || outcome.configuration.ensemble === undefined) return warn("there is no usable server.N line");
  const { ensemble, logins } = outcome.configuration;
  try {
    const port = await openStandalonePort(engine, { ...ensemble, vouched: false, sasl: logins.peers }, logger);
    const close = () => port?.close();
    void stopped.then(close, close);
  } catch (error) {
    warn((error as Error).message);
  }
}
