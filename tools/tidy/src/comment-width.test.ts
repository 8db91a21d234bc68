import { expect, it } from "vitest";
import { commentsFit, hasWrappedComments, wrapComments } from "./comment-width.mjs";

const WIDTH = 30;
const LONG = "one two three four five six seven";

const block = (...lines: string[]) => ["/**", ...lines.map((line) => ` * ${line}`.trimEnd()), " */"].join("\n");

it.each([
  ["a line comment", `{\n  // ${LONG}\n  // eight\n}`, "{\n  // one two three four five\n  // six seven eight\n}"],
  ["a doc comment of one line", `/** ${LONG} */`, block("one two three four five six", "seven")],
  ["each item of a list", block(`- ${LONG}`, "- next"), block("- one two three four five", "  six seven", "- next")],
  [
    "each tag",
    block(`@param a ${LONG}`, "@returns b"),
    block("@param a one two three four", "  five six seven", "@returns b"),
  ],
  ["after a deliberate break", block("Short.", LONG), block("Short.", "one two three four five six", "seven")],
  ["before a code span", "// one two three four `five six seven`", "// one two three four\n// `five six seven`"],
  ["before a link", block("one two three four {@link Five}"), block("one two three four", "{@link Five}")],
  ["without making a list", "// one two three four five six - a", "// one two three four five\n// six - a"],
  ["without splitting a citation", "// one two three specification §4.3", "// one two three\n// specification §4.3"],
  [
    "without touching the marker below",
    `// ${LONG}\n// mutation: a`,
    "// one two three four five six\n// seven\n// mutation: a",
  ],
])("wraps %s, once", (_, before, after) => {
  expect(wrapComments("a.ts", before, WIDTH)).toBe(after);
  expect(wrapComments("a.ts", after, WIDTH)).toBe(after);
});

it.each([
  ["a fenced code block", block("```ts", LONG, "```")],
  ["an indented code block", block("Like this:", "", `    ${LONG}`)],
  ["a table", block(`| ${LONG} |`)],
  ["aligned columns", block(`a   ${LONG}`)],
  ["a suppression", `// biome-ignore lint/a/b: ${LONG}`],
  ["an expected error", `// @ts-expect-error ${LONG}`],
  ["a mutation's marker", `// kills mutation: ${LONG}`],
  ["a URL", "// https://example.org/one/two/three/four"],
  ["a comment after code", `a(); // ${LONG}`],
  ["a comment in a string", `a(\`\n// ${LONG}\n\${b}\n/** ${LONG} */\n\`);`],
  ["text in JSX", `<p>\n// ${LONG}\n</p>;`],
])("leaves %s alone", (_, text) => {
  expect(wrapComments("a.tsx", text, WIDTH)).toBe(text);
});

it("names the first line that the fix would change", () => {
  const sources = new Map([
    ["a.ts", `a();\n// ${LONG}\n`],
    ["b.ts", "// short\n"],
  ]);
  expect(commentsFit(sources, WIDTH)).toEqual(["a.ts:2: a comment is wider than 30 columns; run `pnpm fix`"]);
});

it("skips generated code and other languages", () => {
  const paths = ["a/src/b.tsx", "a/src/gen/b.js", "a/b.py"];
  expect(paths.filter(hasWrappedComments)).toEqual(["a/src/b.tsx"]);
});
