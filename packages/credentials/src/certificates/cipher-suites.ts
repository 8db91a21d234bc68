/** Translates the names of cipher suites for OpenSSL. ZooKeeper's files use the names of Java and the IANA. */

/** The value of `ciphers` for Node's tls, or the first name that Node would drop silently. */
export function opensslCiphers(names: readonly string[]): { readonly ciphers: string } | { readonly unknown: string } {
  const known = new Set(process.getBuiltinModule("node:tls").getCiphers());
  const ciphers: string[] = [];
  for (const name of names) {
    const translated = opensslName(name);
    if (!known.has(translated.toLowerCase()) && !isDhe(translated)) return { unknown: name };
    ciphers.push(translated);
  }
  return { ciphers: ciphers.join(":") };
}

/**
 * Separates out the suites that OpenSSL lacks. Lists for Java often have some, such as those with DSS or 3DES. If no
 * other suite is left, the list stays as it is, because an empty one would allow all.
 */
export function usableSuites(names: readonly string[]): { usable: readonly string[]; lacking: readonly string[] } {
  const usable = names.filter((name) => "ciphers" in opensslCiphers([name]));
  // A name that ends in SCSV is a signal and no suite.
  const lacking = names.filter((name) => !usable.includes(name) && !name.endsWith("_SCSV"));
  return { usable: usable.length === 0 ? names : usable, lacking };
}

/**
 * Node lists only the suites that are on by default. A system's OpenSSL may have those with DHE off until they are
 * named.
 */
function isDhe(ciphers: string): boolean {
  if (!/^DHE-RSA-(AES|CHACHA)[\w-]+$/.test(ciphers)) return false;
  try {
    process.getBuiltinModule("node:tls").createSecureContext({ ciphers, ca: [] });
    return true;
  } catch {
    return false;
  }
}

/** A name that is already OpenSSL's stays as it is. */
function opensslName(name: string): string {
  // The suites of TLS 1.3 have the same name everywhere.
  if (/^TLS_(AES|CHACHA20)_/.test(name)) return name;
  const match = /^(?:TLS|SSL)_(\w+?)_WITH_(\w+?)_(SHA\d*|MD5)$/.exec(name);
  if (match === null) return name;
  const [, exchange = "", bulk = "", hash = ""] = match;
  const cipher = bulk
    .replace(/AES_(\d+)/, "AES$1")
    .replace(/_CBC$/, "")
    .replaceAll("_", "-");
  const before = exchange === "RSA" ? "" : `${exchange.replaceAll("_", "-")}-`;
  return `${before}${cipher}${cipher.startsWith("CHACHA20") ? "" : `-${hash}`}`;
}
