/**
 * Validates `dataDir`. A value that a shell or an editor would have expanded is refused, with the corrected value. If a
 * server already has data in the literal path, it continues there with a warning.
 */

import { resolve } from "node:path";
import { isCommented, isForeignPath, likelyMistakeIn, shellExpansionOf } from "./as-typed.ts";
import { type Assignment, type ConfigurationInput, type Finding, problem, redacted, warning } from "./input.ts";
import type { Selection } from "./selection.ts";

export function* checkDataDirectory(
  { holdsData = () => false, variables }: ConfigurationInput,
  chosen: Selection,
): Generator<Finding> {
  const given = chosen.origins.get("dataDir");
  if (given === undefined) return;
  const { value, quoted, place } = given;
  const warn = (message: string) =>
    warning("DATA_DIR_SUSPICIOUS", `dataDir = ${JSON.stringify(redacted(value))} ${message} (${place})`);
  if (quoted !== undefined && holdsData(resolve(quoted))) {
    // The quotes belonged to the name when this directory was made.
    yield* chosen.offer("dataDir", { ...given, value: quoted });
    yield warn(`holds no data, but ${resolve(quoted)} does, with the quotes: it is used. Rename it to remove them`);
    return;
  }
  const mistake = lostBackslash(given) ?? likelyMistakeIn(value);
  if (mistake === undefined) {
    if (isForeignPath(value)) yield warn(`is the path of another system: here it is ${redacted(resolve(value))}`);
    return;
  }
  const meant = given.entry !== undefined && lostBackslash(given) ? undefined : shellExpansionOf(value, variables);
  const advice = meant === undefined || isCommented(value) ? "" : `. Write ${meant}`;
  const message = `is the directory ${redacted(resolve(value))}: ${mistake}${advice}`;
  if (holdsData(resolve(value))) yield warn(message);
  else yield problem(given, message);
}

/**
 * Like {@link checkDataDirectory}, for `dataLogDir`. That setting is optional, so after an evident mistake the log
 * stays beside the state.
 */
export function* checkLogDirectory(chosen: Selection): Generator<Finding> {
  const given = chosen.origins.get("dataLogDir");
  if (given === undefined) return;
  const { value, place } = given;
  const mistake =
    lostBackslash(given) ??
    likelyMistakeIn(value) ??
    (isForeignPath(value) ? "it is a path of another system" : undefined);
  if (mistake === undefined) return;
  chosen.drop("dataLogDir");
  yield warning(
    "DATA_LOG_DIR_IGNORED",
    `dataLogDir = ${JSON.stringify(redacted(value))} has no effect: ${mistake}. The log stays where it is (${place})`,
  );
}

/** Finds backslashes in a file's value that vanish or begin an escape, as in C:\zookeeper\data. */
function lostBackslash({ entry }: Assignment): string | undefined {
  if (entry === undefined) return undefined;
  const { raw, joined } = entry;
  // A line that was joined on purpose is the rest of a path. A line that is a setting was joined by the last backslash
  // of a path.
  const own = joined.some((line) => /^[\w.]+\s*[=:]/.test(line)) ? `${raw.slice(0, -joined.join("").length)}\\` : raw;
  if (own === raw && !/\\(?![\\ :=#!u])/.test(raw.replace(/\\\\/g, ""))) return undefined;
  const meant = own.replace(/\\\\?/g, "/");
  return `a backslash is dropped, starts an escape or joins the next line. Write ${meant}`;
}
