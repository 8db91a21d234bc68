/**
 * A differential test of host name verification: where Java and ZooKeeper's own verifier agree, Rookery agrees with
 * them.
 */
import { generateKeyPairSync, X509Certificate } from "node:crypto";
import { der, Extension, isFor, oid, sequence, set, Tag } from "@rookery/credentials/internal";
import { outputOf } from "@rookery/testkit/process";
import { fetchZooKeeper } from "@rookery/testkit/zookeeper";
import { expect, it } from "vitest";
import { extension, forge, text } from "../forge.ts";

const HOSTS = ["localhost", "zk1.example.org", "ZK1.Example.org", "a.zk1.example.org", "example.org", "zk.local"];
const ADDRESSES = ["127.0.0.1", "10.0.0.1", "::1"];
const NAMES = [
  ...HOSTS,
  "*.example.org",
  "zk*.example.org",
  "*1.example.org",
  "zk1*1.example.org",
  "*.local",
  "*",
  ".example.org",
  "alice",
  "127.0.0.1",
  "zk1.example.org\0.evil.org",
  "z\u212a.local",
];

/** Java and ZooKeeper accept these, and RFC 6125 and OpenSSL do not: a wildcard below the first label. */
const LOOSE = ["zk1.*.org", "zk1.example.*"];

const TYPES: Readonly<Record<string, string>> = { CN: "2.5.4.3", O: "2.5.4.10" };
/** `/` separates the parts of a subject, and `+` the attributes of a part. */
const SUBJECTS = [
  "O=example",
  ...[...NAMES, ...LOOSE].flatMap((name) => [`CN=${name}`, `CN=${name}/O=example`, `O=example+CN=${name}`]),
  ...["localhost", "*.example.org", "127.0.0.1"].flatMap((name) => [
    `CN=${name}/CN=alice`,
    `CN=alice/CN=${name}`,
    `CN=${name}/CN=alice/O=example`,
    `CN=${name}/CN=zk1.example.org`,
    `CN=${name}/CN=a+CN=b`,
    `CN=${name}+CN=0`,
    `CN=a/CN=${name}+O=example`,
  ]),
];
const dns = (name: string) => text(0x82, name);
const LOOPBACK = der(0x87, Buffer.of(127, 0, 0, 1));
const LISTS: Readonly<Record<string, readonly Buffer[]>> = {
  none: [],
  "an address": [LOOPBACK],
  "an IPv6 address": [der(0x87, Buffer.concat([Buffer.alloc(15), Buffer.of(1)]))],
  "an e-mail address": [text(0x81, "ann@example.org")],
  "a URI": [text(0x86, "spiffe://zk1.example.org/zk")],
  "two names and an address": [dns("other"), dns("localhost"), LOOPBACK],
  ...Object.fromEntries(
    [...NAMES, ...LOOSE].filter((name) => /^[ -~]+$/.test(name)).map((name) => [`DNS:${name}`, [dns(name)]]),
  ),
};

function subjectOf(written: string): Buffer {
  const attribute = ([type = "", value = ""]: string[]) => sequence(oid(TYPES[type] as string), text(Tag.utf8, value));
  const part = (attributes: string) => attributes.split("+").map((pair) => attribute(pair.split("=")));
  return sequence(...written.split("/").map((attributes) => set(...part(attributes).sort(Buffer.compare))));
}

it("verifies host names as Java and ZooKeeper do", { timeout: 900_000 }, async () => {
  const key = generateKeyPairSync("ec", { namedCurve: "P-256" }).privateKey;
  const root = forge("root");
  const cases = SUBJECTS.flatMap((subject) =>
    Object.entries(LISTS).flatMap(([list, names]) => {
      const extensions = names.length === 0 ? [] : [extension(Extension.hosts, sequence(...names))];
      const certificate = new X509Certificate(
        forge("", root, extensions, { key, subject: subjectOf(subject) }).certificate,
      );
      return [...HOSTS, ...ADDRESSES].map((host) => ({ host, certificate, name: `${host}: ${subject}, ${list}` }));
    }),
  );
  const input = cases.map(({ host, certificate }) => `${host} ${certificate.raw.toString("base64")}\n`).join("");
  const flags = ["--add-exports=java.base/sun.security.util=ALL-UNNAMED", "-cp", `${await fetchZooKeeper()}/*`];
  const output = await outputOf(["java", ...flags, `${import.meta.dirname}/HostVerdicts.java`], {
    input,
    timeoutMs: 600_000,
  });
  const verdicts = output.split("\n").filter((line) => /^(true|false) /.test(line));
  expect(verdicts).toHaveLength(cases.length);

  const counts = new Map<string, number>();
  const wrong = cases.flatMap(({ host, certificate, name }, at) => {
    const ours = isFor(certificate, host);
    const kind = `Java, ZooKeeper, Rookery: ${verdicts[at]} ${ours}`;
    counts.set(kind, (counts.get(kind) ?? 0) + 1);
    // Rookery may be stricter with these names, and with a part that has several common names.
    const mayRefuse = LOOSE.some((loose) => name.includes(loose)) || /CN=[^/]*\+CN=|\u212a/.test(name);
    return verdicts[at] === `${!ours} ${!ours}` && (ours || !mayRefuse)
      ? [`${name}: ${ours ? "accepted" : "refused"}`]
      : [];
  });
  for (const [kind, count] of [...counts].sort()) process.stdout.write(`${`${count}`.padStart(7)}  ${kind}\n`);
  expect(wrong).toEqual([]);
  expect(counts.get("Java, ZooKeeper, Rookery: true true true")).toBeGreaterThan(1000);
});
