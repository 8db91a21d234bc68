import { X509Certificate } from "node:crypto";
import { Server } from "node:tls";
import {
  Certificate,
  Extension,
  NULL,
  OpensslValidator,
  type Path,
  Purpose,
  sequence,
  tagged,
} from "@rookery/credentials/internal";
import { expect, it, vi } from "vitest";
import { authority, extension, type Forged, forge, purpose, text } from "../../test/forge.ts";

const CA = [authority()];
const root = forge("root", undefined, CA);
const issuing = forge("issuing", root, CA);
const narrow = forge("narrow", root, [authority(0)]);
const onlyExample = extension(
  Extension.nameConstraints,
  sequence(tagged(0, sequence(text(0x82, "example.org")))),
  true,
);
const below = (...above: [Forged, ...Forged[]]) => [forge("zk.example.com", above[0]), ...above];
const validator = new OpensslValidator();

function errorOf(path: readonly Forged[], side: "client" | "server") {
  const certificates = path.map(({ certificate }) => new Certificate(new X509Certificate(certificate)));
  return validator.errorOf(certificates as unknown as Path, side);
}

it.each([
  ["a root", below(issuing, root)],
  ["an intermediate authority", below(issuing)],
  ["an expired authority", below(forge("old", undefined, CA, { days: [-9, -1] }))],
  ["its own certificate", [forge("pinned", root)]],
  ["a root that has renewed its key", below(forge("root", root, CA), root)],
])("the OpenSSL validator accepts a path that ends at %s", async (_, path) => {
  expect([await errorOf(path, "client"), await errorOf(path, "server")]).toEqual([undefined, undefined]);
});

it.each([
  ["a signer that is no authority", below(forge("client", root), root)],
  ["an anchor that is no authority", below(forge("client", root))],
  ["a path that is too long", below(forge("x", narrow, CA), narrow)],
  ["a name outside the constraints", below(forge("x", root, [...CA, onlyExample]), root)],
  ["an unknown critical extension", [forge("x", root, [extension("1.2.3", NULL, true)]), root]],
])("the OpenSSL validator refuses %s without help from our own rules", async (_, path) => {
  expect([await errorOf(path, "client"), await errorOf(path, "server")]).toEqual([
    expect.any(String),
    expect.any(String),
  ]);
});

it("the OpenSSL validator keeps the verdicts of the two sides apart", async () => {
  const path = [forge("x", root, [purpose(Purpose.server)]), root];
  expect([await errorOf(path, "client"), await errorOf(path, "server")]).toEqual(["INVALID_PURPOSE", undefined]);
});

it("the OpenSSL validator does not keep the failure of its handshake as a verdict", async () => {
  const path = below(forge("unseen", root, CA), root);
  const creating = vi.spyOn(Server.prototype, "setSecureContext").mockImplementationOnce(() => {
    throw new Error("out of memory");
  });
  const verdicts = [await errorOf(path, "client"), await errorOf(path, "client")];
  creating.mockRestore();
  expect(verdicts).toEqual(["out of memory", undefined]);
});

it("the OpenSSL validator shares a verdict only among leaves that differ in nothing that counts", async () => {
  const by = forge("by", root, CA);
  const verdicts = [errorOf([forge("a", by), by], "client"), errorOf([forge("b", by), by], "client")];
  expect(verdicts[0]).toBe(verdicts[1]);
  expect(await verdicts[0]).toBeUndefined();
  expect(await errorOf([forge("a", by, [purpose(Purpose.server)]), by], "client")).toBe("INVALID_PURPOSE");
  const constrained = forge("constrained", root, [...CA, onlyExample]);
  expect(await errorOf([forge("zk.example.org", constrained), constrained], "client")).toBeUndefined();
  expect(await errorOf([forge("zk.example.com", constrained), constrained], "client")).toMatch(
    /^(UNSPECIFIED|PERMITTED_VIOLATION)$/,
  );
});
