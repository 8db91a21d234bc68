/**
 * Decides when a semaphore's `try` gives up although it is not first in the queue.
 *
 * A try stays in the queue while leases are free, so that concurrent tries all succeed. But a request ahead of it may
 * take those leases and then wait for a holder, and no event in the queue shows that. So the tries of one session share
 * one loop that reads how many leases are free. It polls, because a watch would list all leases at every change.
 */
import type { Client } from "@rookery/client";
import { detached } from "../support/async-context.ts";
import { Bell } from "../support/auto-reset-event.ts";

export interface Capacity {
  readonly free: number;
  /** Changes whenever a lease is taken or released. */
  readonly zxid: bigint | undefined;
}

export interface Try {
  /** How many leases it needs. */
  readonly count: number;
  /** Called with no argument if the try would have to wait, and with the error if the capacity cannot be read. */
  giveUp(error?: unknown): void;
}

const POLL_MS = 50;
/**
 * A try gives up after this many polls in a row without a change of the leases. The first in the queue is then stuck or
 * dead. Only answered polls count, so a silent server does not end a try.
 */
const IDLE_POLLS_MAX = 40;

/** The loops of each session, by semaphore. */
const loops = new WeakMap<Client["events"], Map<string, Loop>>();

interface Loop {
  /** Each try, with the number of idle polls that it has seen. */
  readonly tries: Map<Try, number>;
  readonly bell: Bell;
  readonly ended: AbortController;
}

/**
 * Watches over a try until the returned function is called.
 *
 * @param key - Equal for semaphores with the same absolute path and the same limit.
 */
export function superviseTry(
  client: Client,
  key: string,
  read: (signal: AbortSignal) => Promise<Capacity>,
  attempt: Try,
): () => void {
  const all = loops.get(client.events) ?? new Map<string, Loop>();
  loops.set(client.events, all);
  const running = all.get(key);
  const loop = running ?? { tries: new Map(), bell: new Bell(), ended: new AbortController() };
  all.set(key, loop);
  loop.tries.set(attempt, 0);
  loop.bell.ring();
  const end = () => {
    if (all.get(key) === loop) all.delete(key);
    loop.ended.abort();
  };
  if (running === undefined)
    detached(() => poll(loop, read)).catch((error) => {
      end();
      for (const each of loop.tries.keys()) each.giveUp(error);
    });
  return () => {
    loop.tries.delete(attempt);
    if (loop.tries.size === 0) end();
  };
}

async function poll({ tries, bell, ended }: Loop, read: (signal: AbortSignal) => Promise<Capacity>): Promise<never> {
  for (let last: Capacity | undefined; ;) {
    const isTimed = !bell.hasRung;
    bell.reset();
    // A try that begins while the read is in flight must not be judged by its reply.
    const asking = [...tries.keys()];
    const capacity = await read(ended.signal);
    // Go from the last to the first, so that no try is woken by the end of its predecessor.
    for (const attempt of asking.toReversed()) {
      const before = tries.get(attempt);
      if (before === undefined) continue;
      const idlePolls = capacity.zxid === last?.zxid ? before + Number(isTimed) : 0;
      tries.set(attempt, idlePolls);
      // mutation: try-gives-up
      if (attempt.count > capacity.free || idlePolls >= IDLE_POLLS_MAX) attempt.giveUp();
    }
    last = capacity;
    await bell.wait(ended.signal, POLL_MS);
  }
}
