/**
 * Bounds how fast sessions are opened. A bucket of tokens fills with time, and each new session takes tokens. If the
 * settings ask for it, a random share of the clients is turned away while the bucket is empty, so that it is not always
 * the same clients that come too late.
 * Source: ZooKeeper 3.9, BlueThrottle.
 */
import type { SettledOptions } from "../../options.ts";

export type ConnectionThrottleOptions = Pick<
  SettledOptions,
  | "connectionTokens"
  | "connectionTokenFillMs"
  | "connectionTokenFillCount"
  | "connectionFreezeMs"
  | "connectionDropIncrease"
  | "connectionDropDecrease"
  | "connectionDecreaseRatio"
  | "connectionWeights"
  | "globalSessionWeight"
  | "localSessionWeight"
  | "renewSessionWeight"
>;

/** The kind of session that a client asks for. */
export type SessionKind = "global" | "local" | "renew";

export class ConnectionThrottle {
  private readonly options: ConnectionThrottleOptions;
  private readonly random: () => number;
  private readonly weights: Readonly<Record<SessionKind, number>>;
  private readonly tokensMax: number;
  private readonly fillCount: number;
  private tokens: number;
  private filledMs: number;
  private adjustedMs: number;
  /** The share of clients that is turned away at random. */
  dropped = 0;

  constructor(options: ConnectionThrottleOptions, nowMs: number, random: () => number) {
    const { connectionWeights, localSessionWeight: local } = options;
    this.options = options;
    this.random = random;
    const global = Math.max(options.globalSessionWeight, local);
    const renew = Math.max(options.renewSessionWeight, local);
    this.weights = connectionWeights ? { global, local, renew } : { global: 1, local: 1, renew: 1 };
    // The settings count tokens in global sessions.
    this.tokensMax = options.connectionTokens * this.weights.global;
    this.fillCount = options.connectionTokenFillCount * this.weights.global;
    this.tokens = this.tokensMax;
    this.filledMs = nowMs;
    this.adjustedMs = nowMs;
  }

  /** How many tokens are missing. */
  get deficit(): number {
    return this.tokensMax - this.tokens;
  }

  /** Whether a client may open its session now. If so, its tokens have been taken. */
  admits(kind: SessionKind, nowMs: number): boolean {
    const { connectionTokenFillMs, connectionFreezeMs } = this.options;
    const sinceMs = nowMs - this.filledMs;
    if (sinceMs > connectionTokenFillMs) {
      this.tokens = Math.min(
        this.tokensMax,
        this.tokens + Math.floor((sinceMs * this.fillCount) / connectionTokenFillMs),
      );
      this.filledMs = nowMs;
    }
    if (connectionFreezeMs !== -1 && !this.passesRandomDrop(nowMs, connectionFreezeMs)) return false;
    const need = this.weights[kind];
    if (this.tokens < need) return false;
    this.tokens -= need;
    return true;
  }

  private passesRandomDrop(nowMs: number, freezeMs: number): boolean {
    if (nowMs - this.adjustedMs > freezeMs) {
      const { connectionDropIncrease, connectionDropDecrease, connectionDecreaseRatio } = this.options;
      if (this.tokens === 0) this.dropped = Math.min(1, this.dropped + connectionDropIncrease);
      else if (this.deficit <= Math.round(this.tokensMax * connectionDecreaseRatio))
        this.dropped = Math.max(0, this.dropped - connectionDropDecrease);
      this.adjustedMs = nowMs;
    }
    return this.random() >= this.dropped;
  }
}
