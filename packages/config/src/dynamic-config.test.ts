import { resolve } from "node:path";
import { describe, expect, it } from "vitest";
import { configure } from "./configuration.ts";
import { type DynamicFile, dynamicFileOf, keepingTlsAddress, staticTextOf } from "./dynamic-config.ts";

const LINES = "server.1=a:2888:3888:participant;0.0.0.0:2181\nserver.2=b:2888:3888:participant;0.0.0.0:2182\n";
const DYNAMIC = dynamicFileOf("/conf/zoo.cfg", `${LINES}version=100000005`) as DynamicFile;
const PATH = resolve("/conf/zoo.cfg.dynamic.100000005");
const NAMED = `dynamicConfigFile=${PATH.replaceAll("\\", "\\\\")}`;

function edited(text: string, myid = 1, dynamic = DYNAMIC): string | undefined {
  const read = (path: string) =>
    path.endsWith("myid") ? { text: `${myid}` } : { text: undefined, missing: true, reason: "it does not exist" };
  const file = { path: "/conf/zoo.cfg", text };
  return staticTextOf(file, dynamic, { flags: {}, variables: {}, file, read });
}

describe("after a reconfig", () => {
  it("the dynamic file has the members, and the version in its name", () => {
    expect(DYNAMIC).toEqual({ path: PATH, text: LINES });
    for (const config of ["", `${LINES}version=0`, "what a super user wrote\nversion=5"])
      expect(dynamicFileOf("/conf/zoo.cfg", config)).toBeUndefined();
  });

  it("zoo.cfg names the dynamic file in place of its server lines, and keeps all else", () => {
    const text =
      "# ours\r\ndataDir=/d\r\nserver.1=a:2888:\\\r\n  3888\r\nclientPort=2181\r\nweight.1=1\r\nserver.3=c:1:2";
    expect(edited(text)).toBe(`# ours\r\ndataDir=/d\r\n${NAMED}\r\nclientPort=2181\r\n`);
  });

  it("zoo.cfg names the new dynamic file once, in place of the previous one", () => {
    const text = edited("dataDir=/d\ndynamicConfigFile=/conf/members\ntickTime=2000\n");
    expect(text).toBe(`dataDir=/d\n${NAMED}\ntickTime=2000\n`);
    expect(edited(`${text}`)).toBe(text);
  });

  it("zoo.cfg keeps the client address if the server's line names every address, also when the port moves", () => {
    const kept = `dataDir=/d\nclientPortAddress=127.0.0.1\n${NAMED}\n`;
    expect(edited("dataDir=/d\nclientPortAddress=127.0.0.1\nserver.1=a:2888:3888;2181\n")).toBe(kept);
    expect(edited("dataDir=/d\nclientPortAddress=127.0.0.1\nclientPort=2181\nserver.2=b:2888:3888\n", 2)).toBe(kept);
  });

  it.each([
    { settings: "clientPortAddress=10.0.0.1", ports: "2181;2281", host: "10.0.0.1" },
    { settings: "", ports: "10.0.0.1:2181;2281", host: "10.0.0.1" },
    { settings: "clientPortAddress=10.0.0.1", ports: ";2281", host: "10.0.0.1" },
    { settings: "secureClientPortAddress=10.0.0.2", ports: "2181;2281", host: "10.0.0.2" },
    { settings: "clientPortAddress=10.0.0.1", ports: "2181;0.0.0.0:2281", host: "0.0.0.0" },
    { settings: "", ports: "10.0.0.1:2181;0.0.0.0:2281", host: "0.0.0.0" },
  ])("the TLS port keeps its address through two reconfigs: %j", ({ settings, ports, host }) => {
    const files = new Map<string, string>();
    const read = (path: string) => {
      const text = path.endsWith("myid") ? "1" : files.get(path);
      return text === undefined ? { text, missing: true, reason: "it does not exist" } : { text };
    };
    const sourcesOf = (text: string) => ({ flags: {}, variables: {}, file: { path: "/conf/zoo.cfg", text }, read });
    const linesWith = (own: string) => `server.1=a:2888:3888;${own}\nserver.11=b:2888:3888;0.0.0.0:2181;0.0.0.0:2281\n`;
    const published = linesWith(ports.replace(/(?<=^|;)(?=\d+(;|$))/g, "0.0.0.0:"));
    let text = `dataDir=/d\nssl.keyStore.location=/k.pem\n${settings}\n${linesWith(ports)}`;
    for (const version of [5, 6]) {
      const sources = sourcesOf(text);
      const given = dynamicFileOf("/conf/zoo.cfg", `${published}version=${version}`) as DynamicFile;
      const dynamic = keepingTlsAddress(given, sources);
      expect(dynamic.text.split("\n")[1]).toBe(published.split("\n")[1]);
      files.set(dynamic.path, dynamic.text);
      text = staticTextOf(sources.file, dynamic, sources) as string;
      const outcome = configure(sourcesOf(text));
      const values = outcome.ok ? outcome.configuration.values : undefined;
      expect(values?.secureClientPortAddress ?? values?.clientPortAddress).toBe(host);
    }
  });

  it("zoo.cfg loses a client port that contradicts the server's line", () => {
    expect(edited("dataDir=/d\nclientPort=2181\nserver.2=b:2888:3888\n", 2)).toBe(`dataDir=/d\n${NAMED}\n`);
  });

  it("a removed server keeps its zoo.cfg, so that it can start", () => {
    const text = "dataDir=/d\nserver.1=a:2888:3888\nserver.3=c:2888:3888\n";
    expect(edited(text, 3)).toBeUndefined();
    expect(edited(text, 3, { ...DYNAMIC, text: "server.1=a:2888:3888:participant\n" })).toBeUndefined();
  });

  it("a path with backslashes and accents is escaped", () => {
    const root = resolve("/").replaceAll("\\", "\\\\");
    expect(edited("dataDir=/d\n", 1, { ...DYNAMIC, path: resolve("/é\\x") })).toBe(
      `dynamicConfigFile=${root}\\u00e9\\\\x\ndataDir=/d\n`,
    );
  });
});
