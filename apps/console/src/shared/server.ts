/** Sends requests to the server, and tracks since when it has been unreachable. */
import { CONSOLE_HEADER, type Refusal } from "@rookery/admin/internal/console";
import { useEffect, useRef, useState } from "preact/hooks";

/** The server answered, and refused. */
export class Refused extends Error {
  override readonly name = "Refused";
  readonly refusal: Refusal;

  constructor(refusal: Refusal) {
    super(refusal.error);
    this.refusal = refusal;
  }
}

/** The server is unreachable. */
export class Lost extends Error {
  override readonly name = "Lost";
}

const TIMEOUT_MS = 15_000;

/** Since when the server has been unreachable, by this machine's clock; undefined while it answers. */
let lostSince: number | undefined;
const listeners = new Set<() => void>();

function recordReachability(answers: boolean): void {
  const before = lostSince;
  lostSince = answers ? undefined : (lostSince ?? Date.now());
  if (before !== lostSince) {
    for (const listener of listeners) listener();
  }
}

export function useLostSince(): number | undefined {
  const [since, setSince] = useState(lostSince);
  useEffect(() => {
    const listener = () => setSince(lostSince);
    listeners.add(listener);
    return () => void listeners.delete(listener);
  }, []);
  return since;
}

export async function get<T>(
  name: string,
  query: Readonly<Record<string, string | number>> = {},
  signal?: AbortSignal,
): Promise<T> {
  const asked = new URLSearchParams(Object.entries(query).map(([key, value]) => [key, String(value)]));
  return await ask<T>(`${name}?${asked}`, {}, signal);
}

export async function post<T>(name: string, body: unknown = {}, signal?: AbortSignal): Promise<T> {
  const headers = { "Content-Type": "application/json", [CONSOLE_HEADER]: "1" };
  return await ask<T>(name, { method: "POST", headers, body: JSON.stringify(body) }, signal);
}

async function ask<T>(what: string, request: RequestInit, signal: AbortSignal | undefined): Promise<T> {
  const timeout = AbortSignal.timeout(TIMEOUT_MS);
  let response: Response;
  try {
    response = await fetch(`console/api/${what}`, {
      ...request,
      signal: signal === undefined ? timeout : AbortSignal.any([signal, timeout]),
    });
  } catch (error) {
    if (signal?.aborted) throw error;
    recordReachability(false);
    throw new Lost("The server does not answer.");
  }
  recordReachability(true);
  // A body that is not JSON did not come from the console: the request was too long, or a proxy answered.
  const answer: unknown = await response
    .json()
    .catch(() => ({ error: `The server refused this (HTTP ${response.status}).` }));
  if (!response.ok) throw new Refused(refusalIn(answer));
  return answer as T;
}

function refusalIn(answer: unknown): Refusal {
  const { error = "The server refused this.", code = "failed" } = (answer ?? {}) as Partial<Refusal>;
  return { ...(answer as object), error, code };
}

export interface Polled<T> {
  /** The last answer, also while the next ones fail. */
  readonly data: T | undefined;
  readonly problem: Error | undefined;
  /** No answer has come yet, for long enough to show a loading note. */
  readonly isSlow: boolean;
  again(): void;
}

const SLOW_MS = 300;

/**
 * Polls now, and then at an interval while the tab is visible. `key` identifies the request: when it changes, the old
 * answer is discarded.
 */
export function usePoll<T>(key: string, everyMs: number, question: (signal: AbortSignal) => Promise<T>): Polled<T> {
  const [state, setState] = useState<{ key: string; data?: T; problem?: Error | undefined }>({ key });
  const [isSlow, setSlow] = useState(false);
  const asking = useRef(question);
  asking.current = question;
  const kick = useRef(() => {});
  useEffect(() => {
    const ending = new AbortController();
    let timer: ReturnType<typeof setTimeout> | undefined;
    let isBusy = false;
    const slow = setTimeout(() => setSlow(true), SLOW_MS);
    const run = async () => {
      clearTimeout(timer);
      if (isBusy || ending.signal.aborted || document.hidden) return;
      isBusy = true;
      try {
        const data = await asking.current(ending.signal);
        if (!ending.signal.aborted) setState({ key, data });
      } catch (problem) {
        if (!ending.signal.aborted)
          setState((before) =>
            before.key === key ? { ...before, problem: problem as Error } : { key, problem: problem as Error },
          );
      }
      isBusy = false;
      if (ending.signal.aborted) return;
      clearTimeout(slow);
      setSlow(false);
      timer = setTimeout(run, everyMs);
    };
    kick.current = () => void run();
    const onVisible = () => void run();
    document.addEventListener("visibilitychange", onVisible);
    void run();
    return () => {
      ending.abort();
      clearTimeout(timer);
      clearTimeout(slow);
      setSlow(false);
      document.removeEventListener("visibilitychange", onVisible);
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
