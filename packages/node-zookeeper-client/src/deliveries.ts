/**
 * Runs callbacks and watchers in the order in which the server sent their replies and events. The client's promises do
 * not keep that order: each takes its own number of microtasks to settle, and an event takes none.
 *
 * One reply may let several deliveries go ahead. Each runs in its own async context, and not in that reply's.
 */
import { AsyncResource } from "node:async_hooks";

interface Slot {
  action: (() => void) | undefined;
  next: Slot | undefined;
  previous: Slot | undefined;
}

export class Deliveries {
  /** The slot that was delivered last. The waiting ones follow it. */
  private head: Slot = { action: undefined, next: undefined, previous: undefined };
  private tail = this.head;
  /** The slot of the newest event. Later events are delivered after it. */
  private lastEvent: Slot | undefined;

  /**
   * Reserves a call's position in the delivery order. Its reply is delivered by the action that is passed to the
   * returned function.
   */
  reserve(): (action: () => void) => void {
    const slot = this.insertAfter(this.tail);
    return (action) => {
      slot.action = inThisContext(action);
      this.flush();
    };
  }

  /** Delivers an event before the replies to the newest `unanswered` calls, and after all others. */
  insertEvent(action: () => void, unanswered: number): void {
    let before = this.tail;
    for (let left = unanswered; left > 0 && before !== this.head && before !== this.lastEvent;) {
      if (before.action === undefined) left--;
      before = before.previous as Slot;
    }
    this.lastEvent = this.insertAfter(before);
    this.lastEvent.action = inThisContext(action);
    this.flush();
  }

  private insertAfter(previous: Slot): Slot {
    const slot: Slot = { action: undefined, next: previous.next, previous };
    if (previous.next === undefined) this.tail = slot;
    else previous.next.previous = slot;
    previous.next = slot;
    return slot;
  }

  /**
   * Each action runs in its own microtask, so that an error in it is an uncaught exception and does not block the
   * others.
   */
  private flush(): void {
    for (let slot = this.head.next; slot?.action !== undefined; slot = slot.next) {
      queueMicrotask(slot.action);
      slot.action = undefined;
      slot.previous = undefined;
      if (slot === this.lastEvent) this.lastEvent = undefined;
      this.head = slot;
    }
  }
}

/** `AsyncResource.bind` does the same, but is much slower. */
function inThisContext(action: () => void): () => void {
  const resource = new AsyncResource("RookeryCallback");
  return () => resource.runInAsyncScope(action);
}
