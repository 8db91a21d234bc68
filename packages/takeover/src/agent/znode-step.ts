/** The progress of a pass over all znodes of a state. */
import type { StateReader } from "@rookery/storage";
import { countersIn } from "@rookery/tree/internal";
import { type Steps, snapshotBytesOf } from "@rookery/zookeeper-files/internal";

const ZNODES_AT_ONCE = 1000;

/** Begins a step, and returns the function to call for each znode. Every znode counts with the average size. */
export function znodeStep(steps: Steps, what: string, state: StateReader): () => void {
  const counters = countersIn(state);
  const totalBytes = snapshotBytesOf(counters);
  const onProgress = steps(what, totalBytes);
  let znodes = 0;
  return () => {
    if (++znodes % ZNODES_AT_ONCE === 0) onProgress(Math.round((ZNODES_AT_ONCE * totalBytes) / counters.nodeCount));
  };
}
