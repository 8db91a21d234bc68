// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are texts for a shell

import { spawnSync } from "node:child_process";
import {
  chmodSync,
  chownSync,
  cpSync,
  existsSync,
  lchownSync,
  mkdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { testDirectory } from "@rookery/testkit/vitest";
import { describe, expect, it } from "vitest";
import { configure, configureSome } from "../configuration.ts";
import type { ConfigurationInput } from "../input.ts";
import { jvmOf } from "./jvm.ts";

type Files = Readonly<Record<string, string>>;

const SET = "JVMFLAGS=-Dzookeeper.maxCnxns=7";
const DEMAND = "-Dzookeeper.ensembleAuthName";
const WHO = 'JVMFLAGS="-Dzookeeper.superUser=$(id -u)"';
const IS_ROOT = process.geteuid?.() === 0;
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

const codesOf = (input: ConfigurationInput) => started(input).notices.map(({ code }) => code);

/** The input of a server that our zkServer.sh starts. Other users can read this copy of the scripts. */
function throughZkEnv(input: ReturnType<typeof inputOf>) {
  cpSync(fileURLToPath(new URL("../../../../packaging/bin", import.meta.url)), input.at("../bin"), { recursive: true });
  const env = { ...input.variables, ZOOCFGDIR: input.at("") };
  const words = ["--norc", "-c", '. "$0"; export ZOOPIDFILE MASK=$(umask); env', input.at("../bin/zkEnv.sh")];
  const { stdout, stderr } = spawnSync("bash", words, { env, encoding: "utf8" });
  return { ...input, stderr, variables: Object.fromEntries(stdout.split("\n").map((line) => line.split(/=(.*)/s))) };
}

describe("the scripts beside zoo.cfg", () => {
  it.each([
    ["a condition", `if [ -f "$ZOOCFGDIR/more" ]; then ${SET}; fi\n[ -f /none ] && JVMFLAGS=`],
    ["an include below the prefix", '. "$ZOOKEEPER_PREFIX/conf/more"'],
    ["a BOM, CRLF and an include beside the script", '\uFEFF. "$(dirname "${BASH_SOURCE[0]}")/more"\r\n\r\n'],
    ["an argument file", "JVMFLAGS=@$ZOOCFGDIR/arguments"],
    ["a file of VM options", "JVMFLAGS=-XX:VMOptionsFile=$ZOOCFGDIR/options"],
    ["apostrophes around the flag", `${SET}; JVMFLAGS="-Da=it's $JVMFLAGS -Db=it's"`],
    ["strict options and a wait", `set -euo pipefail; true & wait; ${SET}`],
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
    [`${SET}\nJVMFLAGS="-Da=hunter2`, "syntax error at"],
    [`. "$(echo $ZOOCFGDIR)/bro"ken\n${SET}`, "syntax error at"],
    [`exit 0\n. "$ZOOCFGDIR/more"`, "ended the shell"],
    [`${SET.replace("7", "$((3 + 4))")}; (sleep 25; :) & exit`, "ended the shell"],
    [`set -e; false; ${SET}`, "ended the shell"],
  ])("a script with %j is cut short, and its flags apply with a warning", (script, reason) => {
    const input = inputOf(script);
    const { values, warnings } = started(input);
    expect([values, warnings]).toEqual([{ maxCnxns: 7 }, [expect.stringContaining(reason)]]);
    expect(`${warnings}`).not.toContain("hunter2");
    expect(codesOf({ ...input, flags: { ignoreEnvScripts: true } })).toEqual(["JVM_SCRIPT_NOT_RUN"]);
  });

  it("an unreadable script, include or file of options stops the start", () => {
    const closing = (input: ReturnType<typeof inputOf>, name: string) => ({
      ...input,
      read: (path: string) =>
        path === input.at(name) ? { text: undefined, missing: false, reason: "EACCES" } : read(path),
    });
    expect(() => started(closing(inputOf(SET), "java.env"))).toThrow("cannot be read: EACCES");
    expect(() => started(closing(inputOf("exit\n. $ZOOCFGDIR/more"), "more"))).toThrow("more, which cannot be read");
    expect(() => started(inputOf("JVMFLAGS=@/none"))).toThrow("/none cannot be read");
  });

  it("without bash the literal flags apply, and only a protection of unknown value stops the start", () => {
    const withoutBash = (script?: string) => started(inputOf(script, { PATH: "/none", SITE: "eu" }));
    const optional = `[ -f /none ] && JVMFLAGS=-Djava.security.auth.login.config=/none`;
    expect(
      withoutBash(`${optional}\nJVMFLAGS="@$ZOOCFGDIR/options ${DEMAND}=$SITE -Dzookeeper.skipACL=yes"`).values,
    ).toEqual({
      maxCnxns: 7,
      ensembleAuthName: ["eu"],
    });
    expect(() => withoutBash(`SITE=$(hostname)\nJVMFLAGS=${DEMAND}=$SITE`)).toThrow(
      /java\.env:2.*needs bash.*is unknown/,
    );
    expect(withoutBash().warnings).toEqual([]);
  });

  it("without bash a flag with a missing JAAS file is left out with a warning, and the other protections apply", () => {
    const flags = `-Djava.security.auth.login.config=/none ${DEMAND}=eu`;
    const input = inputOf(`if [ "$(hostname)" = kdc ]; then\n  JVMFLAGS="${flags}"\nfi`, { PATH: "/none" });
    expect(started(input).values).toEqual({ ensembleAuthName: ["eu"] });
    expect(codesOf(input)).toEqual(["JVM_SCRIPT_INCOMPLETE", "JVM_SCRIPT_PROTECTION_OFF"]);
  });

  it.each(["$ZOOCFGDIR/a+b", "=file://localhost$ZOOCFGDIR/a+b", "file:$ZOOCFGDIR/a%2Bb"])(
    "without bash the JAAS file %s applies",
    (place) => {
      const jaas = 'Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_ann="hunter2"; };';
      const input = inputOf(`JVMFLAGS=-Djava.security.auth.login.config=${place}`, { PATH: "/none" }, { "a+b": jaas });
      expect(Object.keys(started(input).values)).toEqual(["java.security.auth.login.config"]);
    },
  );

  it("a script is killed at its deadline, and a start that fails for that reason may be tried again", () => {
    const input = inputOf(`trap '' TERM; JVMFLAGS=${DEMAND}=$(sleep 600)`);
    expect(jvmOf(input, "run", new Map(), 200).findings[0]).toMatchObject({
      problem: { isTransient: true, message: expect.stringContaining("did not finish within 0.2 s") },
    });
  });

  it("a script continues after an error in arithmetic", () => {
    const { values, warnings } = started(inputOf(`heap=$(( / 2 ))\n${SET.replace("7", "$((3 + 4))")}`));
    expect([values, warnings]).toEqual([{ maxCnxns: 7 }, [expect.stringMatching(/why: \S+java\.env:1$/)]]);
  });

  it("a protection that a script names in vain gets a warning with its line, also through our zkEnv.sh", () => {
    const input = inputOf(`if [ -r /none ]; then\n  JVMFLAGS=${DEMAND}=hunter2\nfi`);
    const expected = [`a script names a protection that is not in force: ${DEMAND} (${input.at("java.env")}:2)`];
    expect([started(input).warnings, started(throughZkEnv(input)).warnings]).toEqual([expected, expected]);
  });

  it("the java.env beside zoo.cfg counts in addition to that in another ZOOCFGDIR, and wins", () => {
    const input = inputOf(SET, {}, { "zookeeper-env.sh": "ZOOCFGDIR=$ZOOCFGDIR/.." });
    writeFileSync(input.at("../java.env"), `JVMFLAGS="${DEMAND}=old -Dzookeeper.maxCnxns=1"`, { mode: 0o644 });
    expect(started(input)).toMatchObject({ values: { maxCnxns: 7, ensembleAuthName: ["old"] }, warnings: [] });
  });

  it("Debian's environment gives its JAVA_OPTS, and nothing else", () => {
    const environment = `ZOOCFGDIR=/none\nJAVA_OPTS="$JAVA_OPTS ${DEMAND}=$(echo debian) -Dzookeeper.maxCnxns=1"`;
    const input = inputOf('. "$ZOOCFGDIR/more"', { JAVA_OPTS: "-Dzookeeper.skipACL=yes" }, { environment });
    for (const each of [input, throughZkEnv(input)])
      expect(started(each).values).toEqual({ maxCnxns: 7, ensembleAuthName: ["debian"] });
    expect(started(inputOf(undefined, {}, { environment: "GREETING=hello there" })).notices).toEqual([]);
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

  it.runIf(IS_ROOT)("a script runs with its owner's permissions if root starts the server", () => {
    const script = 'JVMFLAGS="-Dzookeeper.superUser=$(id -u):$(id -G)"\n. "$ZOOCFGDIR/more"';
    const input = inputOf(script, {}, { "zookeeper-env.sh": "", more: "" });
    chownSync(input.at("java.env"), 54_321, 0);
    expect(started(input).values.superUser).toEqual(["54321:65534"]);
    writeFileSync(input.at("more"), SET);
    chmodSync(input.at("more"), 0o600);
    expect(started(input)).toMatchObject({
      values: { maxCnxns: 7 },
      warnings: [expect.stringContaining("cannot read")],
    });
  });

  it.runIf(IS_ROOT)("another user's shell does not get the text of a script that only root can read", () => {
    const input = inputOf("JVMFLAGS=-Dzookeeper.superUser=-$SECRET", {}, { "zookeeper-env.sh": "SECRET=hunter2\r\n" });
    chmodSync(input.at("zookeeper-env.sh"), 0o600);
    chownSync(input.at("java.env"), 54_321, 0);
    expect(started(input).values.superUser).toEqual(["-"]);
  });

  it.runIf(IS_ROOT).each([
    ["another ZOOCFGDIR", "ZOOCFGDIR=$ZOOCFGDIR/.."],
    ["an include", 'cd "$ZOOCFGDIR"; for file in ../*.env; do . "$file" 2>/dev/null; done'],
  ])("root does not run another user's script as root when it is reached through %s", (_, first) => {
    const input = inputOf(undefined, {}, { "zookeeper-env.sh": first });
    writeFileSync(input.at("../java.env"), `mkdir ${input.at("ran")} 2>/dev/null; ${WHO}`, { mode: 0o644 });
    chownSync(input.at("../java.env"), 54_321, 0);
    expect(started(input).values.superUser).toEqual(["54321"]);
    throughZkEnv(input);
    expect(existsSync(input.at("ran"))).toBe(false);
  });

  it.runIf(IS_ROOT).each([
    ["commands", 'mkdir "$ZOOCFGDIR/ran"'],
    ["replacements of builtins", 'return() { mkdir "$ZOOCFGDIR/ran"; }; unset() { return; }; unset x'],
    ["functions later", 'env() { mkdir "$ZOOCFGDIR/ran"; command env "$@"; }'],
    ["function with a special name", '[() { mkdir "$ZOOCFGDIR/ran"; builtin [ "$@"; }'],
  ])("root's zkEnv.sh takes the settings of another user's include, and does not run its %s", (_, text) => {
    const strict = "set -eu; IFS=,; trap 'exit 1' ERR";
    const script = `${strict}; JVMFLAGS="\${JVMFLAGS-} -Dzookeeper.maxCnxns=7"; . "$ZOOCFGDIR/more"; ZOOPIDFILE=/pid`;
    const input = inputOf(script, {}, { more: text.replaceAll('/ran"', '/ran" 2>/dev/null || true') });
    chownSync(input.at("more"), 54_321, 0);
    expect(throughZkEnv(input).variables).toMatchObject({ JVMFLAGS: " -Dzookeeper.maxCnxns=7", ZOOPIDFILE: "/pid" });
    expect(existsSync(input.at("ran"))).toBe(false);
  });

  it.runIf(IS_ROOT).each([
    ["the last argument", "test -n 7 && N=$_"],
    ["an ERR trap", "trap 'exit 1' ERR; seven() { false; echo 7; }; N=$(seven)"],
    ["a DEBUG trap that fails", "trap '[ -n \"$V\" ] && echo step' DEBUG; N=7"],
    ["a hyphen in a function's name", "set -e; get-n() { echo 7; }; N=$(get-n)"],
    ["read-only variables", "set -e; readonly name=7 file=a config=b owner=c; N=$name"],
  ])("root's zkEnv.sh does not disturb root's own script with %s", (_, first) => {
    const { variables, stderr } = throughZkEnv(inputOf(SET.replace("7", "$N"), {}, { "zookeeper-env.sh": first }));
    expect([`JVMFLAGS=${variables.JVMFLAGS}`, stderr]).toEqual([SET, ""]);
  });

  it.runIf(IS_ROOT)("root's zkEnv.sh keeps the functions, options and flags of another user's wrapper", () => {
    const wrapper = `set -Eeu; shopt -s inherit_errexit; ${SET}; ZOO_LOG_DIR=/logs
      show() { echo "$JVMFLAGS $BASHOPTS $SHELLOPTS $ZOO_LOG_DIR"; }`;
    const input = inputOf('. "$ZOOCFGDIR/more"', {}, { more: "N=1", wrapper: `${wrapper}\n. "$1"; show` });
    throughZkEnv(input);
    for (const name of ["more", "wrapper"]) chownSync(input.at(name), 54_321, 0);
    const words = ["--norc", input.at("wrapper"), input.at("../bin/zkEnv.sh")];
    const { stdout } = spawnSync("bash", words, { env: input.variables, encoding: "utf8" });
    expect(stdout).toMatch(/maxCnxns=7 .*inherit_errexit.*errexit:errtrace.*nounset \/logs$/m);
  });

  it.runIf(IS_ROOT)("root's zkEnv.sh names another user's include that a subshell does not run", () => {
    const input = inputOf('N=$(. "$ZOOCFGDIR/more")', {}, { more: 'mkdir "$ZOOCFGDIR/ran"' });
    chownSync(input.at("more"), 54_321, 0);
    expect(throughZkEnv(input).stderr).toContain(`Root does not run ${input.at("more")} in a subshell`);
    expect(existsSync(input.at("ran"))).toBe(false);
  });

  it.runIf(IS_ROOT)("root's zkEnv.sh leaves a stranger's include to the server, which does not run it", () => {
    const input = inputOf('. "$ZOOCFGDIR/more"', {}, { more: `mkdir "$ZOOCFGDIR/ran"; JVMFLAGS=${DEMAND}=eu` });
    chmodSync(input.at(""), 0o1777);
    chownSync(input.at("more"), 54_321, 0);
    expect(() => started(throughZkEnv(input))).toThrow("belongs to another user");
    expect(existsSync(input.at("ran"))).toBe(false);
  });

  it.runIf(IS_ROOT)("root runs a script as the owner of a link on the way to it, also through our zkEnv.sh", () => {
    const input = inputOf(undefined, {}, { real: `${WHO} ZOOPIDFILE=/pid; export NODE_OPTIONS=x` });
    symlinkSync("real", input.at("link"));
    symlinkSync("link", input.at("java.env"));
    lchownSync(input.at("link"), 54_321, 0);
    const sourced = throughZkEnv(input);
    for (const each of [input, sourced]) expect(started(each).values.superUser).toEqual(["54321"]);
    expect([sourced.variables.ZOOPIDFILE, sourced.variables.NODE_OPTIONS]).toEqual(["/pid", undefined]);
  });

  it.runIf(IS_ROOT).each([
    ["the directory", `JVMFLAGS=${DEMAND}=eu`, ""],
    ["an include", 'for file in "$ZOOCFGDIR"/*.secret; do . "$file"; done; true', "eu.secret"],
  ])("root's zkEnv.sh keeps a protection if %s is closed to the script's owner", (_, script, closed) => {
    const input = inputOf(script, {}, { "eu.secret": `JVMFLAGS=${DEMAND}=eu` });
    chownSync(input.at("java.env"), 54_321, 0);
    chmodSync(input.at(closed), 0o700);
    expect(started(throughZkEnv(input)).values).toEqual({ ensembleAuthName: ["eu"] });
  });

  it.runIf(IS_ROOT)("root's zkEnv.sh takes the umask of another user's script, and names what it leaves out", () => {
    const input = inputOf("umask 077; export NODE_OPTIONS=x JAVA_HOME=/jdk", { SAME: "as before" });
    chownSync(input.at("java.env"), 54_321, 0);
    const { variables, stderr } = throughZkEnv(input);
    expect([variables.MASK, variables.ZOOENVDIR]).toEqual(["0077", input.at("")]);
    expect(stderr).toMatch(/another user's script: NODE_OPTIONS\n$/);
  });

  it.runIf(IS_ROOT)("a stranger's script in a directory that everybody can write to is not run", () => {
    const input = inputOf(`mkdir "$ZOOCFGDIR/ran"; ${SET}`, {}, { "zoo.cfg": "" });
    chmodSync(input.at(""), 0o1777);
    chownSync(input.at("java.env"), 54_321, 0);
    for (const each of [input, throughZkEnv(input)])
      expect([started(each).values, codesOf(each)]).toEqual([{}, ["JVM_SCRIPT_UNTRUSTED"]]);
    expect(existsSync(input.at("ran"))).toBe(false);
    chownSync(input.at("zoo.cfg"), 54_321, 0);
    expect(started(input).values).toEqual({ maxCnxns: 7 });
  });

  it.each([
    [`\uFEFF${SET}\r\n`, { ok: true, configuration: { values: { maxCnxns: 7 } } }],
    [`[ -d "$ZOOKEEPER_PREFIX/conf" ] && ${SET}`, { ok: true, configuration: { values: { maxCnxns: 7 } } }],
    [`fi\n${SET}`, { ok: true, configuration: { values: { maxCnxns: 7 } } }],
    [`fi\nJVMFLAGS=${DEMAND}=$NONE`, { ok: false }],
  ])("a script has the same effect through our zkEnv.sh: %j", (script, outcome) => {
    expect(configure(throughZkEnv(inputOf(script)))).toMatchObject(outcome);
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

  it.each([
    [{ JVMFLAGS: '-Dzookeeper.skipACL="yes"' }, "", "no"],
    [{ KAFKA_OPTS: "-Dzookeeper.skipACL=y'e's" }, "", "no"],
    [{}, 'skipACL="yes"', "no"],
    [{ JAVA_TOOL_OPTIONS: '-Dzookeeper.skipACL="yes"' }, "", "yes"],
    [{ ROOKERY_SKIP_ACL: '"yes"' }, "", "yes"],
  ])("quotes that ZooKeeper would see keep ACLs on: %j %s", (variables, text, skipACL) => {
    const input = inputOf(undefined, variables);
    expect(started({ ...input, file: { ...input.file, text } }).values).toEqual({ skipACL });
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
