/** One connection under load, and how long each of its requests takes. */

import type { Histogram } from "../measure/histogram.ts";
import { type Connection, nameOfError } from "./connection.ts";
import type { Requests } from "./requests.ts";

/** Requests that are due at fixed times, whether or not the server keeps up. In milliseconds. */
export interface Schedule {
  readonly startsAt: number;
  readonly every: number;
}

export class Lane {
  readonly #connection: Connection;
  readonly #requests: Requests;
  readonly #depth: number;
  readonly #schedule: Schedule | undefined;
  /** When each request on its way was due, in a ring. */
  readonly #dueAt: Float64Array;
  #oldest = 0;
  #unanswered = 0;
  #scheduled = 0;
  /** Set once it has stopped. */
  #onDrained: (() => void) | undefined;

  /** @param schedule - Without one, every answer frees a slot for the next request at once. */
  constructor(
    connection: Connection,
    requests: Requests,
    {
      depth,
      latencies,
      schedule,
    }: { readonly depth: number; readonly latencies: Histogram; readonly schedule?: Schedule | undefined },
  ) {
    this.#connection = connection;
    this.#requests = requests;
    this.#depth = depth;
    this.#schedule = schedule;
    this.#dueAt = new Float64Array(depth);
    connection.onReply = (xid, err) => {
      requests.nextReply(xid);
      if (err !== 0) connection.onLost(new Error(`a request failed: ${nameOfError(err)}`));
      latencies.record(connection.receivedAt - (this.#dueAt[this.#oldest] as number));
      this.#oldest = this.#oldest + 1 === depth ? 0 : this.#oldest + 1;
      this.#unanswered -= 1;
    };
    connection.onChunkEnd = () => (this.#onDrained === undefined ? this.send() : this.#notifyIfDrained());
  }

  /** Sends what is due and has a free slot. The rest waits, and its latency counts from when it was due. */
  send(): void {
    if (this.#onDrained !== undefined) return;
    const now = performance.now();
    const capacity = this.#depth - this.#unanswered;
    const schedule = this.#schedule;
    const due =
      schedule === undefined ? capacity : Math.floor((now - schedule.startsAt) / schedule.every) + 1 - this.#scheduled;
    const count = Math.min(capacity, due);
    if (count <= 0) return;
    let place = (this.#oldest + this.#unanswered) % this.#depth;
    for (let i = 0; i < count; i++) {
      this.#dueAt[place] = schedule === undefined ? now : schedule.startsAt + this.#scheduled++ * schedule.every;
      place = place + 1 === this.#depth ? 0 : place + 1;
    }
    this.#unanswered += count;
    this.#connection.write(this.#requests.take(count));
  }

  /** Resolves when every request has been answered. */
  stop(): Promise<void> {
    return new Promise((resolve) => {
      this.#onDrained = resolve;
      this.#notifyIfDrained();
    });
  }

  #notifyIfDrained(): void {
    if (this.#unanswered === 0) this.#onDrained?.();
  }
}
