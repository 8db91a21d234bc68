// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are texts for a shell

import { execFileSync, spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { testDirectory } from "@rookery/testkit/vitest";
import { describe, expect, it } from "vitest";
import { configure } from "../configuration.ts";
import type { ConfigurationInput } from "../input.ts";
import { readScripts } from "./script.ts";

type Files = Readonly<Record<string, string>>;

function reading(files: Files): ConfigurationInput["read"] {
  return (path) => {
    const text = files[path];
    return text === undefined ? { text, missing: true, reason: "it does not exist" } : { text };
  };
}

function started(files: Files, variables: ConfigurationInput["variables"] = {}) {
  const outcome = configure({ flags: {}, variables, file: { path: "/conf/zoo.cfg", text: "" }, read: reading(files) });
  if (!outcome.ok) throw new Error(JSON.stringify(outcome.problems));
  return outcome.configuration;
}

describe("a script", () => {
  it.each([
    'export A="$OLD -Da=1" # -Db=2',
    "A='$OLD \"x\"'; A+=b",
    'A="one \\\n two\n three"',
    'B=1 C=2\nexport D=3 A="${B}x$C"',
    'A="${NONE:-"a b"} ${OLD:+c} ${NONE+d} ${EMPTY-e} ${EMPTY:-${OLD}}"',
    'A="it\'s (\\"so\\") \\$1 \\d"#x\\ y',
    "A=1\nA=2 true",
    "A=1\nunset A",
    "A=1\nf() {\n A=2\n}\nfunction g { A=3; }",
    "A=1\ncase x in\n y) A=2;;\nesac\nif false; then A=3; fi\nfalse &&\n A=4",
    'A=1\nif false; then A="$A 2"; fi\nA="$A 3"',
    "A=1\n: <<'END'\nA=2 it's\nEND\nA=$A.",
    'B="$(echo ")" $((1 + (2))))"\nA=1',
  ])("sets what bash sets: %j", (text) => {
    const env = { OLD: "old", EMPTY: "", PATH: process.env.PATH };
    const { assignments } = readScripts(["/s"], env, reading({ "/s": text }));
    const value = assignments.findLast(({ name, certain }) => name === "A" && certain)?.value;
    expect(value).toBe(execFileSync("bash", ["--norc", "-c", `${text}\nprintf %s "$A"`], { env, encoding: "utf8" }));
  });
});

describe("flags for a JVM", () => {
  it("are found in the scripts beside zoo.cfg, with their lines", () => {
    const { values, origins, warnings } = started({
      "/conf/zookeeper-env.sh": '. "$ZOOCFGDIR/sizes"\r\nexport SERVER_JVMFLAGS=-Djute.maxbuffer=$SIZE\r\n',
      "/conf/sizes": "SIZE=4194304",
      "/conf/java.env": 'SERVER_JVMFLAGS="$SERVER_JVMFLAGS -Dzookeeper.maxCnxns=7"',
    });
    expect([values, warnings]).toEqual([{ "jute.maxbuffer": 4_194_304, maxCnxns: 7 }, []]);
    expect([...origins.values()].map(({ place }) => place)).toEqual(["/conf/zookeeper-env.sh:2", "/conf/java.env:1"]);
  });

  const RAISED = "JVMFLAGS=-Djute.maxbuffer=2000000\nif true; then JVMFLAGS=-Djute.maxbuffer=3000000; fi\n";

  it("get a warning if a condition may change their value", () => {
    expect(started({ "/conf/java.env": RAISED }).warnings).toEqual([
      expect.stringContaining("-Djute.maxbuffer (/conf/java.env:2)"),
    ]);
  });

  it.each([
    ["a condition", RAISED],
    ["a BOM and CRLF", "\uFEFFJVMFLAGS=-Djute.maxbuffer=3000000\r\n\r\n"],
  ])("are those that zkEnv.sh has got from a script with %s", (_, text) => {
    const directory = testDirectory();
    const script = join(directory, "java.env");
    writeFileSync(script, text);
    const zkEnv = fileURLToPath(new URL("../../../../packaging/bin/zkEnv.sh", import.meta.url));
    const env = { PATH: process.env.PATH, ZOOCFGDIR: directory };
    const { stdout, stderr } = spawnSync("bash", ["--norc", "-c", '. "$0"; env', zkEnv], { env, encoding: "utf8" });
    expect(stderr).toBe("");
    const variables = Object.fromEntries(stdout.split("\n").map((line) => line.split(/=(.*)/s)));
    const file = { path: join(directory, "zoo.cfg"), text: "" };
    expect(configure({ flags: {}, variables, file, read: reading({ [script]: text }) })).toMatchObject({
      configuration: { values: { "jute.maxbuffer": 3_000_000 }, warnings: [] },
    });
  });

  it("count in the order of the JVM's command line", () => {
    const variables: Record<string, string> = {};
    for (const name of ["JAVA_TOOL_OPTIONS", "KAFKA_OPTS", "SERVER_JVMFLAGS", "JVMFLAGS"]) {
      variables[name] = `-Dzookeeper.superUser=${name}`;
      expect(started({}, variables).values.superUser).toEqual([name]);
    }
  });

  it("that have no effect are named in one line, without their values", () => {
    expect(started({}, { JVMFLAGS: "-Xmx1g -Dzookeeper.log.dir=/l -Dtoken=hunter2" })).toMatchObject({
      warnings: [],
      notes: ["these JVM flags have no effect: -Xmx1g -Dzookeeper.log.dir -Dtoken (variable JVMFLAGS)"],
    });
    const { values, warnings } = started({}, { KAFKA_OPTS: "-DdataDir=/other -Dzookeeper.flushDelay=5" });
    expect(values).toEqual({});
    expect(warnings).toEqual([
      "these JVM flags have no effect: -DdataDir -Dzookeeper.flushDelay (variable KAFKA_OPTS)",
    ]);
  });

  it.each([
    ['if [ -n "$TEST" ]; then\nJVMFLAGS=-Dzookeeper.skipACL=yes\nfi', "-Dzookeeper.skipACL (/conf/java.env:2)"],
    ['JVMFLAGS="-Dzookeeper.superUser=$(id -un)"', "-Dzookeeper.superUser (/conf/java.env:1)"],
    ['N=1\n[ -d /big ] && N=2\nJVMFLAGS="-Djute.maxbuffer=$N"', "-Djute.maxbuffer (/conf/java.env:3)"],
    ['JVMFLAGS="-Dzookeeper.superUser=a', "… (/conf/java.env:1)"],
    [`A=x\n${"A=$A$A\n".repeat(60)}JVMFLAGS=$A`, "… (/conf/java.env:62)"],
    ['. "$(dirname "$0")/more"', "the file that /conf/java.env:1 includes"],
    [". /conf/java.env\n. /conf/java.env", "more than 32 files"],
  ])("that only a shell could know are left out with a warning: case %#", (text, what) => {
    const { values, warnings } = started({ "/conf/java.env": text });
    expect([values, warnings]).toEqual([{}, [expect.stringContaining(what)]]);
  });
});
