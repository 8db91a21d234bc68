/** Time slices for long work that runs beside a member, on the same event loop. */
import { BUDGET, Turn } from "./member/scheduling/time-slicing.ts";
import { RUNTIME } from "./runtime.ts";

/** Begins a slice of long work outside a member. The returned function says when the work must yield. */
export function beginSlice(): () => boolean {
  const turn = new Turn(RUNTIME);
  return () => turn.isSpent(BUDGET.longWork);
}
