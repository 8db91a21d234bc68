/** "Did you mean …": finds what somebody may have meant to write. */

/**
 * The candidate that differs least, if it differs little: by one letter in four at most, or by `fewest` letters in
 * short words, and never by more than three. Capitals do not count.
 */
export function closest(word: string, candidates: readonly string[], fewest = 0): string | undefined {
  let best: string | undefined;
  let least = Math.min(3, Math.max(fewest, Math.floor(word.length / 4))) + 1;
  for (const candidate of candidates) {
    const edits = distance(word.toLowerCase(), candidate.toLowerCase());
    if (edits < least) {
      best = candidate;
      least = edits;
    }
  }
  return best;
}

/** Words that names often lack or have in addition. */
const QUALIFIER = /^(ms|millis|milliseconds|s|secs?|seconds|bytes|max|in)$/;
const ENDING = /(ing|ive|ed|e|s)$/;

/**
 * Whether somebody who wrote `name` probably meant `known`: it has another unit or order of words (`timeout`,
 * `maxAttempts`), another ending (`acls`, `recurse`), or a typo. Unlike {@link closest}, this must be false for
 * unrelated names such as `pid` and `id`.
 */
export function isNearMiss(name: string, known: string): boolean {
  const a = name.toLowerCase();
  const b = known.toLowerCase();
  if (a.replace(ENDING, "") === b.replace(ENDING, "")) return true;
  const words = wordsOf(name);
  if (words !== "" && words === wordsOf(known)) return true;
  if (a[0] !== b[0] || Math.min(a.length, b.length) < 3) return false;
  // Among short words, one other letter makes another word: `date` and `data`.
  if (b.length < 5) return distance(a, b) === 1 && [...a].sort().join() === [...b].sort().join();
  return distance(a, b) <= (Math.min(a.length, b.length) < 10 ? 1 : 2);
}

/** The words of a name without its qualifiers, in a fixed order. */
function wordsOf(name: string): string {
  const words = name.split(/[_-]|(?<=[a-z])(?=[A-Z])/).map((word) => word.toLowerCase());
  return words
    .filter((word) => !QUALIFIER.test(word))
    .sort()
    .join("");
}

/** How many letters to insert, delete, replace or swap with their neighbour (optimal string alignment). */
function distance(a: string, b: string): number {
  let beforeLast: number[] = [];
  let last = Array.from({ length: b.length + 1 }, (_, j) => j);
  for (let i = 1; i <= a.length; i += 1) {
    const row = [i];
    for (let j = 1; j <= b.length; j += 1) {
      const same = a[i - 1] === b[j - 1];
      let edits = Math.min(at(last, j) + 1, at(row, j - 1) + 1, at(last, j - 1) + (same ? 0 : 1));
      if (i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1]) {
        edits = Math.min(edits, at(beforeLast, j - 2) + 1);
      }
      row.push(edits);
    }
    beforeLast = last;
    last = row;
  }
  return at(last, b.length);
}

function at(row: readonly number[], index: number): number {
  return row[index] as number;
}
