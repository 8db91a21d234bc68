/**
 * Appends lines, each exactly once, even if the process is killed and restarted. The writer's name and the line's
 * number make that possible: the log stores the last number of each name in the same transaction as the line.
 *
 * Lines are appended one by one on purpose. A dead process's batch could be applied after its successor has read the
 * last number. The successor would batch its lines differently, and repeat some.
 */
import { createReadStream } from "node:fs";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { Log } from "@rookery/recipes";
import { messageOf, openClient, type ProgramContext } from "../support/program.ts";
import { type Line, PATH } from "./entry.ts";

export interface WriterOptions extends ProgramContext {
  /** The writer's name. It is kept across restarts, and used by one process at a time. */
  readonly name: string;
  /**
   * The input file, whose line numbers are the sequence numbers. If undefined, lines come from standard input, numbered
   * after the last one appended.
   */
  readonly file: string | undefined;
  /** The pause after each line, in milliseconds. */
  readonly everyMs: number;
  /** The minimum number of newest entries that are kept. Undefined keeps all. */
  readonly keep: number | undefined;
}

export async function runWriter(options: WriterOptions): Promise<void> {
  const { name, file, everyMs, keep, signal, out } = options;
  await using client = await openClient(options);
  const retention = {
    entries: keep,
    onError: (error: unknown) => out(`Old entries could not be removed: ${messageOf(error)}.`),
  };
  const log = new Log<Line>(client, PATH, { writer: name, ...(keep === undefined ? {} : { retention }) });
  const last = await log.lastAppend({ signal });
  const next = last === undefined ? 0 : last.sequence + 1;
  if (last !== undefined) out(`${name}: ${next} lines are in the log, the last at position ${last.position}.`);

  let sequence = file === undefined ? next : 0;
  for await (const text of linesOf(file, signal)) {
    if (sequence >= next) {
      const position = await log.append({ writer: name, text }, { sequence, signal });
      out(`${position} ${name}: ${text}`);
      if (everyMs > 0) await sleep(everyMs, undefined, { signal });
    }
    sequence++;
  }
  if (sequence < next && !signal.aborted) {
    const text = `${file} has ${sequence} ${sequence === 1 ? "line" : "lines"}, and ${next} of ${name} are in the log.`;
    throw new Error(`${text} Use the original file, or another writer name.`);
  }
  out(`${name}: ${signal.aborted ? "stopped" : "done"}, with ${Math.max(sequence, next)} lines in the log.`);
}

async function* linesOf(file: string | undefined, signal: AbortSignal): AsyncGenerator<string, void, undefined> {
  const input = file === undefined ? process.stdin : createReadStream(file);
  // Opening the file may fail, and the line iterator would not report that.
  let failure: Error | undefined;
  const lines = createInterface({ input, crlfDelay: Number.POSITIVE_INFINITY, signal });
  input.once("error", (error: Error) => {
    failure = error;
    lines.close();
  });
  try {
    yield* lines;
  } finally {
    lines.close();
    input.destroy();
  }
  if (failure !== undefined) throw new Error(`The lines cannot be read: ${failure.message}.`, { cause: failure });
}
