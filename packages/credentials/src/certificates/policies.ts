/**
 * Certificate policies, which OpenSSL checks only with a flag that Node cannot set. Source: RFC 5280, sections 6.1.3 to
 * 6.1.5. Any policy is acceptable to us, so only the deepest level of the RFC's policy tree matters, and a set stands
 * for it.
 */
import { child, type DerNode, integerOf, oidOf } from "../der.ts";
import { type Certificate, Extension, type Path, partOf } from "./x509.ts";

const ANY = "2.5.29.32.0";
const Constraint = { requireExplicit: 0x80, inhibitMapping: 0x81 } as const;

/** Whether the path has a policy wherever one of its CAs demands it. The anchor's own policies do not count. */
export function satisfiesPolicies(path: Path): boolean {
  let expected: ReadonlySet<string> = new Set([ANY]);
  // How many more certificates may lack a policy, map policies, or stand for any policy.
  let left = { explicit: path.length, mapping: path.length, any: path.length };
  for (let at = path.length - 2; at >= 0; at--) {
    const certificate = path[at] as Certificate;
    const { extensions } = certificate;
    const counts = at === 0 || !certificate.isSelfIssued;
    const valid = validPolicies(certificate, expected, left.any > 0 || !counts);
    if (valid.size === 0 && left.explicit <= 0) return false;
    const mappings = at === 0 ? [] : (extensions.find(Extension.policyMappings)?.children ?? []);
    const pairs = mappings.map((pair) => [oidOf(child(pair, 0)), oidOf(child(pair, 1))] as const);
    if (pairs.some((pair) => pair.includes(ANY))) return false;
    expected = mapped(valid, pairs, left.mapping > 0);
    const constraints = extensions.find(Extension.policyConstraints);
    const next = (now: number, limit: DerNode | undefined) =>
      Math.min(counts ? now - 1 : now, limit === undefined ? now : integerOf(limit));
    left = {
      explicit: next(left.explicit, partOf(constraints, Constraint.requireExplicit)),
      mapping: next(left.mapping, partOf(constraints, Constraint.inhibitMapping)),
      any: next(left.any, extensions.find(Extension.noAnyPolicy)),
    };
  }
  return left.explicit > 0 || expected.size > 0;
}

/** Java refuses critical policy qualifiers, because nothing processes them. */
export function hasCriticalQualifiers({ extensions }: Certificate): boolean {
  if (!extensions.critical.includes(Extension.policies)) return false;
  return extensions.find(Extension.policies)?.children.some(({ children }) => children.length > 1) ?? false;
}

function validPolicies({ extensions }: Certificate, expected: ReadonlySet<string>, allowsAny: boolean): Set<string> {
  const own = extensions.find(Extension.policies)?.children.map((policy) => oidOf(child(policy, 0))) ?? [];
  const named = own.filter((policy) => policy !== ANY && (expected.has(policy) || expected.has(ANY)));
  return new Set(allowsAny && own.includes(ANY) ? [...named, ...expected] : named);
}

function mapped(
  valid: ReadonlySet<string>,
  pairs: readonly (readonly [from: string, to: string])[],
  allowsMapping: boolean,
): Set<string> {
  const expected = new Set(valid);
  for (const [from] of pairs) expected.delete(from);
  for (const [from, to] of allowsMapping ? pairs : []) {
    if (valid.has(from) || valid.has(ANY)) expected.add(to);
  }
  return expected;
}
