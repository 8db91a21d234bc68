/**
 * Finds the path from a certificate to the trust store. As in Java, every certificate of the store is an anchor, whoever signed it, and an
 * anchor signs beyond its own end. OpenSSL cannot do this: it wants a valid root, and tries only the first authority of a name. Node lets
 * nobody step in there. So OpenSSL checks the signatures, and the rules of RFC 5280, section 6.1, are here. `revocation.ts` comes next.
 *
 * No policy is asked for, so policies are not followed, as in OpenSSL.
 */
import { permitsNames } from "./name-constraints.ts";
import { hasWeakKey, hasWeakSignature } from "./signatures.ts";
import { type Certificate, comparable, Extension, Purpose, Usage } from "./x509.ts";

/** The most certificates in a path, and the most that are read of those that the other side shows. It is Java's bound, too. */
export const CHAIN_LENGTH_MAX = 10;
/** How many signatures one search may check. The other side chooses its certificates, and could make a maze of them. */
const SIGNATURES_MAX = 32;
const REMEMBERED_MAX = 1024;
const UNDERSTOOD: readonly string[] = Object.values(Extension);

/** The other side's own certificate comes first, and an anchor last. A pinned certificate is both. */
export type Path = readonly [Certificate, ...Certificate[]];

export interface Occasion {
  /** What the owner of the certificate is in this connection. */
  readonly side: "client" | "server";
  readonly nowMs: number;
  /** Whether short keys and old hashes pass. */
  readonly takesWeak: boolean;
}

export class Trust {
  readonly anchors: readonly Certificate[];
  private readonly ids: ReadonlySet<string>;
  private readonly byName = new Map<string, Certificate[]>();
  /** The authorities in the middle of good paths. A resumed session shows none. They are judged anew each time. */
  private readonly remembered = new Map<string, Certificate>();

  constructor(anchors: readonly Certificate[]) {
    this.anchors = anchors;
    this.ids = new Set(anchors.map(({ id }) => id));
    for (const anchor of anchors) {
      const name = comparable(anchor.subject);
      this.byName.set(name, [...this.named(name), anchor]);
    }
  }

  /** The anchors whose subject has this `comparable` name. */
  named(name: string): readonly Certificate[] {
    return this.byName.get(name) ?? [];
  }

  /**
   * A good path, or else the reason for people.
   * @param shown - The other certificates that came with it, in any order. Undefined for a resumed session.
   */
  pathOf(leaf: Certificate, shown: readonly Certificate[] | undefined, occasion: Occasion): Path | string {
    let first: string | undefined;
    const between = shown ?? [...this.remembered.values()].reverse();
    for (const path of this.paths([leaf], leaf, between, { signatures: SIGNATURES_MAX })) {
      const objection = objectionTo(path, occasion);
      if (objection === undefined) return this.remember(path);
      first ??= objection;
    }
    if (first !== undefined) return first;
    if (leaf.isSelfIssued)
      return "its certificate is signed by itself: add it to the trust store, or have an authority of the trust store sign one";
    const [namesake] = this.named(comparable(leaf.issuer));
    const hint = namesake === undefined ? "" : ` (${namesake.name} there has another key, or may not sign)`;
    return `no authority of the trust store has signed its certificate${hint}: add the one that has`;
  }

  private *paths(
    path: Path,
    last: Certificate,
    between: readonly Certificate[],
    left: { signatures: number },
  ): Generator<Path> {
    if (this.ids.has(last.id)) {
      yield path;
      return;
    }
    if (path.length === CHAIN_LENGTH_MAX) return;
    for (const next of [...this.named(comparable(last.issuer)), ...between]) {
      if (path.some(({ id }) => id === next.id) || !last.x509.checkIssued(next.x509)) continue;
      if (left.signatures-- <= 0) return;
      if (last.isSignedBy(next)) yield* this.paths([...path, next], next, between, left);
    }
  }

  private remember(path: Path): Path {
    for (const authority of path.slice(1, -1)) {
      this.remembered.delete(authority.id);
      this.remembered.set(authority.id, authority);
    }
    for (const id of this.remembered.keys()) {
      if (this.remembered.size <= REMEMBERED_MAX) break;
      this.remembered.delete(id);
    }
    return path;
  }
}

/** How a reason names the certificate at that place of a path. What varies stands in brackets: the log counts reasons by the text before. */
export function called({ name }: Certificate, at: number): string {
  return at === 0 ? "its certificate" : `the certificate of its authority (${name})`;
}

function objectionTo(path: Path, occasion: Occasion): string | undefined {
  for (const [at, one] of path.entries()) {
    const isAnchor = at === path.length - 1;
    const flaw =
      (at > 0 ? flawOfSigner(one, path.slice(0, at), isAnchor) : undefined) ??
      // Java takes a pinned certificate after its end, too. Then a short life would not help against a stolen key.
      (at === 0 || !isAnchor ? flawOfDates(one, occasion.nowMs) : undefined) ??
      flawOfUse(one, occasion.side, at === 0) ??
      (occasion.takesWeak ? undefined : flawOfStrength(one, isAnchor));
    if (flaw !== undefined) return `${called(one, at)} ${flaw}`;
  }
  return undefined;
}

function flawOfSigner(signer: Certificate, below: readonly Certificate[], isAnchor: boolean): string | undefined {
  // Old roots do not say that they are authorities. A key usage that is there allows signing, or the path would not have been found.
  const isOldRoot = () =>
    isAnchor && signer.isSelfIssued && (signer.isVersion1 || signer.extensions.find(Extension.keyUsage) !== undefined);
  const max = signer.authoritiesBelowMax ?? (isOldRoot() ? Number.POSITIVE_INFINITY : -1);
  if (max < 0) return "may not sign others: its basic constraints must say CA:TRUE";
  const counted = below.filter((one, at) => at === 0 || !one.isSelfIssued);
  if (counted.length - 1 > max) return `allows only ${max} authorities below it`;
  if (counted.every((one, at) => permitsNames(signer, one, at === 0))) return undefined;
  return "may not sign these names: see its name constraints";
}

function flawOfDates({ fromMs, toMs, x509 }: Certificate, nowMs: number): string | undefined {
  if (nowMs > toMs) return `has expired (${x509.validTo}): renew it`;
  return nowMs < fromMs ? "is not valid yet: look at both clocks" : undefined;
}

function flawOfUse({ extensions, purposes }: Certificate, side: Occasion["side"], isLeaf: boolean): string | undefined {
  const strange = extensions.critical.find((name) => !UNDERSTOOD.includes(name));
  if (strange !== undefined) return `has a critical extension that is not known here (${strange})`;
  if (purposes !== undefined && !purposes.includes(Purpose[side]) && !purposes.includes(Purpose.any))
    return "is not meant for this side of a connection: its extended key usage must name both, or none";
  if (!isLeaf) return undefined;
  const isServer = side === "server";
  if (!extensions.allows(Extension.keyUsage, Usage.signs | Usage.agrees | (isServer ? Usage.enciphers : 0)))
    return "is not meant for TLS: its key usage must have digitalSignature";
  if (extensions.allows(Extension.netscapeType, isServer ? 0x40 : 0x80)) return undefined;
  return `is not meant for this side of a connection: its nsCertType must have ${side}`;
}

function flawOfStrength(one: Certificate, isAnchor: boolean): string | undefined {
  if (hasWeakKey(one)) return "has a key that is too short: take RSA with 2048 bits, or a curve with 256";
  return !isAnchor && hasWeakSignature(one) ? "is signed with a weak hash: have it signed with SHA-256" : undefined;
}
