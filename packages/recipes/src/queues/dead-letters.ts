/**
 * Reads, restores and deletes the dead letters of a queue, in batches that leave capacity for the client's other calls.
 */

import { CoordinationError, isCoordinationError, ownBytes, type Zxid } from "@rookery/client";
import { expectedCodes, ifExists, retryTransient, upToDate } from "../support/calls.ts";
import { syncResult } from "../support/checks.ts";
import { childrenAfter } from "../support/children.ts";
import { noteWrite } from "../support/multi-step-outcome.ts";
import { type FailedItem, originalName, REASON, readReason } from "./dead-letter-format.ts";
import { addDiscard, addReturn, stepsOf } from "./item-writes.ts";
import { commitOnce, idPathOf, isConflict, type QueueHost, type Write } from "./queue-context.ts";

export type Selection<T> = ((failure: FailedItem<T>) => boolean) | undefined;

/** A dead letter as it was read. */
interface DeadLetter<T> {
  readonly failure: FailedItem<T>;
  /** Its name in the queue. */
  readonly name: string;
  readonly data: Buffer;
  readonly hasReason: boolean;
  readonly czxid: Zxid;
}

/** How many dead letters are read at a time, and changed by one transaction. */
const BATCH = 32;

export class DeadLetters<T> {
  private readonly host: QueueHost<T>;

  constructor(host: QueueHost<T>) {
    this.host = host;
  }

  /** The name of a dead letter of this queue. @throws CoordinationError `BAD_ARGUMENTS` */
  nameOf(failure: Pick<FailedItem<T>, "path">): string {
    const { failedPath, path: queue } = this.host;
    const path = String(failure?.path);
    const name = path.slice(failedPath.length + 1);
    if (path.startsWith(`${failedPath}/`) && !name.includes("/") && originalName(name) !== undefined) return name;
    throw new CoordinationError("BAD_ARGUMENTS", `${path} is no dead letter of ${queue}.`, { path });
  }

  async page(after: string, limit: number, signal: AbortSignal): Promise<FailedItem<T>[]> {
    const page: FailedItem<T>[] = [];
    for await (const batch of this.batches(after, Math.min(limit, BATCH), signal)) {
      page.push(...batch.map(({ failure }) => failure));
      if (page.length >= limit) break;
    }
    return page.slice(0, limit);
  }

  /** Returns false if the dead letter has gone, or if a job with its id is in the queue. */
  async changeOne(change: "restore" | "delete", name: string, signal: AbortSignal): Promise<boolean> {
    const letter = await upToDate(this.host.client, signal, () => this.read(name, signal));
    return letter !== undefined && (await this.change(change, [letter], signal)) === 1;
  }

  /**
   * Returns how many were changed. Later dead letters are left alone, or a restored job that fails again would keep
   * this going.
   */
  async changeAll(change: "restore" | "delete", where: Selection<T>, signal: AbortSignal): Promise<number> {
    const { client, failedPath } = this.host;
    const start = await upToDate(client, signal, () => client.exists(failedPath, { signal }));
    if (start === undefined) return 0;
    const isChosen = (failure: FailedItem<T>) =>
      where === undefined || syncResult("The result of where", where(failure));
    let count = 0;
    for await (const batch of this.batches("", BATCH, signal)) {
      const chosen = batch.filter(({ czxid, failure }) => czxid <= start.pzxid && isChosen(failure));
      count += await this.change(change, chosen, signal);
    }
    return count;
  }

  /**
   * Changes all in one transaction. If one of them conflicts or they are too large together, changes them one by one.
   */
  private async change(
    change: "restore" | "delete",
    letters: readonly DeadLetter<T>[],
    signal: AbortSignal,
  ): Promise<number> {
    if (letters.length === 0) return 0;
    const writes = letters.map((letter) => this.writeOf(change, letter));
    try {
      await commitOnce(this.host, (transaction) => writes.reduce((all, write) => write(all), transaction), signal);
      noteWrite(signal);
      return letters.length;
    } catch (error) {
      if (letters.length === 1 && isConflict(error)) return 0;
      if (letters.length === 1 || !(isConflict(error) || isCoordinationError(error, "REQUEST_TOO_LARGE"))) throw error;
    }
    let count = 0;
    for (const letter of letters) count += await this.change(change, [letter], signal);
    return count;
  }

  private writeOf(change: "restore" | "delete", { failure, name, data, hasReason }: DeadLetter<T>): Write {
    return stepsOf((steps) => {
      addDiscard(steps, failure.path, hasReason);
      if (change === "restore") addReturn(steps, this.host, name, data, idPathOf(this.host, name));
    });
  }

  private async *batches(after: string, size: number, signal: AbortSignal): AsyncGenerator<DeadLetter<T>[]> {
    const read = async (names: readonly string[]) =>
      (await Promise.all(names.map((name) => this.read(name, signal)))).filter((letter) => letter !== undefined);
    const names: string[] = [];
    for await (const name of childrenAfter(this.host.client, this.host.failedPath, after, signal)) {
      if (originalName(name) !== undefined && names.push(name) === size) yield await read(names.splice(0));
    }
    yield await read(names);
  }

  private async read(letterName: string, signal: AbortSignal): Promise<DeadLetter<T> | undefined> {
    const { client, failedPath, layout } = this.host;
    const path = `${failedPath}/${letterName}`;
    const get = (at: string) =>
      retryTransient(client, signal, () => ifExists(client.get(at, { signal, expectedCodes })));
    const [found, reason] = await Promise.all([get(path), get(`${path}/${REASON}`)]);
    if (found === undefined) return undefined;
    const { data, stat } = found;
    const name = originalName(letterName) as string;
    const jobId = layout.jobId?.(name);
    const failure = { path, item: decodedItem(this.host, data), ...readReason(reason?.data), failedMs: stat.ctimeMs };
    const withId = jobId === undefined ? failure : { ...failure, jobId };
    return { failure: withId, name, data, hasReason: reason !== undefined, czxid: stat.czxid };
  }
}

/** Undefined if the codec cannot read the item. */
export function decodedItem<T>({ layout, codec }: QueueHost<T>, data: Buffer): T | undefined {
  try {
    const [payload] = layout.unframe(data);
    // The program may change what it gets, and `restore` writes the data back.
    return payload && codec.decode(ownBytes(payload));
  } catch {
    return undefined;
  }
}
