/** The progress of long commands, on standard error. A terminal gets one line that changes. */
import { fstatSync } from "node:fs";
import type { Part } from "@rookery/backup";
import { sizeText } from "@rookery/protocol/internal/size-text";

const EVERY_MS = 200;
/** A log, as of a job or an init container, gets a new line this often. Most commands end before the first. */
const LOGGED_EVERY_MS = 30_000;

export class Progress {
  #what: string;
  readonly #signal: AbortSignal | undefined;
  readonly #log: ((line: string) => void) | undefined;
  readonly #began = performance.now();
  #bytes = 0;
  #totalBytes = 0;
  #share = 0;
  #stepBegan = this.#began;
  #printedAt = 0;

  /**
   * @param signal - If it is aborted, the next call to `add` throws and so ends the work.
   * @param log - Takes the lines in place of standard error.
   */
  constructor(what: string, signal?: AbortSignal, log?: (line: string) => void) {
    this.#log = log;
    this.#what = what;
    this.#signal = signal;
  }

  /**
   * Counts bytes that are done. Can be passed on as a callback.
   * @param share - How much of the step is done, from 0 to 1, if its size is not known in bytes.
   */
  readonly add = (bytes: number, share?: number): void => {
    this.#signal?.throwIfAborted();
    this.#bytes += bytes;
    this.#share = share ?? (this.#totalBytes > 0 ? this.#bytes / this.#totalBytes : this.#share);
    const now = performance.now();
    const isTTY = this.#log === undefined && process.stderr.isTTY;
    if (isTTY ? now - this.#printedAt < EVERY_MS : now - (this.#printedAt || this.#began) < LOGGED_EVERY_MS) return;
    this.#printedAt = now;
    const line = `${this.#what}: ${sizeText(this.#bytes)}${outlookOf(this.#share, now - this.#stepBegan)}`;
    if (this.#log !== undefined) this.#log(line);
    else process.stderr.write(isTTY ? `\r\u001b[K${line}` : `${line}\n`);
  };

  /**
   * Counts the next step of the work from zero. Returns {@link add}. Can be passed on as a callback.
   * @param totalBytes - About how many bytes the step has, or 0 if that is not known.
   */
  readonly begin = (what: string, totalBytes = 0): Progress["add"] => {
    this.#what = what;
    this.#bytes = 0;
    this.#totalBytes = totalBytes;
    this.#share = 0;
    this.#stepBegan = performance.now();
    return this.add;
  };

  /** Makes a step of reading each backup. */
  reading(what: string, parts: readonly Part[]): Part[] {
    return parts.map((part, at) => ({
      ...part,
      open: () => {
        this.begin(parts.length === 1 ? what : `${what} file ${at + 1} of ${parts.length}`);
        return part.open();
      },
    }));
  }

  /** Passes bytes on, and counts them. */
  async *counting(bytes: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    for await (const chunk of bytes) {
      this.add(chunk.length);
      yield chunk;
    }
  }

  /** Removes the line. Returns how long the work took. */
  end(): string {
    if (process.stderr.isTTY && this.#printedAt > 0) process.stderr.write("\r\u001b[K");
    this.#printedAt = 0;
    return `${((performance.now() - this.#began) / 1000).toFixed(1)} s`;
  }
}

/**
 * The share and the time left, for the end of a line. Empty if the work has outlasted its estimated total.
 * @param share - How much was done in `elapsedMs`, from 0 to 1.
 */
export function outlookOf(share: number, elapsedMs: number): string {
  if (!(share > 0 && share < 1)) return "";
  const seconds = Math.ceil((elapsedMs / 1000) * ((1 - share) / share));
  const time = seconds < 120 ? `${seconds} s` : `${Math.round(seconds / 60)} min`;
  return `, ${Math.floor(100 * share)} %, about ${time} left`;
}

/** Whether standard output is a file. The progress must not get between lines that a terminal shows, also through a pipe. */
export function isOutputApart(): boolean {
  return fstatSync(process.stdout.fd).isFile();
}
