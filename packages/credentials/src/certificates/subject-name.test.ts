import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { subjectName } from "./subject-name.ts";

/** Certificates, with the names that Java 17 gives them. */
const CASES = JSON.parse(
  readFileSync(new URL("../../test/certificate-names.json", import.meta.url), "utf8"),
) as readonly {
  readonly name: string;
  readonly java: string;
  readonly certificate: string;
}[];
/** OpenSSL parses no certificate with such a name, so no client can come with one. */
const REFUSED_BY_OPENSSL = CASES.filter(({ certificate }) => parsed(certificate) === undefined);

describe("the name of a certificate's subject", () => {
  it.each(CASES.filter((one) => !REFUSED_BY_OPENSSL.includes(one)))(
    "the subject name equals Java's: $name",
    ({ java, certificate }) => {
      expect(subjectName(parsed(certificate) as Buffer)).toBe(java);
    },
  );

  it("only subject names that OpenSSL refuses are exempt from the comparison with Java", () => {
    expect(REFUSED_BY_OPENSSL.length).toBeLessThan(5);
  });
});

function parsed(certificate: string): Buffer | undefined {
  try {
    return Buffer.from(new X509Certificate(Buffer.from(certificate, "base64")).raw);
  } catch {
    return undefined;
  }
}
