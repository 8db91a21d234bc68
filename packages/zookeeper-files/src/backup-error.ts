/**
 * Why a backup or an import could not be used. Programs switch on `code`; `message` says what, where and what to do.
 */
export type BackupErrorCode =
  /** The data is corrupt or truncated. */
  | "DAMAGED"
  /** The file was written by a newer version, or is not a backup. */
  | "UNKNOWN_FORMAT"
  /** The given parts are not contiguous. */
  | "GAP"
  /** The requested point in time is not in the given parts. */
  | "OUT_OF_RANGE"
  /** The log does not reach back to where the incremental backup should begin. */
  | "TRIMMED"
  /** An object of this name is there already. It was not touched. */
  | "EXISTS"
  /** There is no object of this name. It may just have been removed. */
  | "MISSING"
  /** The backup store refused the operation. */
  | "REFUSED"
  /** The backup store does not answer. */
  | "UNREACHABLE"
  /** The backup store does not accept an object of this size. */
  | "TOO_LARGE"
  /** The backup is encrypted, and its secret key was not given. */
  | "NO_KEY"
  /** The backup is an ensemble's, and the restore does not say whether it replaces that ensemble or is a clone. */
  | "NO_INTENT"
  /** A given key is malformed. */
  | "BAD_KEY";

export class BackupError extends Error {
  override readonly name = "BackupError";
  readonly code: BackupErrorCode;
  /** The name of the {@link Part} that could not be used, if it was one of several. */
  part?: string;

  constructor(code: BackupErrorCode, message: string, options?: { readonly cause?: unknown }) {
    super(message, options);
    this.code = code;
  }
}
