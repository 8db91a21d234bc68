/**
 * Finds the npm package `kerberos` if an operator has installed it, beside Rookery or in the server's working
 * directory. It obtains tickets through the system's GSSAPI library, by any method that the library supports.
 */
import { createRequire } from "node:module";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { type KerberosPackage, loadKerberos } from "@rookery/protocol/internal";

/**
 * Undefined if the package is not there, or cannot be loaded.
 * @param variables - MIT's library takes the names of files only from environment variables. These are set if it is
 *   there.
 */
export async function systemKerberos(variables: NodeJS.ProcessEnv): Promise<KerberosPackage | undefined> {
  const kerberos = await loadKerberos()
    .catch(() =>
      loadKerberos(pathToFileURL(createRequire(join(process.cwd(), "package.json")).resolve("kerberos")).href),
    )
    .catch(() => undefined);
  for (const [key, value] of Object.entries(variables)) {
    if (kerberos !== undefined && value !== undefined) process.env[key] = value;
  }
  return kerberos;
}
