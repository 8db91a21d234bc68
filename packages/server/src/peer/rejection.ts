/**
 * Why a handshake has failed. Programs decide by the code. The reason is for people, and may change between releases.
 */
import type { Hello, HelloReject, RejectionCode } from "@rookery/protocol/peer";

export interface Rejection {
  readonly code: RejectionCode;
  readonly reason: string;
  /** The hello of the refusing server, if the two belong to different ensembles. */
  readonly hello?: Hello | undefined;
}

export type Refusal = Rejection & {
  /** The other end has refused this one. */
  readonly isRemote: boolean;
  /** The other end has only disconnected, which need not be a rejection. */
  readonly isInterrupted?: boolean;
};

export function rejection(reason: string, code: RejectionCode = "other"): Rejection {
  return { code, reason };
}

/** Reads the refusal of the other end. */
export function refusalOf({ reason, code = "other", hello }: HelloReject): Refusal {
  return { code, reason, hello, isRemote: true };
}
