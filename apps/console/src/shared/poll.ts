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
  again(): void;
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
  const kick = useRef(() => {});
  useEffect(() => {
    const ending = new AbortController();
    let timer: ReturnType<typeof setTimeout> | undefined;
    let isBusy = false;
    /** A change was made while a request was under way, whose answer may lack it. */
    let isWanted = false;
    const slow = setTimeout(() => setSlow(true), SLOW_MS);
    const run = async () => {
      clearTimeout(timer);
      isWanted = isBusy;
      if (isBusy || ending.signal.aborted || document.hidden) return;
      isBusy = true;
      const outcome: { data?: T; problem?: Error } = await asking.current(ending.signal).then(
        (data) => ({ data }),
        (problem: Error) => ({ problem }),
      );
      isBusy = false;
      if (ending.signal.aborted) return;
      const isLost = outcome.problem instanceof Lost;
      recordAnswer(ending, !isLost);
      setState((before) => ({ ...(isLost && before.key === key ? before : { key }), ...outcome }));
      clearTimeout(slow);
      setSlow(false);
      timer = setTimeout(run, isWanted ? 0 : everyMs);
    };
    const again = () => void run();
    kick.current = again;
    document.addEventListener("visibilitychange", again);
    again();
    return () => {
      ending.abort();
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
