/** Whether a certificate is for a name or an address, by the rules of Java and ZooKeeper. */
import type { X509Certificate } from "node:crypto";
import { isIP } from "node:net";

export function isFor(certificate: X509Certificate, host: string): boolean {
  if (isIP(host) === 0) return certificate.checkHost(host) !== undefined;
  if (certificate.checkIP(host) !== undefined) return true;
  // An address may be the common name only in old certificates, which have no list of names.
  return certificate.subjectAltName === undefined && certificate.toLegacyObject().subject.CN === host;
}

/** An IP address as a certificate holds it. */
export function addressBytes(address: string): Buffer {
  if (isIP(address) === 4) return Buffer.from(address.split(".").map(Number));
  // The URL parser writes every address in its one short form, without dotted parts.
  const short = new URL(`http://[${address.split("%")[0]}]`).hostname.slice(1, -1);
  const [head = "", tail] = short.split("::");
  const groups = (text: string) => (text === "" ? [] : text.split(":").map((group) => Number.parseInt(group, 16)));
  const left = groups(head);
  const right = tail === undefined ? [] : groups(tail);
  const all = [...left, ...new Array<number>(8 - left.length - right.length).fill(0), ...right];
  return Buffer.from(all.flatMap((group) => [group >> 8, group & 255]));
}
