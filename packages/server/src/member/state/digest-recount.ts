/** Computes the digest of a state from before there were digests. Other work goes on meanwhile: the recount reads some rows per turn. */
import type { Base } from "../base/base.ts";
import type { Timer } from "../base/ports.ts";

/** The pause between two steps of a recount, in milliseconds. */
const RECOUNT_PAUSE_MS = 5;

/** Begins the recount, if the tree needs one. The returned function gives it up, which must be done before the tree or the engine is closed. */
export function recountDigest({ tree, engine, runtime }: Base): () => void {
  if (tree.digest !== undefined) return () => {};
  const snapshot = engine.state.snapshot();
  const counting = tree.recount(snapshot);
  let timer: Timer | undefined;
  const end = () => {
    timer?.stop();
    snapshot.close();
  };
  const step = () => {
    if (counting.next().done === true) end();
    else timer = runtime.after(RECOUNT_PAUSE_MS, step);
  };
  step();
  return end;
}
