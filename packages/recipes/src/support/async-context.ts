/**
 * Keeps background work out of its callers' async contexts. A timer or a loop inherits the context in which it begins.
 * If that is a short request, the request's trace gets spans for ever, and its data stays in memory.
 *
 * So work that outlives a call, or serves several calls, runs {@link detached}. A function of the program that such
 * work calls is bound to the context of the call that passed it.
 *
 * **Invariant**: a change of the context never changes which holders of locks the code descends from. So only work that
 * a holder has started is warned of waiting for it, and not a listener that the holder has merely added.
 */
import { AsyncResource } from "node:async_hooks";
import { withPresentHolders } from "../locks/holder-context.ts";

/** Without `hasRef`, Jest's `--detectOpenHandles` reports a resource as one that keeps the process alive. */
class Context extends AsyncResource {
  hasRef(): boolean {
    return false;
  }
}

/** Node cannot make an empty context, so this is the one in which the package was loaded. */
const background = new Context("RookeryBackground");

/** Calls `act` outside the caller's async context. */
export function detached<T>(act: () => T): T {
  // mutation: background-detached
  return background.runInAsyncScope(withPresentHolders(act));
}

/** Calls `act` in the async context that was captured. */
export type InContext = <T>(act: () => T) => T;

/** Captures the caller's async context, and keeps it in memory for as long as the result is. */
export function captureContext(): InContext {
  const resource = new Context("RookeryCaller");
  // mutation: caller-context
  return (act) => resource.runInAsyncScope(withPresentHolders(act));
}
