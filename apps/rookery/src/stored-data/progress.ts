/** The progress of long commands, on standard error. A terminal gets one line that changes. */
import { sizeText } from "@rookery/protocol/internal/size-text";

const EVERY_MS = 200;
/** A log, as of a job or an init container, gets a new line this often. Most commands end before the first. */
const LOGGED_EVERY_MS = 30_000;

export class Progress {
  #what: string;
  readonly #signal: AbortSignal | undefined;
  readonly #began = performance.now();
  #bytes = 0;
  #totalBytes = 0;
  #stepBegan = this.#began;
  #printedAt = 0;

  /** @param signal - If it is aborted, the next call to `add` throws and so ends the work. */
  constructor(what: string, signal?: AbortSignal) {
    this.#what = what;
    this.#signal = signal;
  }

  /** Counts bytes that are done. Can be passed on as a callback. */
  readonly add = (bytes: number): void => {
    this.#signal?.throwIfAborted();
    this.#bytes += bytes;
    const now = performance.now();
    const { isTTY } = process.stderr;
    if (isTTY ? now - this.#printedAt < EVERY_MS : now - (this.#printedAt || this.#began) < LOGGED_EVERY_MS) return;
    this.#printedAt = now;
    const line = `${this.#what}: ${sizeText(this.#bytes)}${this.#outlook(now)}`;
    process.stderr.write(isTTY ? `\r\u001b[K${line}` : `${line}\n`);
  };

  /**
   * Counts the next step of the work from zero. Returns {@link add}. Can be passed on as a callback.
   * @param totalBytes - About how many bytes the step has, or 0 if that is not known.
   */
  readonly begin = (what: string, totalBytes = 0): ((bytes: number) => void) => {
    this.#what = what;
    this.#bytes = 0;
    this.#totalBytes = totalBytes;
    this.#stepBegan = performance.now();
    return this.add;
  };

  /** The total is an estimate, so the step may outlast it. */
  #outlook(nowMs: number): string {
    const leftBytes = this.#totalBytes - this.#bytes;
    if (leftBytes <= 0 || this.#bytes === 0) return "";
    const seconds = Math.ceil(((nowMs - this.#stepBegan) / 1000) * (leftBytes / this.#bytes));
    const time = seconds < 120 ? `${seconds} s` : `${Math.round(seconds / 60)} min`;
    return ` of ${sizeText(this.#totalBytes)}, about ${time} left`;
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
    return `${((performance.now() - this.#began) / 1000).toFixed(1)} s`;
  }
}
