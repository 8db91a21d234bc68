/** Reads krb5.conf with the files that it includes, for servers and clients alike. */
import { delimiter, join } from "node:path";
import { SaslError } from "../logins/exchange.ts";
import type { Files } from "../logins/files.ts";
import { isUndecoded, NOT_TEXT } from "../text.ts";

const FILES_MAX = 256;
/** The copies that editors and package managers leave behind do not count. */
const INCLUDED_NAME = /^([\w-]+|[^.].*\.conf)$/;

/** The values in file order, keyed by section path, such as `realms EXAMPLE.COM kdc`. */
export type Krb5Conf = ReadonlyMap<string, readonly string[]>;

/**
 * Throws {@link SaslError}.
 * @param paths - As in KRB5_CONFIG: files separated by colons, or by semicolons on Windows. Missing ones are skipped.
 * @param onMissing - Is called for each include that does not exist. With it, an included directory must be readable.
 */
export function readKrb5Conf(paths: string, files: Files, onMissing?: (path: string) => void): Krb5Conf {
  const values = new Map<string, string[]>();
  let count = 0;
  const filesIn = (directory: string): readonly string[] => {
    const names = files.list(directory);
    if (names === undefined && onMissing) throw new SaslError(`the included directory ${directory} cannot be read`);
    if (names?.length === 0 && onMissing && files.read(directory).missing) onMissing(directory);
    return (names?.filter((name) => INCLUDED_NAME.test(name)).sort() ?? []).map((name) => join(directory, name));
  };
  const take = (path: string, isIncluded: boolean): void => {
    if (++count > FILES_MAX) throw new SaslError(`${paths} includes itself, or more than ${FILES_MAX} files`);
    let keyPath: string[] = [];
    const { text = "", missing, reason } = files.read(path);
    if (missing === false)
      throw new SaslError(`${isIncluded ? "the included file " : ""}${path} cannot be read: ${reason}`);
    if (missing && isIncluded) onMissing?.(path);
    for (const line of text
      .replace(/=\s+\{/g, "= {")
      .split("\n")
      .map((one) => one.trim())) {
      if (isUndecoded(line.replace(/(^|\s)[#;].*/, ""))) throw new SaslError(`${path} ${NOT_TEXT}`);
      const [, directory, included] = /^include(dir)?\s+([^=].*)$/.exec(line) ?? [];
      const [, section] = /^\[(.+?)\]/.exec(line) ?? [];
      const [, key, value = ""] = /^([^#;=\s]+?)\*?\s*=\s*(.*)$/.exec(line) ?? [];
      if (included !== undefined) {
        for (const one of directory ? filesIn(included) : [included]) take(one, true);
      } else if (section !== undefined) keyPath = [section.trim().toLowerCase()];
      else if (line.startsWith("}")) keyPath.pop();
      else if (key !== undefined && value.startsWith("{")) keyPath.push(key);
      else if (key !== undefined) {
        const name = [...keyPath, key].join(" ");
        const bare = value.replace(/\s+[#;].*/, "").replace(/^(["'])(.*)\1$/, "$2");
        values.set(name, [...(values.get(name) ?? []), bare.trim()]);
      }
    }
  };
  for (const path of paths.split(delimiter)) take(path, false);
  return values;
}

/** Whether a switch of `[libdefaults]` is off. Undefined if it is not set. */
export function isOff(conf: Krb5Conf, key: string): boolean | undefined {
  const value = conf.get(`libdefaults ${key}`)?.[0];
  return value === undefined ? undefined : /^(false|no?|off|0)$/i.test(value);
}

/** The realm that `[domain_realm]` gives a host: by its name, or by the nearest domain. */
export function realmOfHost(conf: Krb5Conf, host: string): string | undefined {
  const labels = host.split(".");
  const domains = labels.map((_, at) => labels.slice(at).join("."));
  const names = domains.flatMap((domain, at) => (at === 0 ? [domain] : [`.${domain}`, domain]));
  return names.map((name) => conf.get(`domain_realm ${name}`)?.[0]).find((realm) => realm !== undefined);
}
