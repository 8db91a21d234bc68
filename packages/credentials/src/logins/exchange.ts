/** What the SASL mechanisms have in common, on the server side. */

/** An authentication that is refused. The message is for the log. It may name the user, but never a secret. */
export class SaslError extends Error {
  override readonly name = "SaslError";
}

/** No KDC could be reached. Unlike a refusal, this is transient, so a retry may succeed. */
export class KdcUnreachableError extends SaslError {
  readonly code = "KDC_UNREACHABLE";
}

export interface SaslStep {
  /** The answer; null where the mechanism has none. */
  readonly token: Buffer | null;
  /** The user who has authenticated, as the mechanism names them; undefined while more tokens must follow. */
  readonly user?: string;
}

/**
 * One authentication exchange, from the first token to the last. It throws {@link SaslError}, and is of no more use
 * after that.
 */
export interface SaslExchange {
  step(token: Buffer): SaslStep;
}
