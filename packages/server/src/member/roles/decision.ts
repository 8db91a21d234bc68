/**
 * The leader's answer to a forwarded request or a reclaim: a log index, or an error code. It is a plain number at run
 * time, so a request allocates nothing for it. Indexes are positive, and error codes are not.
 */
export type Decision = number & { readonly brand: "Decision" };

export function accepted(index: number): Decision {
  return index as Decision;
}

export function rejected(code: number): Decision {
  return code as Decision;
}

export function isAccepted(decision: Decision): boolean {
  return decision > 0;
}

/** 0 if the request was rejected. */
export function logIndexOf(decision: Decision): number {
  return Math.max(decision, 0);
}

/** OK if the request was accepted. */
export function errorCodeOf(decision: Decision): number {
  return Math.min(decision, 0);
}
