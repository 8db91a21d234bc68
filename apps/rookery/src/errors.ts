/** Describes errors for the operator, and prints them. */
import picocolors from "picocolors";
import { writeStandardError } from "./standard-streams.ts";

/** Why the system refuses a path, by the code of its error. */
export const REASONS: Readonly<Record<string, string>> = {
  ENOENT: "it does not exist",
  EACCES: "permission denied",
  EPERM: "permission denied",
  EISDIR: "it is a directory",
  EEXIST: "a file with that name exists",
  ENOTDIR: "a part of its path is a file",
  EROFS: "the file system is read-only",
  ENOSPC: "the disk is full",
};

/** The error's message as a sentence. The errors of storage and consensus already name the fault and its remedy. */
export function sentence(error: unknown): string {
  const { message } = error as Error;
  return `${message.slice(0, 1).toUpperCase()}${message.slice(1)}${/[.!?]$/.test(message) ? "" : "."}`;
}

export function codeOf(error: unknown): string {
  return error instanceof Error && "code" in error ? String(error.code) : "";
}

export function printError(message: string): void {
  const { red } = picocolors.createColors(colour(process.stderr));
  writeStandardError(`${red("rookery:")} ${message}\n`);
}

/** Whether to colour this stream. picocolors checks only standard output, and honours NO_COLOR and FORCE_COLOR. */
export function colour(stream: NodeJS.WriteStream): boolean {
  return picocolors.isColorSupported && (stream.isTTY || process.env.FORCE_COLOR !== undefined);
}
