import { resolve } from "node:path";
import { describe, expect, it } from "vitest";
import { configure } from "./configuration.ts";
import { decodeText } from "./text/index.ts";

/** The verdict on a directory from a file, a variable and a flag: `warning …`, `refused: …`, or the directory alone. */
function classify(input: { file?: string; variable?: string; flag?: string }, ...holding: readonly string[]): string {
  const outcome = configure({
    flags: input.flag === undefined ? {} : { dataDir: input.flag },
    variables: input.variable === undefined ? {} : { ROOKERY_DATA_DIR: input.variable },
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

  it.each([
    ["~/zk", "~ is not expanded"],
    ["$HOME/zk", "variables are not expanded"],
    ["%HOME%/zk", "variables are not expanded"],
    ['"/zk', "quotes are part"],
    ["/zk;", "remove the ;"],
    ["/zk # fast", "not a comment"],
    ["/zk\t; fast", "a comment after a value"],
    ["/zk /* fast */", "a comment after a value"],
    ["/zk clientPort=2182", "a line of its own"],
    ["=/zk", "with one ="],
    ["{{ directory }}/zk", "placeholder"],
    ["/z\u200bk", "invisible"],
    ["/caf\ufffd", "not UTF-8"],
  ])("the path %j is refused from every source, and in every setting", (typed, cause) => {
    for (const input of [{ file: `dataDir=${typed}` }, { variable: typed }, { flag: typed }])
      expect(classify(input)).toMatch(new RegExp(`^refused: .*${cause}`));
    for (const key of ["dataLogDir", "rotatedLogFile", "audit.file", "takeover.clientConfig"])
      expect(classify({ file: `${key}=${typed}` }), key).toMatch(new RegExp(`^refused: .*${cause}`));
  });

  it.skipIf(process.platform === "win32")("a path of Windows is refused elsewhere", () => {
    expect(classify({ file: "dataDir=C:/zk" })).toMatch(/^refused: .* a path of Windows$/);
  });

  it("a dataDir whose backslashes are lost or join the next line is refused", () => {
    expect(classify({ file: "dataDir=C:\\zookeeper\\data" })).toMatch(/^refused: .* Write C:\/zookeeper\/data$/);
    expect(classify({ file: "dataDir=C:\\temp" })).toMatch(/^refused: .* Write C:\/temp$/);
    expect(classify({ file: "dataDir=D:\\\nclientPort=2182" })).toMatch(/^refused: .* Write D:\/$/);
    expect(classify({ file: "dataDir=D:\\zk\\\nclientPort=2182" })).toMatch(/^refused: .* Write D:\/zk\/$/);
  });

  it.each([
    ["/data # the fast disk", "/data"],
    ["/data # the fast disk", "/data # the fast disk"],
    ["/data#fast", "/data"],
    ["/data (the fast disk)", "/data"],
    ["~/zk", "~/zk"],
    ['"/data"', '"/data"'],
    ["/data\u00a0", "/data\u00a0"],
  ])("dataDir=%s is refused with the name of %j, which holds the data", (typed, holder) => {
    const verdict = classify({ file: `dataDir=${typed}` }, holder);
    expect(verdict).toMatch(/^refused: /);
    expect(verdict).toContain(`The data is in ${resolve(holder)}:`);
  });

  it("a plain dataDir with data is used, whatever lies beside it", () => {
    expect(classify({ file: "dataDir=/data 2" }, "/data", "/data 2")).toBe("/data 2");
  });

  it("Latin-1 is refused in a value, and harmless in a comment", () => {
    const saved = (text: string) => ({ file: decodeText(Buffer.from(text, "latin1")).text });
    expect(classify(saved("# für Köln\ndataDir=/data"))).toBe("/data");
    expect(classify(saved("dataDir=/köln"))).toMatch(/^refused: .*save it as UTF-8$/);
  });
});

it.each([
  ["1\r\n\r\n# the first\n", undefined],
  ["1\n2\n", "must be the only line of its file"],
  ["1\0\n\0", "has bytes that are not UTF-8 text: save it as UTF-8"],
])("a myid of %j is used whole, or refused", (text, message) => {
  const file = { path: "zoo.cfg", text: "server.1=a:2888:3888\nserver.2=b:2888:3888\nserver.3=c:2888:3888" };
  const missing = { text: undefined, missing: true, reason: "it does not exist" };
  const outcome = configure({
    flags: {},
    variables: {},
    file,
    read: (path) => (path.endsWith("myid") ? { text } : missing),
  });
  expect(outcome.ok ? undefined : outcome.problems[0]?.message).toBe(message);
});
