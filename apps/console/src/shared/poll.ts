/**
 * Keeps an answer of the server current. A refusal replaces the last answer, and another user gets none of the previous
 * user's. An answer outlives a failed request only while the server is unreachable, and the page marks it then.
 */
import { useEffect, useRef, useState } from "preact/hooks";
import { Lost } from "./server.ts";
import { Store, useStore } from "./store.ts";
import { useUser } from "./user.tsx";

export interface Polled<T> {
  readonly data: T | undefined;
  readonly problem: Error | undefined;
  /** No answer has come yet, for long enough to show a loading note. */
  readonly isSlow: boolean;
  /** Asks now. Resolves when a request that began after this call has ended, or when the poll has. */
  again(): Promise<void>;
}

const SLOW_MS = 300;

/** The polls that get no answer. */
const unanswered = new Set<object>();
/** Since when there have been such polls, by this machine's clock. */
const lostSince = new Store<number | undefined>(undefined);

function recordAnswer(poll: object, isAnswered: boolean): void {
  if (isAnswered) unanswered.delete(poll);
  else unanswered.add(poll);
  lostSince.set(unanswered.size === 0 ? undefined : (lostSince.get() ?? Date.now()));
}

export function useLostSince(): number | undefined {
  return useStore(lostSince);
}

/**
 * Polls now, and then at an interval while the tab is visible. `request` identifies the request: when it changes, the
 * old answer is discarded.
 */
export function usePoll<T>(request: string, everyMs: number, question: (signal: AbortSignal) => Promise<T>): Polled<T> {
  const key = `${useUser() ?? ""}:${request}`;
  const [state, setState] = useState<{ key: string; data?: T; problem?: Error | undefined }>({ key });
  const [isSlow, setSlow] = useState(false);
  const asking = useRef(question);
  asking.current = question;
  const kick = useRef(async () => {});
  useEffect(() => {
    const ending = new AbortController();
    let timer: ReturnType<typeof setTimeout> | undefined;
    let isBusy = false;
    /** The callers of `again` for whom no request has begun yet. */
    const waiting: (() => void)[] = [];
    const slow = setTimeout(() => setSlow(true), SLOW_MS);
    const run = async () => {
      clearTimeout(timer);
      if (isBusy || ending.signal.aborted || document.hidden) return;
      isBusy = true;
      const served = waiting.splice(0);
      const outcome: { data?: T; problem?: Error } = await asking.current(ending.signal).then(
        (data) => ({ data }),
        (problem: Error) => ({ problem }),
      );
      isBusy = false;
      for (const resolve of served) resolve();
      if (ending.signal.aborted) return;
      const isLost = outcome.problem instanceof Lost;
      recordAnswer(ending, !isLost);
      setState((before) => ({ ...(isLost && before.key === key ? before : { key }), ...outcome }));
      clearTimeout(slow);
      setSlow(false);
      timer = setTimeout(run, waiting.length > 0 ? 0 : everyMs);
    };
    const again = () => void run();
    kick.current = () =>
      new Promise((resolve) => {
        waiting.push(resolve);
        again();
      });
    document.addEventListener("visibilitychange", again);
    again();
    return () => {
      ending.abort();
      for (const resolve of waiting) resolve();
      recordAnswer(ending, true);
      clearTimeout(timer);
      clearTimeout(slow);
      setSlow(false);
      document.removeEventListener("visibilitychange", again);
    };
  }, [key, everyMs]);
  const current = state.key === key ? state : { key };
  return {
    data: current.data,
    problem: current.problem,
    isSlow: isSlow && current.data === undefined,
    again: () => kick.current(),
  };
}
