/**
 * The end of a call's `timeoutMs`, by the clock. Its timer alone is not enough: in a busy process, a reply may be
 * handled before a timer that is overdue.
 */
import { CoordinationError } from "@rookery/client";

export interface Deadline {
  readonly timeoutMs: number;
  /** By `performance.now`. It is infinite once the call has ended, and negative once it has timed out. */
  endMs: number;
  /** Aborts the call's signal with `TIMEOUT`. */
  expire(): void;
}

/** The deadlines of the signals that `limit` gives to calls, and of the signals that follow those. */
export const deadlines = new WeakMap<AbortSignal, Deadline>();

/** The end of a timeout that begins now. One of 0 admits what needs no wait, so only its timer ends it. */
export function endOf(timeoutMs: number): number {
  return timeoutMs === 0 ? Number.POSITIVE_INFINITY : performance.now() + timeoutMs;
}

/** The time that the call of this signal has left. It is infinite without a timeout. */
export function msLeft(signal: AbortSignal | undefined): number {
  const deadline = signal && deadlines.get(signal);
  return deadline === undefined ? Number.POSITIVE_INFINITY : deadline.endMs - performance.now();
}

/** Call this after a wait, before the caller is given something or a write is sent. @throws The signal's reason. */
export function checkDeadline(signal: AbortSignal | undefined): void {
  // mutation: deadline-by-clock
  if (signal !== undefined && msLeft(signal) <= 0) deadlines.get(signal)?.expire();
  signal?.throwIfAborted();
}

/** The leases of a call. If they come too late, they are released. @throws The signal's reason then. */
export async function inTime<Granted extends Releasable | readonly Releasable[] | undefined>(
  signal: AbortSignal,
  granting: Promise<Granted>,
): Promise<Granted> {
  const granted = await granting;
  // mutation: late-lease
  if (granted === undefined || msLeft(signal) > 0) return granted;
  for (const lease of [granted].flat() as Releasable[]) lease.release().catch(() => {});
  deadlines.get(signal)?.expire();
  throw signal.reason;
}

interface Releasable {
  release(): Promise<void>;
}

export function timeoutError(what: string, timeoutMs: number, path?: string): CoordinationError {
  return new CoordinationError("TIMEOUT", `${what} took longer than ${timeoutMs} ms`, { path });
}
