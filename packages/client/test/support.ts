/** What several tests wait for. */
import { connectIn } from "../src/client.ts";
import { type Environment, realEnvironment } from "../src/environment.ts";
import type { Client, ConnectOptions, SessionState, WatchEvent } from "../src/index.ts";

/** Resolves when the session is in this state, at once if it is already. */
export function untilState(zk: Client, wanted: SessionState): Promise<void> {
  return new Promise((resolve) => {
    const look = (state: SessionState) => {
      if (state !== wanted) return;
      zk.events.off("state", look);
      resolve();
    };
    zk.events.on("state", look);
    look(zk.state);
  });
}

/** All states from now on. */
export function statesOf(zk: Client): SessionState[] {
  const states: SessionState[] = [];
  zk.events.on("state", (state) => states.push(state));
  return states;
}

/** A listener, and the events that it receives, in order. */
export function listening(): { readonly listener: (event: WatchEvent) => void; next(): Promise<WatchEvent> } {
  const events: WatchEvent[] = [];
  let wake = () => {};
  return {
    listener(event) {
      events.push(event);
      wake();
    },
    async next() {
      while (events.length === 0)
        await new Promise<void>((resolve) => {
          wake = resolve;
        });
      return events.shift() as WatchEvent;
    },
  };
}

/** The error that a call fails with. */
export async function errorOf(call: Promise<unknown>): Promise<unknown> {
  try {
    await call;
  } catch (error) {
    return error;
  }
  throw new Error("the call succeeded");
}

/** A timeout that no test reaches, in milliseconds. */
const NEVER_MS = 3_600_000;

/** The error of a connect that times out as soon as each server has been tried once, however long that takes. */
export function errorAfterOneRound(
  servers: string,
  options: ConnectOptions = {},
  environment: Environment = realEnvironment,
): Promise<unknown> {
  let endTime: (() => void) | undefined;
  const untilTried: Environment = {
    ...environment,
    after(ms, act) {
      if (ms === NEVER_MS) endTime ??= act;
      return environment.after(ms, act);
    },
  };
  let asked = 0;
  // `connect` calls this once before it begins, and again at the start of each round of attempts.
  const list = () => {
    if (asked++ === 2) endTime?.();
    return servers;
  };
  return errorOf(connectIn(untilTried, list, { ...options, connectTimeoutMs: NEVER_MS }));
}
