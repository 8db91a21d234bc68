/**
 * A differential test: Rookery accepts no certificate chain that Java refuses. SEED is the first seed, and CHAINS their
 * number.
 */
import { X509Certificate } from "node:crypto";
import { Certificate, child, Extension, Revocation, readRevocationLists, Trust } from "@rookery/credentials/internal";
import { outputOf } from "@rookery/testkit/process";
import { expect, it } from "vitest";
import type { Forged } from "../forge.ts";
import { type RandomChain, randomChain } from "./random-chain.ts";

const FIRST = Number(process.env.SEED ?? 1);
const COUNT = Number(process.env.CHAINS ?? 20_000);
const ACCEPTED = "accepted";
const AGREED = "both accept";
const WRONG = "only Java refuses";

const read = ({ certificate }: Forged) => new Certificate(new X509Certificate(certificate));

/** The path that Rookery accepts, or its reason. */
async function rookeryVerdict({
  side,
  takesWeak,
  trusted,
  shown,
  lists,
}: RandomChain): Promise<readonly Buffer[] | string> {
  const nowMs = Date.now();
  try {
    const trust = new Trust(trusted.map(read));
    const path = await trust.pathOf(read(shown[0]), shown.slice(1).map(read), { side, nowMs, takesWeak });
    if (typeof path === "string") return path;
    const known = lists.length === 0 ? [] : await readRevocationLists(Buffer.from(lists.join("")));
    const rejection = known.length === 0 ? undefined : new Revocation(trust, known).rejectionReason(path, [], nowMs);
    return rejection ?? path.map(({ x509 }) => x509.raw);
  } catch (error) {
    return `its certificate cannot be read (${(error as Error).message})`;
  }
}

function javaLine({ side, trusted, lists }: RandomChain, shown: readonly Buffer[]): string {
  const field = (all: readonly Buffer[]) => all.map((der) => der.toString("base64")).join(",") || "-";
  const encoded = lists.map((pem) => Buffer.from(pem.replace(/-----.*?-----/g, ""), "base64"));
  return `${side} ${field(trusted.map(({ certificate }) => certificate))} ${field(shown)} ${field(encoded)}\n`;
}

it(`accepts none of ${COUNT} chains that Java refuses`, { timeout: 60_000 + 100 * COUNT }, async () => {
  const ours: string[] = [];
  const lines: string[] = [];
  for (let seed = FIRST; seed < FIRST + COUNT; seed++) {
    const chain = randomChain(seed);
    const verdict = await rookeryVerdict(chain);
    ours.push(typeof verdict === "string" ? verdict : ACCEPTED);
    // TLS 1.3 allows any order and unneeded certificates. Java fails on some of both, so it is then asked about the
    // path itself.
    const isReordered = typeof verdict !== "string" && (chain.isUnordered || chain.shown.length > verdict.length);
    lines.push(javaLine(chain, isReordered ? verdict : chain.shown.map(({ certificate }) => certificate)));
  }
  const command = ["java", "-Xss512k", "-XX:TieredStopAtLevel=1", `${import.meta.dirname}/Verdicts.java`] as const;
  const theirs = (await outputOf(command, { input: lines.join(""), timeoutMs: 60_000 + 50 * COUNT }))
    .trim()
    .split("\n");
  expect(theirs).toHaveLength(COUNT);

  const seedsOf = new Map<string, number[]>();
  const wronglyAccepted: string[] = [];
  for (const [at, verdict] of ours.entries()) {
    const kind = kindOf(verdict, theirs[at] as string, FIRST + at);
    if (kind === WRONG) wronglyAccepted.push(`seed ${FIRST + at}: ${theirs[at]}`);
    seedsOf
      .set(kind, seedsOf.get(kind) ?? [])
      .get(kind)
      ?.push(FIRST + at);
  }
  for (const [kind, seeds] of [...seedsOf].sort())
    process.stdout.write(`${`${seeds.length}`.padStart(7)}  ${kind} (first seed ${seeds[0]})\n`);
  expect(wronglyAccepted).toEqual([]);
  // Refusing everything must not pass.
  expect(seedsOf.get(AGREED)?.length).toBeGreaterThan(COUNT / 4);
});

function kindOf(ours: string, theirs: string, seed: number): string {
  if (theirs === "crashed") return `Java crashes, and Rookery ${ours === ACCEPTED ? "accepts" : "refuses"}`;
  const reason = ours.replace(/ \((CN|OU|email|1\.|[A-Z][a-z]{2} ).*?\)/g, "").replace(/: .*/, "");
  if (theirs === ACCEPTED) return ours === ACCEPTED ? AGREED : `only Rookery refuses: ${reason}`;
  if (ours !== ACCEPTED) return "both refuse";
  // Java uses such a CA's CRL only if its search for another signing key happens to come back to the same one.
  const lacksKeyUsage = (one: Forged) => read(one).extensions.find(Extension.keyUsage) === undefined;
  const isUndetermined = theirs.includes("Could not determine revocation status");
  if (isUndetermined && randomChain(seed).shown.slice(1).some(lacksKeyUsage))
    return "Java cannot use the list of an intermediate authority without key usage";
  // Java gives the reason for the last anchor that it tried, which may be a namesake with another key.
  const isForNames = theirs.includes("name constraints check failed");
  const isMasked = theirs.includes("signature check failed") && randomChain(seed).trusted.length > 1;
  if ((isForNames || isMasked) && losesPermittedNames(randomChain(seed)))
    return "Java forgets permitted names when it merges the constraints of two authorities";
  return WRONG;
}

/**
 * If an intermediate CA permits several names of a form that the constraints above it lack, Java keeps only the first
 * (`GeneralSubtrees.intersect`). RFC 5280 keeps all.
 */
function losesPermittedNames({ shown, trusted }: RandomChain): boolean {
  const above = new Set<number>();
  const intermediates = shown.slice(1).filter((one) => !trusted.includes(one));
  for (const one of intermediates.reverse()) {
    const permitted = read(one)
      .extensions.find(Extension.nameConstraints)
      ?.children.find(({ tag }) => tag === 0xa0);
    const forms = permitted?.children.map((subtree) => child(subtree, 0).tag) ?? [];
    if (above.size > 0 && forms.some((form, at) => !above.has(form) && forms.indexOf(form) < at)) return true;
    for (const form of forms) above.add(form);
  }
  return false;
}
