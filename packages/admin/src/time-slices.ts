/**
 * Builds long texts and walks long lists in time slices, so that the server's clients do not wait while an admin
 * request is answered. The work shares the time budget of an event-loop iteration with the member's. A short text is
 * built at once.
 */
import { setImmediate as nextTurn, setTimeout as pause } from "node:timers/promises";
import { beginSlice } from "@rookery/server/internal";

/** The pause between two time slices of a walk, in milliseconds. */
const PAUSE_MS = 4;
/** How many pieces of text are made, or items visited, between two clock readings. */
const STEP = 64;

/** Returns the whole text if it takes only one time slice, and otherwise a stream. */
export function textOf(chunks: Iterator<string>): string | ReadableStream<Uint8Array> {
  const first = nextSlice(chunks);
  if (first.done) return first.text;
  const encoder = new TextEncoder();
  let text: string | undefined = first.text;
  return new ReadableStream<Uint8Array>({
    async pull(controller) {
      if (text === undefined) {
        await nextTurn();
        const next = nextSlice(chunks);
        if (next.text !== "") controller.enqueue(encoder.encode(next.text));
        if (next.done) controller.close();
        return;
      }
      controller.enqueue(encoder.encode(text));
      text = undefined;
    },
    cancel() {
      chunks.return?.();
    },
  });
}

/** Makes as much text as one time slice allows. */
function nextSlice(chunks: Iterator<string>): { readonly text: string; readonly done: boolean } {
  const isOver = beginSlice();
  let text = "";
  for (let count = 1; ; count++) {
    const next = chunks.next();
    if (next.done === true) return { text, done: true };
    text += next.value;
    if (count % STEP === 0 && isOver()) return { text, done: false };
  }
}

/** Calls `visit` for each item until it returns false. */
export function inSlices<T>(items: Iterable<T>, visit: (item: T) => boolean | void): Promise<void> {
  function* steps(): Generator<undefined, void> {
    let count = 0;
    for (const item of items) {
      if (visit(item) === false) return;
      if (++count % STEP === 0) yield;
    }
  }
  return stepsInSlices(steps());
}

/** Runs the steps of a generator in time slices of a few milliseconds. */
export async function stepsInSlices<T>(steps: Generator<undefined, T>): Promise<T> {
  for (;;) {
    const isOver = beginSlice();
    do {
      const step = steps.next();
      if (step.done === true) return step.value;
    } while (!isOver());
    await pause(PAUSE_MS);
  }
}
