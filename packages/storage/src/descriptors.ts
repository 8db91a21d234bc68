/**
 * The file descriptors of the process. The system gives out the lowest free number, so that shows how many are left.
 */
import { closeSync, openSync, readFileSync } from "node:fs";
import { devNull } from "node:os";

/** How many descriptors a client's connection, or a file that stays open by choice, must leave free. */
export const DESCRIPTORS_LEFT_FREE = 48;

/** The number that the next file or socket gets. Throws the system's error if there is none. */
export function nextDescriptor(): number {
  const descriptor = openSync(devNull, "r");
  closeSync(descriptor);
  return descriptor;
}

/** How many files the process may open, or −1 if that is unknown. Only Linux reports it. */
export function descriptorLimit(): number {
  try {
    const [, soft] = /^Max open files\s+(\d+)/m.exec(readFileSync("/proc/self/limits", "latin1")) ?? [];
    return soft === undefined ? -1 : Number(soft);
  } catch {
    return -1;
  }
}

/** Whether a further file leaves {@link DESCRIPTORS_LEFT_FREE} descriptors. */
export function hasSpareDescriptors(): boolean {
  try {
    const next = nextDescriptor();
    const limit = descriptorLimit();
    return limit < 0 || next < limit - DESCRIPTORS_LEFT_FREE;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    return code !== "EMFILE" && code !== "ENFILE";
  }
}
