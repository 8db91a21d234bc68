/**
 * Validates the certificate that the peer has presented in a handshake, on every port and in both directions. A resumed
 * session is validated like a new one, since its certificate may have expired or been revoked meanwhile. The caller
 * compares host names.
 */
import { X509Certificate } from "node:crypto";
import type { TLSSocket } from "node:tls";
import { Certificate, type Path, type ValidationContext } from "@rookery/credentials/internal";
import type { Runtime } from "../runtime-interfaces.ts";
import { diallingOf, type Material } from "./material.ts";
import { OcspClient } from "./ocsp-client.ts";
import { type PeerChain, UnorderedChains } from "./peer-chain.ts";
import type { SettledTlsOptions } from "./tls-options.ts";

export class CertificateValidator {
  private readonly material: () => Material;
  private readonly runtime: Runtime;
  private readonly responders: OcspClient | undefined;
  private readonly unordered = new UnorderedChains();

  constructor({ ocsp, ocspResponder }: SettledTlsOptions, material: () => Material, runtime: Runtime) {
    this.material = material;
    this.runtime = runtime;
    this.responders = ocsp ? new OcspClient(ocspResponder, runtime) : undefined;
  }

  /**
   * Resolves in bounded time with a readable reason, or with undefined if the certificate is good. It never rejects.
   */
  async rejectionReason(
    socket: TLSSocket,
    shown: PeerChain,
    side: ValidationContext["side"],
  ): Promise<string | undefined> {
    const material = side === "server" ? diallingOf(this.material()) : this.material();
    const { revocation } = material;
    const { responders, runtime } = this;
    try {
      const path = await this.pathOf(material, socket, shown, side);
      if (typeof path === "string") return path;
      const asked = path.slice(1).flatMap((issuer, at) => responders?.statusOf(path[at] as Certificate, issuer) ?? []);
      return revocation?.rejectionReason(path, await Promise.all(asked), runtime.wallMs());
    } catch (error) {
      return `its certificate cannot be read (${(error as Error).message})`;
    }
  }

  close(): void {
    this.responders?.close();
  }

  private async pathOf(
    { trust, context }: Material,
    socket: TLSSocket,
    shown: PeerChain,
    side: ValidationContext["side"],
  ): Promise<Path | string> {
    const occasion = {
      side,
      nowMs: this.runtime.wallMs(),
      // The old versions of TLS come with OpenSSL's lowest security level.
      takesWeak: context.minVersion === "TLSv1" || context.minVersion === "TLSv1.1",
      isKeyTransport: socket.getCipher()?.standardName.startsWith("TLS_RSA_") === true,
    };
    const leaf = new Certificate(shown.leaf);
    if (socket.isSessionReused()) return trust.pathOf(leaf, undefined, occasion);
    const validate = (authorities: readonly Certificate[]) => trust.pathOf(leaf, authorities, occasion);
    const path = await validate(shown.issuers.map((der) => new Certificate(new X509Certificate(der))));
    if (typeof path !== "string" || shown.issuers.length === 0) return path;
    return (await this.unordered.pathOf(socket, leaf, validate)) ?? path;
  }
}
