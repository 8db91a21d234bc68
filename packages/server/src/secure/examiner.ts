/**
 * Judges the certificate that the other side has shown in a handshake, on every port and in both directions. A resumed session is judged
 * like a new one, since its certificate may have ended or been revoked meanwhile. The caller compares host names.
 */
import type { X509Certificate } from "node:crypto";
import type { TLSSocket } from "node:tls";
import { Certificate, CHAIN_LENGTH_MAX, type Occasion } from "@rookery/credentials/internal";
import type { Runtime } from "../member/base/ports.ts";
import type { Material } from "./material.ts";
import { Responders } from "./responders.ts";
import type { SettledTlsOptions } from "./tls-options.ts";

export class Examiner {
  private readonly material: () => Material;
  private readonly runtime: Runtime;
  private readonly responders: Responders | undefined;

  constructor({ ocsp, ocspResponder }: SettledTlsOptions, material: () => Material, runtime: Runtime) {
    this.material = material;
    this.runtime = runtime;
    this.responders = ocsp ? new Responders(ocspResponder, runtime) : undefined;
  }

  /**
   * Resolves in bounded time with a reason for people, or with undefined if the certificate is good. It never rejects.
   * @param shown - What the first call of `getPeerX509Certificate` gave. Node hands out the authorities only once.
   */
  async objectionTo(socket: TLSSocket, shown: X509Certificate, side: Occasion["side"]): Promise<string | undefined> {
    const { trust, revocation, context } = this.material();
    const { responders, runtime } = this;
    try {
      // The old versions of TLS come with OpenSSL's lowest security level.
      const takesWeak = context.minVersion === "TLSv1" || context.minVersion === "TLSv1.1";
      const occasion = { side, nowMs: runtime.wallMs(), takesWeak };
      const between = socket.isSessionReused() ? undefined : authoritiesOf(shown);
      const path = trust.pathOf(new Certificate(shown), between, occasion);
      if (typeof path === "string") return path;
      const asked = path
        .slice(1)
        .flatMap((issuer, at) => responders?.standingOf(path[at] as Certificate, issuer) ?? []);
      return revocation?.objectionTo(path, await Promise.all(asked), runtime.wallMs());
    } catch (error) {
      return `its certificate cannot be read (${(error as Error).message})`;
    }
  }

  close(): void {
    this.responders?.close();
  }
}

/** Node links the certificates in the order in which they came, whoever signed them. */
function authoritiesOf(shown: X509Certificate): readonly Certificate[] {
  const all: Certificate[] = [];
  for (let next = shown.issuerCertificate; next && all.length < CHAIN_LENGTH_MAX; next = next.issuerCertificate)
    all.push(new Certificate(next));
  return all;
}
