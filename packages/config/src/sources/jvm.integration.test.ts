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
  for (const [name, text] of Object.entries({ ...INCLUDED, ...others, "java.env": script })) {
    if (text !== undefined) writeFileSync(at(name), text, { mode: 0o644 });
  }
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
    ["lines that end in CR", `#!/bin/bash\r${SET}\r`],
    ["lines that end in LF CR", `#!/bin/bash\n\r${SET}\n\r`],
    ["an argument file", "JVMFLAGS=@$ZOOCFGDIR/arguments"],
    ["a file of VM options", "JVMFLAGS=-XX:VMOptionsFile=$ZOOCFGDIR/options"],
    ["apostrophes around the flag", `${SET}; JVMFLAGS="-Da=it's $JVMFLAGS -Db=it's"`],
    ["strict options and a wait", `set -euo pipefail; true & wait; ${SET}`],
    ["a limit that is denied, and a missing locale", `ulimit -n -5; export LC_ALL=xx_XX; ${SET}`],
    ["errors that it handles", `. /none 2>/dev/null; ${SET}; false`],
    ["an early return", `${SET}; return 1; JVMFLAGS=`],
    ["an extended pattern", `shopt -s extglob\ncase a in @(a|b)) ${SET} ;; esac; false`],
    ["binary error output", `printf '\\0\\1x\\0\\2\\0' >&2; ${SET}`],
    ["input, tracing and a background process", `set -x; read x; echo ${SET}0; (sleep 25; :) &\n${SET}`],
  ])("a script sets a JVM flag with %s", (_, script) => {
    const { values, warnings } = started(inputOf(script));
    expect([values, warnings]).toEqual([{ maxCnxns: 7 }, []]);
  });

  it("a script is the origin of its flags, and overrides the environment, whose other flags stay", () => {
    const variables = { JVMFLAGS: `-Djute.maxbuffer=2000000 ${DEMAND}=eu` };
    const first = { "zookeeper-env.sh": "N=7 SERVER_JVMFLAGS=-Djute.maxbuffer=4194304" };
    const input = inputOf(SET.replace("7", "$N"), variables, first);
    expect([...started(input).origins.values()].map(({ value, place }) => [value, place])).toEqual([
      ["4194304", input.at("zookeeper-env.sh")],
      ["eu", "variable JVMFLAGS"],
      ["7", input.at("java.env")],
    ]);
  });

  it.each(["skipACL=yes", "ssl.clientAuth=none", "superUser=ann", "forceSync=no"])(
    "a script that drops %s from the environment stops the start, since ZooKeeper ran without it",
    (setting) => {
      const variables = { JVMFLAGS: `-Dzookeeper.${setting}` };
      expect(() => started(inputOf(SET, variables))).toThrow("A start script overwrites -Dzookeeper.");
      const keeping = started(inputOf('JVMFLAGS="$JVMFLAGS -Xmx1g"', variables));
      expect(Object.keys(keeping.values)).toEqual([setting.replace(/=.*/, "")]);
    },
  );

  it.each([
    [`${SET}\nPASSWORD="hunter2`, "(unexpected EOF)"],
    [`exec 2>/dev/null\nfi\n${SET}`, "(syntax error)"],
    [`. "$ZOOCFGDIR/broken"\n${SET}`, "broken (syntax error)"],
    [`cat <<END\n${SET}`, "has an error in line 2"],
    [`${SET}; (sleep 25; :) >/dev/null 2>&1 & exit`, "ended the shell"],
    [`set -e; false; ${SET}`, "ended the shell"],
    [': "${SECURITY:?}"', "has an error in line 1"],
    [`${SET}\n. /none`, "has an error in line 2"],
    ["JVMFLAGS=$(cat /none)", "(No such file)"],
    [`JVMFLAGS=-Xmx1g ${DEMAND}=hunter2`, "(command not found)"],
    [`export JVMFLAGS=-Xmx1g ${DEMAND}=hunter2`, "has an error in line 1"],
    [`JVMFLAGS="-Xmx$(( / 2 ))m ${DEMAND}=hunter2"`, "has an error in line 1"],
    [Buffer.from(`# a\n${SET}\n`, "utf16le").toString(), "save it as UTF-8"],
  ])("the script %j stops the start for good, with the cause and the remedy", (script, cause) => {
    const input = inputOf(script);
    for (const each of [input, inputOf("", {}, { "zookeeper-env.sh": script })]) {
      expect(() => started(each)).toThrow(cause);
      expect(JSON.stringify(configure(each))).toMatch(/^(?!.*(hunter2|isTransient)).*ignoreEnvScripts=true/);
    }
    expect(codesOf({ ...input, flags: { ignoreEnvScripts: true } })).toEqual(["JVM_SCRIPT_NOT_RUN"]);
  });

  it.each([`fi\n${SET}`, `. /none\n${SET}`, `break\n. /none`])(
    "%j stops the start through our zkEnv.sh too",
    (script) => {
      expect(() => started(throughZkEnv(inputOf(script)))).toThrow("has an error");
    },
  );

  it("the scripts that our zkEnv.sh has sourced are checked, also for a zoo.cfg in another directory", () => {
    const elsewhere = (script: string) => {
      const input = throughZkEnv(inputOf(script));
      return { ...input, file: { path: input.at("../zoo.cfg"), text: "" } };
    };
    expect(started(elsewhere(SET))).toMatchObject({ values: { maxCnxns: 7 }, warnings: [] });
    expect(() => started(elsewhere(`. /none\n${SET}`))).toThrow("has an error in line 1");
  });

  it("a link to a missing script stops the start", () => {
    const input = inputOf(undefined);
    symlinkSync("none", input.at("java.env"));
    expect(() => started(input)).toThrow("cannot be read");
  });

  it("an unreadable script or file of options stops the start", () => {
    const closing = (input: ReturnType<typeof inputOf>, name: string) => ({
      ...input,
      read: (path: string) =>
        path === input.at(name) ? { text: undefined, missing: false, reason: "EACCES" } : read(path),
    });
    for (const name of ["java.env", "environment"])
      expect(() => started(closing(inputOf(SET), name))).toThrow("cannot be read: EACCES");
    expect(() => started(inputOf("JVMFLAGS=@/none"))).toThrow("/none cannot be read");
  });

  it("without bash a script stops the start, and no script is no reason to warn", () => {
    const withoutBash = (script?: string) => started(inputOf(script, { PATH: "/none" }));
    expect(() => withoutBash(SET)).toThrow("needs bash");
    expect(withoutBash().warnings).toEqual([]);
  });

  it.each(["$ZOOCFGDIR/a+b", "=file://localhost$ZOOCFGDIR/a+b", "file:$ZOOCFGDIR/a%2Bb", "file:$ZOOCFGDIR/%61%2Bb"])(
    "the JAAS file %s applies",
    (place) => {
      const jaas = 'Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_ann="hunter2"; };';
      const input = inputOf(`JVMFLAGS=-Djava.security.auth.login.config=${place}`, {}, { "a+b": jaas });
      expect(Object.keys(started(input).values)).toEqual(["java.security.auth.login.config"]);
    },
  );

  it("a script is killed at its deadline, and a start that fails for that reason may be tried again", () => {
    const input = inputOf(`trap '' TERM; JVMFLAGS=${DEMAND}=$(sleep 600)`);
    expect(jvmOf(input, "run", 200).findings[0]).toMatchObject({
      problem: { isTransient: true, message: expect.stringContaining("did not finish within 0.2 s") },
    });
  });

  it("the java.env beside zoo.cfg counts in addition to that in another ZOOCFGDIR, and wins", () => {
    const input = inputOf(SET, {}, { "zookeeper-env.sh": "ZOOCFGDIR=$ZOOCFGDIR/.." });
    writeFileSync(input.at("../java.env"), `JVMFLAGS="${DEMAND}=old -Dzookeeper.maxCnxns=1"`, { mode: 0o644 });
    expect(started(input)).toMatchObject({ values: { maxCnxns: 7, ensembleAuthName: ["old"] }, warnings: [] });
    const { variables } = throughZkEnv(input);
    expect(started({ ...input, variables }).values).toEqual(started(input).values);
  });

  it("Debian's environment gives its JAVA_OPTS, and nothing else", () => {
    const environment = `ZOOCFGDIR=/none\nJAVA_OPTS="$JAVA_OPTS ${DEMAND}=$(echo debian) -Dzookeeper.maxCnxns=1"`;
    const input = inputOf('. "$ZOOCFGDIR/more"', { JAVA_OPTS: "-Dzookeeper.skipACL=yes" }, { environment });
    for (const each of [input, throughZkEnv(input)])
      expect(started(each).values).toEqual({ maxCnxns: 7, ensembleAuthName: ["debian"] });
    expect(started(inputOf(undefined, {}, { environment: "GREETING=hello there" })).notices).toEqual([]);
  });

  it("a script gets a warning if it is world-writable", () => {
    const input = inputOf(SET);
    chmodSync(input.at("java.env"), 0o666);
    expect(started(input)).toMatchObject({
      values: { maxCnxns: 7 },
      warnings: [expect.stringContaining("chmod o-w")],
    });
  });

  it("scripts run once for a start, and not for a command that needs none of their settings", () => {
    const input = inputOf('echo run >>"$ZOOCFGDIR/runs"; JVMFLAGS=-Dzookeeper.maxCnxns=-x');
    configureSome(input, ["dataDir", "dataLogDir"]);
    expect(read(input.at("runs")).text).toBeUndefined();
    started(input);
    expect(read(input.at("runs")).text).toBe("run\n");
  });

  it.runIf(IS_ROOT)("a script runs with its owner's permissions for root's command that starts no server", () => {
    const script = 'JVMFLAGS="-Dzookeeper.superUser=$(id -u):$(id -G)"\n. "$ZOOCFGDIR/more"';
    const input = inputOf(script, {}, { "zookeeper-env.sh": "", more: "" });
    chownSync(input.at("java.env"), 54_321, 0);
    expect(started(input).values.superUser).toEqual(["54321:65534"]);
  });

  it.runIf(IS_ROOT)("root runs a script as the owner of its link, and the java.env of another ZOOCFGDIR too", () => {
    const linked = inputOf(undefined, {}, { real: WHO });
    symlinkSync("real", linked.at("java.env"));
    lchownSync(linked.at("java.env"), 54_321, 0);
    const moved = inputOf(undefined, {}, { "zookeeper-env.sh": "ZOOCFGDIR=$ZOOCFGDIR/..", "../java.env": WHO });
    chownSync(moved.at("../java.env"), 54_321, 0);
    for (const input of [linked, moved]) expect(started(input).values.superUser).toEqual(["54321"]);
  });

  it.runIf(IS_ROOT)("root runs scripts of two users only for a server", () => {
    const input = inputOf(WHO, {}, { "zookeeper-env.sh": "" });
    chownSync(input.at("java.env"), 54_321, 0);
    chownSync(input.at("zookeeper-env.sh"), 54_322, 0);
    expect(() => started(input)).toThrow("users 54322 and 54321");
    expect(started({ ...input, isServer: true }).values.superUser).toEqual(["0"]);
  });

  it.runIf(IS_ROOT).each([
    ["an include", '. "$ZOOCFGDIR/secret dir/env"'],
    ["an include if it exists", 'if [ -f "$ZOOCFGDIR/secret dir/env" ]; then . "$ZOOCFGDIR/secret dir/env"; fi'],
    ["a loop", 'for file in "$ZOOCFGDIR/secret dir"/*; do [[ -f $file ]] && . "$file"; done 2>/dev/null'],
    ["a loop with nullglob", 'shopt -s nullglob; for file in "$ZOOCFGDIR/secret dir"/*; do . "$file"; done'],
    ["a search", 'eval "$(find "$ZOOCFGDIR/secret dir" -type f -exec cat {} + 2>/dev/null)"'],
    ["a test of the user", 'if [ "$(id -u)" = 0 ]; then . "$ZOOCFGDIR/link"; fi'],
    ["a script that hides its commands", 'set +x; if [ -f "$ZOOCFGDIR/link" ]; then . "$ZOOCFGDIR/link"; fi'],
    ["a relative path", 'cd "$ZOOCFGDIR"; test -r link && . ./link'],
    ["a command", 'eval "$(cat "$ZOOCFGDIR/link" 2>/dev/null)"'],
    ["a redirection", 'read -r line <"$ZOOCFGDIR/link"; eval "$line"'],
  ])("root's server never loses a protection that is closed to the script's owner: %s", (_, script) => {
    const input = inputOf(script);
    mkdirSync(input.at("secret dir"), { mode: 0o700 });
    writeFileSync(input.at("secret dir/env"), `JVMFLAGS=${DEMAND}=eu\n`, { mode: 0o644 });
    symlinkSync("secret dir/env", input.at("link"));
    chownSync(input.at("java.env"), 54_321, 0);
    expect(started({ ...throughZkEnv(input), isServer: true }).values).toEqual({ ensembleAuthName: ["eu"] });
    expect(started({ ...input, isServer: true })).toMatchObject({ values: { ensembleAuthName: ["eu"] }, warnings: [] });
  });

  it.runIf(IS_ROOT)("another user's script may name a file that only root can read, and test that it exists", () => {
    const input = inputOf(`FILE=$ZOOCFGDIR/more; echo $FILE; [ -f $FILE ] && JVMFLAGS=${DEMAND}=$(echo eu)`);
    chmodSync(input.at("more"), 0o600);
    chownSync(input.at("java.env"), 54_321, 0);
    expect(started(input)).toMatchObject({ values: { ensembleAuthName: ["eu"] }, warnings: [] });
  });

  it.runIf(IS_ROOT)("root's zkEnv.sh sources another user's script in its own shell", () => {
    const input = inputOf(`${WHO}; umask 077; export NODE_OPTIONS=x`);
    chownSync(input.at("java.env"), 54_321, 0);
    const { variables, stderr } = throughZkEnv(input);
    expect([variables, stderr]).toMatchObject([
      { JVMFLAGS: "-Dzookeeper.superUser=0", MASK: "0077", NODE_OPTIONS: "x" },
      "",
    ]);
  });

  it.runIf(IS_ROOT)(
    "a stranger's script in a directory that everybody can write to is not run, and stops the start",
    () => {
      const input = inputOf(`mkdir "$ZOOCFGDIR/ran"; ${SET}`, {}, { "zoo.cfg": "" });
      chmodSync(input.at(""), 0o1777);
      chownSync(input.at("java.env"), 54_321, 0);
      for (const each of [input, throughZkEnv(input)]) expect(() => started(each)).toThrow("belongs to another user");
      expect(existsSync(input.at("ran"))).toBe(false);
      chownSync(input.at("zoo.cfg"), 54_321, 0);
      expect(started(input).values).toEqual({ maxCnxns: 7 });
    },
  );

  it.runIf(IS_ROOT).each([
    ["a link", "../open/link", "../conf/more"],
    ["a link to a directory", "../open/link/more", "../conf"],
    ["a link behind an absolute one", "absolute", "../conf/more"],
  ])("a script is not run if the way to it leads through %s of a stranger", (_, first, second) => {
    const input = inputOf(undefined);
    mkdirSync(input.at("../open"));
    chmodSync(input.at("../open"), 0o777);
    symlinkSync(first, input.at("java.env"));
    symlinkSync(input.at("../open/link"), input.at("absolute"));
    symlinkSync(second, input.at("../open/link"));
    const starts = () => [{ ...input, isServer: true }, throughZkEnv(input)];
    for (const each of starts()) expect([started(each).values, codesOf(each)]).toEqual([{ maxCnxns: 7 }, []]);
    lchownSync(input.at("../open/link"), 54_321, 0);
    for (const each of starts()) expect(() => started(each)).toThrow("belongs to another user");
  });

  it.each([
    [`\uFEFF${SET}\r\n`, { ok: true, configuration: { values: { maxCnxns: 7 } } }],
    [`[ -d "$ZOOKEEPER_PREFIX/conf" ] && ${SET}`, { ok: true, configuration: { values: { maxCnxns: 7 } } }],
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
    [{ JVMFLAGS: '-Dzookeeper.skipACL="yes"' }, "", "refused"],
    [{ KAFKA_OPTS: "-Dzookeeper.skipACL=y'e's" }, "", "refused"],
    [{}, 'skipACL="yes"', "refused"],
    [{ JAVA_TOOL_OPTIONS: '-Dzookeeper.skipACL="yes"' }, "", "yes"],
    [{ ROOKERY_SKIP_ACL: '"yes"' }, "", "yes"],
  ])("quotes that ZooKeeper would see never switch ACLs off: %j %s", (variables, text, skipACL) => {
    const input = inputOf(undefined, variables);
    const outcome = configure({ ...input, file: { ...input.file, text } });
    expect(outcome.ok ? outcome.configuration.values.skipACL : "refused").toBe(skipACL);
  });

  it.each([
    ["-Dzookeeper.superUser=ann bob", "follows -Dzookeeper.superUser"],
    [`-Dzookeeper.maxCnxns=7\u00a0${DEMAND}=eu`, "a space that is not ASCII"],
    ["-Dsecret=caf\ufffd", "not UTF-8"],
  ])("the flags %j stop the start, since a part of them would be lost", (JVMFLAGS, cause) => {
    expect(() => started(inputOf(undefined, { JVMFLAGS }))).toThrow(cause);
    expect(() => started(inputOf("JVMFLAGS=@$ZOOCFGDIR/options", {}, { options: JVMFLAGS }))).toThrow(cause);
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
