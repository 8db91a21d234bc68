import { describe, expect, it } from "vitest";
import { certificateIdentities, isDistinguishedName } from "./x509-scheme.ts";

describe("the scheme x509", () => {
  it.each([
    "CN=client,O=Trial",
    "cn = a , o=b+OU=c; C=DE",
    'CN="a, b"',
    "CN=a\\,b",
    "1.2.840.113549.1.9.1=#160161,CN=x",
    "OID.2.5.4.3=x",
    "EMAILADDRESS=a@b",
    "CN=",
    "",
  ])("the x509 scheme accepts the distinguished names that Java accepts: %s", (text) => {
    expect(isDistinguishedName(text)).toBe(true);
  });

  it.each(["client", "CN", "CN=a,", "XX=a", "CN=a,b", 'CN="a', "CN=a<b", "=a", "CN=#zz", " "])(
    "the x509 scheme refuses an invalid distinguished name: %s",
    (text) => {
      expect(isDistinguishedName(text)).toBe(false);
    },
  );

  it("a distinguished name of any length is checked in linear time", () => {
    for (const text of [" ", "CN= ", 'CN="', "CN=#00"])
      expect(typeof isDistinguishedName(`${text + " ".repeat(1e6)}\\`)).toBe("boolean");
  });

  it("the x509 scheme makes the holder of one certificate the super user", () => {
    expect(certificateIdentities("CN=a", "CN=a")).toEqual([
      { scheme: "super", id: "CN=a" },
      { scheme: "x509", id: "CN=a" },
    ]);
    expect(certificateIdentities("CN=b", "CN=a")).toEqual([{ scheme: "x509", id: "CN=b" }]);
  });
});
