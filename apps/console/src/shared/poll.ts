/**
 * Keeps an answer of the server current. A refusal replaces the last answer, and another user gets none of the previous
 * user's. An answer outlives a failed request only during an outage, and the page marks it then.
 */
import { useEffect, useRef, useState } from "preact/hooks";
import { isOutage, Lost } from "./server.ts";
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

export interface Staleness {
  /** By this machine's clock. */
  readonly since: number;
  readonly problem: Error;
}

/** The polls that are stale, each with its reason. */
const problems = new Map<object, Error>();
const staleness = new Store<Staleness | undefined>(undefined);

function recordProblem(poll: object, own: Error | undefined): void {
  if (own === undefined) problems.delete(poll);
  else problems.set(poll, own);
  const [problem] = problems.values();
  staleness.set(problem && { since: staleness.get()?.since ?? Date.now(), problem });
}

export function useStaleness(): Staleness | undefined {
  return useStore(staleness);
}

/**
 * Polls now, and then at an interval while the tab is visible. `request` identifies the request: when it changes, the
 * old answer is discarded.
 */
export function usePoll<T>(request: string, everyMs: number, question: (signal: AbortSignal) => Promise<T>): Polled<T> {
  const key = `${useUser() ?? ""}:${request}`;
  const [state, setState] = useState<{ key: string; data?: T | undefined; problem?: Error | undefined }>({ key });
  const [isSlow, setSlow] = useState(false);
  const asking = useRef(question);
  asking.current = question;
  const kick = useRef(async () => {});
  useEffect(() => {
    const ending = new AbortController();
    let timer: ReturnType<typeof setTimeout> | undefined;
    let isBusy = false;
    let data: T | undefined;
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
      const { problem } = outcome;
      if (!isOutage(problem)) data = outcome.data;
      recordProblem(ending, data !== undefined || problem instanceof Lost ? problem : undefined);
      setState({ key, data, problem });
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
      recordProblem(ending, undefined);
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
