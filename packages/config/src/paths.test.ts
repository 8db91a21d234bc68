import { resolve } from "node:path";
import { describe, expect, it } from "vitest";
import { configure } from "./configuration.ts";
import { decodeText } from "./text/index.ts";

/** The verdict on a directory from a file, a variable and a flag: `warning …`, `refused: …`, or the directory alone. */
function classify(input: Partial<Record<"file" | "variable" | "flag" | "jvm", string>>, ...holding: string[]): string {
  const outcome = configure({
    flags: input.flag === undefined ? {} : { dataDir: input.flag },
    variables: { ROOKERY_DATA_DIR: input.variable, JVMFLAGS: input.jvm },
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
    ["/zk\t; fast", "not a comment"],
    ["/zk /* fast */", "not a comment"],
    ["/zk clientPort=2182", "a line of its own"],
    ["=/zk", "with one ="],
    ["{{ directory }}/zk", "placeholder"],
    ["/z\u200bk", "invisible"],
    ["\u202a/zk", "invisible"],
    ["/zoo\u00adkeeper", "invisible"],
    ["/zk\u3000\uff03 fast", "not a comment"],
    ["/zk <!-- fast -->", "not a comment"],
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
    ["/data(fast)", "/data"],
    ["/data,/more", "/data"],
    ["/data//fast", "/data"],
    ["/data\uff03fast", "/data"],
    ["~/zk", "~/zk"],
    ['"/data"', '"/data"'],
    ["/data\u00a0", "/data\u00a0"],
  ])("dataDir=%s is refused with the name of %j, which holds the data", (typed, holder) => {
    const verdict = classify({ file: `dataDir=${typed}` }, holder);
    expect(verdict).toMatch(/^refused: /);
    expect(verdict).toContain(`The data is in ${resolve(holder)}:`);
  });

  it("a remark after dataLogDir does not move the log to a new directory", () => {
    expect(classify({ file: "dataLogDir=/log (fast)" }, "/log")).toContain(`The data is in ${resolve("/log")}:`);
  });

  it("a doubtful dataDir among JVM flags is refused, and not replaced by the default", () => {
    expect(classify({ jvm: "-Dzookeeper.dataDir=/zk" }, "/zk")).not.toMatch(/^refused/);
    expect(classify({ jvm: "-Dzookeeper.dataDir=~/zk" }, "~/zk")).toMatch(/^refused: .*~ is not expanded/);
  });

  it("a new dataDir is accepted beside or below one with data", () => {
    for (const path of ["/data2", "/data-2", "/data.new", "/data_b", "/data/new", "/dataé", "/data@2"])
      expect(classify({ file: `dataDir=${path}` }, "/data")).toBe(path);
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

it.each(["4lw.commands.whitelist=srvr ; not stat, wchp", "superUser=ann ! for now", "admin.hosts=a -- once b, c"])(
  "the words of a comment do not become part of the protection %s",
  (file) => expect(classify({ file })).toMatch(/^refused: .*not a comment/),
);

it.each([
  ["1\r\n\r\n# the first\n", undefined],
  ["1\n1\n", undefined],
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
