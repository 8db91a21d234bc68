import { execFileSync } from "node:child_process";
import { closeSync, constants, openSync, readFileSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { createAuthority, toPem } from "@rookery/credentials";
import { afterAll, expect, it, onTestFinished, vi } from "vitest";
import { TestCertificates, validity } from "../../test/certificates.ts";
import { SILENT } from "../logger.ts";
import { RUNTIME } from "../runtime.ts";
import { TlsIdentity } from "./key-store-reloader.ts";

const certificates = new TestCertificates();
afterAll(() => certificates[Symbol.dispose]());

it.skipIf(process.platform === "win32")("a pipe is read once, and the files beside it are reloaded", async () => {
  const keyStore = `${certificates.directory}/keys.pipe`;
  execFileSync("mkfifo", [keyStore]);
  const keys = readFileSync(certificates.store("own.pem", certificates.issue({ commonName: "own" })));
  const trustStore = certificates.file("trusted.pem", toPem(certificates.authority.certificate));
  const warn = vi.fn();
  const [identity] = await Promise.all([
    TlsIdentity.open("clients", { keyStore, trustStore, reload: false }, RUNTIME, { ...SILENT, warn }),
    writeFile(keyStore, keys),
  ]);
  onTestFinished(() => {
    identity.close();
    // A read that waits for a writer would keep the process from exiting.
    closeSync(openSync(keyStore, constants.O_RDWR | constants.O_CREAT));
  });
  const trustedAfter = async (commonName: string) => {
    writeFileSync(trustStore, toPem(createAuthority({ commonName, ...validity(-1, 999) }).certificate));
    await identity.poll();
    return identity.material.trust.anchors.map(({ x509 }) => x509.subject);
  };

  utimesSync(keyStore, 1, 1);
  expect(await trustedAfter("Second")).toEqual(["CN=Second"]);
  // A corrupt file takes the path on which each file is read by itself.
  writeFileSync(trustStore, "corrupt");
  await identity.poll();
  expect(JSON.stringify(warn.mock.calls)).toContain("trusted.pem cannot be used");
  rmSync(keyStore);
  expect(await trustedAfter("The third")).toEqual(["CN=The third"]);
  expect(JSON.stringify(warn.mock.calls)).not.toContain("keys.pipe");
  expect(identity.material.certificate.subject).toBe("CN=own");
});
