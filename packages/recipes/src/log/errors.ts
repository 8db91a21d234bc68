/** The error classes that a log adds to those of the client. */
import { CoordinationError, formatZxid, type Zxid } from "@rookery/client";
import { recogniseCopies } from "../support/recognise-copies.ts";

/**
 * The requested entries have been truncated. The code is `NO_NODE`. Go on from `first`, and note that entries are
 * missing.
 */
export class LogTruncatedError extends CoordinationError {
  /** The position that was requested. */
  readonly position: number;
  /** The first position that can be read. */
  readonly first: number;

  constructor(path: string, position: number, first: number) {
    super("NO_NODE", `entry ${position} of the log ${path} has been truncated: the first there is now is ${first}`, {
      path,
    });
    this.position = position;
    this.first = first;
  }
}

/**
 * A later holder of the lease has written to the log, or fenced it. The code is `BAD_VERSION`, and nothing was
 * appended. Stop, since somebody else owns the log now.
 */
export class LogFencedError extends CoordinationError {
  /** The lowest token that the log accepts. */
  readonly token: Zxid;

  constructor(path: string, given: Zxid | undefined, token: Zxid) {
    const what = given === undefined ? "no lease was given" : `the lease's token is ${formatZxid(given)}`;
    super("BAD_VERSION", `the log ${path} is fenced: ${what}, and it takes none before ${formatZxid(token)}`, { path });
    this.token = token;
  }
}

recogniseCopies(LogTruncatedError, "LogTruncatedError");
recogniseCopies(LogFencedError, "LogFencedError");
