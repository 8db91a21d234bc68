/** For each pair of `zookeeper-env.sh` and `java.env`: which settings does the server get? */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are texts for a shell
import { cpSync, mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { run } from "@rookery/testkit/process";
import { rookeryCommand } from "@rookery/testkit/server";
import { testDirectory } from "@rookery/testkit/vitest";
import { describe, expect, it } from "vitest";

/** Settings that take any text, and a number. */
const A = "-Dzookeeper.letAnySaslUserDoX";
const B = "-Dzookeeper.ensembleAuthName";
const N = "-Djute.maxbuffer";

const SCRIPTS = process.env.ZOOKEEPER_SCRIPTS ?? `${process.env.ZOOKEEPER_SOURCE}/bin`;
const OUR_SCRIPTS = join(import.meta.dirname, "../../../packaging/bin");

/** The files of every installation, beside the scripts of a row. */
const FILES = {
  "conf/zoo.cfg": "dataDir=data\n",
  "conf/more.env": `SERVER_JVMFLAGS="$SERVER_JVMFLAGS ${B}=included"\n`,
  "conf/env.d/1.sh": `JVMFLAGS+=" ${A}=one ${B}=one"\n`,
  "conf/env.d/2.sh": `JVMFLAGS+=" ${A}=two"\n`,
  "conf/plain.options": `${A}=listed\n${N}=3000000\n`,
  "conf/quoted.options": `# ${N}=2000000\n${A}="a#b "'c d' # ${A}=no\r\n"${B}=e\\\n    f\\"g"\n`,
  "conf/nested.options": "-XX:VMOptionsFile=conf/plain.options\n",
  "other/java.env": `JVMFLAGS=${A}=other\n`,
  // zkServer.sh starts this. The JVM prints its properties instead of running the last two arguments.
  "jdk/bin/java": '#!/bin/bash\nexec java "${@:1:$#-2}" -XshowSettings:properties -version\n',
};

type Row = readonly [javaEnv: string, zookeeperEnv?: string, variables?: Readonly<Record<string, string>>];

const ROWS: Readonly<Record<string, Row>> = {
  "an assignment": [`export SERVER_JVMFLAGS="-Xmx64m ${A}=plain ${N}=3000000"`],
  "continued lines": [`JVMFLAGS="${A}=a \\\n  ${B}=b\n  ${N}=0x400000" # ${A}=no`],
  "both scripts, in their order": [`JVMFLAGS="$JVMFLAGS ${A}=$name"`, `name=first JVMFLAGS="${A}=no ${B}=b"`],
  "a function of the other script": [`add ${A}=called`, 'add() { SERVER_JVMFLAGS="$SERVER_JVMFLAGS $1"; }'],
  "JVMFLAGS after SERVER_JVMFLAGS": [
    `JVMFLAGS=${A}=wins; SERVER_JVMFLAGS="${A}=loses ${B}=b"; CLIENT_JVMFLAGS=${N}=9999999`,
  ],
  "conditions that hold and do not": [
    `if [ -f "$ZOOCFG" ]; then JVMFLAGS=${A}=yes; fi\n[ -f /none ] && JVMFLAGS=${A}=no`,
  ],
  "a case on the command": [`case $1 in start*) JVMFLAGS=${A}=start ;; *) JVMFLAGS=${A}=other ;; esac`],
  "an early return": [`JVMFLAGS=${A}=before\n[ -n "$NONE" ] || return 1\nJVMFLAGS=${A}=after`],
  "an unset variable": [`unset JVMFLAGS; SERVER_JVMFLAGS=${B}=b`, `JVMFLAGS=${A}=gone`],
  "an include beside the script": ['. "$(dirname "${BASH_SOURCE[0]}")/more.env"'],
  "an include below the prefix": ['source "$ZOOKEEPER_PREFIX/conf/more.env"'],
  "an include by the name of the start script": ['. "$(dirname "$0")/../conf/more.env"'],
  "a directory of includes": ['for file in "$ZOOCFGDIR"/env.d/*.sh; do . "$file"; done'],
  "another configuration directory": ["ZK_SERVER_HEAP=64", "ZOOCFGDIR=$ZOOBINDIR/../other; cp conf/zoo.cfg other"],
  "the variables of zkEnv.sh": [`JVMFLAGS="${A}=$ZOOBINDIR:$ZOOKEEPER_PREFIX ${B}=$ZOOCFGDIR:$ZOOCFG"`],
  "the variables of bash": [`JVMFLAGS="${A}=$HOSTNAME.$UID ${B}=$OSTYPE"`],
  "command substitutions": [`JVMFLAGS="$(cat "$ZOOCFGDIR/plain.options") ${B}=\`id -un\`"`],
  "a loop that reads a file": ['while read -r flag; do JVMFLAGS+=" $flag"; done <"$ZOOCFGDIR/plain.options"'],
  "an array": [`flags=(${A}=a); flags+=(${B}=b); JVMFLAGS="\${flags[*]}"`],
  arithmetic: [`declare -i mb=4; JVMFLAGS=${N}=$((mb * 1024 ** 2))`],
  "parameter expansions": [`p=/a/b.c; JVMFLAGS="${A}=\${p##*/}\${NONE:-d}\${p/b/x} ${B}=\${p^^}"`],
  "eval and printf": [`name=JVMFLAGS; eval "$name=${A}=evaluated"; printf -v SERVER_JVMFLAGS %s=%03d ${B} 7`],
  "a here-document": [`read -r -d '' JVMFLAGS <<END\n${A}=it's\n${N}=3000000\n${B}=isn't\nEND`],
  "failing lines": [`{ no-such-command; cat /none; } 2>/dev/null\nJVMFLAGS=${A}=still\nfalse`],
  "strict options": [`set -eo pipefail; JVMFLAGS=${B}=$(echo strict); set +e`],
  "output and tracing": [`set -x; echo JVMFLAGS=${A}=no; JVMFLAGS=${A}=traced; exec 3>/dev/null`],
  "subshells and a changed directory": [`JVMFLAGS=${A}=outer; (JVMFLAGS=${A}=inner); echo | JVMFLAGS=; cd /`],
  "flags of the environment": [`JVMFLAGS="${A}=no $JVMFLAGS ${B}=$SITE"`, "", { JVMFLAGS: `${A}=given`, SITE: "eu" }],
  "Java's own variables": [`export JAVA_TOOL_OPTIONS="${A}='a b' ${B}=no" _JAVA_OPTIONS=${B}=last; JVMFLAGS=${B}=no`],
  "an argument file": [`SERVER_JVMFLAGS="${A}=no @$ZOOCFGDIR/plain.options ${N}=4000000"`],
  "an argument file with quotes and comments": ["export JDK_JAVA_OPTIONS=@conf/quoted.options"],
  "a file of VM options": [`JVMFLAGS="${A}=no -XX:VMOptionsFile=$ZOOCFGDIR/plain.options ${N}=4000000"`],
  "a file of VM options in an argument file": ["JVMFLAGS=@conf/nested.options"],
};

/** As `sh`, bash is in POSIX mode. run.sh installs the old one. */
const BASHES = { "this machine's bash": "/bin/bash", "bash 4.4": `${process.env.OLD_BASH}` };
const SHELLS = Object.entries(BASHES).flatMap(([bash, path]) => ["bash", "sh"].map((name) => ({ bash, name, path })));

/** An installation in which `bin` has ZooKeeper's scripts, and `shells` has the shell under both names. */
function install([javaEnv, zookeeperEnv = "", variables = {}]: Row, shell = "/bin/bash") {
  const root = testDirectory();
  const write = (name: string, text: string): void => {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), text, { mode: 0o755 });
  };
  const files = { ...FILES, "conf/java.env": javaEnv, "conf/zookeeper-env.sh": zookeeperEnv };
  for (const [name, text] of Object.entries(files)) write(name, text);
  cpSync(SCRIPTS, join(root, "bin"), { recursive: true });
  mkdirSync(join(root, "shells"));
  for (const name of ["bash", "sh"]) symlinkSync(shell, join(root, "shells", name));
  const PATH = `${root}/shells:${process.env.PATH}`;
  const options = { cwd: root, env: { ...variables, PATH, JAVA_HOME: join(root, "jdk"), JMXDISABLE: "true" } };
  const show = rookeryCommand(["serve", "--show-config"]);
  return {
    write,
    zkServer: (name: string) =>
      run([name, `${root}/bin/zkServer.sh`, "--config", `${root}/conf`, "start-foreground"], options),
    serve: () => run([...show, "--config", `${root}/conf/zoo.cfg`], options),
    /** Puts our scripts in the place of ZooKeeper's. The server shows its settings instead of serving. */
    migrate(): void {
      cpSync(OUR_SCRIPTS, join(root, "bin"), { recursive: true });
      write("bin/rookery", `#!/bin/sh\nshift\nexec ${show.map((word) => `'${word}'`).join(" ")} "$@"\n`);
    },
  };
}

const entriesOf = (text: string, pattern: RegExp) =>
  Object.fromEntries([...text.matchAll(pattern)].map(([, key, value]) => [key, value]));
const propertiesIn = (stderr: string) => entriesOf(stderr, /^ {4}(?:zookeeper\.(?!log\.)|(?=jute\.))(\S+) = (.*)/gm);
/** zkServer.sh also passes on what a script prints. */
const settingsIn = (stdout: string) => entriesOf(stdout, /^(?!dataDir|JVMFLAGS)([\w.]+)=(.*)/gm);

it.each(Object.entries(ROWS))("script: %s", async (_, row) => {
  const { zkServer, serve } = install(row);
  const java = await zkServer("bash");
  const shown = await serve();
  expect(propertiesIn(java.stderr), java.stderr).not.toEqual({});
  expect(settingsIn(shown.stdout), shown.stderr).toEqual(propertiesIn(java.stderr));
});

/** ZooKeeper starts without the flags of the faulty line. */
it.each(["no-such-command", ". /none", "heap=$(( $NONE / 2 ))", "fi"])("a script with %j is refused", async (line) => {
  const { zkServer, serve, migrate } = install([`${line}\nJVMFLAGS=${A}=still`]);
  migrate();
  for (const shown of [await serve(), await zkServer("bash")])
    expect(shown.stderr).toContain("The script has an error");
});

describe.each(SHELLS)("our zkServer.sh in $bash, called $name", ({ name, path }) => {
  it.each(Object.entries(ROWS))("script: %s", async (_, row) => {
    const { zkServer, migrate } = install(row, path);
    const java = await zkServer(name);
    migrate();
    const shown = await zkServer(name);
    // In POSIX mode some errors end the shell, and then neither server starts.
    const hasStarted = java.stderr.includes("Property settings:");
    expect(shown.stdout.includes("dataDir="), java.stderr + shown.stderr).toBe(hasStarted);
    expect(settingsIn(shown.stdout), shown.stderr).toEqual(propertiesIn(java.stderr));
  });

  it.each(["an assignment", "an early return", "failing lines"])("script with a BOM and CRLF: %s", async (title) => {
    const row = ROWS[title] as Row;
    const { zkServer, migrate, write } = install(row, path);
    const java = await zkServer(name);
    migrate();
    write("conf/java.env", `\uFEFF${row[0]}\n`.replaceAll("\n", "\r\n"));
    const shown = await zkServer(name);
    expect(settingsIn(shown.stdout), shown.stderr).toEqual(propertiesIn(java.stderr));
  });
});
