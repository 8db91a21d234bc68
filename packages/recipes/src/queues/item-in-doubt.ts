/** The error of a `take` or `poll` that cannot learn whether it has removed its item. */
import { CoordinationError } from "@rookery/client";
import { recogniseCopies } from "../support/recognise-copies.ts";

/**
 * The item may have been removed from the queue, or may still be there. Handle `value`, or offer it again: either may
 * duplicate the item, and doing neither may lose it. The outcome is `unknown`. The code is never `TIMEOUT` or
 * `ABORTED`, so a loop that takes those for an empty queue cannot drop the item.
 */
export class ItemInDoubtError<T = unknown> extends CoordinationError {
  readonly value: T;

  constructor(path: string, value: T, cause: CoordinationError) {
    const code = cause.code === "TIMEOUT" || cause.code === "ABORTED" ? "CONNECTION_LOSS" : cause.code;
    const text = `${path} may have been removed, and its item is the value of this error: ${cause.message}`;
    super(code, text, { path, outcome: "unknown", cause });
    this.value = value;
  }
}

recogniseCopies(ItemInDoubtError, "ItemInDoubtError");
