/**
 * Makes certificates: a CA, the certificates that it signs, and lists of those that it has revoked. They are for tests:
 * `rookery certs` uses this, and so do tests that need TLS. Keys are on the curve P-256. Source: RFC 5280.
 */
import { createHash, createPublicKey, generateKeyPairSync, type KeyObject, randomBytes, sign } from "node:crypto";
import { isIP } from "node:net";
import { bits, child, der, integer, octets, oid, readDer, sequence, set, Tag, tagged } from "../der.ts";
import { pemOf, toPem } from "../stores/pem.ts";
import { addressBytes } from "./host-names.ts";
import { Extension, Purpose } from "./x509.ts";

/** A certificate with its private key. */
export interface Credential {
  /** In DER. */
  readonly certificate: Buffer;
  readonly key: KeyObject;
}

export interface Validity {
  readonly from: Date;
  readonly to: Date;
}

export interface CertificateOptions extends Validity {
  readonly commonName: string;
  readonly organization?: string;
  /** The host names and addresses for which the certificate is valid as a server certificate. */
  readonly hosts?: readonly string[];
}

const ECDSA_SHA256 = sequence(oid("1.2.840.10045.4.3.2"));
/** keyUsage bits, most significant first. */
const SIGNS_ALL = bits(Buffer.of(0b1000_0110), 1);
const SIGNS = bits(Buffer.of(0b1000_0000), 7);
const SERVER = oid(Purpose.server);
const CLIENT = oid(Purpose.client);

/** Makes a self-signed CA certificate. */
export function createAuthority(options: CertificateOptions): Credential {
  const key = newKey();
  const name = nameOf(options);
  const extensions = [
    extension(Extension.constraints, sequence(der(Tag.boolean, Buffer.of(0xff))), true),
    extension(Extension.keyUsage, SIGNS_ALL, true),
    extension(Extension.subjectKey, octets(keyId(key))),
  ];
  return { key, certificate: signed(certificate(name, name, key, options, extensions), key) };
}

/** Makes a certificate for a server, a client or both. */
export function issue(authority: Credential, options: CertificateOptions): Credential {
  const key = newKey();
  const { hosts = [] } = options;
  const extensions = [
    extension(Extension.constraints, sequence(), true),
    extension(Extension.keyUsage, SIGNS, true),
    extension(Extension.purposes, sequence(SERVER, CLIENT)),
    extension(Extension.subjectKey, octets(keyId(key))),
    extension(Extension.issuerKey, sequence(der(0x80, keyId(authority.key)))),
  ];
  if (hosts.length > 0) extensions.push(extension(Extension.hosts, sequence(...hosts.map(hostName))));
  const issuer = subjectOf(authority.certificate);
  return { key, certificate: signed(certificate(issuer, nameOf(options), key, options, extensions), authority.key) };
}

/** Makes a CRL of the certificates that a CA has revoked, as PEM. */
export function revocationList(authority: Credential, revoked: readonly Credential[], { from, to }: Validity): string {
  const entries = revoked.map(({ certificate }) => sequence(serialOf(certificate), time(from)));
  const list = sequence(
    integer(1),
    ECDSA_SHA256,
    subjectOf(authority.certificate),
    time(from),
    time(to),
    ...(entries.length === 0 ? [] : [sequence(...entries)]),
    tagged(
      0,
      sequence(
        extension(Extension.issuerKey, sequence(der(0x80, keyId(authority.key)))),
        extension(Extension.listNumber, integer(1)),
      ),
    ),
  );
  return pemOf("X509 CRL", signed(list, authority.key));
}

/** The certificate and its key, for `tls` and for files. */
export function pemPair({ certificate, key }: Credential): { readonly cert: string; readonly key: string } {
  return { cert: toPem(certificate), key: key.export({ type: "pkcs8", format: "pem" }) as string };
}

function newKey(): KeyObject {
  return generateKeyPairSync("ec", { namedCurve: "P-256" }).privateKey;
}

function certificate(
  issuer: Buffer,
  subject: Buffer,
  key: KeyObject,
  { from, to }: Validity,
  extensions: readonly Buffer[],
): Buffer {
  // The number has 127 bits, so that it is not negative and cannot be guessed.
  const serial = randomBytes(16);
  serial[0] = ((serial[0] as number) & 0x7f) | 0x40;
  return sequence(
    tagged(0, integer(2)),
    integer(serial),
    ECDSA_SHA256,
    issuer,
    sequence(time(from), time(to)),
    subject,
    publicKey(key),
    tagged(3, sequence(...extensions)),
  );
}

function signed(content: Buffer, key: KeyObject): Buffer {
  return sequence(content, ECDSA_SHA256, bits(sign("sha256", content, key)));
}

function extension(name: string, value: Buffer, critical = false): Buffer {
  const mark = critical ? [der(Tag.boolean, Buffer.of(0xff))] : [];
  return sequence(oid(name), ...mark, octets(value));
}

function nameOf({ commonName, organization }: CertificateOptions): Buffer {
  const part = (type: string, text: string) => set(sequence(oid(type), der(Tag.utf8, Buffer.from(text))));
  const parts = organization === undefined ? [] : [part("2.5.4.10", organization)];
  return sequence(...parts, part("2.5.4.3", commonName));
}

/** A DNS name or an address, as an alternative name of the subject. */
function hostName(host: string): Buffer {
  return isIP(host) === 0 ? der(0x82, Buffer.from(host, "latin1")) : der(0x87, addressBytes(host));
}

function publicKey(key: KeyObject): Buffer {
  return createPublicKey(key).export({ type: "spki", format: "der" });
}

function keyId(key: KeyObject): Buffer {
  return createHash("sha1")
    .update(child(readDer(publicKey(key)), 1).body.subarray(1))
    .digest();
}

function subjectOf(certificate: Buffer): Buffer {
  return child(child(readDer(certificate), 0), 5).raw;
}

function serialOf(certificate: Buffer): Buffer {
  return child(child(readDer(certificate), 0), 1).raw;
}

/** The year has two digits until 2049, and four afterwards. */
function time(date: Date): Buffer {
  const digits = `${date.toISOString().replace(/[-:T]|\.\d+/g, "")}`;
  return date.getUTCFullYear() < 2050
    ? der(Tag.utcTime, Buffer.from(digits.slice(2)))
    : der(Tag.generalizedTime, Buffer.from(digits));
}
