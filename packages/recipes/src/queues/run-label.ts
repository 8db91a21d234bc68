/**
 * The data of an item's lock: the id of its run, which is `<uuid> <host>:<pid>`. An operator revokes the run by adding
 * a line. The worker then tells its handler, and gives the lock up itself, so that nobody else begins before that.
 */
import { randomUUID } from "node:crypto";
import { processLabel } from "../support/process-label.ts";

/** What the worker is to do with the item of a revoked run. */
export type Revocation = "retry" | "remove";

export function newRunId(): string {
  return `${randomUUID()} ${processLabel()}`;
}

export function runIdOf(lockData: Buffer): string {
  return lockData.toString().split("\n", 1)[0] as string;
}

/** `host:pid`. Undefined for a worker that does not name itself. Such a one does not obey a revocation either. */
export function workerOf(runId: string): string | undefined {
  return /^[0-9a-f-]{36} (.+)$/.exec(runId)?.[1];
}

export function revokedLock(runId: string, revocation: Revocation): string {
  return `${runId}\n${revocation}`;
}

/** Undefined unless the data revokes this very run. */
export function revocationOf(lockData: Buffer, runId: string): Revocation | undefined {
  return (["retry", "remove"] as const).find((each) => lockData.toString() === revokedLock(runId, each));
}
