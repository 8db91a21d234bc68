/** Whether a CA may sign the names of a certificate. Source: RFC 5280, section 4.2.1.10. */
import { isIP } from "node:net";
import { child, type DerNode, der, oidOf, readDer } from "../der.ts";
import { addressBytes } from "./host-names.ts";
import { type Certificate, comparable, Extension, partOf, textOf } from "./x509.ts";

const Form = { mail: 0x81, host: 0x82, directory: 0xa4, uri: 0x86, address: 0x87 } as const;
const COMMON_NAME = "2.5.4.3";
const MAIL = "1.2.840.113549.1.9.1";
const COMPARISONS_MAX = 1 << 14;
/** A common name that OpenSSL takes for a host in a leaf, and one that Java takes for a host in any certificate. */
const DOTTED_HOST = /^[\w*-]+(\.[\w-]+)+$/;
const ANY_HOST = /^[a-z\d][a-z\d-]*(\.[a-z\d][a-z\d-]*)*$/i;

/**
 * A name that cannot be compared with a constraint of its form is refused.
 * @param isAnchor - Whether the CA is the path's anchor. Java ignores an anchor's constraints, so only OpenSSL's
 *   reading of common names applies to them.
 */
export function permitsNames(
  authority: Certificate,
  certificate: Certificate,
  isLeaf: boolean,
  isAnchor: boolean,
): boolean {
  const constraints = authority.extensions.find(Extension.nameConstraints);
  if (constraints === undefined) return true;
  // A minimum or maximum distance, which RFC 5280 forbids.
  if (constraints.children.some(({ children }) => children.some((tree) => tree.children.length > 1))) return false;
  const bases = (tag: number) => partOf(constraints, tag)?.children.map((tree) => child(tree, 0)) ?? [];
  const permitted = bases(0xa0);
  const excluded = bases(0xa1);
  const names = namesOf(certificate, isLeaf, isAnchor);
  if (names.length * (permitted.length + excluded.length) > COMPARISONS_MAX) return false;
  return names.every((name) => {
    // BER may encode a string in chunks. That sets the tag's constructed bit, and does not change the form of the name.
    const against = (all: readonly DerNode[]) =>
      all.filter(({ tag }) => (tag & 31) === (name.tag & 31)).map((base) => isWithin(name, base));
    const inside = against(permitted);
    if (!isAnchor && excluded.some((base) => beginsWithin(name, base))) return false;
    return (inside.length === 0 || inside.includes(true)) && against(excluded).every((within) => within === false);
  });
}

function namesOf({ subject, extensions }: Certificate, isLeaf: boolean, isAnchor: boolean): readonly DerNode[] {
  const listed = extensions.find(Extension.hosts)?.children ?? [];
  const names = [...listed];
  const add = (form: number, value: Buffer) => names.push(readDer(der(form, value)));
  // The common name serves as the host name or e-mail address if there is no alternative name of that form.
  const lacks = (form: number) => !listed.some(({ tag }) => tag === form);
  const isHost = (text: string) => (isLeaf && DOTTED_HOST.test(text)) || (!isAnchor && ANY_HOST.test(text));
  if (subject.children.length > 0) add(Form.directory, subject.raw);
  for (const attribute of subject.children.flatMap(({ children }) => children)) {
    const type = oidOf(child(attribute, 0));
    const text = textOf(child(attribute, 1));
    if (type === MAIL) add(Form.mail, Buffer.from(text));
    if (type !== COMMON_NAME) continue;
    if (isIP(text) !== 0 && lacks(Form.address)) add(Form.address, addressBytes(text));
    if (isHost(text) && lacks(Form.host)) add(Form.host, Buffer.from(text));
  }
  return names;
}

/** Java compares the first four bytes of an IPv6 address with an excluded IPv4 subnet. */
function beginsWithin(name: DerNode, base: DerNode): boolean {
  if (name.tag !== Form.address || name.body.length !== 16) return false;
  return isWithin({ ...name, body: name.body.subarray(0, 4) }, base) === true;
}

/** Undefined if the two cannot be compared. */
function isWithin(name: DerNode, base: DerNode): boolean | undefined {
  if (name.tag !== base.tag) return undefined;
  const text = name.body.toString("latin1").toLowerCase();
  const limit = base.body.toString("latin1").toLowerCase();
  const fits = (host: string) => (limit.startsWith(".") ? host.endsWith(limit) : host === limit);
  switch (name.tag) {
    case Form.host:
      // Java fails on an empty constraint.
      return limit === "" ? undefined : fits(text) || text.endsWith(`.${limit}`);
    case Form.mail:
      if (!text.includes("@")) return undefined;
      return limit.includes("@") ? text === limit : fits(text.slice(text.lastIndexOf("@") + 1));
    case Form.uri: {
      const host = URL.canParse(text) ? new URL(text).hostname : "";
      return host === "" ? undefined : fits(host);
    }
    case Form.directory:
      return comparable(child(name, 0)).startsWith(comparable(child(base, 0)));
    case Form.address: {
      const { length } = name.body;
      const same = (byte: number, at: number) =>
        ((byte ^ base.body.readUInt8(at)) & base.body.readUInt8(length + at)) === 0;
      return base.body.length === 2 * length && name.body.every(same);
    }
    default:
      return undefined;
  }
}
