/** ACLs as text: `scheme:id:perms`, separated by commas. Ids may have colons, as addresses and digests do. */
import { type Acl, Permission } from "@rookery/client";

const LETTERS: readonly (readonly [letter: string, bit: number])[] = [
  ["c", Permission.CREATE],
  ["d", Permission.DELETE],
  ["r", Permission.READ],
  ["w", Permission.WRITE],
  ["a", Permission.ADMIN],
];

/** Reads ACLs. An entry that cannot be read causes a warning and is left out, as in zkCli. */
export function aclOf(text: string, warn: (problem: string) => void = () => {}): readonly Acl[] {
  return text.split(",").flatMap((entry) => aclEntryOf(entry, warn) ?? []);
}

/** Reads one entry. Its id may have commas, as the names in certificates do. */
export function aclEntryOf(entry: string, warn: (problem: string) => void): Acl | undefined {
  const first = entry.indexOf(":");
  const last = entry.lastIndexOf(":");
  if (first === last) {
    warn(`${entry} does not have the form scheme:id:perm`);
    return undefined;
  }
  let perms = 0;
  for (const letter of entry.slice(last + 1)) {
    const bit = LETTERS.find(([each]) => each === letter)?.[1];
    if (bit === undefined) warn(`Unknown perm type: ${letter}`);
    else perms |= bit;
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
