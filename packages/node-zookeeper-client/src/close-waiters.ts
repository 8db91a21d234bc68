/**
 * A `close` without a connection changes no state, so node-zookeeper-client emits nothing. Programs that wait for
 * `disconnected` after `close` need that event anyway. A standing listener must not get it: one that replaces its
 * client would close the new client in turn, and so on for ever. So only listeners get it that were added with the call
 * of `close`, or after it.
 */
import type { EventEmitter } from "node:events";
import { State } from "./state.ts";

const ARGUMENTS = { disconnected: [], state: [State.DISCONNECTED] };

export class CloseWaiters {
  private readonly client: EventEmitter;
  /** The listeners that the current synchronous code has added. */
  private readonly recent = new Set<unknown>();
  /** The listeners that were there before the code that called `close` ran. */
  private standing = new Set<unknown>();

  constructor(client: EventEmitter) {
    this.client = client;
    client.on("newListener", (_event, listener) => {
      if (this.recent.size === 0) queueMicrotask(() => this.recent.clear());
      this.recent.add(listener);
      this.standing.delete(listener);
    });
  }

  onClosing(): void {
    // After `removeAllListeners`, this class is no longer notified of new listeners, and treats all of them as waiters.
    if (this.client.listenerCount("newListener") === 0) return;
    const all = Object.keys(ARGUMENTS).flatMap((event) => this.client.listeners(event));
    this.standing = new Set(all.filter((listener) => !this.recent.has(listener)));
  }

  onClosed(): void {
    for (const [event, values] of Object.entries(ARGUMENTS)) {
      // A raw listener of `once` removes itself.
      const listeners = this.client.listeners(event);
      const raw = this.client.rawListeners(event);
      for (const [at, listener] of listeners.entries()) {
        if (!this.standing.has(listener)) raw[at]?.apply(this.client, values);
      }
    }
  }
}
