/**
 * The one rule for whatever runs until it is closed: report the problem, keep the last good state, and try again after
 * a backoff.
 *
 * Only three things end such a recipe: its own signal, the end of its client, and a refusal of its very first attempt
 * that waiting does not cure, such as `NO_AUTH`. That is a mistake in the set-up, and the caller gets it.
 */
import { type Client, isCoordinationError } from "@rookery/client";
import { Bell } from "./auto-reset-event.ts";
import { hasEnded, isInterruption, isOutage } from "./calls.ts";
import { withCauses } from "./describe-error.ts";
import { Leftovers } from "./leftovers.ts";

/** What every recipe that runs until it is closed reports. */
export interface ProblemEvents {
  /**
   * A server refuses a request, or a znode has data that cannot be used. The recipe keeps its last good state, and
   * tries again until it is closed. Without a listener the process warns.
   */
  problem: [error: Error];
}

/** The first pause, in milliseconds. It doubles with each failure in a row. */
const PAUSE_MS = 50;
const PAUSE_MS_MAX = 5000;
/** The longest pause after a broken connection, in milliseconds. */
const INTERRUPTION_PAUSE_MS_MAX = 200;

/** A random pause in the upper half of the backoff after so many failures in a row, counted from 0. */
export function backoffMs(failures: number, pauseMsMax = PAUSE_MS_MAX): number {
  return Math.min(PAUSE_MS * 2 ** Math.min(failures, 30), pauseMsMax) * (0.5 + Math.random() / 2);
}

/** Whether the condition that caused the error passes without a change of the program or its ACLs. */
function isTemporary(error: unknown): boolean {
  return isInterruption(error) || isOutage(error) || isCoordinationError(error, "QUOTA_EXCEEDED");
}

/** The same rule for an error that comes out of a program's callback, which may have wrapped it. */
export function hasTemporaryCause(error: unknown): boolean {
  return withCauses(error).some(isTemporary);
}

/** Whether a server has refused a request, for now or until somebody changes an ACL. */
export function isRefusal(error: unknown): boolean {
  return isTemporary(error) || isCoordinationError(error, "NO_AUTH");
}

/** Where an error comes from. Errors of the program's own callbacks are always reported. */
type Source = "request" | "callback";

export interface RecoveryOptions {
  /** True if no caller waits for the first attempt, so that no refusal is final. */
  readonly isStarted?: boolean;
  readonly pauseMsMax?: number | undefined;
}

export class Recovery {
  private readonly client: Client;
  private readonly report: (error: Error) => void;
  private readonly pauseMsMax: number;
  private isStarted: boolean;
  private failures = 0;
  private hasSeenEnd = false;

  constructor(client: Client, report: (error: Error) => void, options: RecoveryOptions = {}) {
    this.client = client;
    this.report = report;
    this.isStarted = options.isStarted ?? false;
    this.pauseMsMax = options.pauseMsMax ?? PAUSE_MS_MAX;
  }

  /** From now on, no refusal is final. */
  onStarted(): void {
    this.isStarted = true;
  }

  /** Like {@link onStarted}. The backoff starts over, too. */
  onSuccess(): void {
    this.isStarted = true;
    this.failures = 0;
  }

  /**
   * Reports a failure, unless it is only a broken connection. Returns the pause before the next try, in milliseconds.
   *
   * @throws The error, if it ends the recipe.
   */
  onFailure(error: unknown, signal: AbortSignal | undefined, source: Source = "request"): number {
    if (signal?.aborted === true) throw error;
    // mutation: recovery-retries
    if (hasEnded(this.client, error)) {
      if (this.hasSeenEnd || !isCoordinationError(error, "CONNECTION_LOSS")) throw error;
      // The call was under way when the client ended. The next one fails with the reason.
      this.hasSeenEnd = true;
      return 0;
    }
    if (source === "request" && isInterruption(error))
      return backoffMs(this.failures++, Math.min(INTERRUPTION_PAUSE_MS_MAX, this.pauseMsMax));
    // mutation: recovery-final
    if (!this.isStarted && !isTemporary(error)) throw error;
    // mutation: recovery-reports
    this.report(error as Error);
    // mutation: recovery-backoff
    return backoffMs(this.failures++, this.pauseMsMax);
  }

  /**
   * Calls {@link onFailure}, and pauses. A change of the client's state ends the pause.
   *
   * @throws The error, if it ends the recipe; the signal's reason.
   */
  async after(error: unknown, signal: AbortSignal | undefined, source?: Source): Promise<void> {
    const ms = this.onFailure(error, signal, source);
    const { events } = this.client;
    const bell = new Bell();
    events.on("state", bell.ring);
    try {
      await bell.wait(signal, ms);
    } finally {
      events.off("state", bell.ring);
    }
  }

  /**
   * Calls `act` until it succeeds.
   *
   * @param when - Chooses the errors that the rule applies to. Others are thrown.
   */
  async run<T>(
    signal: AbortSignal | undefined,
    act: () => Promise<T>,
    when: (error: unknown) => boolean = () => true,
  ): Promise<T> {
    for (;;)
      try {
        const result = await act();
        this.onSuccess();
        return result;
      } catch (error) {
        if (!when(error)) throw error;
        await this.after(error, signal);
      }
  }
}

/** The leftovers of a recipe that runs until `closing` is aborted. Until then, refused removals follow the rule. */
export function retryingLeftovers(client: Client, report: (error: Error) => void, closing: AbortSignal): Leftovers {
  return new Leftovers((act) => new Recovery(client, report, { isStarted: true }).run(closing, act));
}
