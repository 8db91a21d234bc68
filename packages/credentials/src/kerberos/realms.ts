/** The paths of trust between realms. Source: RFC 4120, sections 1.2 and 3.3.3.2; krb5.conf(5), [capaths]. */
import type { Krb5Conf } from "./krb5-conf.ts";

/** The realms between two, as `[capaths]` lists them. Undefined if it has no entry for the two. */
export function configuredPath(conf: Krb5Conf, from: string, to: string): readonly string[] | undefined {
  if (!conf.has(`capaths ${from} ${to}`)) return undefined;
  const path: string[] = [];
  // As in the JDK, the first realm of a path may have an entry of its own.
  for (let head: string | undefined = to; head !== undefined;) {
    const listed: readonly string[] = conf.get(`capaths ${from} ${head}`)?.flatMap((line) => line.split(/\s+/)) ?? [];
    const added = listed.filter((realm) => ![".", from, to, ...path].includes(realm));
    path.unshift(...added);
    head = added[0];
  }
  return path;
}

/** The realms between two, up to their common parent domain and down again. */
export function hierarchicalPath(from: string, to: string): readonly string[] {
  const up = withParents(from);
  const down = withParents(to);
  const common = up.find((realm) => down.includes(realm));
  const path = [...up.filter((realm) => !down.includes(realm)), ...(common === undefined ? [] : [common])];
  return [...path, ...down.filter((realm) => !up.includes(realm)).reverse()].slice(1, -1);
}

/**
 * Decodes the `transited` field of a ticket. A name that ends in a dot is completed by the one before it, and an empty
 * name stands for all realms between its neighbours.
 */
export function transitedRealms(encoded: string, from: string, to: string): readonly string[] {
  const names: string[] = [];
  for (const name of encoded.replace(/\0$/, "").split(","))
    names.push(name.endsWith(".") ? `${name}${names.findLast(Boolean) ?? ""}` : name);
  if (names.length === 1 && names[0] === "") return [];
  return names.flatMap((name, at) =>
    name === ""
      ? hierarchicalPath(names.slice(0, at).findLast(Boolean) ?? from, names.slice(at).find(Boolean) ?? to)
      : [name],
  );
}

function withParents(realm: string): readonly string[] {
  return realm.split(".").map((_, at, labels) => labels.slice(at).join("."));
}
