/** An append-only file of lines that stays intact when the process or the machine crashes. */
import { closeSync, fsyncSync, ftruncateSync, openSync, readFileSync, writeSync } from "node:fs";

export class LineFile implements Disposable {
  private readonly descriptor: number;
  private end: number;

  /** Opens or creates the file, and returns it with its lines. An incomplete last line from a crash is truncated. */
  static open(path: string): { readonly file: LineFile; readonly lines: readonly string[] } {
    const descriptor = openSync(path, "a+");
    const data = readFileSync(descriptor);
    const end = data.lastIndexOf("\n") + 1;
    if (end < data.length) ftruncateSync(descriptor, end);
    const lines = data.subarray(0, end).toString().split("\n").slice(0, -1);
    return { file: new LineFile(descriptor, end), lines };
  }

  private constructor(descriptor: number, end: number) {
    this.descriptor = descriptor;
    this.end = end;
  }

  /**
   * Appends lines, all or none. They are on disk when this returns. It blocks, so that nothing runs between the
   * caller's check and the write.
   */
  append(...lines: readonly string[]): void {
    const data = Buffer.from(lines.map((line) => `${line}\n`).join(""));
    try {
      for (let at = 0; at < data.length;) at += writeSync(this.descriptor, data, at);
      fsyncSync(this.descriptor);
    } catch (error) {
      ftruncateSync(this.descriptor, this.end);
      throw error;
    }
    this.end += data.length;
  }

  close(): void {
    closeSync(this.descriptor);
  }

  [Symbol.dispose](): void {
    this.close();
  }
}
