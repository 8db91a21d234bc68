import { type Credential, createAuthority, pemPair, toPem } from "@rookery/credentials";
import { openMemoryEngine } from "@rookery/storage";
import { afterAll, expect, it } from "vitest";
import { TestCertificates, validity } from "../../test/certificates.ts";
import { authority, forge, listOf } from "../../test/forge.ts";
import { freePorts, member } from "../../test/stations.ts";
import { STATE_TABLES, startServer } from "../index.ts";
import { earliestExpiryMs, earliestRenewalMs } from "./expiry-warnings.ts";
import { loadMaterial } from "./material.ts";
import { TLS_DEFAULTS } from "./tls-options.ts";

const certificates = new TestCertificates();
afterAll(() => certificates[Symbol.dispose]());
const [brief, lasting, expired] = [10, 900, -1].map((days) =>
  createAuthority({ commonName: `CA ${days}`, ...validity(-9, days) }),
) as [Credential, Credential, Credential];

it.each<[string, issuer: Credential, trusted: Credential[], days: number]>([
  ["the server's own certificate", lasting, [lasting], 100],
  ["its CA, if that ends first", brief, [brief], 10],
  ["no other CA of the trust store", lasting, [expired, brief, lasting], 100],
  ["the server's own certificate, if the trust store lacks its CA", lasting, [expired], 100],
])("the earliest expiry is that of %s", async (_, issuer, trusted, days) => {
  const { cert, key } = pemPair(certificates.issue({ commonName: "server", ...validity(-1, 100) }, issuer));
  const keyStore = certificates.file("own.pem", cert + key);
  const trustStore = certificates.file("trusted.pem", trusted.map(({ certificate }) => toPem(certificate)).join(""));
  const material = await loadMaterial({ ...TLS_DEFAULTS, keyStore, trustStore });
  expect(Math.round((earliestExpiryMs(material) - Date.now()) / 86_400_000)).toBe(days);
});

type Days = [from: number, to: number];

it.each<[string, own: Days, ca: Days, lists: Days[], expiry: number, renewal: number]>([
  ["a certificate for a year", [-1, 364], [-1, 900], [], 364, 350],
  ["a certificate for a day", [-0.25, 0.75], [-1, 900], [], 0.75, 0.75 - 1 / 6],
  ["a CA that ends soon after a certificate for a day", [-0.25, 0.75], [-900, 10], [], 0.75, -4],
  ["a CRL", [-1, 364], [-1, 900], [[-29, 1]], 1, -4],
  ["an expired CRL", [-1, 364], [-1, 900], [[-7, -1]], -1, -2],
  [
    "a renewed CRL beside its earlier issue",
    [-1, 364],
    [-1, 900],
    [
      [-1, 5],
      [-7, -1],
    ],
    5,
    4,
  ],
])("expiry and renewal are due in time with %s", async (_, days, caDays, lists, expiry, renewal) => {
  const ca = forge("CA", undefined, [authority()], { days: caDays });
  const { cert, key } = pemPair(forge("server", ca, [], { days }));
  const material = await loadMaterial({
    ...TLS_DEFAULTS,
    keyStore: certificates.file("own.pem", cert + key),
    trustStore: certificates.file("trusted.pem", toPem(ca.certificate)),
    revocationLists: lists.map((list, at) => certificates.file(`${at}.crl`, listOf(ca, [], list))),
  });
  expect((earliestExpiryMs(material) - Date.now()) / 86_400_000).toBeCloseTo(expiry, 1);
  expect((earliestRenewalMs(material) - Date.now()) / 86_400_000).toBeCloseTo(renewal, 1);
});

it("a server has the expiry of its certificate for clients or peers as a metric, and none without TLS", async () => {
  const days = validity(-1, 5);
  const keyStore = certificates.store("clients.pem", certificates.issue({ commonName: "server", ...days }));
  const seconds = Math.floor(days.to.getTime() / 1000);
  const metricWith = async (options: object) => {
    await using server = await startServer(openMemoryEngine({ tables: STATE_TABLES }), { clientPort: 0, ...options });
    return [...server.admin.metrics()].filter(({ name }) => name.startsWith("certificate_"));
  };
  expect(await metricWith({ secureClientPort: 0, tls: { keyStore } })).toMatchObject([
    { name: "certificate_expiry_timestamp_seconds", value: seconds },
    { name: "certificate_renewal_timestamp_seconds", value: expect.closeTo(seconds - 86_400, -1) },
  ]);
  const trustStore = `${certificates.directory}/ca.pem`;
  const members = (await freePorts(1)).map((port) => member(1, port));
  expect(await metricWith({ ensemble: { sid: 1, members, secure: true, tls: { keyStore, trustStore } } })).toEqual(
    await metricWith({ secureClientPort: 0, tls: { keyStore } }),
  );
  expect(await metricWith({})).toEqual([]);
});
