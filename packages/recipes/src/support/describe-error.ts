/** Any thrown value as bounded text. Nothing here throws, whatever getters, proxies or cycles the value has. */
import { inspect } from "node:util";

const TEXT_LENGTH_MAX = 4000;
/** How many errors of a chain of causes, or of an AggregateError, are described. */
const ERRORS_MAX = 12;
/**
 * Properties that distinguish errors. Others are left out: the errors of HTTP clients carry requests, with their
 * credentials.
 */
const DETAILS = ["code", "status", "statusCode"] as const;

/**
 * The error's message, the messages of its causes, and then its stack. The stack is last, since the end may be cut off.
 */
export function describeError(error: unknown): string {
  const errors = withCauses(error);
  const lengthMax = Math.floor(TEXT_LENGTH_MAX / errors.length) - "\ncaused by: ".length;
  const messages = errors.map((each) => headline(each).slice(0, lengthMax)).join("\ncaused by: ");
  const stack = property(error, "stack");
  const frames = typeof stack === "string" ? stack.split("\n").filter((line) => /^\s+at /.test(line)) : [];
  return [messages, ...frames].join("\n").slice(0, TEXT_LENGTH_MAX);
}

export function messageOf(error: unknown): string {
  const message = property(error, "message");
  if (typeof message === "string") return message;
  if (typeof error === "string") return error;
  try {
    return inspect(error, { depth: 2, breakLength: Number.POSITIVE_INFINITY }).slice(0, TEXT_LENGTH_MAX);
  } catch {
    return "a value that cannot be shown";
  }
}

/** The error, and what led to it: its `cause`, the `errors` of an AggregateError, both halves of a SuppressedError. */
export function withCauses(error: unknown): unknown[] {
  const found = new Set([error]);
  for (const each of found) {
    const direct = ["cause", "error", "suppressed"].map((name) => property(each, name));
    const errors = property(each, "errors");
    const listed = Array.from({ length: ERRORS_MAX }, (_, at) => property(errors, String(at)));
    for (const cause of [...direct, ...listed]) {
      if (cause !== undefined && cause !== null && found.size < ERRORS_MAX) found.add(cause);
    }
  }
  return [...found];
}

function headline(error: unknown): string {
  if (typeof property(error, "message") !== "string") return messageOf(error);
  const name = property(error, "name");
  const details = DETAILS.flatMap((key) => {
    const value = property(error, key);
    return typeof value === "string" || typeof value === "number" ? [` (${key} ${value})`] : [];
  });
  return `${typeof name === "string" ? `${name}: ` : ""}${messageOf(error)}${details.join("")}`;
}

function property(value: unknown, name: string): unknown {
  try {
    return typeof value === "object" && value !== null ? (value as Record<string, unknown>)[name] : undefined;
  } catch {
    return undefined;
  }
}
