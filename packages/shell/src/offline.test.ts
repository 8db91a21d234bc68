/**
 * What the shell does without a server: lines, histories, options of the command line, and the settings of Java's
 * client.
 */
import { X509Certificate } from "node:crypto";
import { readFileSync, statSync, writeFileSync } from "node:fs";
import { join, sep } from "node:path";
import { createAuthority, issue, keyPkcs12, trustPkcs12 } from "@rookery/credentials";
import { testDirectory } from "@rookery/testkit/vitest";
import fc from "fast-check";
import { beforeEach, describe, expect, it, vi } from "vitest";
import { parseArguments } from "./arguments.ts";
import { connectOptionsOf } from "./client-configuration.ts";
import { HistoryFile } from "./history-file.ts";
import { parseInvocation } from "./invocation.ts";
import { quoted, splitLine } from "./words.ts";

let directory: string;
beforeEach(() => {
  directory = testDirectory();
});

describe("a line", () => {
  it("a command line is split as in zkCli", () => {
    const words = ["set", "/a", "two words", "it's", "it's", 'x"y', ""];
    expect(splitLine(`  set\t/a 'two words' "it's" it's  x"y ""`)).toEqual(words);
  });

  it.each(["\u00a0", "\u2003", "\u2028", "\u3000", "\ufeff"])("the space %j is a part of its word", (space) => {
    expect(splitLine(`deleteall /a${space}b ${space}`)).toEqual(["deleteall", `/a${space}b`, space]);
  });

  it("any argument that quotes can hold survives quoting and splitting", () => {
    fc.assert(
      fc.property(fc.array(fc.string({ unit: "grapheme" })), (words) => {
        const known = words.map((word) => ({ word, text: quoted(word) })).filter(({ text }) => text !== undefined);
        expect(splitLine(known.map(({ text }) => text).join(" "))).toEqual(known.map(({ word }) => word));
      }),
    );
  });
});

describe("options", () => {
  const specs = { s: { help: "" }, w: { help: "" }, v: { value: "version", help: "" } };

  it("options may stand anywhere, be combined, and have separate or attached values", () => {
    for (const line of ["-sw -v 3 /a", "/a -v3 -s -w", "/a -wsv 3", "-v=3 -s /a -w"]) {
      const { options, words } = parseArguments(specs, line.split(" "));
      expect([[...options].sort(), words]).toEqual([
        [
          ["s", ""],
          ["v", "3"],
          ["w", ""],
        ],
        ["/a"],
      ]);
    }
    expect(parseArguments(specs, ["-v", "-1", "/a"]).options.get("v")).toBe("-1");
    expect(parseArguments(specs, ["--", "-s"]).words).toEqual(["-s"]);
  });

  it("unknown options and missing values are refused with zkCli's messages", () => {
    expect(() => parseArguments(specs, ["-q", "/a"])).toThrow("Unrecognized option: -q");
    expect(() => parseArguments(specs, ["/a", "-v"])).toThrow("Missing argument for option: v");
  });

  it("the shell's own options end where the command begins", () => {
    const invocation = parseInvocation(["-server", "a:1/b", "--json", "-timeout", "5", "ls", "-s", "/"]);
    expect(invocation).toMatchObject({ servers: "a:1/b", timeoutMs: 5, json: true, command: ["ls", "-s", "/"] });
    expect(parseInvocation([]).servers).toBe("localhost:2181");
    vi.stubEnv("ROOKERY_SERVERS", "old:1");
    expect(() => parseInvocation([])).toThrow(/^ROOKERY_SERVERS was removed: .*ROOKERY_CONNECT_STRING/);
    vi.stubEnv("ROOKERY_SERVERS", "");
    vi.stubEnv("ROOKERY_CONNECT_STRING", "a:1,b:2/c");
    expect(parseInvocation([]).servers).toBe("a:1,b:2/c");
    vi.stubEnv("ROOKERY_CONNECT_STRING", "1=a:2888:3888;2181");
    expect(() => parseInvocation([])).toThrow("contains server lines");
    expect(parseInvocation(["-server", "b:1"]).servers).toBe("b:1");
    vi.unstubAllEnvs();
    expect(() => parseInvocation(["-server"])).toThrow("no argument found for option -server");
    expect(() => parseInvocation(["-sever", "a"])).toThrow("-sever");
  });
});

it("the history file is private, and omits passwords and lines that may contain one", () => {
  const path = join(directory, "new", "history");
  const history = new HistoryFile(path, ["ls", "addauth"]);
  for (const line of ["ls /", "addauth digest ann:secret", "adauth digest ann:secret", "  addauth x y", "ls /a"])
    history.add(line);
  expect(readFileSync(path, "utf8")).toBe("ls /\nls /a\n");
  // Windows has no permission bits.
  if (process.platform !== "win32") expect(statSync(path).mode & 0o777).toBe(0o600);
  expect(history.read()).toEqual(["ls /a", "ls /"]);
  expect(new HistoryFile(join(path, "no-folder"), ["ls"]).read()).toEqual([]);
});

it("TLS and SASL are read from Java's properties, and a file wins over CLIENT_JVMFLAGS", async () => {
  const validity = { from: new Date(Date.now() - 1000), to: new Date(Date.now() + 86_400_000) };
  const authority = createAuthority({ commonName: "CA", ...validity });
  const own = issue(authority, { commonName: "ann", ...validity });
  // In Java's properties, a backslash begins an escape.
  const at = (name: string) => join(directory, name).replaceAll(sep, "/");
  writeFileSync(at("key.p12"), await keyPkcs12(own, [authority.certificate], "ann", "secret"));
  writeFileSync(at("trust.p12"), await trustPkcs12([authority.certificate], "secret"));
  writeFileSync(at("jaas"), 'Client { a.DigestLoginModule required username="ann" password="x"; };');
  const lines = [
    "client.secure=true",
    "ssl.hostnameVerification=False",
    ...["keyStore", "trustStore"].flatMap((name) => [
      `ssl.${name}.location=${at(name === "keyStore" ? "key.p12" : "trust.p12")}`,
      `ssl.${name}.password=secret`,
    ]),
  ];
  writeFileSync(at("client.properties"), lines.map((line) => `zookeeper.${line}\r\n`).join(""));
  const flags = `-Dzookeeper.client.secure=false -Djava.security.auth.login.config=${at("jaas")}`;
  const { tls, sasl } = await connectOptionsOf(at("client.properties"), { CLIENT_JVMFLAGS: flags });
  expect(tls).toMatchObject({
    ca: [expect.stringContaining("BEGIN CERTIFICATE")],
    checkServerIdentity: expect.any(Function),
  });
  expect(tls).toMatchObject({ key: [expect.stringContaining("PRIVATE KEY")] });
  expect(sasl).toEqual({ user: "ann", password: "x" });
  writeFileSync(at("password"), "\uFEFFsecret\r\n");
  const withFile = { JVMFLAGS: `-Dzookeeper.ssl.keyStore.passwordPath=${at("password")}` };
  expect((await connectOptionsOf(at("client.properties"), withFile)).tls).toHaveProperty("key");
  const other = issue(authority, { commonName: "bob", ...validity });
  writeFileSync(at("client.p12"), await keyPkcs12(other, [], "bob", "own"));
  const ofClient = ["location", "password"].map((key) => `-Dzookeeper.ssl.client.keyStore.${key}=`);
  const separate = { JVMFLAGS: `${ofClient[0]}${at("client.p12")} ${ofClient[1]}own` };
  const chosen = (await connectOptionsOf(at("client.properties"), separate)).tls as { cert: string[] };
  expect(new X509Certificate(`${chosen.cert}`).subject).toBe("CN=bob");
  expect(await connectOptionsOf(undefined, {})).toEqual({});
  expect(await connectOptionsOf(undefined, { JVMFLAGS: "-Dzookeeper.client.secure=TRUE" })).toHaveProperty("tls");
  const missing = { JVMFLAGS: `${flags} -Dzookeeper.sasl.clientconfig=Other` };
  await expect(connectOptionsOf(undefined, missing)).rejects.toThrow("no section Other");
  writeFileSync(at("client.properties"), `${lines.join("\n")}\nssl.keyStore.password=wrong`);
  await expect(connectOptionsOf(at("client.properties"), {})).rejects.toThrow(
    "key.p12 (zookeeper.ssl.keyStore.location)",
  );
});

it.each([
  ["client.secure=true # with TLS", "client.secure must be true or false"],
  ['client.secure="true"', "client.secure must be true or false"],
  ["client.secure\\u00a0=yes", "client.secure must be true or false"],
  ["ssl.enabledProtocols=TLS1.3", "ssl.enabledProtocols must be a list"],
  ["client.secure=", "client.secure must be true or false"],
  ["CLIENT.SECURE=true", "did you mean client.secure?"],
  ["jute.maxbuffer=4M", "jute.maxbuffer must be a number"],
  ["ssl.keyStore.location=C:\\users", "line 2: \\u must be followed"],
  ["ssl.keyStore.password=pässword", "line 2: The file has bytes that are not UTF-8"],
])("a client's property %j is refused, and a Latin-1 comment is not", async (line, message) => {
  const path = join(directory, "client.properties");
  writeFileSync(path, `# für Köln\nzookeeper.${line}\n`, "latin1");
  await expect(connectOptionsOf(path, {})).rejects.toThrow(message);
});

it("a client's JVM flag that would be lost in another word is refused", async () => {
  const flags = { CLIENT_JVMFLAGS: "-Xmx1g\u00a0-Dzookeeper.client.secure=true" };
  await expect(connectOptionsOf(undefined, flags)).rejects.toThrow("CLIENT_JVMFLAGS has a space that is not ASCII");
});
