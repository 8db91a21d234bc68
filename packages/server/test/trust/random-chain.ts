/**
 * Draws a trust store, a certificate chain and revocation lists from a seed. Each chain has a few kinds of oddity, so
 * that many are valid.
 */
import { generateKeyPairSync } from "node:crypto";
import { der, Extension, integer, NULL, oid, Purpose, sequence, set, Tag, tagged } from "@rookery/credentials/internal";
import { type Stream, stream } from "@rookery/stage/chance";
import {
  authority,
  extension,
  type Forged,
  forge,
  issuerKeyId,
  listOf,
  rsa,
  type Shape,
  subjectKeyId,
  text,
  usage,
} from "../forge.ts";

export interface RandomChain {
  readonly side: "client" | "server";
  readonly takesWeak: boolean;
  readonly trusted: readonly Forged[];
  readonly shown: readonly [Forged, ...Forged[]];
  /** Whether `shown` is out of order, or has certificates that do not belong to it. */
  readonly isUnordered: boolean;
  /** In PEM. */
  readonly lists: readonly string[];
}

const THEMES = ["names", "names", "policies", "policies", "authority", "usage", "strength", "dates", "form"] as const;
type Theme = (typeof THEMES)[number];

const CURVES = Array.from({ length: 8 }, () => generateKeyPairSync("ec", { namedCurve: "P-256" }).privateKey);
const OTHER_KEYS = [rsa(512), rsa(1024), rsa(2048), generateKeyPairSync("ec", { namedCurve: "P-192" }).privateKey];
const ANY_POLICY = "2.5.29.32.0";
const POLICIES = ["1.2.3.1", "1.2.3.2", "1.2.3.3", ANY_POLICY];
const COMMON_NAMES = ["alice", "An Authority", "zk.example.org", "*.example.org", "zk.other.test", "10.1.2.3", "::1"];

const attribute = (type: string, value: string, tag: number = Tag.utf8) => set(sequence(oid(type), text(tag, value)));
const organization = (name: string) => attribute("2.5.4.10", name);
const address = (...bytes: number[]) => der(0x87, Buffer.from(bytes));
const NAMES = [
  ...["example.org", "zk.EXAMPLE.org", "*.example.org", "badexample.org", "zk.other.test"].map((one) =>
    text(0x82, one),
  ),
  ...["a@example.org", "a@zk.example.org", "a@other.test"].map((one) => text(0x81, one)),
  ...["spiffe://zk.example.org/a", "https://example.org:1/", "urn:x:y", "http://10.1.2.3/"].map((one) =>
    text(0x86, one),
  ),
  address(10, 1, 2, 3),
  address(11, 1, 2, 3),
  address(...new Array<number>(15).fill(0), 1),
  tagged(4, sequence(organization("Team"))),
];
const SUBTREES = [
  ...["example.org", ".example.org", "zk.example.org", "other.test", "alice", ""].map((one) => text(0x82, one)),
  ...["example.org", ".example.org", "a@example.org"].map((one) => text(0x81, one)),
  ...["example.org", ".example.org"].map((one) => text(0x86, one)),
  address(10, 0, 0, 0, 255, 0, 0, 0),
  address(...new Array<number>(8).fill(0)),
  address(...new Array<number>(32).fill(0)),
  ...["Team", "team ", "Other"].map((one) => tagged(4, sequence(organization(one)))),
];

export function randomChain(seed: number): RandomChain {
  const chance = stream(seed, "chain");
  const themes = new Set(Array.from({ length: 1 + chance.below(2) }, () => chance.one(THEMES)));
  const hasKeyIds = chance.happens(0.5);
  const length = 1 + chance.below(5);
  const path: Forged[] = [];
  for (let depth = 0; depth < length; depth++)
    path.unshift(randomCertificate(chance, { themes, hasKeyIds, depth, isLeaf: depth === length - 1 }, path[0]));
  const anchorAt = chance.happens(0.7) ? length - 1 : chance.below(length);
  const anchor = path[anchorAt] as Forged;
  const key = CURVES[7] as Forged["key"];
  const renewed = forge("", undefined, [authority(), ...(hasKeyIds ? [subjectKeyId(key)] : [])], {
    key,
    subject: anchor.name,
  });
  const hasRenewed = anchorAt > 0 && chance.happens(0.2);
  const trusted = chance.shuffled([...(chance.happens(0.98) ? [anchor] : [renewed]), ...(hasRenewed ? [renewed] : [])]);
  const [leaf, ...above] = path.slice(0, Math.max(1, anchorAt + chance.one([0, 0, 0, 1, 1, 9, -1]))) as [
    Forged,
    ...Forged[],
  ];
  const isUnordered = above.length > 1 && chance.happens(0.1);
  const list = (by: Forged, below: Forged, probability: number) =>
    listOf(
      by,
      chance.happens(probability) ? [below] : [],
      chance.happens(0.95) ? [-1, 9] : [-9, -1],
      ...(hasKeyIds ? [issuerKeyId(by.key)] : []),
    );
  const lists = path.slice(0, anchorAt).map((one, at) => list(path[at + 1] as Forged, one, 0.1));
  if (hasRenewed) lists.push(list(renewed, path[anchorAt - 1] as Forged, 0.5));
  return {
    side: chance.one(["client", "server"] as const),
    takesWeak: chance.happens(0.5),
    trusted,
    shown: [leaf, ...(isUnordered ? chance.shuffled(above) : above)],
    isUnordered,
    lists: chance.happens(0.25) ? lists.filter(() => chance.happens(0.95)) : [],
  };
}

interface Position {
  readonly themes: ReadonlySet<Theme>;
  readonly hasKeyIds: boolean;
  /** 0 for the root. */
  readonly depth: number;
  readonly isLeaf: boolean;
}

function randomCertificate(chance: Stream, position: Position, issuer: Forged | undefined): Forged {
  const { themes, hasKeyIds, depth, isLeaf } = position;
  const odd = (theme: Theme, probability: number) => themes.has(theme) && chance.happens(probability);
  const some = <T>(of: readonly T[], most: number) => chance.shuffled(of).slice(0, 1 + chance.below(most));
  const extensions: Buffer[] = [];
  const add = (name: string, value: Buffer, critical = chance.happens(0.5)) =>
    extensions.push(extension(name, value, critical));

  const key = odd("strength", 0.3) ? chance.one(OTHER_KEYS) : (CURVES[depth] as Forged["key"]);
  const isSignerRsa = (issuer?.key ?? key).asymmetricKeyType === "rsa";
  const hash = odd("strength", 0.3)
    ? chance.one(isSignerRsa ? (["md5", "sha1"] as const) : (["sha1"] as const))
    : "sha256";
  const days = odd("dates", 0.25)
    ? chance.one([
        [-9, -1],
        [1, 9],
      ] as const)
    : ([-1, 99] as const);
  const name = [
    ...(odd("names", 0.7) ? [organization(chance.one(["Team", "Team", "Other"]))] : []),
    attribute("2.5.4.11", `level ${depth}`),
    attribute("2.5.4.3", odd("names", 0.7) ? chance.one(COMMON_NAMES) : "Some Body"),
    ...(odd("names", 0.15)
      ? [attribute("1.2.840.113549.1.9.1", chance.one(["a@example.org", "a@other.test"]), 0x16)]
      : []),
  ];
  const isSelfIssued = issuer !== undefined && chance.happens(0.06);
  const subject = isSelfIssued
    ? issuer.name
    : isLeaf && issuer !== undefined && odd("form", 0.2)
      ? sequence()
      : sequence(...name);
  const shape: Shape = { key, hash, days, subject };
  if (odd("authority", 0.1)) return forge("", issuer, [], { ...shape, isVersion1: true });

  if (odd("authority", 0.15)) add(Extension.constraints, sequence());
  else if (odd("authority", 0.4)) extensions.push(authority(chance.below(3)));
  else if (!isLeaf && !odd("authority", 0.2)) extensions.push(authority());
  if (odd("authority", 0.4) || odd("usage", 0.4))
    extensions.push(usage(chance.one(isLeaf ? [0x80, 0xa0, 0x20, 0x08, 0x84] : [0x06, 0x86, 0x04, 0x84, 0x80])));
  else if (!isLeaf && chance.happens(0.8)) extensions.push(usage(0x06));
  if (odd("usage", 0.4)) add(Extension.purposes, sequence(...some(Object.values(Purpose), 3).map(oid)));
  if (odd("usage", 0.15))
    add(Extension.netscapeType, der(Tag.bits, Buffer.of(0, chance.one([0x80, 0x40, 0xc0, 0x04]))));

  if (odd("names", isLeaf ? 0.6 : 0.1) || odd("form", 0.3)) add(Extension.hosts, sequence(...some(NAMES, 2)));
  if (!isLeaf && odd("names", 0.6)) {
    const subtree = (base: Buffer) => sequence(base, ...(chance.happens(0.02) ? [der(0x81, Buffer.of(1))] : []));
    const lists = chance.one([[0], [0], [1], [0, 1]]).map((list) => tagged(list, ...some(SUBTREES, 3).map(subtree)));
    add(Extension.nameConstraints, sequence(...lists));
  }

  if (odd("policies", 0.85)) {
    const qualifiers = sequence(sequence(oid("1.3.6.1.5.5.7.2.1"), text(0x16, "http://policy.invalid/")));
    const policy = (id: string) => sequence(oid(id), ...(chance.happens(0.05) ? [qualifiers] : []));
    add(Extension.policies, sequence(...some(POLICIES, 3).map(policy)));
  }
  if (odd("policies", 0.3)) {
    const pick = () => oid(chance.happens(0.03) ? ANY_POLICY : chance.one(POLICIES.slice(0, -1)));
    add(Extension.policyMappings, sequence(...some([0, 1], 2).map(() => sequence(pick(), pick()))));
  }
  if (odd("policies", 0.5)) {
    const tags = chance.one([[0x80], [0x80], [0x81], [0x80, 0x81]]);
    add(Extension.policyConstraints, sequence(...tags.map((tag) => der(tag, Buffer.of(chance.below(3))))));
  }
  if (odd("policies", 0.2)) add(Extension.noAnyPolicy, integer(chance.below(3)));

  if (odd("form", 0.15)) add("1.2.3.4", NULL);
  if (odd("form", 0.15))
    add(Extension.listPlaces, sequence(sequence(tagged(0, tagged(0, text(0x86, "http://lists.invalid/"))))));
  if (odd("form", 0.15)) add(Extension.noOcspCheck, NULL);
  if (odd("form", 0.05))
    add(chance.one([Extension.keyUsage, Extension.purposes, Extension.nameConstraints, Extension.policies]), NULL);
  if (hasKeyIds) extensions.push(subjectKeyId(key), issuerKeyId(issuer?.key ?? key));
  const signer = issuer !== undefined && odd("form", 0.03) ? { ...issuer, key: CURVES[6] as Forged["key"] } : issuer;
  return forge("", signer, extensions, signer === issuer ? shape : { ...shape, hash: "sha256" });
}
