/**
 * Keeps the reason for a fatal exit in the data directory if standard error does not take it. Waiting for the log's
 * reader instead would keep the supervisor from restarting the server.
 */
import { writeFileSync } from "node:fs";
import { readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import type { Logger } from "pino";

const FILE = "last-exit";
/** Enough for the reason with its stack trace, and for what led to it. */
const CHARACTERS_MAX = 16_384;

/** Saves the newest lines. The last one is kept even if it is too long, without its end. */
export function saveExitRecord(directory: string, unwritten: string): void {
  const lines = unwritten.trimEnd().split("\n");
  let text = `${lines.pop()?.slice(0, CHARACTERS_MAX)}\n`;
  for (const line of lines.reverse()) {
    if (line.length + text.length >= CHARACTERS_MAX) break;
    text = `${line}\n${text}`;
  }
  try {
    writeFileSync(join(directory, FILE), text, { mode: 0o640 });
  } catch {
    // There is no other place.
  }
}

/** Logs what the previous process has saved. @param written - Resolves when the log's destination has all lines. */
export async function reportExitRecord(directory: string, logger: Logger, written: () => Promise<void>): Promise<void> {
  const path = join(directory, FILE);
  const text = await readFile(path, "utf8").catch(() => "");
  if (text === "") return;
  logger.error(
    { code: "PREVIOUS_EXIT_NOT_LOGGED", lines: text.trimEnd().split("\n") },
    "the previous process failed while its log could not be written; these were its last lines",
  );
  written()
    .then(() => rm(path, { force: true }))
    .catch(() => {});
}
