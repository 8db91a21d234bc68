/** Loads the npm package `kerberos`. Only servers that log in at other servers with tickets need it. */
import { createRequire } from "node:module";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { KerberosPackage } from "@rookery/protocol/client";
import { SaslSetupError } from "./login.ts";

/** Where the package is, as seen from the folder in which the server was started. */
function besideWork(name: string): string {
  return pathToFileURL(createRequire(join(process.cwd(), "package.json")).resolve(name)).href;
}

/** @param keytab - The file with the keys that get the tickets. If it is undefined, the tickets come from the ticket cache. */
export async function loadKerberos(keytab: string | undefined): Promise<KerberosPackage> {
  // MIT's library takes the names of files only from environment variables. Without a cache of its own, tickets that somebody else has got
  // would take precedence over the keytab.
  if (keytab !== undefined) {
    process.env.KRB5_CLIENT_KTNAME = keytab;
    process.env.KRB5CCNAME = "MEMORY:rookery";
  }
  // The package need not be installed, so its types are not here.
  const name: string = "kerberos";
  try {
    // Bundlers must leave these imports to Node, which looks beside the bundle.
    const loaded = (await import(/* webpackIgnore: true */ /* @vite-ignore */ name).catch(
      () => import(/* webpackIgnore: true */ /* @vite-ignore */ besideWork(name)),
    )) as {
      readonly default?: KerberosPackage;
    } & KerberosPackage;
    return loaded.default ?? loaded;
  } catch (error) {
    throw new SaslSetupError(
      "to log in at other servers by Kerberos, Rookery needs the npm package kerberos beside it, and that the library libkrb5: " +
        `apt-get install libkrb5-dev, then npm install kerberos (${(error as Error).message.split("\n")[0]})`,
    );
  }
}
