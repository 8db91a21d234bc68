/**
 * Each run keeps its file open. A server that has nearly all the connections it can must still open its other files.
 */
import { closeSync, openSync, readFileSync } from "node:fs";
import { devNull } from "node:os";

/** As many as a server leaves when it accepts a client. */
const LEFT_FREE = 48;

/** The system gives out the lowest free number, so that shows how many are left. Only Linux reports the limit. */
export function hasSpareDescriptors(): boolean {
  if (process.platform !== "linux") return true;
  try {
    const limit = Number(/^Max open files\s+(\d+)/m.exec(readFileSync("/proc/self/limits", "latin1"))?.[1]);
    const next = openSync(devNull, "r");
    closeSync(next);
    return Number.isNaN(limit) || next < limit - LEFT_FREE;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    return code !== "EMFILE" && code !== "ENFILE";
  }
}
