/** One request to a server, and the promise that its answer settles. */
import type { Codec, JuteReader } from "@rookery/protocol/client";
import { CoordinationError } from "../errors.ts";
import type { CallOptions } from "../types.ts";

/** What the requests of one call share, so that the call keeps its place in the order: see `call-queue.ts`. */
export interface Turn {
  hasEnded: boolean;
}

/** A symbol, so that no field of a program's options is taken for it. */
export const TURN = Symbol("turn");

/** The options of one request of a call that has several. */
export interface StepOptions extends CallOptions {
  readonly [TURN]?: Turn | undefined;
}

/** What became of a request after its caller gave up. `refused`: it was not applied. `lost`: that is unknown. */
export type LateReply<T> = { readonly value: T } | "refused" | "lost";

/** An operation, its record, and how to read the reply. */
export interface Request<T> {
  readonly op: number;
  /** The operation's name, for errors and diagnostics. */
  readonly operation: string;
  /** The path as the caller wrote it, for error messages. Undefined if the operation has no path. */
  readonly path: string | undefined;
  /** Whether the request may change something on the server. */
  readonly isWrite: boolean;
  // biome-ignore lint/suspicious/noExplicitAny: a codec takes its own record, which stands beside it.
  readonly codec: Codec<any>;
  readonly record: unknown;
  readonly read: (input: JuteReader) => T;
  /** An error code that is a normal answer, such as NONODE for `exists`. The call then resolves with undefined. */
  readonly absentCode?: number | undefined;
  /** Called with the reply's error code (0 for none) before the promise settles. Watches are registered here. */
  readonly onReply?: ((err: number) => void) | undefined;
  /** Called in place of `onReply` if the caller has given up. */
  readonly onLateReply?: ((err: number) => void) | undefined;
  /** Called before the promise is rejected, if the caller gives up after the request was sent. */
  readonly onAbandoned?: ((late: Promise<LateReply<unknown>>) => void) | undefined;
}

export class Call {
  readonly request: Request<unknown>;
  readonly resolve: (value: unknown) => void;
  readonly reject: (error: CoordinationError) => void;
  /** 0 until the request is sent. */
  xid = 0;
  /** The size of its request, once that is sent. */
  bytes = 0;
  /** Counts up with each call of the session. */
  position = 0;
  turn: Turn | undefined;
  isOrdered = true;
  /** Resolves the promise that `onAbandoned` was given. */
  resolveLate: ((reply: LateReply<unknown>) => void) | undefined;
  /** True once the promise is settled. A reply that comes later is dropped. */
  settled = false;
  /** When the call was made, in milliseconds; −1 if nobody listens to the diagnostics channels. */
  startedMs = -1;

  constructor(
    request: Request<unknown>,
    resolve: (value: unknown) => void,
    reject: (error: CoordinationError) => void,
  ) {
    this.request = request;
    this.resolve = resolve;
    this.reject = reject;
  }
}

/** The error of a call: its operation and path, then what happened to it. */
export function callError(
  call: Call,
  code: CoordinationError["code"],
  text: string,
  outcome: CoordinationError["outcome"],
  cause?: unknown,
): CoordinationError {
  const { operation, path } = call.request;
  const about = path === undefined ? operation : `${operation} ${path}`;
  return new CoordinationError(code, `${about} ${text}`, {
    outcome,
    path,
    operation,
    ...(cause === undefined ? {} : { cause }),
  });
}
