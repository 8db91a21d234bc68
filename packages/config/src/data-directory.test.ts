import { resolve } from "node:path";
import { describe, expect, it } from "vitest";
import { configure } from "./configuration.ts";

const HOME = "/home/me";

/** The verdict on a directory from a file, a variable and a flag: `warning …`, `refused: …`, or the directory alone. */
function classify(input: { file?: string; variable?: string; flag?: string }, ...holding: readonly string[]): string {
  const outcome = configure({
    flags: input.flag === undefined ? {} : { dataDir: input.flag },
    variables: input.variable === undefined ? { HOME } : { HOME, ROOKERY_DATA_DIR: input.variable },
    file: input.file === undefined ? undefined : { path: "zoo.cfg", text: input.file },
    read: () => ({ text: undefined, missing: true, reason: "it does not exist" }),
    holdsData: (directory) => holding.some((path) => resolve(path) === directory),
  });
  if (!outcome.ok) return `refused: ${outcome.problems.map(({ message }) => message).join()}`;
  const { values, warnings } = outcome.configuration;
  return warnings.length === 0 ? `${values.dataDir}` : `warning: ${warnings.join()}`;
}

describe("dataDir", () => {
  it("dataDir may have an escaped blank, a continuation line, or a # in a name", () => {
    expect(classify({ file: "dataDir=/da\\ ta/\\\n  more" })).toBe("/da ta/more");
    expect(classify({ file: "dataDir=/d#1" })).toBe("/d#1");
    expect(classify({ variable: "da ta" })).toBe("da ta");
  });

  it("quotes around dataDir are removed, in any source", () => {
    for (const quoted of ['"/data"', "'/data'", "“/data”", ' "/data" ', "\u00a0/data\u200b"]) {
      expect(classify({ file: `dataDir=${quoted}` })).toBe("/data");
      expect(classify({ variable: quoted })).toBe("/data");
      expect(classify({ flag: quoted })).toBe("/data");
    }
  });

  it("a dataDir with shell syntax is refused, with the corrected value", () => {
    for (const [typed, meant] of [
      ["~/zk", "/home/me/zk"],
      ["$".concat("{HOME}/zk"), "/home/me/zk"],
      ["$HOME/zk", "/home/me/zk"],
      ["%HOME%/zk", "/home/me/zk"],
      ['"/zk', "/zk"],
      ["/zk;", "/zk"],
    ] as const) {
      for (const input of [{ file: `dataDir=${typed}` }, { variable: typed }, { flag: typed }]) {
        expect(classify(input)).toMatch(new RegExp(`^refused: is the directory .*\\. Write ${meant}$`));
      }
    }
    expect(classify({ variable: "$(pwd)/zk" })).toMatch(/environment variables are not expanded here$/);
  });

  it("a dataDir whose backslashes are lost or join the next line is refused", () => {
    expect(classify({ file: "dataDir=C:\\zookeeper\\data" })).toMatch(/^refused: .* Write C:\/zookeeper\/data$/);
    expect(classify({ file: "dataDir=C:\\temp" })).toMatch(/^refused: .* Write C:\/temp$/);
    expect(classify({ file: "dataDir=D:\\\nclientPort=2182" })).toMatch(/^refused: .* Write D:\/$/);
    expect(classify({ file: "dataDir=D:\\zk\\\nclientPort=2182" })).toMatch(/^refused: .* Write D:\/zk\/$/);
  });

  it("a dataDir with a trailing comment is refused, unless that directory holds data", () => {
    const file = "dataDir=/data # the fast disk";
    expect(classify({ file })).toMatch(/^refused: .* a # after a value is/);
    expect(classify({ file }, "/data # the fast disk")).toMatch(/^warning: .* a # after a value is/);
  });

  it("a literal dataDir that already holds data stays in use, with a warning", () => {
    expect(classify({ file: "dataDir=~/zk" }, "~/zk")).toMatch(/^warning: .* ~ is not expanded here/);
    expect(classify({ file: "dataDir=C:\\zk" }, "C:zk")).toMatch(/^warning: .* a backslash is dropped/);
    expect(classify({ variable: '"/data"' }, '"/data"')).toMatch(/^warning: .* with the quotes: it is used/);
  });
});
