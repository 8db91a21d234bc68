/**
 * Loads the npm package `kerberos` if an operator has installed it. It obtains tickets through the system's GSSAPI
 * library, by any method that the library supports.
 */
import { createRequire } from "node:module";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { KerberosPackage } from "@rookery/protocol/internal";

/** Resolves the package from the server's working directory. */
function fromWorkingDirectory(name: string): string {
  return pathToFileURL(createRequire(join(process.cwd(), "package.json")).resolve(name)).href;
}

/**
 * Undefined if the package is not there, or cannot be loaded.
 * @param variables - MIT's library takes the names of files only from environment variables. These are set if it is
 *   there.
 */
export async function loadKerberos(variables: NodeJS.ProcessEnv): Promise<KerberosPackage | undefined> {
  // The package need not be installed, so its types are not here.
  const name: string = "kerberos";
  try {
    // Bundlers must leave these imports to Node, which looks beside the bundle.
    const loaded = (await import(/* webpackIgnore: true */ /* @vite-ignore */ name).catch(
      () => import(/* webpackIgnore: true */ /* @vite-ignore */ fromWorkingDirectory(name)),
    )) as {
      readonly default?: KerberosPackage;
    } & KerberosPackage;
    for (const [key, value] of Object.entries(variables)) {
      if (value !== undefined) process.env[key] = value;
    }
    return loaded.default ?? loaded;
  } catch {
    return undefined;
  }
}
