/**
 * Tells whether a function awaits the current code, or has only started it. AsyncLocalStorage sees no difference, but
 * V8's asynchronous stack trace lists the functions that await the current one.
 *
 * This inference is deprecated, since it depends on the compiler and the runtime. Add no case to it.
 *
 * **Invariant**: the answer errs only towards "no". The trace follows `await`, `then` and combinators such as
 * `Promise.all`. It ends at a callback, and at a promise with several handlers.
 */

let count = 0;

/** Gives an async function a name that no other has, and returns it. */
export function markAwaiter(awaiter: () => Promise<unknown>): string {
  const value = `lock holder ${++count}`;
  Object.defineProperty(awaiter, "name", { value });
  return value;
}

/** Whether the marked function awaits the caller. It answers before any I/O, so callers keep their order. */
export async function isAwaitedBy(mark: string): Promise<boolean> {
  // A tick that a microtask requests follows all microtasks. By then, the callers have attached their handlers.
  await undefined;
  await new Promise((resolve) => process.nextTick(resolve));
  const { prepareStackTrace, stackTraceLimit } = Error;
  // `Reflect.set` does not throw if `Error` is frozen.
  Reflect.set(Error, "stackTraceLimit", Number.POSITIVE_INFINITY);
  Reflect.set(Error, "prepareStackTrace", (_: Error, calls: NodeJS.CallSite[]) => calls);
  try {
    const calls: unknown = new Error().stack;
    return Array.isArray(calls) && calls.some((call: NodeJS.CallSite) => call.getFunctionName() === mark);
  } finally {
    Reflect.set(Error, "stackTraceLimit", stackTraceLimit);
    Reflect.set(Error, "prepareStackTrace", prepareStackTrace);
  }
}
