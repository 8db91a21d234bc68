/** Warns of certificates and CRLs that expire soon. Each kind gets one line, since a trust store may hold hundreds. */

import { comparable } from "@rookery/credentials/internal";
import type { Logger } from "../logger.ts";
import { diallingOf, type Material } from "./material.ts";

const DAY_MS = 86_400_000;
const EXPIRY_WARNING_DAYS = 14;
/** The warning for a CA comes earlier, because a new CA must reach every client. */
const CA_EXPIRY_WARNING_DAYS = 28;
/** Automatic renewal begins earlier than this share of a lifetime before its end: cert-manager's at a third. */
const RENEWAL_SHARE = 1 / 6;

type Validity = { readonly fromMs: number; readonly toMs: number };

export function warnOfExpiry(material: Material, name: string, nowMs: number, logger: Logger): void {
  const { chains } = material;
  const leaves = chains.flatMap((chain) => chain.slice(0, 1));
  const own = mostUrgent(leaves, EXPIRY_WARNING_DAYS, nowMs);
  if (own !== undefined) {
    const { subject, validTo } = own.one.x509;
    logger.warn(
      { code: "CERTIFICATE_EXPIRING", for: name, subject, validTo },
      `this server's certificate ${own.what}; renew it`,
    );
  }

  // An anchor whose key has a later certificate in the store has been renewed.
  const anchors = [...new Set([material.trust, diallingOf(material).trust])].flatMap((trust) =>
    trust.anchors.filter(({ subject, publicKey, toMs }) =>
      trust
        .named(comparable(subject))
        .every((other) => other.toMs <= toMs || !other.publicKey.raw.equals(publicKey.raw)),
    ),
  );
  const others = new Map([...chains.flat(), ...anchors].map((one) => [one.id, one]));
  for (const { id } of leaves) others.delete(id);
  const trusted = mostUrgent([...others.values()], CA_EXPIRY_WARNING_DAYS, nowMs);
  if (trusted !== undefined) {
    const { one, count, what } = trusted;
    const fields = { for: name, subject: one.name, validTo: one.x509.validTo, count };
    logger.warn(
      { code: "CA_CERTIFICATE_EXPIRING", ...fields },
      `a CA or trusted certificate ${what}; renew or remove it`,
    );
  }

  const listed = mostUrgent(latestLists(material), EXPIRY_WARNING_DAYS, nowMs);
  if (listed !== undefined) {
    const { one, count, what } = listed;
    const fields = { for: name, file: one.file, validTo: new Date(one.toMs).toISOString(), count };
    logger.warn(
      { code: "CRL_EXPIRING", ...fields },
      `a CRL ${what}; renew it, or all certificates of its CA are rejected`,
    );
  }
}

/** When the first certificate or CRL that the server depends on expires, by the wall clock. */
export function earliestExpiryMs(material: Material): number {
  return validitiesOf(material).reduce((ms, { toMs }) => Math.min(ms, toMs), Number.POSITIVE_INFINITY);
}

/** When the renewal of the first of them is overdue. One that lives for a day is always within 14 days of its end. */
export function earliestRenewalMs(material: Material): number {
  return validitiesOf(material).reduce((ms, { fromMs, toMs }) => {
    const leadMs = Math.min(EXPIRY_WARNING_DAYS * DAY_MS, (toMs - fromMs) * RENEWAL_SHARE);
    return Math.min(ms, toMs - leadMs);
  }, Number.POSITIVE_INFINITY);
}

/**
 * This server's own chains, and the CRLs. Other CAs of the trust store do not count, since it may hold hundreds that
 * nobody uses. Where the trust store has the issuer, its latest certificate ends the chain, as it does for a peer with
 * the same store.
 */
function validitiesOf(material: Material): readonly Validity[] {
  const { chains, trust } = material;
  const validities: Validity[] = latestLists(material);
  for (const chain of chains) {
    for (const certificate of chain) {
      const issuers = trust.named(comparable(certificate.issuer)).filter((anchor) => certificate.isSignedBy(anchor));
      validities.push(certificate, ...issuers.sort((a, b) => b.toMs - a.toMs).slice(0, 1));
      if (issuers.length > 0) break;
    }
  }
  return validities;
}

/** The issue of each CRL that ends last. */
function latestLists({ lists }: Material) {
  const sorted = lists.toSorted((a, b) => a.list.toMs - b.list.toMs);
  return [
    ...new Map(sorted.map(({ file, list: { series, fromMs, toMs } }) => [series, { file, fromMs, toMs }])).values(),
  ];
}

/** The next one to expire, or else the last one that expired, so that an old expiry does not hide an upcoming one. */
function mostUrgent<T extends { readonly toMs: number }>(all: readonly T[], withinDays: number, nowMs: number) {
  const ending = all.filter(({ toMs }) => toMs - nowMs < withinDays * DAY_MS).sort((a, b) => a.toMs - b.toMs);
  const one = ending.find(({ toMs }) => toMs >= nowMs) ?? ending.at(-1);
  if (one === undefined) return undefined;
  const days = Math.floor((one.toMs - nowMs) / DAY_MS);
  return { one, count: ending.length, what: days < 0 ? "has expired" : `expires within ${days + 1} days` };
}
