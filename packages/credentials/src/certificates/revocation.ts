/**
 * Decides whether a certificate of a valid path is revoked. Each one below the anchor needs a status from its CA, by
 * OCSP or by a CRL. Without one it is refused, as by ZooKeeper. An anchor needs no status, but is refused if a CRL
 * lists it.
 */
import { certificateLabel } from "./path-rules.ts";
import type { RevocationList } from "./revocation-list.ts";
import type { Trust } from "./trust.ts";
import { type Certificate, comparable, Extension, type Path } from "./x509.ts";

/** The status from an OCSP responder, or why there is none. */
export type OcspStatus = "good" | "revoked" | { readonly unknown: string };

const REVOKED = "has been revoked: issue a new one";

export class Revocation {
  private readonly trust: Trust;
  private readonly lists: readonly RevocationList[];

  constructor(trust: Trust, lists: readonly RevocationList[]) {
    this.trust = trust;
    this.lists = lists;
  }

  /** @param answers - The OCSP status of each certificate below the anchor. Empty if no responder was asked. */
  rejectionReason(path: Path, answers: readonly OcspStatus[], nowMs: number): string | undefined {
    for (const [at, one] of path.entries()) {
      const issuer = path[at + 1];
      const who = certificateLabel(one, at);
      if (issuer === undefined) return this.isAnchorRevoked(one, nowMs, new Set()) ? `${who} ${REVOKED}` : undefined;
      const lists = this.listsFor(one, (list) => list.isSignedBy(issuer), nowMs);
      const answer = answers[at];
      const isListed = lists.some((list) => list.names(one)) || this.isListedByRenewedKey(one, path, nowMs);
      if (answer === "revoked" || isListed) return `${who} ${REVOKED}`;
      const covering = lists.filter((list) => list.covers(one));
      if (answer === "good" || covering.some(({ fromMs, toMs }) => fromMs <= nowMs && nowMs <= toMs)) continue;
      if (answer !== undefined) return `cannot determine whether ${who} is revoked (ocsp): ${answer.unknown}`;
      if (covering.length === 0) return `there is no CRL of the CA that signed ${who}: add one, or disable CRL checks`;
      return covering.some(({ toMs }) => toMs < nowMs)
        ? `the CRL has expired: renew it (${issuer.name})`
        : "the CRL is not valid yet: check this server's clock";
    }
    return undefined;
  }

  /**
   * A CA that has renewed its key keeps its name, and revokes with the new key what the old one signed (RFC 5280,
   * section 6.3.3). As in Java, that takes key identifiers in both the list and the certificate.
   */
  private isListedByRenewedKey(one: Certificate, path: readonly Certificate[], nowMs: number): boolean {
    if (one.extensions.find(Extension.issuerKey) === undefined) return false;
    const name = comparable(one.issuer);
    const inPath = path.slice(1).filter(({ subject }) => comparable(subject) === name);
    return [...inPath, ...this.trust.named(name)].some((signer) =>
      this.listsFor(one, (list) => list.hasKeyId && list.isSignedBy(signer), nowMs).some((list) => list.names(one)),
    );
  }

  /** The CRLs of the certificate's CA, without those that a later issue has superseded. */
  private listsFor({ issuer }: Certificate, isOwn: (list: RevocationList) => boolean, nowMs: number) {
    const name = comparable(issuer);
    const own = this.lists.filter((list) => list.issuer === name && isOwn(list));
    return own.filter(
      (list) => !own.some(({ series, fromMs }) => series === list.series && list.fromMs < fromMs && fromMs <= nowMs),
    );
  }

  /** Whether a list names the anchor, or a CA of the trust store above it. */
  private isAnchorRevoked(anchor: Certificate, nowMs: number, seen: Set<string>): boolean {
    if (this.lists.length === 0 || seen.has(anchor.id)) return false;
    seen.add(anchor.id);
    const namesakes = this.trust.named(comparable(anchor.issuer));
    const signers = namesakes.filter((one) => anchor.isSignedBy(one));
    // The trust store may lack the signer. The operator has configured the CRL, so it counts unless it is known to be
    // another CA's.
    const isOwn = (list: RevocationList) =>
      signers.length > 0 ? signers.some((one) => list.isSignedBy(one)) : !namesakes.some((one) => list.isSignedBy(one));
    if (this.listsFor(anchor, isOwn, nowMs).some((list) => list.names(anchor))) return true;
    if (signers.length > 0 && this.isListedByRenewedKey(anchor, [], nowMs)) return true;
    return signers.some((one) => this.isAnchorRevoked(one, nowMs, seen));
  }
}
