/**
 * Decides whether a client keeps its process alive. All of its sockets and timers are unreferenced, and one timer here
 * stands for them, so that `unref` and `ref` take effect at once in every phase of a session.
 */

import { detached } from "../async-context.ts";
import type { Environment, Timer } from "../environment.ts";

/**
 * How often an unreferenced client checks whether its calls have ended, in milliseconds. Polling spares each call a
 * hook.
 */
const POLL_MS = 10;
const FOREVER_MS = 0x7fff_ffff;

export class KeepAlive {
  /** The environment for the client's own sockets and timers, which are unreferenced. */
  readonly environment: Environment;
  private readonly base: Environment;
  private readonly need: () => "always" | "for now" | "no";
  private timer: Timer | undefined;

  /** @param need - Call {@link update} when its answer has changed, except from `for now`. */
  constructor(base: Environment, need: KeepAlive["need"]) {
    this.base = base;
    this.need = need;
    this.environment = {
      ...base,
      after(ms, act) {
        const timer = base.after(ms, act);
        timer.unref?.();
        return timer;
      },
      dial(address, host, tls) {
        const socket = base.dial(address, host, tls);
        socket.unref();
        return socket;
      },
    };
  }

  get isHolding(): boolean {
    return this.timer !== undefined;
  }

  update(): void {
    const need = this.need();
    this.timer?.stop();
    const ms = need === "always" ? FOREVER_MS : POLL_MS;
    this.timer = need === "no" ? undefined : detached(() => this.base.after(ms, () => this.update()));
  }
}
