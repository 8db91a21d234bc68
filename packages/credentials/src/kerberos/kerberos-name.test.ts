import { describe, expect, it } from "vitest";
import { SaslError } from "../logins/exchange.ts";
import { kerberosNamer, parseKerberosName } from "./kerberos-name.ts";

describe("the id of a principal in ACLs", () => {
  const realm = { defaultRealm: "EXAMPLE.COM" };

  it.each([
    ["bob", {}, "bob"],
    ["bob@EXAMPLE.COM", {}, "bob@EXAMPLE.COM"],
    ["kafka/h1.example.com@EXAMPLE.COM", {}, "kafka/h1.example.com@EXAMPLE.COM"],
    ["kafka/h1@EXAMPLE.COM", { removeHost: true }, "kafka@EXAMPLE.COM"],
    ["kafka/h1@EXAMPLE.COM", { removeRealm: true }, "kafka/h1"],
    ["kafka/h1@EXAMPLE.COM", { removeHost: true, removeRealm: true }, "kafka"],
    ["bob@OTHER.ORG", { authToLocal: "RULE:[1:$1_$0](.*_OTHER\\.ORG)s/_OTHER\\.ORG//", removeRealm: true }, "bob"],
    [
      "nn/h1@EXAMPLE.COM",
      { authToLocal: "RULE:[2:$1@$0](nn@.*)s/.*/hdfs/\nDEFAULT", removeHost: true, removeRealm: true },
      "hdfs",
    ],
    ["a.b.c@EXAMPLE.COM", { authToLocal: "RULE:[1:$1]s/\\./-/g", removeRealm: true }, "a-b-c"],
    ["a.b.c@EXAMPLE.COM", { authToLocal: "RULE:[1:$1]s/\\./-/", removeRealm: true }, "a-b.c"],
    [
      "x/y@EXAMPLE.COM",
      { authToLocal: "RULE:[1:one] RULE:[2:$2-$1] DEFAULT", removeHost: true, removeRealm: true },
      "y-x",
    ],
  ])("the principal %s with %j becomes %s", (principal, naming, id) => {
    expect(kerberosNamer({ ...realm, ...naming })(principal)).toBe(id);
  });

  it.each([
    ["another realm, without a rule for it", "eve@OTHER.ORG", {}],
    ["a service of another realm", "kafka/h1@OTHER.ORG", {}],
    ["a name that no rule makes short", "bob@EXAMPLE.COM", { authToLocal: "RULE:[1:$1@$0] DEFAULT" }],
  ])("a principal keeps its realm for %s", (_, principal, naming) => {
    expect(kerberosNamer({ ...realm, ...naming, removeHost: true, removeRealm: true })(principal)).toBe(principal);
  });

  it.each([
    ["s/.+/x-$0/", "bob", "x-bob"],
    [String.raw`(\Qb.b\E)s/\Q.\E//`, "b.b", "bb"],
    [String.raw`(\Qb.b\E)`, "bob", "bob@R"],
    [String.raw`s/\A\p{Lower}/\$/`, "bob", "$ob"],
    [String.raw`s/b\z/\1/`, "bob", "bo1"],
    ["s/(?i)B/x/g", "bob", "xox"],
    ["s/[a-z&&[^o]]/x/g", "bob", "xox"],
    [String.raw`s/[\v-c]/x/g`, "bob", "xox"],
    [String.raw`s/[\s-c]/x/g`, "b-c", "bxx"],
    [String.raw`s/[\t-\vo]/x/g`, "bob", "bxb"],
    ["s/(b)o/$12/", "bob", "b2b"],
    // biome-ignore lint/suspicious/noTemplateCurlyInString: Java's reference to a named group
    ["s/(?<first>.)/${first}_/", "bob", "b_ob"],
    ["(.*+b)", "bob", "bob@R"],
  ])("rules follow Java's regular expressions: %s maps %s to %s", (rule, user, id) => {
    expect(kerberosNamer({ authToLocal: `RULE:[1:$1]${rule} DEFAULT`, removeRealm: true })(`${user}@R`)).toBe(id);
  });

  it.each([
    ["three parts", "a/b/c@EXAMPLE.COM", {}],
    ["two realms", "a@b@c", {}],
    ["a user whom rules without DEFAULT do not match", "bob@EXAMPLE.COM", { authToLocal: "RULE:[1:$1](svc-.*)" }],
    ["a result that is not short, without DEFAULT", "bob@EXAMPLE.COM", { authToLocal: "RULE:[1:$1@$0]" }],
    ["rules that have DEFAULT only in a pattern", "bob@EXAMPLE.COM", { authToLocal: "RULE:[1:$1](DEFAULT)" }],
  ])("a principal gets no id for %s", (_, principal, naming) => {
    expect(() => kerberosNamer({ ...realm, ...naming })(principal)).toThrow(SaslError);
  });

  it.each([
    ["RULE:[1:$1]s/a/b", "invalid rule at"],
    ["RULE:[1:$2]", "may only refer to $0 (the realm) and $1 to $1"],
    ["DEFAULT RULE:[1:$1](*)", "cannot be translated: it has a misplaced *"],
    ["RULE:[1:$1]s/a/$1/", "$1 in its replacement, which refers to no group"],
    ["RULE:[1:$1]s/(?x)a/b/", "the group or flag (?x"],
    ["RULE:[1:$1]s/(a)?\\1/b/", "the back reference"],
    ["RULE:[1:$1](\\G.*)", "the escape \\G"],
    [String.raw`RULE:[1:$1]([\v-\pL])`, "the escape \\p"],
    ["default", 'invalid rule at "default"'],
  ])("the invalid rule %s is refused", (authToLocal, message) => {
    expect(() => kerberosNamer({ authToLocal })).toThrow(message);
  });

  it("a principal that ZooKeeper calls malformed is refused", () => {
    expect(["a", "", "a/b@C", "a/b"].map((text) => parseKerberosName(text) !== undefined)).toEqual([
      true,
      true,
      true,
      true,
    ]);
    expect(["a@b@c", "a/b/c@D"].map(parseKerberosName)).toEqual([undefined, undefined]);
  });
});
