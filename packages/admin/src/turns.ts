/**
 * Makes long texts and walks long lists over several turns, so that clients of the server do not wait while an operator's question is
 * answered. The work shares the time of a pass through the event loop with the member's. A short text is made at once.
 */
import { setImmediate as nextTurn, setTimeout as pause } from "node:timers/promises";
import { beginSlice } from "@rookery/server/internal";

/** The pause between two turns of a walk, in milliseconds. */
const PAUSE_MS = 4;
/** How many pieces of text are made, or items visited, between two looks at the clock. */
const STEP = 64;

/** Returns the whole text if it takes only one turn, and otherwise a stream. */
export function textOf(pieces: Iterator<string>): string | ReadableStream<Uint8Array> {
  const first = some(pieces);
  if (first.done) return first.text;
  const encoder = new TextEncoder();
  let text: string | undefined = first.text;
  return new ReadableStream<Uint8Array>({
    async pull(controller) {
      if (text === undefined) {
        await nextTurn();
        const next = some(pieces);
        if (next.text !== "") controller.enqueue(encoder.encode(next.text));
        if (next.done) controller.close();
        return;
      }
      controller.enqueue(encoder.encode(text));
      text = undefined;
    },
    cancel() {
      pieces.return?.();
    },
  });
}

/** Makes as much text as one turn allows. */
function some(pieces: Iterator<string>): { readonly text: string; readonly done: boolean } {
  const isOver = beginSlice();
  let text = "";
  for (let count = 1; ; count++) {
    const next = pieces.next();
    if (next.done === true) return { text, done: true };
    text += next.value;
    if (count % STEP === 0 && isOver()) return { text, done: false };
  }
}

/** Calls `visit` for each item until it returns false. */
export function inTurns<T>(items: Iterable<T>, visit: (item: T) => boolean | void): Promise<void> {
  function* steps(): Generator<undefined, void> {
    let count = 0;
    for (const item of items) {
      if (visit(item) === false) return;
      if (++count % STEP === 0) yield;
    }
  }
  return stepsInTurns(steps());
}

/** Runs the steps of a generator, some milliseconds per turn. */
export async function stepsInTurns<T>(steps: Generator<undefined, T>): Promise<T> {
  for (;;) {
    const isOver = beginSlice();
    do {
      const step = steps.next();
      if (step.done === true) return step.value;
    } while (!isOver());
    await pause(PAUSE_MS);
  }
}
