/**
 * Knows the holders from which the current code descends, and warns of calls that wait for one of them.
 *
 * Only the holders of `Locks` are known. A program that does not use it pays nothing: before Node 24, an
 * AsyncLocalStorage that was ever used slows every `await` of the process. Nothing but the warning depends on this
 * file.
 */
import { AsyncLocalStorage } from "node:async_hooks";
import type { Client } from "@rookery/client";
import { queueKey } from "../support/queue-key.ts";

interface Holder {
  readonly client: Client;
  readonly path: string;
  /** Whether its function still runs, and its znode may still exist. */
  isBlocking(): boolean;
}

/** So many paths get a warning in `PERIOD_MS`, each of them once. A program may queue behind itself on purpose. */
const WARNINGS_MAX = 5;
const PERIOD_MS = 3_600_000;

/**
 * An async context has its holders only through slots, which are emptied at their ends. Before Node 24, each promise of
 * a holder keeps the context in which it was made. A job that schedules its next run would so keep all its past runs.
 */
interface Slot {
  holder: Holder | undefined;
}

const storage = new AsyncLocalStorage<readonly Slot[]>();
const slots = new WeakMap<Holder, Slot>();
const warnedPaths = new Set<string>();
let periodEndMs = 0;

/** The holders from which the current code descends, the innermost last. */
function holdersAround(): readonly Holder[] {
  return storage.getStore()?.flatMap(({ holder }) => holder ?? []) ?? [];
}

/** Calls `act`. Everything that it calls or starts descends from `holder`, until {@link endHolder}. */
export function runAsHolder<T>(holder: Holder, act: () => T): T {
  const slot = { holder };
  slots.set(holder, slot);
  const around = storage.getStore()?.filter((each) => each.holder !== undefined) ?? [];
  return storage.run([...around, slot], act);
}

/** Binds `act` to the holders from which the current code descends, in whatever async context it is called. */
export function withPresentHolders<T>(act: () => T): () => T {
  const around = storage.getStore();
  // mutation: callback-is-no-holder
  return () => (storage.getStore() === around ? act() : storage.run(around ?? [], act));
}

/** Must be called when the holder's lease is released. */
export function endHolder(holder: Holder): void {
  const slot = slots.get(holder);
  if (slot !== undefined) slot.holder = undefined;
}

/** Whether the holder is in this session's queue at `path`. */
function isHolderOf(holder: Holder, client: Client, path: string): boolean {
  // mutation: chain-by-path
  return holder.client.events === client.events && queueKey(holder.client, holder.path) === queueKey(client, path);
}

/** The innermost holder of this lock from which the current code descends, if its znode may block a call. */
function blockingCaller(client: Client, path: string): Holder | undefined {
  return holdersAround().findLast((each) => isHolderOf(each, client, path) && each.isBlocking());
}

/** The `stays` of a call that is made now. It warns if the call has to wait, and descends from a holder of its lock. */
export function warningIfNested(client: Client, path: string): (() => Promise<boolean>) | undefined {
  const holder = blockingCaller(client, path);
  if (holder === undefined) return undefined;
  return async () => {
    // mutation: nested-call-warns
    if (holder.isBlocking()) warnOfNesting(path);
    return true;
  };
}

function warnOfNesting(path: string): void {
  const nowMs = performance.now();
  if (nowMs >= periodEndMs) {
    warnedPaths.clear();
    periodEndMs = nowMs + PERIOD_MS;
  }
  if (warnedPaths.has(path) || warnedPaths.size >= WARNINGS_MAX) return;
  warnedPaths.add(path);
  const text = `${path}: a call waits for a lock that its own caller holds. If the caller awaits it, that is a deadlock. Take the lock once, and pass its lease on.`;
  process.emitWarning(text, { type: "CoordinationWarning", code: "ROOKERY_NESTED_LOCK" });
}
