/**
 * Creates the znodes of one session's callers in one queue, in the order of the calls.
 *
 * The creates are pipelined, and a server carries them out in order. But one of them may need a second try while later
 * ones succeed: the queue's path was missing, the connection broke, or the request timed out. So the order is verified
 * afterwards. A znode that has overtaken an earlier caller is deleted, and its caller sends another create.
 *
 * Other clients' tries may have yielded to that znode. So a try keeps its znode if it has overtaken only tries:
 * otherwise a free lock could be left without a winner.
 *
 * **Invariant**: of two callers of which one waits, the one with the lower rank is admitted first, with a lower zxid.
 */
import { type Client, type CreateResult, isCoordinationError, offAbort, onAbort } from "@rookery/client";
import { captureContext, type InContext } from "./async-context.ts";
import { pause } from "./auto-reset-event.ts";
import { connected, hasEnded, isInterruption } from "./calls.ts";
import { noteWrite } from "./multi-step-outcome.ts";
import { queueKey } from "./queue-key.ts";
import { backoffMs } from "./recovery.ts";
import { Patience } from "./waiter-load-shedding.ts";

/** A call's position among the calls of this process. The call keeps it when it must queue again. */
export class Place {
  private static count = 0;
  readonly rank = ++Place.count;
  /** Whether the call has had a znode before. */
  hasQueued = false;
  readonly patience: Patience;

  /** @param patience - That of the call, if it has a place in another queue already. */
  constructor(patience = new Patience()) {
    this.patience = patience;
  }
}

const places = new WeakMap<AbortSignal, Place>();

/** Gives the call that is made with this signal the place of an earlier call. */
export function keepPlace(signal: AbortSignal, place: Place): void {
  places.set(signal, place);
}

/** The place of a call that is made now. */
export function placeOf(signal: AbortSignal | undefined): Place {
  return (signal && places.get(signal)) ?? new Place();
}

export interface QueuedCreate<T> {
  readonly place: Place;
  /** Whether the caller gives up if somebody is ahead. */
  readonly isTry: boolean;
  readonly signal: AbortSignal;
  /** One protected create, which the signal aborts. `isAlone` says that no other of this queue is in flight. */
  create(isAlone: boolean): Promise<CreateResult>;
  /** Removes a znode that is out of order, in the background. */
  discard(created: CreateResult): void;
  /** Called synchronously, in the order of admission. */
  admit(created: CreateResult): T;
}

interface Entry {
  readonly request: QueuedCreate<unknown>;
  /** The caller's async context. Its create may be sent when that of another caller has ended. */
  readonly inContext: InContext;
  isInFlight: boolean;
  resolve(result: unknown): void;
  reject(error: unknown): void;
}

/**
 * After a fault this many creates are sent, and one more for each admission. So a further fault wastes no more creates
 * than have succeeded, and the cost stays linear.
 */
const RESTART_WINDOW = 32;
const PAUSE_MS_MAX = 1000;

/** The sequencers of each session, by queue. */
const sequencers = new WeakMap<Client["events"], Map<string, CreateSequencer>>();

/**
 * Creates a znode behind those of all earlier callers, however often the connection breaks.
 *
 * @throws The error with which the create failed permanently; the signal's reason.
 */
export function enter<T>(client: Client, path: string, request: QueuedCreate<T>): Promise<T> {
  if (request.signal.aborted) return Promise.reject(request.signal.reason);
  const all = sequencers.get(client.events) ?? new Map<string, CreateSequencer>();
  sequencers.set(client.events, all);
  const key = queueKey(client, path);
  const sequencer = all.get(key) ?? new CreateSequencer(client, () => all.delete(key));
  all.set(key, sequencer);
  return sequencer.add(request) as Promise<T>;
}

class CreateSequencer {
  private readonly client: Client;
  private readonly onEmpty: () => void;
  /** The waiting callers, by rank. While the state is `open`, the first `inFlight` of them have a create in flight. */
  private readonly entries: Entry[] = [];
  /** `draining`: a caller needs another create, and those under way are awaited. `pausing`: the next round is due. */
  private state: "open" | "draining" | "pausing" = "open";
  private inFlight = 0;
  private window = Number.POSITIVE_INFINITY;
  /** The highest zxid that was admitted, and that of the last caller that waits. */
  private lastZxid = 0n;
  private lastWaiterZxid = 0n;
  /** Whether a create of this round has failed, and how many rounds in a row have failed before. */
  private hasFailed = false;
  private failures = 0;
  private pausing: AbortController | undefined;

  constructor(client: Client, onEmpty: () => void) {
    this.client = client;
    this.onEmpty = onEmpty;
  }

  add(request: QueuedCreate<unknown>): Promise<unknown> {
    const { place, signal } = request;
    const { entries } = this;
    return new Promise((resolve, reject) => {
      const abort = () => {
        // A create that is under way fails by itself, and reports its outcome.
        if (entry.isInFlight) return;
        entry.reject(signal.reason);
        this.advance();
      };
      const settle = (act: (value: unknown) => void) => (value: unknown) => {
        offAbort(signal, abort);
        entries.splice(indexOf(entries, place), 1);
        act(value);
      };
      const entry: Entry = {
        request,
        inContext: captureContext(),
        isInFlight: false,
        resolve: settle(resolve),
        reject: settle(reject),
      };
      onAbort(signal, abort);
      const at = indexOf(entries, place);
      entries.splice(at, 0, entry);
      // Callers that lose their znodes together return in any order, so no create is sent before all have returned.
      if (place.hasQueued || at < this.inFlight) this.halt();
      this.advance();
    });
  }

  private halt(): void {
    if (this.state === "open") this.state = "draining";
  }

  private advance(): void {
    const { entries } = this;
    if (entries.length === 0) {
      this.pausing?.abort();
      this.onEmpty();
    } else if (this.state === "open") {
      while (this.inFlight < Math.min(this.window, entries.length)) {
        const entry = entries[this.inFlight] as Entry;
        entry.inContext(() => this.send(entry));
      }
    } else if (this.state === "draining" && this.inFlight === 0) void this.restart();
  }

  private async restart(): Promise<void> {
    this.state = "pausing";
    this.pausing = new AbortController();
    const { signal } = this.pausing;
    try {
      await pause(this.hasFailed ? backoffMs(this.failures++, PAUSE_MS_MAX) : 1, signal);
      // A read-only server would refuse the creates.
      await connected(this.client, signal);
    } catch {
      // All callers have given up.
      return;
    }
    if (signal.aborted) return;
    this.hasFailed = false;
    this.window = RESTART_WINDOW;
    this.state = "open";
    this.advance();
  }

  private send(entry: Entry): void {
    // A try that the end of the client cuts off is followed by one more, which fails with the reason.
    const isLastTry = hasEnded(this.client);
    entry.isInFlight = true;
    this.inFlight++;
    const after =
      <Value>(act: (value: Value) => void) =>
      (value: Value) => {
        // An admission may run the program's listeners, and they may abort this caller. So it counts as in flight.
        act(value);
        entry.isInFlight = false;
        this.inFlight--;
        this.advance();
      };
    entry.request.create(this.inFlight === 1).then(
      after((created) => this.onCreated(entry, created)),
      after((error) => this.onFailed(entry, error, isLastTry)),
    );
  }

  private onCreated(entry: Entry, created: CreateResult): void {
    const { request } = entry;
    const { czxid } = created.stat;
    // mutation: entrance-order
    if (this.isInOrder(entry, czxid)) {
      if (czxid > this.lastZxid) this.lastZxid = czxid;
      if (!request.isTry) this.lastWaiterZxid = czxid;
      this.failures = 0;
      this.window++;
      request.place.hasQueued = true;
      entry.resolve(request.admit(created));
      return;
    }
    request.discard(created);
    if (request.signal.aborted) entry.reject(request.signal.reason);
    else this.halt();
  }

  private isInOrder(entry: Entry, czxid: bigint): boolean {
    // mutation: try-keeps-znode
    if (entry.request.isTry)
      return (
        this.entries.find((each) => each === entry || !each.request.isTry) === entry && czxid > this.lastWaiterZxid
      );
    return entry === this.entries[0] && czxid > this.lastZxid;
  }

  private onFailed(entry: Entry, error: unknown, isLastTry: boolean): void {
    const { signal } = entry.request;
    if (isCoordinationError(error) && error.outcome === "unknown") noteWrite(signal);
    // The create makes the queue's path, so `NO_NODE` means that somebody has deleted the empty path meanwhile.
    // mutation: tidied-path
    const isTemporary = isInterruption(error) || isCoordinationError(error, "NO_NODE");
    if (signal.aborted) entry.reject(signal.reason);
    else if (isLastTry || !isTemporary) entry.reject(error);
    else {
      this.hasFailed = true;
      this.halt();
    }
  }
}

/** The index of the first entry whose rank is not below that of `place`. */
function indexOf(entries: readonly Entry[], { rank }: Place): number {
  let low = 0;
  let high = entries.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((entries[middle] as Entry).request.place.rank < rank) low = middle + 1;
    else high = middle;
  }
  return low;
}
