/** The test kit's connection, over TLS if the benchmark uses it, and a pipeline of requests on it. */
import { errorName, JuteWriter } from "@rookery/protocol/client";
import { Connection as RawConnection } from "@rookery/testkit/client";
import type { Address } from "../commands/arguments.ts";
import { dial, isSecure } from "../peers/secure.ts";

export class Connection extends RawConnection {
  constructor({ host, port }: Address, sessionTimeoutMs?: number) {
    super(isSecure() ? dial({ host, port }) : { host, port }, sessionTimeoutMs);
  }
}

/** Writes one request, without its frame's length. */
export type WriteRequest = (out: JuteWriter, index: number) => void;

/**
 * Sends `count` requests with at most `depth` unanswered. Takes the connection's callbacks for that long.
 *
 * @returns The errors that came, by index.
 */
export async function pipeline(
  connection: Connection,
  { count, depth }: { readonly count: number; readonly depth: number },
  write: WriteRequest,
): Promise<ReadonlyMap<number, number>> {
  const { promise, resolve, reject } = settle<void>();
  const out = new JuteWriter(65_536);
  const errors = new Map<number, number>();
  let sent = 0;
  let answered = 0;
  const send = () => {
    const end = Math.min(count, answered + depth);
    if (sent === end) return;
    for (; sent < end; sent++) {
      const mark = out.beginFrame();
      write(out, sent);
      out.endFrame(mark);
    }
    connection.write(out.take());
  };
  connection.onLost = reject;
  connection.onReply = (_xid, err) => {
    if (err !== 0) errors.set(answered, err);
    answered += 1;
  };
  connection.onChunkEnd = () => {
    if (answered === count) resolve();
    else send();
  };
  send();
  if (count > 0) await promise;
  connection.onReply = ignore;
  connection.onChunkEnd = ignore;
  connection.onLost = ignore;
  return errors;
}

/** Sends these frames, and resolves when all `count` requests in them have succeeded. */
export function exchange(connection: Connection, frames: Buffer, count: number): Promise<void> {
  const { promise, resolve, reject } = settle<void>();
  let left = count;
  connection.onLost = reject;
  connection.onReply = (_xid, err) => {
    if (err !== 0) reject(new Error(`a request failed: ${nameOfError(err)}`));
    else if (--left === 0) resolve();
  };
  connection.write(frames);
  return promise;
}

export function nameOfError(err: number): string {
  return errorName(err) ?? String(err);
}

/** Promise.withResolvers, which Node 20 lacks. */
export function settle<T>() {
  let resolve: (value: T) => void = ignore;
  let reject: (error: Error) => void = ignore;
  const promise = new Promise<T>((onValue, onError) => {
    resolve = onValue;
    reject = onError;
  });
  return { promise, resolve, reject };
}

function ignore(): void {}
