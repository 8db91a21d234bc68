/** Why a backup or an import could not be used. Programs switch on `code`; `message` says what, where and what to do. */
export type BackupErrorCode =
  /** Bytes are not what was written, or some are missing. */
  | "DAMAGED"
  /** The file was written by a newer version, or is not a backup. */
  | "UNKNOWN_FORMAT"
  /** The given parts do not continue each other. */
  | "GAP"
  /** The requested moment is not in the given parts. */
  | "OUT_OF_RANGE"
  /** The log does not reach back to where the incremental backup should begin. */
  | "TRIMMED"
  /** An object of this name is there already. It was not touched. */
  | "EXISTS"
  /** There is no object of this name. Somebody may have removed it a moment ago. */
  | "MISSING"
  /** The place for backups does not allow it. */
  | "REFUSED"
  /** The place for backups does not answer. */
  | "UNREACHABLE"
  /** The place for backups takes no object of this size. */
  | "TOO_LARGE"
  /** The backup is encrypted, and its secret key was not given. */
  | "NO_KEY"
  /** A key is no key. */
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
