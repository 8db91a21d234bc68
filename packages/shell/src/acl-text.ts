/** ACLs as text: `scheme:id:perms`, separated by commas. Ids may have colons, as addresses and digests do. */
import { type Acl, Permission } from "@rookery/client";

const LETTERS: readonly (readonly [letter: string, bit: number])[] = [
  ["c", Permission.CREATE],
  ["d", Permission.DELETE],
  ["r", Permission.READ],
  ["w", Permission.WRITE],
  ["a", Permission.ADMIN],
];

/**
 * Reads one entry. Its id may have commas, as the names in certificates do.
 * @param refuse - Makes the error for an entry of which zkCli would drop a part.
 */
export function aclEntryOf(entry: string, refuse: (problem: string) => Error): Acl {
  const first = entry.indexOf(":");
  const last = entry.lastIndexOf(":");
  if (first === last) throw refuse(`${entry} does not have the form scheme:id:perm`);
  let perms = 0;
  for (const letter of entry.slice(last + 1)) {
    const bit = LETTERS.find(([each]) => each === letter)?.[1];
    if (bit === undefined) throw refuse(`Unknown perm type: ${letter}`);
    perms |= bit;
  }
  return { scheme: entry.slice(0, first), id: entry.slice(first + 1, last), perms };
}

export function permsText(perms: number): string {
  return LETTERS.filter(([, bit]) => (perms & bit) !== 0)
    .map(([letter]) => letter)
    .join("");
}

export function aclText({ scheme, id, perms }: Acl): string {
  return `${scheme}:${id}:${permsText(perms)}`;
}
