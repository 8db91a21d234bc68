import { digestId } from "@rookery/protocol/client";
import { describe, expect, it } from "vitest";
import { ALICE, BOB, bytes, CONFIG, SUPER } from "../test/member.ts";
import {
  ACL_BYTES_MAX,
  AclList,
  type AclScheme,
  addIdentities,
  authenticate,
  encodeAcl,
  fixAcl,
  type Identity,
  permits,
  shownUser,
} from "./acl.ts";

const HOME: Identity = { scheme: "ip", id: "10.1.2.3" };
const list = (...entries: readonly { perms: number; scheme: string; id: string }[]) =>
  new AclList(2, encodeAcl(entries));

describe("what a list permits", () => {
  it.each([
    ["world:anyone to all", { perms: 1, scheme: "world", id: "anyone" }, [], true],
    ["nothing beyond its permissions", { perms: 30, scheme: "world", id: "anyone" }, [SUPER].slice(1), false],
    ["a digest to who has it", { perms: 31, ...ALICE }, [HOME, ALICE], true],
    ["a digest to nobody else", { perms: 31, ...ALICE }, [HOME, BOB], false],
    ["an address to who has it", { perms: 31, scheme: "ip", id: "10.1.2.3" }, [HOME], true],
    ["a range to who is in it", { perms: 31, scheme: "ip", id: "10.1.0.0/16" }, [HOME], true],
    ["a range to nobody outside", { perms: 31, scheme: "ip", id: "10.2.0.0/16" }, [HOME], false],
    ["no id of one scheme to another's", { perms: 31, scheme: "ip", id: ALICE.id }, [ALICE], false],
    ["anything to super", { perms: 0, ...ALICE }, [SUPER], true],
  ] as const)("%s", (_, entry, identities, expected) => {
    expect(permits(list(entry), 1, identities, CONFIG, "/a")).toBe(expected);
  });

  it("an ACL needs to grant only one of several requested permissions", () => {
    const acl = list({ perms: 16, scheme: "world", id: "anyone" });
    expect([permits(acl, 1 | 16, [], CONFIG, "/a"), permits(acl, 1, [], CONFIG, "/a")]).toEqual([true, false]);
  });

  it("skipACL permits everything, and a digest permits nothing when digests are disabled", () => {
    const acl = list({ perms: 31, ...ALICE });
    expect(permits(acl, 1, [], { ...CONFIG, skipAcl: true }, "/a")).toBe(true);
    expect(permits(acl, 1, [ALICE], { ...CONFIG, digestEnabled: false }, "/a")).toBe(false);
  });
});

describe("a scheme of its own", () => {
  const asked: unknown[] = [];
  const team: AclScheme = {
    isValid: (id) => id.startsWith("team-"),
    matches: (identity, aclId, path, permission) => {
      asked.push([identity, aclId, path, permission]);
      return aclId === `team-${identity.slice(0, 1)}`;
    },
    authenticates: true,
  };
  const config = { ...CONFIG, schemes: new Map([["team", team]]) };
  const ann: Identity = { scheme: "team", id: "ann" };

  it("a custom scheme gets the path, and the requested permissions that the entry grants", () => {
    const acl = list({ perms: 5, scheme: "team", id: "team-a" });
    expect(permits(acl, 1 | 16, [HOME, ann], config, "/a/b")).toBe(true);
    expect(permits(acl, 2, [ann], config, "/a/b")).toBe(false);
    expect(permits(acl, 1, [{ scheme: "team", id: "bob" }], config, "/a")).toBe(false);
    expect(asked).toEqual([
      ["ann", "team-a", "/a/b", 1],
      ["bob", "team-a", "/a", 1],
    ]);
    expect(permits(acl, 1, [ann], CONFIG, "/a")).toBe(false);
  });

  it("a custom scheme validates ids, and replaces `auth` if it authenticates", () => {
    const ask = (scheme: string, id: string, known = config) => fixAcl([{ perms: 1, scheme, id }], [ann], known);
    expect(ask("team", "team-a")).toEqual([{ perms: 1, scheme: "team", id: "team-a" }]);
    expect([ask("team", "ann"), ask("team", "team-a", CONFIG as typeof config)]).toEqual([undefined, undefined]);
    expect(ask("auth", "")).toEqual([{ perms: 1, ...ann }]);
    const silent = { ...config, schemes: new Map([["team", { ...team, authenticates: false }]]) };
    expect(ask("auth", "", silent)).toBeUndefined();
  });
});

describe("a list that is asked for", () => {
  const ask = (scheme: string, id: string | null, identities: readonly Identity[] = [HOME, ALICE]) =>
    fixAcl([{ perms: 31, scheme, id }], identities, CONFIG);

  it.each([
    ["world", "foo"],
    ["digest", "a"],
    ["digest", "a:"],
    ["digest", "a:b:c"],
    ["digest", ""],
    ["ip", "1.2.3"],
    ["ip", "1.2.3.4/33"],
    ["super", ""],
    ["sasl", "x"],
    ["x509", "CN=x"],
    ["", "anyone"],
  ])("A4: a requested ACL cannot hold %s:%s", (scheme, id) => {
    expect(ask(scheme, id)).toBeUndefined();
  });

  it.each([
    ["digest", "a:b"],
    ["digest", ":b"],
    ["ip", "1.2.3.4/24"],
    ["ip", "::1/128"],
    ["world", "anyone"],
  ])("A5: a requested ACL can hold %s:%s", (scheme, id) => {
    expect(ask(scheme, id)).toEqual([{ perms: 31, scheme, id }]);
  });

  it("A3, A5: an auth entry becomes the caller's identities, whatever its id, and fails without any", () => {
    expect(ask("auth", "zzz", [HOME, ALICE, SUPER, BOB])).toEqual([
      { perms: 31, ...ALICE },
      { perms: 31, ...BOB },
    ]);
    expect(ask("auth", "", [HOME, SUPER])).toBeUndefined();
  });

  it("a requested ACL loses its duplicates before auth entries are replaced", () => {
    const entry = { perms: 31, ...ALICE };
    const auth = { perms: 31, scheme: "auth", id: "" };
    expect(fixAcl([auth, entry, auth, entry], [ALICE], CONFIG)).toEqual([entry, entry]);
    expect(fixAcl([{ ...entry, perms: 1 }, entry], [ALICE], CONFIG)).toHaveLength(2);
  });

  it("a requested ACL keeps unknown permission bits", () => {
    expect(fixAcl([{ perms: 255, scheme: "world", id: "anyone" }], [], CONFIG)).toEqual([
      { perms: 255, scheme: "world", id: "anyone" },
    ]);
  });

  it("a requested ACL cannot be made larger than a frame by having many identities", () => {
    const identities = Array.from({ length: 1000 }, (_, n) => ({ scheme: "digest", id: digestId(`user${n}:pw`) }));
    const asked = Array.from({ length: 40_000 }, (_, perms) => ({ perms, scheme: "auth", id: "" }));
    expect(fixAcl(asked, identities, CONFIG)).toBeUndefined();
    const some = fixAcl(asked.slice(0, 15), identities, CONFIG);
    expect(some).toHaveLength(15_000);
    expect(encodeAcl(some ?? []).length).toBeLessThanOrEqual(ACL_BYTES_MAX);
  });
});

describe("authentication", () => {
  const auth = (scheme: string | null, text: string | null, config = CONFIG) =>
    authenticate(scheme, text === null ? null : bytes(text), "10.1.2.3", config);

  it("authentication adds a digest whatever the password, without a colon too", () => {
    expect(auth("digest", "bob:pw")).toEqual([{ scheme: "digest", id: "bob:ikIaKsbtGweaHnb/jKn7OHqbunM=" }]);
    expect(auth("digest", "nocolon")?.[0]?.id).toMatch(/^nocolon:/);
  });

  it("authentication with the super password adds the super identity", () => {
    expect(auth("digest", "super:secret")?.map(({ scheme }) => scheme)).toEqual(["super", "digest"]);
    expect(auth("digest", "super:wrong")?.map(({ scheme }) => scheme)).toEqual(["digest"]);
    expect(auth("digest", "super:secret", { ...CONFIG, superDigest: undefined })?.map(({ scheme }) => scheme)).toEqual([
      "digest",
    ]);
  });

  it("authentication by ip adds the address", () => {
    expect(auth("ip", "anything")).toEqual([HOME]);
  });

  it("A1: authentication fails for every other scheme, and without data", () => {
    for (const scheme of ["world", "auth", "sasl", "super", "nope", null]) expect(auth(scheme, "a:b")).toBeUndefined();
    expect(auth("digest", null)).toBeUndefined();
    expect(auth("digest", "a:b", { ...CONFIG, digestEnabled: false })).toBeUndefined();
  });

  it("authentication adds each identity once, and does not change the previous list", () => {
    const held = [HOME, ALICE];
    expect(addIdentities(held, [ALICE])).toBe(held);
    expect(addIdentities(held, [ALICE, BOB])).toEqual([HOME, ALICE, BOB]);
    expect(held).toEqual([HOME, ALICE]);
  });

  it("a digest identity is shown as its user name only", () => {
    expect([ALICE, HOME, SUPER].map(shownUser)).toEqual(["alice", "10.1.2.3", ""]);
  });
});
