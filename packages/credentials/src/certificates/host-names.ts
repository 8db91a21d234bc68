/** Whether a certificate is for a name or an address, by the rules of Java and ZooKeeper. */
import type { X509Certificate } from "node:crypto";
import { isIP } from "node:net";

export function isFor(certificate: X509Certificate, host: string): boolean {
  if (isIP(host) === 0) return certificate.checkHost(host) !== undefined;
  if (certificate.checkIP(host) !== undefined) return true;
  // An address may be the common name only in old certificates, which have no list of names.
  return certificate.subjectAltName === undefined && certificate.toLegacyObject().subject.CN === host;
}
