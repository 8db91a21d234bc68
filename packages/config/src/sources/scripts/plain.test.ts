// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are texts for a shell
import { describe, expect, it } from "vitest";
import { plainValues } from "./plain.ts";

const valuesOf = (text: string) => plainValues([{ path: "env", text }], { SITE: "eu", EMPTY: "" }, ["F", "G"]);

describe("a script that bash has not finished", () => {
  it.each([
    ["a condition before it", 'if [ -z "$JAVA_HOME" ]; then\n  JAVA_HOME=$(which java)\nfi\nF=a'],
    ["a loop, a case and a function before it", "for x in 1; do y; done\ncase $1 in a) b ;; esac\nf() {\n  c\n}\nF=a"],
    ["a here-document before it", "cat <<'END'\nit's (\nif\nEND\nF=a"],
    ["a redirection of the shell before it", "exec 2>/dev/null\nF=a"],
    ["a command that reads a constant", 'X=a\nmkdir -p "$X" ${X}\nF=$X'],
    ["comments", "# F=$(b); . c\nset -e # it's F\nF=a # source d"],
    ["an exit", "test -d /x || exit 1; F=$F$G\nF+=a\nexport F"],
    ["the default of a missing variable", "false\nF=${NONE:-a}"],
    ["another variable of unknown value", "CLIENT_F=$(b)\nPATH=$NONE:/bin\nF=a"],
  ])("keeps a plain assignment with %s", (_, text) => {
    expect(valuesOf(text)).toEqual({ stages: [expect.objectContaining({ F: "a" })], isExact: false });
  });

  it.each([
    ["a command substitution", "F=a\nF=$(b)", 2],
    ["a condition on its line", "test -f x && F=a", 1],
    ["a condition on the line before", "test -f x &&\nF=a", 1],
    ["a block", "if x; then\nif y; then z; fi\nF=a\nfi", 3],
    ["a case", "case $1 in\na)\nF=a\n;;\nesac", 3],
    ["a function", "f() {\nF=a\n}", 2],
    ["a subshell", "(\nF=a\n)", 2],
    ["a here-document", "cat <<END\nF=a\nEND", 1],
    ["an earlier return", "test -f x || return\nF=a", 2],
    ["a command that it is the environment of", "F=a java", 1],
    ["an open quotation", 'F="a', 1],
    ["a test of the flags", '[ -n "$F" ] || exit 1', 1],
    ["unset", "F=a\nunset F", 2],
    ["an include", "F=a\n[ -f x ] && . x", 2],
    ["an escaped include", "\\. x", 1],
    ["an include among nested quotations", `X="$(echo "can't")"\n. x\necho "won't"`, 1],
    ["a test of the environment", '[ "$SITE" = us ] || exit 1\nF=$SITE', 2],
    ["source", 'source "$DIR/x"', 1],
    ["eval", 'eval "$(vault env)"', 1],
    ["another program in its place", 'exec with-secrets "$0" "$@"', 1],
    ["computed names", "export $(xargs <secrets)", 1],
    ["computed names in a loop", 'while read -r line; do\n  declare -x "$line"\ndone <secrets', 2],
    ["a computed variable", "X=$(b)\nY=$X\nF=$Y", 3],
    ["a variable that a command may change", "read SITE\nF=$SITE", 2],
    ["a missing variable", "set -u\nF=$NONE", 2],
    ["an empty variable", "exit\nF=$EMPTY", 2],
    ["a computed ZOOCFGDIR", "ZOOCFGDIR=$(b)", 1],
  ])("has no flags if they depend on %s", (_, text, line) => {
    expect(valuesOf(text).obstacle).toBe(`env:${line}`);
  });
});
