/**
 * Keeps a session out of its callers' async contexts. A socket or a timer inherits the context in which it begins. If
 * that is a short request, the request's trace gets spans for ever, and its data stays in memory.
 */
import { AsyncResource } from "node:async_hooks";

/** Without `hasRef`, Jest's `--detectOpenHandles` reports a resource as one that keeps the process alive. */
class Context extends AsyncResource {
  hasRef(): boolean {
    return false;
  }
}

/** Calls `act` in the async context that was captured. */
export type InContext = <T>(act: () => T) => T;

/** Captures the caller's async context, and keeps it in memory for as long as the result is. */
export function captureContext(): InContext {
  const resource = new Context("RookeryClient");
  // mutation: session-context
  return (act) => resource.runInAsyncScope(act);
}

/**
 * For the requests that the client makes by itself. Node cannot make an empty context, so this is the one in which the
 * package was loaded.
 */
export const detached: InContext = captureContext();
