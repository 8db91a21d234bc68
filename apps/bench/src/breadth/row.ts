/** What a row of `breadth` is: one operation, recipe or command, with a small and a large input. */
import type { Client } from "@rookery/client";

export interface Row {
  /** Names what it covers, as the coverage test looks for it. `#` stands for the size. */
  readonly name: string;
  readonly sizes: readonly [small: number, large: number];
  /** Whether the work of one operation is in proportion to the size. Otherwise it is the same at every size. */
  readonly isLinear?: boolean;
  /** Whether its traffic bypasses the relay that counts, as TLS and four-letter words do. */
  readonly isUncounted?: boolean;
  /** Why its counts differ between runs, so that the gate cannot hold them. */
  readonly varies?: string;
  /** Why the peer cannot take part. */
  readonly alone?: string;
  /** What it gains by costing more than its peer. */
  readonly buys?: string;
  /** Creates the znodes that the row begins with. It runs in Node for every side, so all have the same input. */
  given?(stage: Pick<Stage, "size" | "path" | "setup">): Promise<unknown>;
  /** Opens what the row needs. Nothing counts yet. It may be called more than once after `given`. */
  prepare(stage: Stage): Promise<Round> | Round;
}

export interface Stage {
  readonly size: number;
  /** The row's znode. Only `given` creates it. */
  readonly path: string;
  /** Where the measured clients connect: a server, or the relay that counts. */
  readonly port: number;
  /** The server's own port. */
  readonly serverPort: number;
  /** For what is not measured. */
  readonly setup: Client;
  /** A path beside `path` that is new. All have one length, so byte counts do not depend on it. */
  fresh(): string;
  /** Closes the thing when the row has ended, in reverse order. */
  later<T extends Closable>(thing: T): T;
}

export interface Closable {
  close(): unknown;
}

/** Does the measured work `repeats` times. Resolves to the number of operations. */
export type Run = (repeats: number) => Promise<number> | number;

export type Round =
  | Run
  | {
      /** Precedes each run, and does not count. */
      before(repeats: number): Promise<unknown>;
      readonly run: Run;
    };

export const SMALL = Buffer.alloc(100, "s");

export function nameAt({ name }: Pick<Row, "name">, size: number): string {
  return name.replace("#", size.toLocaleString("en-US"));
}

export function range(count: number): number[] {
  return Array.from({ length: count }, (_, at) => at);
}

/** Calls `act` so many times, with at most `width` calls under way. Resolves to `count`. */
export async function times(count: number, act: (at: number) => unknown, width = 1): Promise<number> {
  let next = 0;
  const lane = async () => {
    while (next < count) await act(next++);
  };
  await Promise.all(range(Math.min(count, width)).map(lane));
  return count;
}

/** A run of one call after the other. */
export function inTurn(act: (at: number) => unknown): Run {
  return (repeats) => times(repeats, act);
}

/** A run in which each of so many callers makes `repeats` calls. */
export function byCallers(callers: number, act: (at: number) => unknown): Run {
  return (repeats) => times(repeats * callers, act, callers);
}
