import { describe, expect, it } from "vitest";
import { opensslCiphers } from "./cipher-suites.ts";

describe("cipher suites", () => {
  it("cipher suites are accepted by Java's names and by OpenSSL's", () => {
    const names = [
      "TLS_AES_256_GCM_SHA384",
      "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
      "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
      "TLS_RSA_WITH_AES_256_CBC_SHA",
      "SSL_RSA_WITH_AES_128_CBC_SHA",
      "ECDHE-ECDSA-AES128-GCM-SHA256",
    ];
    expect(opensslCiphers(names)).toEqual({
      ciphers:
        "TLS_AES_256_GCM_SHA384:ECDHE-RSA-AES128-GCM-SHA256:ECDHE-ECDSA-CHACHA20-POLY1305:AES256-SHA:AES128-SHA:ECDHE-ECDSA-AES128-GCM-SHA256",
    });
  });

  it("a cipher suite that OpenSSL would silently drop is reported", () => {
    const names = ["TLS_AES_256_GCM_SHA384", "TLS_ECDHE_RSA_WITH_ROT13_SHA256"];
    expect(opensslCiphers(names)).toEqual({ unknown: "TLS_ECDHE_RSA_WITH_ROT13_SHA256" });
  });
});
