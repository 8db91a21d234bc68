// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are texts for a shell

import { spawnSync } from "node:child_process";
import { chmodSync, chownSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { testDirectory } from "@rookery/testkit/vitest";
import { describe, expect, it } from "vitest";
import { configure, configureSome } from "../configuration.ts";
import type { ConfigurationInput } from "../input.ts";
import { runScripts } from "./script.ts";

type Files = Readonly<Record<string, string>>;

const SET = "JVMFLAGS=-Dzookeeper.maxCnxns=7";
const ARGUMENTS = '"-Dzookeeper.\\\n  maxCnxns=7" # -Dzookeeper.maxCnxns=8';
const INCLUDED = { more: SET, arguments: ARGUMENTS, options: "-Dzookeeper.maxCnxns=7", broken: "fi hunter2" };

const read: ConfigurationInput["read"] = (path) =>
  existsSync(path) ? { text: readFileSync(path, "utf8") } : { text: undefined, missing: true, reason: "it is missing" };

/** Writes java.env and other files beside an empty zoo.cfg. */
function inputOf(script: string | undefined, variables: Files = {}, others: Files = {}) {
  const root = testDirectory();
  const at = (name: string) => join(root, "conf", name);
  chmodSync(root, 0o755);
  mkdirSync(at(""));
  for (const [name, text] of Object.entries({ ...INCLUDED, ...others, "java.env": script }))
    if (text !== undefined) writeFileSync(at(name), text, { mode: 0o644 });
  const file = { path: at("zoo.cfg"), text: "" };
  return { at, flags: {}, variables: { PATH: process.env.PATH, ...variables }, file, read };
}

function started(input: ConfigurationInput) {
  const outcome = configure(input);
  if (!outcome.ok) throw new Error(JSON.stringify(outcome.problems));
  return outcome.configuration;
}

describe("the scripts beside zoo.cfg", () => {
  it.each([
    ["a condition", `if [ -f "$ZOOCFGDIR/more" ]; then ${SET}; fi\n[ -f /none ] && JVMFLAGS=`],
    ["an include below the prefix", '. "$ZOOKEEPER_PREFIX/conf/more"'],
    ["a BOM, CRLF and an include beside the script", '\uFEFF. "$(dirname "${BASH_SOURCE[0]}")/more"\r\n\r\n'],
    ["an argument file", "JVMFLAGS=@$ZOOCFGDIR/arguments"],
    ["a file of VM options", "JVMFLAGS=-XX:VMOptionsFile=$ZOOCFGDIR/options"],
    ["apostrophes around the flag", `${SET}; JVMFLAGS="-Da=it's $JVMFLAGS -Db=it's"`],
    ["binary error output", `printf '\\0\\1x\\0\\2\\0' >&2; ${SET}`],
    ["input, tracing and a background process", `set -x; read x; echo ${SET}0; (sleep 25; :) &\n${SET}`],
  ])("a script sets a JVM flag with %s", (_, script) => {
    const { values, warnings } = started(inputOf(script));
    expect([values, warnings]).toEqual([{ maxCnxns: 7 }, []]);
  });

  it("a script is the origin of its flags, and overrides the environment, whose other flags stay except skipACL", () => {
    const variables = { JVMFLAGS: "-Djute.maxbuffer=2000000 -Dzookeeper.superUser=ann -Dzookeeper.skipACL=yes" };
    const first = { "zookeeper-env.sh": "N=7 SERVER_JVMFLAGS=-Djute.maxbuffer=4194304" };
    const input = inputOf(SET.replace("7", "$N"), variables, first);
    expect([...started(input).origins.values()].map(({ value, place }) => [value, place])).toEqual([
      ["4194304", input.at("zookeeper-env.sh")],
      ["ann", "variable JVMFLAGS"],
      ["7", input.at("java.env")],
    ]);
  });

  it.each([
    ['JVMFLAGS="-Da=hunter2', "syntax error"],
    ['. "$ZOOCFGDIR/broken"\ntrue', "syntax error"],
    ["exit 0", "ended the shell"],
    ["set -e; false; true", "ended the shell"],
    ["JVMFLAGS=@/none", "/none cannot be read"],
  ])("a script with %j stops the start, unless scripts are ignored", (script, reason) => {
    const input = inputOf(script);
    expect(() => started(input)).toThrow(reason);
    expect(JSON.stringify(configure(input))).not.toContain("hunter2");
    const { notices } = started({ ...input, flags: { ignoreEnvScripts: true } });
    expect(notices).toMatchObject([{ code: "JVM_SCRIPT_NOT_RUN" }]);
  });

  it("an unreadable script stops the start, and so does a missing bash", () => {
    const input = inputOf(SET, { PATH: "/none" });
    expect(() => started(input)).toThrow("failed in bash (ENOENT)");
    const closed = { text: undefined, missing: false, reason: "permission denied" };
    expect(() => started({ ...input, read: () => closed })).toThrow("cannot be read: permission denied");
    expect(started(inputOf(undefined, { PATH: "/none" })).warnings).toEqual([]);
  });

  it("a script is killed at its deadline", () => {
    const [finding] = runScripts(inputOf("trap '' TERM; sleep 600"), ["JVMFLAGS"], { timeoutMs: 200 });
    expect(finding).toMatchObject({ problem: { message: expect.stringContaining("did not finish within 0.2 s") } });
  });

  it("a script gets a warning for a failing line, and if it is world-writable", () => {
    const input = inputOf(`${SET}\nhunter2\nfalse`);
    expect(started(inputOf(`eval "("\n${SET}`)).values).toEqual({ maxCnxns: 7 });
    chmodSync(input.at("java.env"), 0o666);
    expect(started(input)).toMatchObject({
      values: { maxCnxns: 7 },
      warnings: [expect.stringContaining("chmod o-w"), expect.stringMatching(/why: \S+java\.env:2$/)],
    });
  });

  it("scripts run once for a start, and not for a command that needs none of their settings", () => {
    const input = inputOf('echo run >>"$ZOOCFGDIR/runs"; JVMFLAGS=-Dzookeeper.maxCnxns=-x');
    configureSome(input, ["dataDir", "dataLogDir"]);
    expect(read(input.at("runs")).text).toBeUndefined();
    started(input);
    expect(read(input.at("runs")).text).toBe("run\n");
  });

  it.runIf(process.geteuid?.() === 0)("a script runs with its owner's permissions if root starts the server", () => {
    const script = 'JVMFLAGS="-Dzookeeper.superUser=$(id -u):$(id -G)"\n. "$ZOOCFGDIR/more"';
    const input = inputOf(script, {}, { "zookeeper-env.sh": "", more: "" });
    chownSync(input.at("java.env"), 54_321, 0);
    expect(started(input).values.superUser).toEqual(["54321:65534"]);
    for (const name of ["more", "zookeeper-env.sh"]) {
      chmodSync(input.at(name), 0o600);
      expect(() => started(input)).toThrow(new RegExp(`${name === "more" ? "java.env:2" : name}".*cannot be read`));
    }
    chownSync(input.at("zookeeper-env.sh"), 54_322, 0);
    expect(() => started(input)).toThrow("belongs to the users 54322 and 54321");
  });

  it.each([
    [`\uFEFF${SET}\r\n`, { ok: true, configuration: { values: { maxCnxns: 7 } } }],
    [`[ -d "$ZOOKEEPER_PREFIX/debian" ] && ${SET}`, { ok: true, configuration: { values: { maxCnxns: 7 } } }],
    [`fi\n${SET}`, { ok: false }],
  ])("a script has the same effect through our zkEnv.sh: %j", (script, outcome) => {
    const input = inputOf(script);
    const zkEnv = fileURLToPath(new URL("../../../../packaging/bin/zkEnv.sh", import.meta.url));
    const env = { ...input.variables, ZOOCFGDIR: input.at("") };
    const { stdout } = spawnSync("bash", ["--norc", "-c", '. "$0"; env', zkEnv], { env, encoding: "utf8" });
    const variables = Object.fromEntries(stdout.split("\n").map((line) => line.split(/=(.*)/s)));
    expect(configure({ ...input, variables })).toMatchObject(outcome);
  });
});

describe("flags for a JVM", () => {
  it("JVM flags apply in the order of the JVM's command line", () => {
    const variables: Record<string, string> = {};
    for (const name of ["JAVA_TOOL_OPTIONS", "KAFKA_OPTS", "SERVER_JVMFLAGS", "JVMFLAGS"]) {
      variables[name] = `-Dzookeeper.superUser=${name}`;
      expect(started(inputOf(undefined, variables)).values.superUser).toEqual([name]);
    }
  });

  it("JVM flags without effect are listed in one line, without their values", () => {
    expect(started(inputOf(undefined, { JVMFLAGS: "-Xmx1g -Dzookeeper.log.dir=/l -Dtoken=hunter2" }))).toMatchObject({
      warnings: [],
      notes: ["these JVM flags have no effect: -Xmx1g -Dzookeeper.log.dir -Dtoken (variable JVMFLAGS)"],
    });
    const { values, warnings } = started(
      inputOf(undefined, { KAFKA_OPTS: "-DdataDir=/other -Dzookeeper.flushDelay=5" }),
    );
    expect(values).toEqual({});
    expect(warnings).toEqual([
      "these JVM flags have no effect: -DdataDir -Dzookeeper.flushDelay (variable KAFKA_OPTS)",
    ]);
  });
});
