/** Tells an operator why a job was not retried or removed. */
import type { Outcome } from "./job-control.ts";

export const REFUSAL_TEXTS: Readonly<Record<Exclude<Outcome, "done">, string>> = {
  missing: "There is no such job. It may have been completed.",
  active: "A worker is running this job.",
  pending: "This job has not run yet, so there is nothing to retry.",
  duplicate: "Another job with this id is in the queue.",
};
