/**
 * A second client that acts between two steps of the call under test. By default it makes the same call, and the two
 * must be serializable: their results and the tree are those of one call after the other, in either order.
 */
import { inspect } from "node:util";

interface Rival {
  readonly stats: { readonly callsSent: number };
  sync(): Promise<void>;
}

type Tree = ReadonlyMap<string, { readonly data: string }>;

/** Resolves when the rival has ended, or has stopped sending requests because it waits for the caller. */
export async function untilDoneOrWaiting(done: Promise<unknown>, rival: Rival): Promise<void> {
  let isDone = false;
  void done.then(() => {
    isDone = true;
  });
  for (let quiet = 0; !isDone && quiet < 2;) {
    const sent = rival.stats.callsSent;
    await rival.sync();
    quiet = rival.stats.callsSent === sent + 1 ? quiet + 1 : 0;
  }
}

/** What two calls have reported and left, without what differs from run to run. */
export function outcomeOf(results: readonly PromiseSettledResult<unknown>[], tree: Tree): string {
  const reports = results.map((result) =>
    result.status === "fulfilled" ? summaryOf(result.value) : result.reason?.code,
  );
  // The marks of exactly-once writes belong to their sessions. Binary data that is longer than a number has random ids.
  const znodes = [...tree]
    .filter(([path]) => !path.endsWith("-mark"))
    .map(([path, { data }]) => `${path}=${/^[ -~]*$/.test(data) || data.length <= 8 ? data : `${data.length} bytes`}`);
  return withoutIds(inspect([reports, znodes.map(withoutIds).sort()], { depth: 4, breakLength: Infinity }));
}

function summaryOf(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(summaryOf);
  return typeof value === "object" && value !== null ? "an object" : value;
}

/** Replaces random ids, sequence numbers and times. */
function withoutIds(text: string): string {
  return text.replace(/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|[0-9a-f]{10,}/g, "#");
}
