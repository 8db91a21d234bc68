/**
 * Computes the digest of a state that was written without one, some rows per time slice. Its snapshot counts against
 * the disk budget: if writes need the pages that it pins, the recount starts over later.
 */
import type { StateSnapshot } from "@rookery/storage";
import type { Timer } from "../../runtime-interfaces.ts";
import type { MemberContext } from "../context.ts";

/** The pause between two steps of a recount, and the one after its snapshot has expired, in milliseconds. */
const STEP_PAUSE_MS = 5;
const RETRY_MS = 10_000;

/**
 * Begins the recount, if the tree needs one. The returned function cancels it, which must be done before the tree or
 * the engine is closed.
 */
export function recountDigest({
  tree,
  engine,
  runtime,
}: Pick<MemberContext, "tree" | "engine" | "runtime">): () => void {
  if (tree.digest !== undefined) return () => {};
  let snapshot: StateSnapshot | undefined;
  let timer: Timer | undefined;
  const end = () => {
    timer?.stop();
    snapshot?.close();
  };
  const onExpired = () => {
    end();
    timer = runtime.after(RETRY_MS, begin);
  };
  const begin = () => {
    // The snapshot must be of the tree's last commit.
    if (tree.commitIndex !== engine.state.applied.index) {
      timer = runtime.after(STEP_PAUSE_MS, begin);
      return;
    }
    snapshot = engine.state.snapshot({ onExpired });
    const counting = tree.recount(snapshot);
    const step = () => {
      if (counting.next().done === true) end();
      else timer = runtime.after(STEP_PAUSE_MS, step);
    };
    step();
  };
  begin();
  return end;
}
