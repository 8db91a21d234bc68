/** What the name of a ticket says about it. The names are Curator's. */
import { plainName } from "./protected-create.ts";

// Both have the same length, since Curator depends on that.
export const READ = "__READ__";
export const WRITE = "__WRIT__";

const DIGITS = /[0-9]{10}$/;

export function sequenceOf(name: string): number {
  return Number(name.slice(-10));
}

/** The children of a znode that may be tickets, in order. */
export function inOrder(children: readonly string[]): string[] {
  return children.filter((name) => DIGITS.test(name)).sort((a, b) => sequenceOf(a) - sequenceOf(b));
}

export function isReader(name: string): boolean {
  return name.includes(READ);
}

/** A downgrade replaces a writer by a reader with the same sequence number. */
export function isWriter(name: string): boolean {
  return name.includes(WRITE);
}

/**
 * Whether the name alone proves that a znode is a ticket. Any other znode is one only if it is ephemeral: it may be the
 * path of another lock, such as `INV-0000000007`.
 */
export function isTicketName(name: string): boolean {
  return plainName(name) !== name;
}

export function childPath(parent: string, name: string): string {
  return parent === "/" ? `/${name}` : `${parent}/${name}`;
}
