/** Builds a certificate's chain from the available certificates. */
import { X509Certificate } from "node:crypto";

/** The certificate, the one that signed it, and so on. Empty if there is no certificate. */
export function chainOf(own: Buffer | undefined, all: readonly Buffer[]): readonly Buffer[] {
  const chain: Buffer[] = [];
  for (let next = own; next !== undefined;) {
    chain.push(next);
    const last = new X509Certificate(next);
    const hasSigned = (one: X509Certificate) => last.checkIssued(one) && last.verify(one.publicKey);
    next = all.find((one) => !chain.some((had) => had.equals(one)) && hasSigned(new X509Certificate(one)));
  }
  return chain;
}
