/** A session in the state. It lives until a transaction closes it. */
export interface TreeSession {
  readonly id: bigint;
  /** The timeout granted at creation, in milliseconds. Only another creation of the same session changes it. */
  timeoutMs: number;
  /** The hash of its password, if its creation had one. The digest leaves it out, because release 1.8 ignores it. */
  readonly passwordHash: Uint8Array | undefined;
  /** The paths of the session's ephemerals. The end of the session leaves them here. */
  readonly ephemerals: Set<string>;
}
