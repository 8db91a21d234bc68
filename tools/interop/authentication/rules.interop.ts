/** Compares `auth_to_local` with ZooKeeper's KerberosName, on generated rules. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Java's references to named groups
import { execFileSync } from "node:child_process";
import { kerberosNamer, validateKerberosRules } from "@rookery/credentials";
import { type Stream, stream } from "@rookery/stage/chance";
import { expect, it } from "vitest";

const SEED = Number(process.env.SEED ?? 1);
const RULES = 20_000;
const words = (text: string) => text.split(" ");

const LITERALS = words(String.raw`a a b b A B 1 - _ @ é . . \. \- \Qa.\E \Q-\E \Q\E \x61 \u0062 \x{41} \0141 ] } & #`);
const NAMED = words(
  String.raw`\d \D \w \W \s \S \h \H \v \p{Alpha} \p{Lower} \P{Upper} \p{Punct} \p{Alnum} \pL \p{IsLu}`,
);
const ANCHORS = words(String.raw`^ $ \A \z \Z \b \B`);
const MEMBERS = words(String.raw`a b A a-b A-Z 0-9 . - @ ^ & é \. \- \] \Qb-\E`);
const QUANTIFIERS = words("* + ? * + ? *? +? ?? *+ ++ ?+ {2} {0,1} {1,} {1,2}? {1,2}+");
const GROUPS = words("( ( ( ( (?: (?: (?<n> (?i: (?-i: (?= (?! (?<= (?<! (?>");
const ODD = words(String.raw`(?i) (?i) (?s) (?x) \1 \2 \k<n> \G \R \y \E { * [ \ [] [^] {,2}`);
const REPLACEMENTS = words("x y _ $0 $0 $1 $1 $2 $10 $01 \\$ \\\\ \\1 \\n & $ $& ${n} $<n>");
const SIGNS = [..."aaaabbbAB1-_.é ]"];

function generate(chance: Stream): readonly string[] {
  const some = (most: number, one: () => string) => Array.from({ length: 1 + chance.below(most) }, one).join("");
  const member = (depth: number): string =>
    chance.one([
      () => chance.one(MEMBERS),
      () => chance.one(MEMBERS),
      () => chance.one(NAMED),
      () => (depth > 0 ? set(depth - 1) : "a"),
    ])();
  const set = (depth: number): string =>
    `[${chance.one(["", "", "^"])}${some(3, () => member(depth))}${chance.below(4) === 0 ? `&&${some(2, () => member(depth))}` : ""}]`;
  const atom = (depth: number): string => {
    const kind = chance.below(20);
    if (kind === 0) return chance.one(ODD);
    if (kind === 1) return chance.one(ANCHORS);
    if (kind < 4) return chance.one(NAMED);
    if (kind < 7) return set(1);
    return kind < 12 && depth > 0 ? `${chance.one(GROUPS)}${pattern(depth - 1)})` : chance.one(LITERALS);
  };
  const sequence = (depth: number) =>
    some(2, () => atom(depth) + (chance.below(3) === 0 ? chance.one(QUANTIFIERS) : ""));
  const pattern = (depth: number): string => sequence(depth) + (chance.below(5) === 0 ? `|${sequence(depth)}` : "");

  const count = chance.one([1, 1, 1, 2]);
  const format = chance.one(count === 1 ? ["$1", "$1", "$1", "$1@$0", "$1$1"] : ["$2-$1", "$1$2", "$1@$0"]);
  const condition = chance.below(4) === 0 ? `(${pattern(0)}${chance.one(["", ".*"])})` : "";
  const replacement = chance.below(2) === 0 ? "<$0>" : some(2, () => chance.one(REPLACEMENTS));
  const rule = `RULE:[${count}:${format}]${condition}s/${pattern(2)}/${replacement}/${chance.one(["", "g"])}`;
  // Before Java 19, a word boundary counted letters outside ASCII.
  const signs = SIGNS.filter((sign) => sign !== "é" || !/\\b/i.test(rule));
  const name = () => some(5, () => chance.one(signs));
  const principals = Array.from({ length: 12 }, () => `${name()}${count === 2 ? `/${name()}` : ""}@A.B`);
  return [`${rule}${chance.one(["", "", " RULE:[1:other]"])}`, ...principals];
}

it(`every rule that Rookery accepts gives the names that Java gives (SEED=${SEED})`, () => {
  const chance = stream(SEED);
  const cases = Array.from({ length: RULES }, () => generate(chance));
  const input = cases.map((fields) => `${fields.join("\t")}\n`).join("");
  const java = [
    "-cp",
    `${process.env.INTEROP_JARS}/*`,
    "-Djava.security.krb5.conf=/dev/null",
    `${import.meta.dirname}/Rules.java`,
  ];
  const theirs = execFileSync("java", java, { input, encoding: "utf8", maxBuffer: 1 << 28, stdio: "pipe" }).split("\n");
  const counts = { same: 0, invalid: 0, untranslatable: 0 };
  const different: object[] = [];
  for (const [at, [rule = "", ...principals]] of cases.entries()) {
    const java = theirs[at];
    if (validateKerberosRules(rule) !== undefined) {
      counts[java === "invalid" ? "invalid" : "untranslatable"]++;
      continue;
    }
    // With DEFAULT, and no default realm, a principal that no rule matches keeps its name.
    const nameOf = kerberosNamer({ authToLocal: `${rule} DEFAULT`, removeHost: true, removeRealm: true });
    const ours = principals.map((principal) => `${nameOf(principal)}\t`).join("");
    if (ours === java) counts.same++;
    else different.push({ rule, principals: principals.join("\t"), java, ours });
  }
  console.log(counts);
  expect(different.slice(0, 5)).toEqual([]);
  // Refusing a rule is allowed, but must not be how the comparison passes.
  expect(counts.same).toBeGreaterThan(1.5 * counts.untranslatable);
});
