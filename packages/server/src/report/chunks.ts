/**
 * Produces long reports in chunks. A report may have a line for each of a million watches, which is too much for one
 * event-loop iteration.
 */

/** The text of a report, or a generator of its chunks. Changes between two chunks may or may not be included. */
export type Text = string | Generator<string, void>;

/** How many lines are made in one step. A step takes less than a millisecond. */
const LINES_PER_CHUNK = 1000;
/** A connection holds one chunk while its reader is slow. */
const CHUNK_LENGTH_MAX = 32 << 10;

/** Joins lines into chunks. */
export function* inChunks(lines: Iterable<string>): Generator<string, void> {
  let chunk = "";
  let left = LINES_PER_CHUNK;
  for (const line of lines) {
    chunk += line;
    if (--left > 0 && chunk.length < CHUNK_LENGTH_MAX) continue;
    yield chunk;
    chunk = "";
    left = LINES_PER_CHUNK;
  }
  if (chunk !== "") yield chunk;
}
