/** The steps of `.ci/full`, and the inputs of each. */
import { BUILD, ROOT, SIMULATE } from "./common.mjs";
import { dependenciesOf, files, isDocument, isRunner, isTest, program, sources, tested } from "./rules.mjs";

/** @import { Load, Rule, Step } from "./steps.mjs" */

const help = `Usage: .ci/full [--status | --again] [STEP or GROUP]...

The checks that are too slow for the merge gate, use fresh seeds, or depend on the machine's speed. Run them on a quiet
machine. They need what .ci/run needs, and go. The container and fleet steps need root.

A step runs unless .ci/record.tsv says that it has passed with the same inputs. One that failed repeats its search.

  --status           list the result of each step, and exit with 1 if any is left
  --again            also run the steps that have passed
  SEED=N             repeat the seeds of an earlier run; implies --again
  SCALE=N            multiply the minutes, seeds and rounds of the random searches, and run all variants of the
                     takeover tests and the own tests of all releases; implies --again
  TARGET=zookeeper   run the interop suites against Apache ZooKeeper, and record nothing
`;

const BINARY = program("apps/rookery");
const SIMULATOR = program("tools/simulator");
const BENCH = [
  ...BINARY,
  ...program("apps/bench"),
  sources("tools/interop/lib.sh", "tools/interop/pom.xml", "tools/interop/recipes/pom.xml"),
];
const TORTURE = [...BINARY, ...program("tools/torture"), sources("tools/interop/lib.sh", "tools/interop/kazoo/")];
const BEHAVIOUR_SUITE = [...program("tools/behaviour"), files("tools/behaviour/DIFFERENCES.md")];
const BEHAVIOUR = [...BINARY, ...BEHAVIOUR_SUITE];
const ENGINE = [...BINARY, ...tested("packages/storage-lmdb")];
const PACKAGING = sources("packaging/", "Dockerfile", ".dockerignore", "tools/release/", "tools/git-install/");
const RELEASE = [sources("packages/"), ...program("apps/container"), PACKAGING];
const COMPAT = [...BINARY, ...RELEASE, ...program("tools/compat"), sources("apps/examples/")];
/** Some tests run the examples of a README or of the manual. */
const PACKAGE_TESTS = [...BINARY, files("packages/", "apps/rookery/", "apps/docs/pages/")];
/** @type {Rule} */
const isPackageTest = (path) => path.startsWith("packages/") && isTest(path);
const INTEROP = [
  ...BINARY,
  dependenciesOf("tools/interop"),
  (/** @type {string} */ path) => /^tools\/interop\/([^/]+$|bin\/|sasl\/|kazoo\/)/.test(path) && !isDocument(path),
];

const LAST_RELEASE = "$(git log -1 --format=%H --grep '^Release [0-9][0-9.]*$' HEAD^)";
const THREADS = "ROOKERY_IO_THREADS=2";
const VITEST = "pnpm exec vitest run";
const UNIT_TESTS = `${VITEST} --project 'unit*' packages apps/rookery`;
const [OLDEST_NODE, NEWEST_NODE] = ["20.19.0", "26.10.0"];
/** `pnpm release` clears the directory that another step would be reading. */
const RELEASE_FILES = { holds: "dist/release" };
const FIXED_PORTS = { holds: "fixed ports" };

/**
 * @param {Load} load @param {string} name @param {number} minutes @param {Rule[]} inputs
 * @param {Step["command"]} command @param {Partial<Step>} [more] @returns {Step}
 */
function step(load, name, minutes, inputs, command, more) {
  return { load, name, minutes, inputs, command, ...more };
}

/**
 * A background step may wait for a core as long as the others run.
 *
 * @param {string} name @param {Rule[]} inputs @param {Step["command"]} command
 */
function computed(name, inputs, command) {
  return step("background", name, 180, inputs, command);
}

/** Runs fresh seeds for so much CPU time. @param {string} name @param {number} minutes @param {string} flags */
function search(name, minutes, flags) {
  return computed(`seeds/${name}`, SIMULATOR, ({ seed, scale }) => {
    return `${SIMULATE} ${flags} --seeds ${seed} --minutes ${minutes * scale}`;
  });
}

/** The inputs of a suite of tools/interop, which may use the files of others. @param {string[]} directories */
function suite(...directories) {
  return [...INTEROP, sources(...directories.map((directory) => `tools/interop/${directory}/`))];
}

/** @param {Load} load @param {string} name @param {Rule[]} [inputs] Beside its own. @param {Partial<Step>} [more] */
function interop(load, name, inputs = [], more = {}) {
  return step(load, `interop/${name}`, 30, [...suite(name), ...inputs], `tools/interop/${name}/run.sh`, more);
}

/** A longer search runs each test with every release and size. @param {string} group @returns {Step["command"]} */
function sampled(group) {
  return ({ scale }) => `${scale === 1 ? "SAMPLE=1 " : ""}tools/interop/takeover/run.sh ${group}`;
}

/** @param {string} name @param {Step["command"]} [command] @param {Partial<Step>} [more] */
function takeover(name, command = sampled(name), more = {}) {
  const inputs = [...suite("takeover"), pages("takeover", "from-zookeeper"), ...(more.inputs ?? [])];
  return step("busy", `takeover/${name}`, 30, inputs, command, { ...more, inputs });
}

/** @param {string} name @param {string} script @param {Load} [load] */
function kubernetes(name, script, load = "busy") {
  const inputs = [...suite("kubernetes"), ...RELEASE, pages("backup", "takeover", "deploy")];
  return step(load, `kubernetes/${name}`, 30, inputs, `tools/interop/kubernetes/${script}`, RELEASE_FILES);
}

/** @param {string[]} names */
function pages(...names) {
  return files(...names.map((name) => `apps/docs/pages/${name}`));
}

// biome-ignore format: a line for each step
const timed = [
  step("alone", "bench", 20, BENCH, `[ "$(git rev-parse --is-shallow-repository)" = false ] || git fetch --quiet --unshallow; pnpm bench check --against "${LAST_RELEASE}"`),
  step("alone", "lock-recovery", 10, BENCH, "pnpm bench locks --freeze"),
  step("alone", "fleet/named", 30, BENCH, "pnpm bench fleet --systems lazy"),
  step("alone", "fleet/seeds", 30, BENCH, ({ seed, scale }) => `pnpm bench fleet --systems lazy --seeds ${seed}..${seed + 12 * scale - 1}`),
  step("alone", "real-time", 10, [...BINARY, ...tested("apps/examples"), ...tested("packages/client"), files("apps/examples/", "tools/tidy/src/integration.mjs")], "REAL_TIME_BOUNDS=1 pnpm test:integration apps/examples/src/service packages/client/test/process"),
  step("alone", "torture/ensemble", 20, TORTURE, ({ seed, scale }) => `pnpm torture --minutes ${2 * scale} --seed ${seed}`),
  step("alone", "torture/standalone", 10, TORTURE, ({ seed, scale }) => `pnpm torture --servers 1 --minutes ${scale} --seed ${seed}`),
  step("alone", "torture/io-threads", 20, TORTURE, ({ seed, scale }) => `${THREADS} pnpm torture --minutes ${2 * scale} --seed ${seed}`),
  // The gate runs this suite without I/O threads.
  step("alone", "behaviour/rookery", 20, BEHAVIOUR, ({ seed }) => `${THREADS} REAL_TIME_BOUNDS=1 FUZZ_SEED=${seed} tools/behaviour/run.sh rookery`),
  // It bounds the time in which seven servers start and elect.
  kubernetes("cases", "cases.sh", "alone"),
];

// biome-ignore format: a line for each step
const wide = [
  step("wide", "mutate/tests", 60, [...BINARY, ...tested("tools/simulator"), ...tested("apps/rookery"), sources("packages/"), isPackageTest], "cd tools/simulator && node dist/mutate.js --only tests"),
  step("wide", "soak", 30, [...BINARY, sources("packages/", "apps/examples/", "tools/simulator/"), (path) => path.endsWith(".soak.test.ts"), pages("backup")], ({ seed }) => `SEED=${seed} pnpm test:soak`),
  takeover("short", ({ seed }) => `SEED=${seed} tools/interop/takeover/run.sh`, { load: "wide" }),
  step("wide", "properties", 15, [...BINARY, sources("packages/"), isPackageTest], ({ seed }) => `PROPERTY_SEED=${seed} MODEL_SEED=${seed} ${VITEST} $(git grep -l fast-check -- '*.integration.test.ts')`),
  // The gate runs the integration tests on the image's Node. The binary starts differently on others.
  step("wide", "node/image", 30, PACKAGE_TESTS, ({ seed }) => `PROPERTY_SEED=${seed} MODEL_SEED=${seed} ${UNIT_TESTS}`),
  step("wide", "node/oldest", 30, PACKAGE_TESTS, `${UNIT_TESTS} && ${VITEST} --project 'integration*' apps/rookery/src/serve/process net/threads/io-threads packages/storage-sqlite`, { node: OLDEST_NODE }),
  step("wide", "node/newest", 30, [...PACKAGE_TESTS, ...COMPAT], `${UNIT_TESTS} && ${VITEST} --project 'integration*' apps/rookery/src/serve/process && pnpm compat sqlite`, { node: NEWEST_NODE }),
  step("wide", "compat/data", 30, COMPAT, "pnpm compat --all data", FIXED_PORTS),
  step("wide", "compat/others", 30, [...COMPAT, files("apps/rookery/CONFIGURATION.md")], 'pnpm compat --all $(node tools/compat/dist/main.js --list | grep -vE "^(data|examples|tests)/")', FIXED_PORTS),
];

// biome-ignore format: a line for each step
const busy = [
  kubernetes("page", "run.sh page"),
  takeover("kinds"),
  kubernetes("chart", "run.sh chart"),
  takeover("ways"),
  kubernetes("backup", "backup.sh"),
  takeover("observer"),
  kubernetes("takeover", "takeover.sh"),
  takeover("restarts"),
  step("busy", "image", 30, [...suite("image"), ...RELEASE], "tools/interop/image/run.sh", RELEASE_FILES),
  takeover("pods"),
  step("busy", "debian", 30, [...suite("package"), ...RELEASE], "tools/interop/package/run.sh", RELEASE_FILES),
  takeover("applications"),
  takeover("kerberos", "ARCHIVE=1 tools/interop/takeover/run.sh kerberos", { ...RELEASE_FILES, inputs: RELEASE }),
  // Each release has inherited most of its tests, so those in between run only in a longer search.
  ...["examples", "tests"].map((group) => step("busy", `compat/${group}`, 30, COMPAT, ({ scale }) => `pnpm compat --all ${scale === 1 ? `${group}/5f04ab2 ${group}/newest` : group}`, FIXED_PORTS)),
  // It shows that the suite expects what ZooKeeper does, so Rookery is no input.
  step("busy", "behaviour/zookeeper", 20, BEHAVIOUR_SUITE, ({ seed }) => `FUZZ_SEED=${seed} tools/behaviour/run.sh zookeeper`),
  step("busy", "storage/large-tree", 30, TORTURE, ({ scale }) => `pnpm large-tree --znodes ${1_500_000 * scale}`),
  ...["kafka", "solr", "hbase", "hadoop", "patroni"].map((system) => step("busy", `interop/${system}`, 30, [...suite("guides", "takeover"), pages("kafka", "solr", "hbase", "patroni")], `tools/interop/guides/run.sh ${system}`)),
  interop("busy", "clickhouse", [pages("clickhouse")]),
  interop("busy", "install", RELEASE, { command: `${THREADS} tools/interop/install/run.sh`, ...RELEASE_FILES }),
  interop("busy", "drop-in", RELEASE, RELEASE_FILES),
  step("busy", "seeds/ensembles", 20, tested("tools/simulator"), ({ seed, scale }) => `for n in $(seq 0 ${scale - 1}); do PROPERTY_SEED=$(((${seed} + 20 * n) % 1000000000)) ${VITEST} tools/simulator/src/ensembles || exit; done`),
  step("busy", "faults/recipes", 30, tested("packages/recipes"), `FAULT_PAIRS=20 ${VITEST} packages/recipes/test/{recipe-faults,consumer-faults,lock-liveness}`),
  step("busy", "faults/client", 20, tested("packages/client"), `FAULT_PAIRS=Infinity ${VITEST} packages/client/test/faults`),
  step("busy", "faults/replica", 20, tested("packages/consensus"), ({ seed, scale }) => `REPLICA_SEEDS=${100 * scale} PROPERTY_SEED=${seed} ${VITEST} packages/consensus/src/replica`),
  step("busy", "faults/compactions", 20, tested("packages/server"), ({ seed, scale }) => `COMPACTION_SEEDS=${200 * scale} SEED=${seed} ${VITEST} roles/compactions`),
  step("busy", "faults/disks", 30, tested("apps/rookery"), ({ seed, scale }) => `DISK_ROUNDS=${4 * scale} SEED=${seed} ${VITEST} small-disks`),
  step("busy", "faults/file-systems", 30, [...suite("file-systems"), ...ENGINE, ...tested("apps/rookery")], "tools/interop/file-systems/run.sh"),
  step("busy", "faults/io", 20, ENGINE, ({ seed, scale }) => `IO_FAULT_SEEDS=${6 * scale} HOUSEKEEPING_SEEDS=${1000 * scale} SEED=${seed} ${VITEST} io-faults log/housekeeping`),
  step("busy", "faults/kills", 20, ENGINE, `ENGINE_KILLS=1 ${VITEST} packages/storage-lmdb/src/engine.integration`),
  step("busy", "faults/runs", 20, ENGINE, ({ seed, scale }) => `RUN_SEEDS=${24 * scale} SEED=${seed} ${VITEST} runs/model`),
  step("busy", "certificates/chains", 30, [...suite("trust"), ...tested("packages/server")], ({ seed, scale }) => `CHAINS=${4000 * scale} SEED=${seed} tools/interop/trust/run.sh chains`),
  ...[OLDEST_NODE, "22", undefined, NEWEST_NODE].map((node) => step("busy", `certificates/memory-${node?.split(".")[0] ?? "image"}`, 15, [...suite("trust"), ...tested("packages/server")], "tools/interop/trust/run.sh memory", node === undefined ? {} : { node })),
  step("busy", "interop/tls-3", 20, suite("tls"), "tools/interop/tls/run.sh servers"),
  step("busy", "io-threads", 20, tested("packages/server"), ({ seed }) => `${THREADS} PROPERTY_SEED=${seed} ${VITEST} packages/server/src/net packages/server/src/secure`),
  step("busy", "site", 15, [sources("packages/", "apps/"), isDocument], "pnpm site"),
  interop("busy", "authentication", [files("tools/behaviour/DIFFERENCES.md")], { command: ({ seed }) => `SEED=${seed} tools/interop/authentication/run.sh` }),
  interop("busy", "client", [...tested("packages/client"), ...tested("packages/recipes")]),
  interop("busy", "java", [], { command: "SERVERS=3 tools/interop/java/run.sh" }),
  interop("busy", "go", suite("refusals"), { command: "SERVERS=3 tools/interop/go/run.sh" }),
  step("busy", "behaviour/observer", 20, BEHAVIOUR, "tools/behaviour/run.sh observer"),
  step("busy", "interop/kazoo-election", 10, suite("clickhouse"), "tools/interop/kazoo/run.sh election"),
  step("busy", "faults/sessions", 20, [...BINARY, ...tested("packages/recipes")], ({ seed }) => `RECIPES_SECONDS=20 RECIPES_SEED=${seed} ${VITEST} packages/recipes/test/{promises,one-way,sleep}`),
  interop("busy", "trust", tested("packages/server")),
  interop("busy", "refusals", suite("go", "clickhouse")),
  interop("busy", "sasl", suite("tls")),
  interop("busy", "runtimes", [sources("tools/compat/releases/5f04ab2/")]),
  interop("busy", "jest", RELEASE, RELEASE_FILES),
  interop("busy", "console", [pages("console")]),
  ...["shell", "tls", "c", "admin", "kerberos", "recipes", "defaults", "backup", "places", "surroundings"].map((name) => interop("busy", name)),
  step("busy", "fuzz", 10, program("packages/protocol"), ({ seed, scale }) => `pnpm --filter @rookery/protocol fuzz ${30 * scale} ${seed}`),
];

// biome-ignore format: a line for each step
const waiting = [
  step("waiting", "storage/churn", 30, program("packages/storage-lmdb"), ({ seed, scale }) => `pnpm --filter @rookery/storage-lmdb churn --minutes ${20 * scale} --seed ${seed}`),
  // The gate runs kazoo against one server.
  interop("waiting", "kazoo", [], { command: "SERVERS=3 tools/interop/kazoo/run.sh" }),
];

// biome-ignore format: a line for each step
const background = [
  computed("mutate/seeds", SIMULATOR, "cd tools/simulator && node dist/mutate.js --only seeds"),
  search("tier2", 4, "--tier 2"),
  search("operator", 4, "--tier 2 --swarm operator"),
  search("connections", 3, "--tier 2 --swarm connections"),
  search("tier1", 2, "--tier 1"),
  search("elections", 2, "--tier 2 --swarm elections"),
  search("fleet", 2, "--tier 2 --swarm fleet"),
  search("takeovers", 1, "--tier 3"),
  search("background", 1, "--tier 2 --swarm background"),
  search("tolerance", 1, "--tier 2 --swarm tolerance"),
  search("standalone", 1, "--tier 2 --swarm standalone"),
  computed("model", [sources("packages/consensus/spec/")], "pnpm model --deep"),
];

/** The gate alone runs these, apart from what writes the packages' declarations. @type {Rule} */
const isLinting = (path) =>
  /^(\.github\/|\.shellcheckrc$|biome\.json$|knip\.json$|ruff\.toml$|tools\/tidy\/(?!src\/(declare|published)\.mjs))/.test(
    path,
  );

/** @type {import("./command.mjs").Plan} */
export const FULL = {
  root: ROOT,
  script: ".ci/full",
  help,
  steps: [BUILD, ...timed, ...wide, ...busy, ...waiting, ...background],
  record: ".ci/record.tsv",
  others: [isDocument, isTest, isRunner, isLinting],
};
