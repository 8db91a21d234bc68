/** Checks, for `--show-config`, whether the TLS settings would make a start fail. */

import { toOptions, type Values } from "@rookery/config";
import type { TlsOptions } from "@rookery/server";
import { checkTlsSettings, isSecurePortIdle, loadMaterial, TLS_DEFAULTS } from "@rookery/server/internal";

export interface TlsFindings {
  /** Settings that cannot work anywhere. */
  readonly mistakes: string[];
  /** Files that cannot be used. They may be fine for the server's own user or host. */
  readonly warnings: string[];
}

export async function checkTls(values: Values, isEnsemble: boolean): Promise<TlsFindings> {
  const { server, ensemble } = toOptions(values);
  const used = new Map<string, TlsOptions | undefined>();
  const findings: TlsFindings = { mistakes: [], warnings: [] };
  if (server.secureClientPort !== undefined && isSecurePortIdle(server))
    findings.warnings.push("secureClientPort stays closed, because ssl.keyStore.location is not set");
  else if (server.secureClientPort !== undefined || server.clientPortUnification) used.set("ssl.*", server.tls);
  if (isEnsemble && (ensemble.secure || ensemble.secureAndPlain)) used.set("ssl.quorum.*", ensemble.tls);
  for (const [keys, tls] of used) {
    const options = { ...TLS_DEFAULTS, ...tls };
    try {
      checkTlsSettings(options);
    } catch (error) {
      findings.mistakes.push(`The server would not start with its settings ${keys}: ${(error as Error).message}.`);
      continue;
    }
    await loadMaterial(options).catch(({ message }: Error) =>
      findings.warnings.push(`the server would not start here with its settings ${keys}: ${message}`),
    );
  }
  return findings;
}
