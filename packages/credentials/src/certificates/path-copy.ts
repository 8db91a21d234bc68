/**
 * Copies a certification path so that OpenSSL can validate it. Node runs OpenSSL's validation only inside a handshake,
 * and a handshake needs the leaf's private key. So every certificate is reissued with a throwaway key. Names and
 * extensions stay as they are.
 *
 * The copy proves nothing about signatures, key sizes or dates: `trust.ts` checks those on the originals. It also
 * carries the only cases in which we are more lenient than OpenSSL, each because Java is:
 *
 * - Any certificate of the trust store is an anchor, also an intermediate or a pinned leaf. Its copy is self-signed.
 * - An anchor signs beyond its expiry. Every copy is valid forever.
 * - Only the signature tells apart CAs of one name. The copies are linked by key identifiers.
 * - `anyExtendedKeyUsage` allows TLS. The copy has no extended key usage then.
 */
import { createHash, createPublicKey, type KeyObject, sign } from "node:crypto";
import { bits, child, der, integer, octets, oid, oidOf, readDer, sequence, Tag, tagged } from "../der.ts";
import { toPem } from "../stores/pem.ts";
import { type Certificate, Extension, type Path, Purpose } from "./x509.ts";

const ECDSA_SHA256 = sequence(oid("1.2.840.10045.4.3.2"));
const FOREVER = sequence(
  der(Tag.utcTime, Buffer.from("500101000000Z")),
  der(Tag.generalizedTime, Buffer.from("99991231235959Z")),
);
const IS_AUTHORITY = extension(Extension.constraints, sequence(der(Tag.boolean, Buffer.of(0xff))));

/**
 * The copies in PEM, in the order of the path.
 * @param key - A private key on P-256.
 */
export function copyOfPath(path: Path, key: KeyObject): readonly string[] {
  const publicKey = createPublicKey(key).export({ type: "spki", format: "der" });
  return path.map((certificate, at) => {
    const isAnchor = at === path.length - 1;
    const content = sequence(
      tagged(0, integer(2)),
      certificate.serial.raw,
      ECDSA_SHA256,
      (isAnchor ? certificate.subject : certificate.issuer).raw,
      FOREVER,
      certificate.subject.raw,
      publicKey,
      tagged(
        3,
        sequence(
          ...keptExtensions(certificate),
          // Version 1 has no extensions, so an old root cannot say that it is a CA.
          ...(isAnchor && at > 0 && certificate.isVersion1 ? [IS_AUTHORITY] : []),
          extension(Extension.subjectKey, octets(Buffer.of(at))),
          extension(Extension.issuerKey, sequence(der(0x80, Buffer.of(isAnchor ? at : at + 1)))),
        ),
      ),
    );
    return toPem(sequence(content, ECDSA_SHA256, bits(sign("sha256", content, key))));
  });
}

/**
 * The cache key: equal for paths on which OpenSSL's verdict is the same. Without name constraints a leaf's names do not
 * count, so all clients of one CA share a verdict.
 */
export function shapeOfPath([leaf, ...authorities]: Path): string {
  const ids = authorities.map(({ id }) => id).join(" ");
  const isConstrained = authorities.some(({ extensions }) => extensions.find(Extension.nameConstraints) !== undefined);
  if (authorities.length === 0 || isConstrained || leaf.isSelfIssued) return `${leaf.id} ${ids}`;
  const hash = createHash("sha256").update(leaf.issuer.raw);
  for (const raw of keptExtensions(leaf)) {
    if (oidOf(child(readDer(raw), 0)) !== Extension.hosts) hash.update(raw);
  }
  return `${hash.digest("hex")} ${ids}`;
}

function keptExtensions({ extensions, purposes }: Certificate): readonly Buffer[] {
  const replaced: string[] = [Extension.subjectKey, Extension.issuerKey];
  if (purposes?.includes(Purpose.any)) replaced.push(Extension.purposes);
  return extensions.all.filter((one) => !replaced.includes(oidOf(child(one, 0)))).map(({ raw }) => raw);
}

function extension(name: string, value: Buffer): Buffer {
  return sequence(oid(name), octets(value));
}
