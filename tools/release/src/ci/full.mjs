/** The steps of `.ci/full`, and the subject of each: what it exists to test, not all that its programs import. */
import { patchRecords, previousMinor } from "../previous-release.mjs";
import { BUILD, integrationFiles, OLDEST_NODE, ROOT, SIMULATE, SLOW_TESTS, UNIT_TESTS, UNSHALLOW } from "./common.mjs";
import { files, isDocument, sources, tests } from "./rules.mjs";
import { uses } from "./steps.mjs";

/** @import { Load, Rule, Step } from "./steps.mjs" */

const help = `Usage: .ci/full [--begin | --status | --again] [STEP or GROUP]...

The checks that are too slow for the merge gate, use fresh seeds, or depend on the machine's speed. Run them on a quiet
machine. They need what .ci/run needs, and go. The container and fleet steps need root. The group "slow" has the rest
of the suites that .ci/run samples.

Each step must pass once on the candidate of a minor release. It is then skipped until its subject changes, also for that
release's patches, as .ci/record.tsv records. Random searches run first, and one that has failed repeats its seed.

  --begin            make this commit the release candidate, and forget every pass; a minor release needs that
  --status           list the result of each step, and exit with 1 if any is left
  --again            also run the steps that have passed
  SEED=N             repeat the seeds of an earlier run; implies --again
  SCALE=N            multiply the minutes, seeds and rounds of the random searches, and run all variants of the
                     takeover tests; implies --again
  TARGET=zookeeper   run the interop suites against Apache ZooKeeper, and record nothing
`;

/** Whole packages, or paths below their `src`. @param {string} name @param {string[]} parts */
function code(name, ...parts) {
  const directory = name === "rookery" ? "apps/rookery" : `packages/${name}`;
  return parts.length === 0 ? sources(`${directory}/`) : sources(...parts.map((part) => `${directory}/src/${part}`));
}

/** @param {string[]} directories Of tools/interop. */
function suite(...directories) {
  return sources(...directories.map((directory) => `tools/interop/${directory}/`));
}

/** @param {string[]} names */
function pages(...names) {
  return files(...names.map((name) => `apps/docs/pages/${name}`));
}

const CONSENSUS = code("consensus", "");
/** The engine is built on the package `storage`, and on the LMDB that its manifest pins. */
const BELOW_ENGINE = ["packages/storage/src/", "packages/storage-lmdb/package.json"];
/** @param {string[]} parts */
const engine = (...parts) => sources(...BELOW_ENGINE, ...parts.map((part) => `packages/storage-lmdb/src/${part}`));
const ENGINE = engine("");
const LOG = engine("log/", "medium", "engine");
const STATE = engine("state/", "runs/", "prefetch/", "medium", "engine");
const DISK_SPACE = [code("storage-lmdb", "space/", "directory/"), code("server", "member/roles/space")];
const MEMBER = code("server", "member/");
const ENSEMBLE = [code("server", "peer/", "ensemble/", "identity/", "member/roles/"), code("protocol", "peer/")];
const SESSIONS = code("server", "member/sessions/", "member/roles/session", "member/handshakes", "member/failover");
const CONNECTIONS = code("server", "net/", "sockets/", "member/admission/", "member/clients/", "time-slice");
/** What ZooKeeper's clients and applications exist to check: the bytes on the wire. */
const WIRE = [code("protocol", "client/"), code("server", "member/requests", "member/handshakes", "member/clients/")];
const SEMANTICS = [...WIRE, code("tree"), code("server", "member/writes", "report/")];
const TLS = [code("server", "secure/"), code("credentials", "certificates/", "stores/", "der")];
const SASL = [
  suite("sasl"),
  code("server", "sasl/", "member/clients/authentication", "peer/admission"),
  code("credentials", "kerberos/", "logins/", "der"),
  code("client", "auth/"),
];
const BACKUP = [
  code("backup"),
  code("rookery", "backup/", "control/", "inspect/", "stored-data/", "zookeeper-data/", "commands/stored-data"),
];
const TAKEOVER = [code("takeover"), code("zookeeper-files"), code("rookery", "takeover/")];
const START = [sources("apps/rookery/launcher/"), code("rookery", "heap-", "engine", "serve/")];
/** What decides the contents of the packed packages and the release files. @type {Rule} */
const isManifest = (path) =>
  /^((packages|apps)\/[^/]+\/)?(package\.json|tsup\.config\.ts|pnpm-lock\.yaml)$/.test(path) ||
  path === "keep-const.mjs";
const PACKING = [isManifest, sources("tools/release/", "packaging/licenses/")];
const IMAGE = sources("apps/container/", "apps/rookery/launcher/", "packaging/image/", "Dockerfile", ".dockerignore");
const CHART = sources("packaging/helm/", "packaging/kubernetes/");
const SIMULATOR = sources("tools/simulator/src/", "tools/stage/");
const MUTATIONS = sources("tools/simulator/mutations.txt", "tools/simulator/src/mutat");
const TORTURE = sources("tools/torture/");
const CHURN = sources("tools/torture/src/churn/");
const AGEING = sources("tools/torture/src/age/", "tools/torture/preloads/");
const BEHAVIOUR_SUITE = [sources("tools/behaviour/"), files("tools/behaviour/DIFFERENCES.md")];
const FLEET = [sources("apps/bench/src/fleet/"), CONNECTIONS, SESSIONS];
const isCompat = sources("tools/compat/");
const isPatchRecord = files(...patchRecords(ROOT));
/** The record of a patch is checked when it is added, and changes nothing for the others. @type {Rule} */
const COMPAT = (path) => isCompat(path) && !isPatchRecord(path);

const PREVIOUS = previousMinor(ROOT);
const THREADS = "ROOKERY_IO_THREADS=2";
const AGE = "node tools/torture/dist/age.js";
const QUIET = "member/quiet.isolated.soak";
const ON_CALL = "apps/examples/src/service/on-call";
const VITEST = "pnpm exec vitest run";
/** The line with long-term support before the image's. */
const PREVIOUS_NODE = "24.24.0";
/** `pnpm release` clears the directory that another step would be reading. */
const RELEASE_FILES = { holds: "dist/release" };
const FIXED_PORTS = { holds: "fixed ports" };

/**
 * @param {Load} load @param {string} name @param {number} minutes @param {Rule[]} subject
 * @param {Step["command"]} command @param {Partial<Step>} [more] @returns {Step}
 */
function step(load, name, minutes, subject, command, more) {
  return { load, name, minutes, subject, command, ...more };
}

/**
 * Runs fresh seeds for so much CPU time.
 *
 * @param {string} name @param {number} minutes @param {Rule[]} subject @param {string} flags
 */
function search(name, minutes, subject, flags) {
  return step("busy", `seeds/${name}`, 60, [SIMULATOR, ...subject], ({ seed, scale }) => {
    return `${SIMULATE} ${flags} --seeds ${seed} --minutes ${minutes * scale}`;
  });
}

/** @param {string} name @param {Rule[]} subject Beside its own files. @param {Partial<Step>} [more] */
function interop(name, subject, more = {}) {
  return step("busy", `interop/${name}`, 30, [suite(name), ...subject], `tools/interop/${name}/run.sh`, more);
}

/** A longer search runs each test with every release and size. @param {string} group @returns {Step["command"]} */
function sampled(group) {
  return ({ scale }) => `${scale === 1 ? "SAMPLE=1 " : ""}tools/interop/takeover/run.sh ${group}`;
}

/** @param {string} name @param {Step["command"]} [command] @param {Partial<Step>} [more] */
function takeover(name, command = sampled(name), more = {}) {
  const subject = [suite("takeover"), ...TAKEOVER, pages("takeover", "from-zookeeper")];
  return step("busy", `takeover/${name}`, 30, subject, command, more);
}

/** @param {string} name @param {string} script @param {Rule[]} subject Beside the chart. @param {Load} [load] */
function kubernetes(name, script, subject, load = "busy") {
  const all = [suite("kubernetes"), CHART, ...subject];
  return step(load, `kubernetes/${name}`, 30, all, `tools/interop/kubernetes/${script}`, RELEASE_FILES);
}

/** The property tests with a fresh seed. @param {string} pathspec As git takes it. @returns {Step["command"]} */
function properties(pathspec) {
  const paths = `$(git grep -l fast-check -- '${pathspec}' | grep '[.]integration[.]test[.]ts$')`;
  return ({ seed }) => `PROPERTY_SEED=${seed} MODEL_SEED=${seed} ${VITEST} ${paths}`;
}

// biome-ignore format: a line for each step
const timed = [
  step("alone", "bench", 40, [sources("apps/bench/"), CONNECTIONS, MEMBER, CONSENSUS, LOG, STATE, code("tree"), code("protocol")], `${UNSHALLOW}; pnpm bench check --against ${PREVIOUS} && pnpm bench check --against ${PREVIOUS} --cases instructions`),
  step("alone", "lock-recovery", 10, [code("recipes", "locks/"), SESSIONS, files("apps/bench/src/load/lock-freeze")], "pnpm bench locks --freeze"),
  step("alone", "fleet/named", 30, FLEET, "pnpm bench fleet --systems lazy"),
  step("alone", "fleet/seeds", 30, FLEET, ({ seed, scale }) => `pnpm bench fleet --systems lazy --seeds ${seed}..${seed + 12 * scale - 1}`),
  step("alone", "real-time", 10, [sources("apps/examples/"), code("client"), tests("apps/examples/src/service", "packages/client/test/process")], "REAL_TIME_BOUNDS=1 pnpm test:integration apps/examples/src/service packages/client/test/process"),
  step("alone", "torture/ensemble", 20, [TORTURE, CONSENSUS, ...ENSEMBLE, MEMBER, ENGINE], ({ seed, scale }) => `pnpm torture --minutes ${2 * scale} --seed ${seed}`),
  step("alone", "torture/standalone", 10, [TORTURE, code("server", ""), code("tree"), ENGINE], ({ seed, scale }) => `pnpm torture --servers 1 --minutes ${scale} --seed ${seed}`),
  step("alone", "torture/io-threads", 20, [TORTURE, CONNECTIONS], ({ seed, scale }) => `${THREADS} pnpm torture --minutes ${2 * scale} --seed ${seed}`),
  // The gate and the group `slow` run this suite without I/O threads.
  step("alone", "behaviour/rookery", 20, [...BEHAVIOUR_SUITE, ...SEMANTICS, SESSIONS, CONNECTIONS], ({ seed }) => `${THREADS} REAL_TIME_BOUNDS=1 FUZZ_SEED=${seed} tools/behaviour/run.sh rookery`),
  // It bounds the rollback's pause, and needs its rate of writes.
  step("alone", "size", 60, [sources("tools/torture/src/size/"), ...BACKUP, ...TAKEOVER, ENGINE, code("server", "member/state-commits", "member/snapshots/", "member/startup/", "member/disk-space/", "member/replication/", "member/membership/"), pages("capacity")], "pnpm --filter @rookery/torture size"),
  // Its clients must keep their connections.
  step("alone", "shapes", 15, [sources("tools/torture/src/shapes/"), code("tree"), ENGINE], "pnpm --filter @rookery/torture shapes"),
  // It bounds the time in which seven servers start and elect.
  kubernetes("cases", "cases.sh", [code("server", "identity/")], "alone"),
];

// biome-ignore format: a line for each step
const wide = [
  step("wide", "mutate/tests", 60, [MUTATIONS], "cd tools/simulator && node dist/mutate.js --only tests"),
  step("wide", "soak/others", 30, [...BACKUP, tests(".soak."), pages("backup")], ({ seed }) => `SEED=${seed} pnpm test:soak $(git ls-files '*.soak.test.ts' | grep -vE '^packages/(client|recipes)/test/(leak|lease-ensembles)|${QUIET}|${ON_CALL}')`),
  takeover("short", ({ seed }) => `SEED=${seed} tools/interop/takeover/run.sh`, { load: "wide" }),
  step("wide", "properties/recipes", 15, [code("recipes")], properties("packages/recipes")),
  step("wide", "properties/others", 15, [code("tree"), code("node-zookeeper-client"), code("config", "text/"), ENGINE], properties(":!packages/recipes")),
  // The other steps run the integration tests on the image's Node. The binary starts differently on others.
  step("wide", "node/image", 30, [...START, isManifest], ({ seed }) => `PROPERTY_SEED=${seed} MODEL_SEED=${seed} ${UNIT_TESTS}`),
  step("wide", "node/oldest", 30, [...START, isManifest, code("server", "net/threads/")], `${VITEST} --project 'integration*' apps/rookery/src/serve/process net/threads/io-threads packages/storage-sqlite`, { node: OLDEST_NODE }),
  step("wide", "node/previous", 30, [...START, isManifest, code("storage-sqlite"), COMPAT], `${UNIT_TESTS} && ${VITEST} --project 'integration*' apps/rookery/src/serve/process && pnpm compat sqlite`, { node: PREVIOUS_NODE }),
  step("wide", "compat/data", 30, [COMPAT, ENGINE, code("storage-sqlite"), code("tree", "store/"), code("protocol", "peer/"), ...BACKUP], "pnpm compat --all data", FIXED_PORTS),
  step("wide", "compat/others", 30, [COMPAT, CHART, code("rookery"), code("protocol", "peer/"), code("server", "peer/")], 'pnpm compat --all $(node tools/compat/dist/main.js --list | grep -v ^data/)', FIXED_PORTS),
];

// biome-ignore format: a line for each step
const busy = [
  search("tier2", 4, [CONSENSUS, ...ENSEMBLE, MEMBER, LOG, code("tree")], "--tier 2"),
  search("operator", 4, [CONSENSUS, ...ENSEMBLE, ...BACKUP], "--tier 2 --swarm operator"),
  search("connections", 3, [CONSENSUS, CONNECTIONS, MEMBER], "--tier 2 --swarm connections"),
  search("tier1", 2, [CONSENSUS], "--tier 1"),
  search("elections", 2, [CONSENSUS, ...ENSEMBLE], "--tier 2 --swarm elections"),
  search("fleet", 2, [CONSENSUS, CONNECTIONS, MEMBER], "--tier 2 --swarm fleet"),
  search("takeovers", 1, TAKEOVER, "--tier 3"),
  search("background", 1, [MEMBER], "--tier 2 --swarm background"),
  search("tolerance", 1, [CONSENSUS, ...ENSEMBLE], "--tier 2 --swarm tolerance"),
  search("standalone", 1, [CONSENSUS, MEMBER], "--tier 2 --swarm standalone"),
  kubernetes("page", "run.sh page", [IMAGE, pages("deploy")]),
  takeover("kinds"),
  kubernetes("chart", "run.sh chart", [IMAGE]),
  takeover("ways"),
  kubernetes("upgrade", "upgrade.sh", [IMAGE, code("protocol", "peer/")]),
  kubernetes("backup", "backup.sh", [...BACKUP, pages("backup")]),
  takeover("observer"),
  kubernetes("takeover", "takeover.sh", [...TAKEOVER, pages("takeover")]),
  takeover("restarts"),
  step("busy", "image", 30, [suite("image"), IMAGE, ...PACKING, code("config"), pages("image")], "tools/interop/image/run.sh", RELEASE_FILES),
  takeover("pods"),
  step("busy", "debian", 30, [suite("package"), sources("packaging/debian/", "packaging/bin/"), ...PACKING, ...START, code("config", "sources/")], "tools/interop/package/run.sh", RELEASE_FILES),
  takeover("applications"),
  interop("arm64", [...PACKING, sources("packaging/debian/"), ENGINE, ...BACKUP], { load: "alone", ...RELEASE_FILES }),
  takeover("kerberos", "ARCHIVE=1 tools/interop/takeover/run.sh kerberos", RELEASE_FILES),
  // It shows that the suite expects what ZooKeeper does, so Rookery is not its subject.
  step("busy", "behaviour/zookeeper", 20, BEHAVIOUR_SUITE, ({ seed }) => `FUZZ_SEED=${seed} tools/behaviour/run.sh zookeeper`),
  step("busy", "storage/large-tree", 30, [TORTURE, STATE, code("tree", "store/", "keeper/", "children/"), code("server", "memory-budget")], ({ scale }) => `pnpm large-tree --znodes ${1_500_000 * scale}`),
  step("busy", "age/busy", 15, [AGEING, code("server"), CONSENSUS, ENGINE, code("tree"), code("client"), code("recipes")], `${AGE} --parts busy`),
  step("busy", "soak/client", 15, [code("client"), tests("client/test/leak")], "pnpm test:soak packages/client/test/leak"),
  step("busy", "soak/on-call", 20, [sources("apps/examples/src/service/"), tests(ON_CALL), code("recipes", "queues/"), code("shell"), pages("jobs"), pages("secure-node-service"), pages("tasks"), pages("disaster-recovery")], `pnpm test:soak ${ON_CALL}`),
  step("busy", "soak/recipes", 15, [code("client"), code("recipes"), tests("recipes/test/leak")], "pnpm test:soak packages/recipes/test/leak"),
  step("busy", "age/quiet", 15, [tests(QUIET), MEMBER, CONSENSUS, code("protocol", "peer/")], `${VITEST} ${QUIET}`),
  step("busy", "age/born-old", 15, [AGEING, MEMBER, CONSENSUS, LOG, code("recipes", "counters/")], `${AGE} --parts born-old`),
  ...["kafka", "solr", "hbase", "hadoop", "patroni"].map((system) => step("busy", `interop/${system}`, 30, [suite("guides"), ...WIRE, pages(system === "hadoop" ? "hbase" : system)], `tools/interop/guides/run.sh ${system}`)),
  interop("clickhouse", [...SEMANTICS, pages("clickhouse")]),
  interop("install", [...PACKING, sources("tools/git-install/")], { command: `${THREADS} tools/interop/install/run.sh`, ...RELEASE_FILES }),
  interop("routes", [...PACKING, sources("tools/git-install/"), files("README.md", "packages/server/README.md"), pages("quick-start", "lock-in-node")]),
  interop("release", [...PACKING, sources("apps/rookery/build-version", "apps/rookery/print-version"), files("tools/release/src/ci/")]),
  interop("drop-in", [...PACKING, code("node-zookeeper-client")], RELEASE_FILES),
  step("busy", "seeds/ensembles", 20, [SIMULATOR, CONSENSUS, ...ENSEMBLE, tests("tools/simulator/src/ensembles")], ({ seed, scale }) => `for n in $(seq 0 ${scale - 1}); do PROPERTY_SEED=$(((${seed} + 20 * n) % 1000000000)) ${VITEST} tools/simulator/src/ensembles || exit; done`),
  step("busy", "faults/recipes", 30, [code("recipes"), tests("recipe-faults", "consumer-faults", "lock-liveness", "lease-timeout")], `FAULT_PAIRS=20 ${VITEST} packages/recipes/test/{recipe-faults,consumer-faults,lock-liveness,lease-timeout}`),
  step("busy", "faults/guarantees", 60, [code("recipes"), code("client"), files("packages/recipes/test/guarantees")], `FAULT_SINGLES=Infinity ${VITEST} packages/recipes/test/guarantees`),
  step("busy", "faults/client", 20, [code("client"), tests("client/test/faults")], `FAULT_PAIRS=Infinity ${VITEST} packages/client/test/faults`),
  step("busy", "faults/replica", 20, [CONSENSUS, tests("consensus/src/replica")], ({ seed, scale }) => `REPLICA_SEEDS=${100 * scale} PROPERTY_SEED=${seed} ${VITEST} packages/consensus/src/replica`),
  step("busy", "faults/compactions", 20, [code("server", "member/roles/compaction"), tests("roles/compactions")], ({ seed, scale }) => `COMPACTION_SEEDS=${200 * scale} SEED=${seed} ${VITEST} roles/compactions`),
  step("busy", "faults/io", 20, [ENGINE, tests("io-faults", "log/housekeeping")], ({ seed, scale }) => `IO_FAULT_SEEDS=${6 * scale} HOUSEKEEPING_SEEDS=${1000 * scale} SEED=${seed} ${VITEST} io-faults log/housekeeping`),
  step("busy", "faults/disks", 30, [ENGINE, ...DISK_SPACE, tests("small-disks")], ({ seed, scale }) => `DISK_ROUNDS=${4 * scale} SEED=${seed} ${VITEST} small-disks`),
  step("busy", "faults/file-systems", 30, [suite("file-systems"), ...DISK_SPACE], "tools/interop/file-systems/run.sh"),
  step("busy", "faults/kills", 20, [ENGINE, tests("storage-lmdb/src/engine.integration")], `ENGINE_KILLS=1 ${VITEST} packages/storage-lmdb/src/engine.integration`),
  step("busy", "faults/runs", 20, [STATE, tests("runs/model")], ({ seed, scale }) => `RUN_SEEDS=${24 * scale} SEED=${seed} ${VITEST} runs/model`),
  step("busy", "certificates/chains", 30, [suite("trust"), ...TLS], ({ seed, scale }) => `CHAINS=${4000 * scale} SEED=${seed} tools/interop/trust/run.sh chains`),
  ...[OLDEST_NODE, "22", PREVIOUS_NODE, undefined].map((node) => step("busy", `certificates/memory-${node?.split(".")[0] ?? "image"}`, 15, [suite("trust"), ...TLS], "tools/interop/trust/run.sh memory", node === undefined ? {} : { node })),
  step("busy", "interop/tls-3", 20, [suite("tls"), ...TLS, code("server", "peer/")], "tools/interop/tls/run.sh servers"),
  step("busy", "io-threads", 20, [code("server", "net/", "sockets/", "secure/")], ({ seed }) => `${THREADS} PROPERTY_SEED=${seed} ${VITEST} packages/server/src/net packages/server/src/secure`),
  step("busy", "site", 15, [sources("apps/docs/"), isDocument], "pnpm site"),
  interop("authentication", [...SASL, code("credentials"), code("tree", "acl"), files("tools/behaviour/DIFFERENCES.md")], { command: ({ seed }) => `SEED=${seed} tools/interop/authentication/run.sh --exclude '**/scripts.*'` }),
  step("busy", "interop/start-scripts", 30, [suite("authentication"), code("config", "sources/"), sources("packaging/bin/")], "tools/interop/authentication/run.sh scripts"),
  interop("client", [code("client")], { load: "wide", command: "tools/interop/client/run.sh client" }),
  step("wide", "interop/recipes-on-zookeeper", 30, [suite("client"), code("client"), code("recipes")], "tools/interop/client/run.sh recipes"),
  interop("java", SEMANTICS, { command: "SERVERS=3 tools/interop/java/run.sh" }),
  interop("go", WIRE, { command: "SERVERS=3 tools/interop/go/run.sh" }),
  step("busy", "behaviour/observer", 20, [...BEHAVIOUR_SUITE, code("server", "member/roles/", "member/writes")], "tools/behaviour/run.sh observer"),
  step("busy", "interop/kazoo-election", 10, [suite("kazoo"), code("server", "member/failover", "member/role-changes")], "tools/interop/kazoo/run.sh election"),
  step("busy", "faults/sessions", 20, [code("recipes"), code("client", "session/"), SESSIONS, tests("test/promises", "test/one-way", "test/sleep")], ({ seed }) => `RECIPES_SECONDS=20 RECIPES_SEED=${seed} ${VITEST} packages/recipes/test/{promises,one-way,sleep}`),
  interop("trust", TLS),
  interop("refusals", [code("server", "rejection-log", "limits-document", "member/admission/")]),
  interop("sasl", SASL),
  interop("runtimes", [code("client"), code("recipes")]),
  interop("jest", [...PACKING, code("server", "testing/")], RELEASE_FILES),
  interop("console", [sources("apps/console/"), code("admin", "console/"), pages("console")]),
  interop("shell", [code("shell")]),
  interop("tls", TLS),
  interop("c", WIRE),
  interop("admin", [code("admin"), code("server", "report/", "audit/")]),
  interop("kerberos", SASL),
  interop("recipes", [code("recipes")]),
  interop("defaults", [files("packages/config/test/zookeeper-defaults/")]),
  interop("backup", [...BACKUP, code("zookeeper-files")]),
  interop("places", BACKUP),
  interop("surroundings", [code("server", "audit/", "report/health"), code("rookery", "serve/")]),
  step("busy", "fuzz", 10, [code("protocol")], ({ seed, scale }) => `pnpm --filter @rookery/protocol fuzz ${30 * scale} ${seed}`),
];

// biome-ignore format: a line for each step
const waiting = [
  step("waiting", "storage/churn", 30, [STATE, CHURN], ({ seed, scale }) => `pnpm --filter @rookery/torture churn --minutes ${20 * scale} --seed ${seed}`),
  step("waiting", "soak/leases", 20, [code("recipes"), code("client", "session/"), SESSIONS, tests("lease-ensembles"), files("packages/recipes/test/lease-holders")], "pnpm test:soak packages/recipes/test/lease-ensembles"),
  // `slow/kazoo` runs it against one server.
  interop("kazoo", WIRE, { load: "waiting", command: "SERVERS=3 tools/interop/kazoo/run.sh" }),
];

/** The libraries for applications, and the examples. A patch of them does not outdate the other slow tests. */
const LIBRARIES = "^(packages/(client|recipes|node-zookeeper-client)|apps/examples)/";
/** What the slow tests on one side of {@link LIBRARIES} exist to test, and those tests. @param {boolean} ofLibraries */
function slowTested(ofLibraries) {
  const isSource = sources("packages/", "apps/", "packaging/", "tools/release/", "tools/tidy/");
  /** @type {Rule} */
  const rule = (path) =>
    new RegExp(LIBRARIES).test(path) === ofLibraries &&
    (isSource(path) || isDocument(path) || path.endsWith(".integration.test.ts"));
  return [rule, files(SLOW_TESTS)];
}

/** @param {string} name @param {Rule[]} subject @param {string[]} runs */
function fixedSeeds(name, subject, ...runs) {
  const command = runs.map((flags) => `${SIMULATE} --fixed ${flags}`).join(" && ");
  return step("busy", `slow/seeds-${name}`, 50, [SIMULATOR, files("tools/simulator/seeds.txt"), ...subject], command);
}

/** The rest of the suites that the gate only samples. Like the gate, they have fixed seeds and compare no times. */
// biome-ignore format: a line for each step
const slow = [
  step("waiting", "slow/kazoo", 40, [suite("kazoo"), ...SEMANTICS], "tools/interop/kazoo/run.sh"),
  step("wide", "slow/tests", 50, [...slowTested(false), SIMULATOR, TORTURE, COMPAT], `pnpm test:integration ${integrationFiles("slow", `grep -vE '${LIBRARIES}'`)}`, FIXED_PORTS),
  // An example's tests skip Redis if it is missing.
  step("wide", "slow/library-tests", 30, [...slowTested(true), code("server", "")], `source tools/interop/lib.sh; need redis-server redis-server; pnpm test:integration ${integrationFiles("slow", `grep -E '${LIBRARIES}'`)}`, FIXED_PORTS),
  step("wide", "slow/oldest-node", 25, [sources("packages/", "apps/rookery/")], UNIT_TESTS, { node: OLDEST_NODE }),
  step("wide", "slow/instructions", 40, [sources("apps/bench/src/instructions/"), CONNECTIONS, MEMBER, CONSENSUS, LOG, STATE, code("tree"), code("protocol")], `${UNSHALLOW}; pnpm bench check --cases instructions --loads ensemble,multis,one --if-changed`),
  step("busy", "slow/compat", 30, [COMPAT, ENGINE, code("server", ""), CONSENSUS, code("tree"), code("protocol"), code("recipes"), ...BACKUP], "pnpm compat --quick", FIXED_PORTS),
  step("busy", "slow/behaviour", 30, [...BEHAVIOUR_SUITE, ...SEMANTICS, SESSIONS, CONNECTIONS], "tools/behaviour/run.sh rookery test/hostile test/restart"),
  fixedSeeds("tier2", [CONSENSUS, ...ENSEMBLE, MEMBER, LOG, code("tree")], "--tier 2 --quick"),
  fixedSeeds("tier1", [CONSENSUS, sources("packages/consensus/spec/")], "--quick", "--swarm hung", "--swarm model"),
  fixedSeeds("ensembles", [CONSENSUS, ...ENSEMBLE, MEMBER, ...BACKUP], ...["operator", "elections", "standalone", "tolerance"].map((swarm) => `--tier 2 --swarm ${swarm}`)),
  fixedSeeds("connections", [CONSENSUS, CONNECTIONS, MEMBER], "--tier 2 --swarm connections --quick", "--tier 2 --swarm fleet"),
  // Its clients write as fast as they can, which would starve tests.
  step("alone", "slow/takeover", 15, [suite("takeover"), ...TAKEOVER], "tools/interop/takeover/run.sh release-3.9-3"),
];

/** These may wait for a core as long as the others run. */
// biome-ignore format: a line for each step
const background = [
  step("background", "mutate/seeds", 180, [MUTATIONS, SIMULATOR], "cd tools/simulator && node dist/mutate.js --only seeds"),
  step("background", "model", 180, [sources("packages/consensus/spec/")], "pnpm model --deep"),
];

/** Random searches find the faults, so they report first. The simulator's are the most fertile. */
const searches = [...busy, ...waiting, ...wide, ...timed].filter((each) => uses(each, "seed"));
const others = [...slow, ...timed, ...wide, ...busy, ...waiting, ...background].filter(
  (each) => !searches.includes(each),
);

/** @type {import("./command.mjs").Plan} */
export const FULL = {
  root: ROOT,
  script: ".ci/full",
  help,
  steps: [BUILD, ...searches, ...others],
  record: ".ci/record.tsv",
  previous: `${PREVIOUS}`,
};
