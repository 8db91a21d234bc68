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
    [`${SET}\nPASSWORD="hunter2`, "syntax error at"],
    [`${SET}; (sleep 25; :) & exit`, "ended the shell"],
    [`set -e; false; ${SET}`, "ended the shell"],
  ])("a script with %j is cut short, and its plain assignments apply with a warning", (script, reason) => {
    const input = inputOf(script);
    const { values, warnings } = started(input);
    expect([values, warnings]).toEqual([{ maxCnxns: 7 }, [expect.stringContaining(reason)]]);
    expect(`${warnings}`).not.toContain("hunter2");
    expect(codesOf({ ...input, flags: { ignoreEnvScripts: true } })).toEqual(["JVM_SCRIPT_NOT_RUN"]);
  });

  it.each([
    ["exit", "if [ ! -r /none ]; then\n  exit 1\nfi\nJVMFLAGS=-Djava.security.auth.login.config=/none", "/none"],
    ["set -e and an include", "set -e\n. /none", "java.env:2"],
    ["a required variable", ': "${SECURITY:?}"\nJVMFLAGS=$SECURITY', "java.env:2"],
    ["set -u", "set -u\nJVMFLAGS=$SECURITY", "java.env:2"],
    ["set -e and a command", "set -e\nJVMFLAGS=$(cat /none)", "java.env:2"],
    ["a missing file of options", "[ -r /none ] || exit 1\nJVMFLAGS=@/none", "/none cannot be read"],
    ["exit before it drops a protection", `JVMFLAGS=${DEMAND}=hunter2\nexit\nJVMFLAGS=-Xmx1g`, "java.env:3"],
    ["exit before it drops a file of options", "JVMFLAGS=@$ZOOCFGDIR/options\nexit\nJVMFLAGS=-Xmx1g", "java.env:3"],
    ["exit before it extends a word", "JVMFLAGS=@$ZOOCFGDIR/options\nexit\nJVMFLAGS+=.dev", "java.env:3"],
    ["exit before it changes a protection", `JVMFLAGS=${DEMAND}=hunter2; exit; JVMFLAGS+=" ${DEMAND}=b"`, "two values"],
    ["exit before another variable does", `JVMFLAGS=${DEMAND}=a; exit; SERVER_JVMFLAGS=${DEMAND}=b`, "two values"],
    ["exit before it changes a variable of JAAS", 'JVMFLAGS=-Dpw=hunter2; exit; JVMFLAGS+=" -Dpw=b"', "two values"],
    ["set -e before it overwrites a variable", `set -e\nA=${DEMAND}=eu\nfalse\nA=-Da\nJVMFLAGS=$A`, "java.env:5"],
    ["a syntax error in an include", `. "$(echo $ZOOCFGDIR)/bro"ken\n${SET}`, "broken:1"],
    ["a syntax error in the flags", `${SET}\nJVMFLAGS="-Da=hunter2`, "java.env:2"],
  ])("a script that fails by %s stops the start for good, whichever script it is", (_, script, place) => {
    const inputs = [inputOf(script), inputOf("", {}, { "zookeeper-env.sh": script })];
    const outcomes = inputs.map((input) => configure(input));
    expect(outcomes.map(({ ok }) => ok)).toEqual([false, false]);
    expect(JSON.stringify(outcomes[0])).toContain(place);
    expect(JSON.stringify(outcomes)).not.toMatch(/hunter2|isTransient/);
  });

  it("a script that is cut short weakens no protection", () => {
    const script = `[ "$STAGE" = test ] || exit\nJVMFLAGS="-Dzookeeper.skipACL=yes ${DEMAND}=eu"`;
    expect(started(inputOf(script)).values).toEqual({ ensembleAuthName: ["eu"] });
  });

  it("a script that is cut short changes no protection of Debian's script", () => {
    const input = inputOf(`exit\nJVMFLAGS=${DEMAND}=b`, {}, { environment: `JAVA_OPTS=${DEMAND}=a` });
    expect(() => started(input)).toThrow(`${DEMAND} has two values`);
  });

  it("a script that is cut short may repeat a protection, and override another flag", () => {
    const script = `JVMFLAGS="${DEMAND}=eu -Dzookeeper.maxCnxns=1"; exit; JVMFLAGS+=" ${DEMAND}=eu -Dzookeeper.maxCnxns=7"`;
    expect(started(inputOf(script)).values).toEqual({ ensembleAuthName: ["eu"], maxCnxns: 7 });
  });

  it("a flag may switch off the protection of a script that is cut short", () => {
    const input = inputOf("JVMFLAGS=-Dzookeeper.sessionRequireClientSASLAuth=true; exit");
    const flags = { sessionRequireClientSASLAuth: "false" };
    expect(codesOf({ ...input, flags })).toEqual(["JVM_SCRIPT_INCOMPLETE", "JVM_SCRIPT_PROTECTION_OFF"]);
  });

  it("an unreadable script or file of options stops the start", () => {
    const closing = (input: ReturnType<typeof inputOf>, name: string) => ({
      ...input,
      read: (path: string) =>
        path === input.at(name) ? { text: undefined, missing: false, reason: "EACCES" } : read(path),
    });
    expect(() => started(closing(inputOf(SET), "java.env"))).toThrow("cannot be read: EACCES");
    expect(() => started(inputOf("JVMFLAGS=@/none"))).toThrow("/none cannot be read");
  });

  it.each([
    [
      "exports",
      `export ZOO_LOG_DIR=/log JAVA=$JAVA_HOME/bin/java\nexport SERVER_JVMFLAGS=-Xmx1g\nexport SERVER_JVMFLAGS="$SERVER_JVMFLAGS ${DEMAND}=$SITE"`,
    ],
    [
      "several lines",
      `JVMFLAGS="-Xmx1g \\\n  ${DEMAND}=a#b\n  -Dzookeeper.skipACL=yes" # -Dzookeeper.maxCnxns=1\nexport JVMFLAGS`,
    ],
    ["quotes", `A='$SITE;'; JVMFLAGS=${DEMAND}="\\$\${A}"'x'$SITE`],
    ["defaults and additions", `JVMFLAGS="\${JVMFLAGS:--Xmx1g} $NONE"\nJVMFLAGS+=" ${DEMAND}=\${SITE:-us}$HOSTNAME"`],
    ["a file of options", "JVMFLAGS=@$ZOOCFGDIR/options"],
  ])("a script of assignments with %s has the same effect without bash", (_, script) => {
    const { values } = started(inputOf(script, { SITE: "eu" }));
    const input = inputOf(script, { PATH: "/none", SITE: "eu" });
    expect(values).not.toEqual({});
    expect(started(input).values).toEqual(values);
    expect(codesOf(input)).toContain("JVM_SCRIPT_INCOMPLETE");
  });

  it("without bash a computed flag stops the start, and no script is no reason to warn", () => {
    const withoutBash = (script?: string) => started(inputOf(script, { PATH: "/none" }));
    expect(() => withoutBash(`SITE=$(hostname)\nJVMFLAGS=${DEMAND}=$SITE`)).toThrow(/java\.env:2.*needs bash/);
    expect(withoutBash().warnings).toEqual([]);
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
    expect([values, warnings]).toEqual([{ maxCnxns: 7 }, [expect.stringMatching(/failed: \S+java\.env:1$/)]]);
  });

  it("a protection that a script names in vain gets a warning with its line, also through our zkEnv.sh", () => {
    const input = inputOf(`if [ -r /none ]; then\n  JVMFLAGS=${DEMAND}=hunter2\nfi`);
    const expected = [`a script names a protection that is not in force: ${DEMAND} (${input.at("java.env")}:2)`];
    expect([started(input).warnings, started(throughZkEnv(input)).warnings]).toEqual([expected, expected]);
  });

  it("a protection in an include that is skipped gets a warning", () => {
    const input = inputOf('if false; then . "$ZOOCFGDIR/more"; fi', {}, { more: `JVMFLAGS=${DEMAND}=eu` });
    expect(started(input).warnings).toEqual([expect.stringContaining(`${DEMAND} (${input.at("more")}:1)`)]);
  });

  it("the java.env beside zoo.cfg counts in addition to that in another ZOOCFGDIR, and wins", () => {
    const input = inputOf(SET, {}, { "zookeeper-env.sh": "ZOOCFGDIR=$ZOOCFGDIR/.." });
    writeFileSync(input.at("../java.env"), `JVMFLAGS="${DEMAND}=old -Dzookeeper.maxCnxns=1"`, { mode: 0o644 });
    expect(started(input)).toMatchObject({ values: { maxCnxns: 7, ensembleAuthName: ["old"] }, warnings: [] });
    const { variables } = throughZkEnv(input);
    expect(started({ ...input, variables }).values).toEqual(started(input).values);
    expect(started({ ...input, variables: { PATH: "/none" } }).values).toEqual(started(input).values);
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
      warnings: [expect.stringContaining("chmod o-w"), expect.stringMatching(/failed: \S+java\.env:2$/)],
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
    expect(started(throughZkEnv(input)).values).toEqual({ ensembleAuthName: ["eu"] });
    expect(started({ ...input, isServer: true })).toMatchObject({ values: { ensembleAuthName: ["eu"] }, warnings: [] });
    const other = configure(input);
    const reports = other.ok ? other.configuration.notices : other.problems;
    expect(JSON.stringify(reports)).toMatch(/JVM_SCRIPT_RUN_AS_OWNER|cannot read/);
  });

  it.runIf(IS_ROOT).each([
    ["CRLF", "echo 1 >/none.log\r\n", ""],
    ["an include", '. "$ZOOCFGDIR/more"\n', "echo 1 >/none.log"],
  ])("a denied write in a script with %s is only a failed command", (_, first, more) => {
    const input = inputOf(`${first}${WHO}`, {}, { more });
    chownSync(input.at("java.env"), 54_321, 0);
    expect(codesOf(input)).toContain("JVM_SCRIPT_COMMAND_FAILED");
  });

  it.runIf(IS_ROOT)("another user's script may name a file that only root can read, and test that it exists", () => {
    const input = inputOf(`FILE=$ZOOCFGDIR/more; echo $FILE; [ -f $FILE ] && JVMFLAGS=${DEMAND}=$(echo eu)`);
    chmodSync(input.at("more"), 0o600);
    chownSync(input.at("java.env"), 54_321, 0);
    expect(started(input)).toMatchObject({ values: { ensembleAuthName: ["eu"] }, warnings: [] });
  });

  it.runIf(IS_ROOT)("root's zkEnv.sh sources another user's script in its own shell, without traps", () => {
    const input = inputOf(`${WHO}; umask 077; export TRAPS="$(trap)" NODE_OPTIONS=x`);
    chownSync(input.at("java.env"), 54_321, 0);
    const { variables, stderr } = throughZkEnv(input);
    expect([variables, stderr]).toMatchObject([
      { JVMFLAGS: "-Dzookeeper.superUser=0", MASK: "0077", TRAPS: "", NODE_OPTIONS: "x" },
      "",
    ]);
  });

  it.runIf(IS_ROOT).each([`JVMFLAGS=${DEMAND}=eu`, '. "$ZOOCFGDIR/more"', "JVMFLAGS=@/options"])(
    "a stranger's script with %s stops the start, because it may set a protection",
    (script) => {
      const input = inputOf(script);
      chmodSync(input.at(""), 0o1777);
      chownSync(input.at("java.env"), 54_321, 0);
      for (const each of [input, throughZkEnv(input)]) expect(() => started(each)).toThrow("belongs to another user");
    },
  );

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
    for (const each of starts()) expect([started(each).values, codesOf(each)]).toEqual([{}, ["JVM_SCRIPT_UNTRUSTED"]]);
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
