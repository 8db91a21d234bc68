/** Certificates for a test, in a directory of its own that goes with the test. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type CertificateOptions, type Credential, createAuthority, issue, pemPair, toPem } from "@rookery/credentials";

const DAY_MS = 86_400_000;

export class TestCertificates implements Disposable {
  readonly directory = mkdtempSync(join(tmpdir(), "rookery-tls-"));
  readonly authority: Credential;

  constructor() {
    this.authority = createAuthority({ commonName: "Trial", ...validity(-1, 3650) });
    this.file("ca.pem", toPem(this.authority.certificate));
  }

  /** Signed by the CA, unless another is named; valid for a year. */
  issue(
    wanted: Partial<CertificateOptions> & Pick<CertificateOptions, "commonName">,
    by: Credential = this.authority,
  ): Credential {
    return issue(by, { ...validity(-1, 365), ...wanted });
  }

  /** A key store for it. */
  store(name: string, credential: Credential): string {
    const { cert, key } = pemPair(credential);
    return this.file(name, cert + key);
  }

  file(name: string, content: string): string {
    const path = join(this.directory, name);
    writeFileSync(path, content);
    return path;
  }

  [Symbol.dispose](): void {
    rmSync(this.directory, { recursive: true, force: true });
  }
}

export function validity(fromDays: number, toDays: number): { readonly from: Date; readonly to: Date } {
  return { from: new Date(Date.now() + fromDays * DAY_MS), to: new Date(Date.now() + toDays * DAY_MS) };
}
