import { expect, it } from "vitest";
import { proxyFor } from "./proxy.ts";

const BUCKET = "https://backups.s3.example.com/key";
const chosen = (url: string, env: Record<string, string>) => proxyFor(new URL(url), env)?.origin;

it.each([
  [BUCKET, { HTTPS_PROXY: "http://secure:1", HTTP_PROXY: "http://plain:2" }, "http://secure:1"],
  ["http://minio:9000", { HTTPS_PROXY: "http://secure:1", HTTP_PROXY: "http://plain:2" }, "http://plain:2"],
  [BUCKET, { HTTP_PROXY: "http://plain:2" }, undefined],
  [BUCKET, { HTTPS_PROXY: "upper:1", https_proxy: "lower:2" }, "http://lower:2"],
  [BUCKET, { HTTPS_PROXY: "https://upper:1", https_proxy: "" }, "https://upper:1"],
  ["http://localhost:9000", { HTTP_PROXY: "plain:2" }, undefined],
  ["http://[::1]:9000", { HTTP_PROXY: "plain:2" }, undefined],
])("a request to %s with %j uses the proxy %s", (url, env, proxy) => {
  expect(chosen(url, env)).toBe(proxy);
});

it.each([
  ["*", BUCKET, true],
  ["other, EXAMPLE.com", BUCKET, true],
  [".example.com", BUCKET, true],
  ["*.example.com", BUCKET, true],
  ["example.com:443", BUCKET, true],
  ["example.com:9000", BUCKET, false],
  ["ample.com,,.", BUCKET, false],
  ["192.0.2.0/24", "https://192.0.2.7", true],
  ["192.0.2.0/30,0.2.7,192.0.2.0/99,::/0", "https://192.0.2.7", false],
  ["2001:db8::7", "https://[2001:db8::7]", true],
  ["[2001:db8::7]:9000", "https://[2001:db8::7]:9000", true],
  ["2001:db8::/32", "https://[2001:db8::7]", true],
])("NO_PROXY=%s exempts %s: %s", (NO_PROXY, url, isExempt) => {
  expect(chosen(url, { HTTPS_PROXY: "proxy:1", NO_PROXY })).toBe(isExempt ? undefined : "http://proxy:1");
});

it.each(["socks5://ann:hidden@proxy", "ann:hidden@proxy:port"])(
  "the proxy URL %s is refused without showing its password",
  (HTTPS_PROXY) => {
    expect(() => chosen(BUCKET, { HTTPS_PROXY })).toThrow(/^HTTPS_PROXY must be an HTTP or HTTPS proxy(?!.*hidden)/);
  },
);
