/** The binary as people, scripts and dashboards use it: commands, flags, keys of zoo.cfg, variables, exit codes, words and their form. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { buffer, int, word, Zk } from "../data/zk.mjs";

const here = dirname(fileURLToPath(import.meta.url));
const { bin } = JSON.parse(readFileSync("apps/rookery/package.json", "utf8"));
const MAIN = resolve("apps/rookery", typeof bin === "string" ? bin : bin.rookery);
const scratch = mkdtempSync(join(tmpdir(), "promises-binary-"));
const running = new Set();
process.on("exit", () => {
  for (const child of running) child.kill("SIGKILL");
  rmSync(scratch, { recursive: true, force: true });
});
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => process.exit(1));
const environment = Object.fromEntries(
  Object.entries(process.env).filter(([name]) => !/^(ROOKERY_|NODE_OPTIONS|NOTIFY_SOCKET|FORCE_COLOR)/.test(name)),
);
const settings = JSON.parse(readFileSync(join(here, "settings.json"), "utf8"));
const port = 26_460;
let broken = 0;

async function check(what, act) {
  let timer;
  const late = new Promise((_, reject) => {
    timer = setTimeout(() => reject(new Error("takes more than 300 s")), 300_000);
  });
  try {
    await Promise.race([act(), late]);
  } catch (error) {
    broken++;
    console.log(
      `binary: ${what}: ${String(error.message ?? error)
        .replace(/\s+/g, " ")
        .slice(0, 500)}`,
    );
  } finally {
    clearTimeout(timer);
  }
}
function ok(holds, what) {
  if (!holds) throw new Error(`no longer holds: ${what}`);
}
function equal(actual, expected, what) {
  if (JSON.stringify(actual) !== JSON.stringify(expected))
    throw new Error(`${what} is ${JSON.stringify(actual)}, was ${JSON.stringify(expected)}`);
}
function matches(text, pattern, what) {
  if (!pattern.test(text)) throw new Error(`${what} is ${JSON.stringify(text.slice(0, 200))}, was as ${pattern}`);
}
function folder(name) {
  const path = join(scratch, name);
  mkdirSync(path, { recursive: true });
  return path;
}

function start(cwd, words, env = {}) {
  const child = spawn(process.execPath, [MAIN, ...words], {
    cwd,
    env: { ...environment, NO_COLOR: "1", ...env },
    stdio: ["pipe", "pipe", "pipe"],
  });
  running.add(child);
  const run = { child, out: "", err: "", code: undefined };
  child.stdout.on("data", (chunk) => {
    run.out += chunk;
  });
  child.stderr.on("data", (chunk) => {
    run.err += chunk;
  });
  run.ended = once(child, "close").then(([code, signal]) => {
    running.delete(child);
    run.code = code ?? signal;
    return run;
  });
  return run;
}
let busy = 0;
/** To its end; three at a time. */
async function run(cwd, words, env) {
  while (busy >= 2) await new Promise((r) => setTimeout(r, 10));
  busy++;
  try {
    return await start(cwd, words, env).ended;
  } finally {
    busy--;
  }
}
async function until(holds, what, ms = 120_000) {
  for (const end = Date.now() + ms; Date.now() < end; await new Promise((r) => setTimeout(r, 20)))
    if (await holds()) return;
  throw new Error(`never so: ${what}`);
}
/** What `--show-config` says: a configuration file again. */
function shown(text) {
  return new Map(
    text
      .split("\n")
      .filter((line) => line !== "" && !line.startsWith("#"))
      .map((line) => [line.slice(0, line.indexOf("=")), line.slice(line.indexOf("=") + 1)]),
  );
}

const peers = [1, 2, 3].map((sid) => [
  `server.${sid}`,
  `127.0.0.1:${port + 10 + sid}:${port + 20 + sid}:participant;127.0.0.1:${sid === 2 ? port : port + sid}`,
]);
/** Shown as it was said, the way zoo.cfg spells it. */
function holds(text, said, where) {
  const values = shown(text);
  for (const { key, value } of said)
    if (!/superDigest/.test(key) && key !== "dynamicConfigFile") equal(values.get(key), value, `${where}: ${key}`);
}

const checks = [
  check("a server: its greeting, its words, its logs, its settings' effects, SIGTERM", serving),
  check("rookery dev: an ensemble, what can be typed, what leaders and followers report", developing),
  check("commands, help, version", async () => {
    const at = folder("help");
    const [version, help, list] = await Promise.all(
      [["--version"], ["help"], ["settings"]].map((words) => run(at, words)),
    );
    equal([version.code, help.code, list.code], [0, 0, 0], "exit codes");
    matches(version.out, /^\d+\.\d+\.\d+\S*\n$/, "--version");
    for (const command of ["serve", "dev", "settings", "completion", "help"])
      ok(new RegExp(`^ +${command}\\b`, "m").test(help.out), `the command ${command} is listed`);
    for (const { key, flag, variable } of settings)
      ok(
        list.out.includes(`\`${key}\``) && list.out.includes(`\`${flag}\``) && list.out.includes(variable),
        `settings lists ${key}, ${flag} and ${variable}`,
      );
  }),
  check("exit code 2 for what is wrong", async () => {
    const at = folder("wrong");
    const wrong = [["srve"], ["dev", "--servers=10"]];
    const codes = await Promise.all(
      wrong.map((words) => run(at, words).then(({ code, err }) => `${code} ${err !== ""}`)),
    );
    equal(
      codes,
      wrong.map(() => "2 true"),
      "exit codes, and whether standard error says why",
    );
    // All at once, each by its name.
    const { code, err } = await run(at, ["serve", "--tick-time=soon", "--client-port=70000", "--log-level=loud"], {
      ROOKERY_MAX_CNXNS: "many",
    });
    equal(
      [code, ["tickTime", "clientPort", "logLevel", "maxCnxns"].filter((key) => !err.includes(key))],
      [2, []],
      "the exit code for wrong values, and those not named",
    );
  }),
  check("completions", async () => {
    const at = folder("completion");
    for (const { code, out } of await Promise.all(
      ["bash", "zsh", "fish"].map((shell) => run(at, ["completion", shell])),
    ))
      ok(code === 0 && out.includes("tick-time"), "a completion script");
  }),
  check("defaults", async () => {
    const { out } = await run(folder("defaults"), ["serve", "--show-config"]);
    for (const { key, default: value } of settings)
      if (value !== undefined)
        equal(
          new RegExp(`^# ${key.replaceAll(".", "\\.")}: ([^ ]+)`, "m").exec(out)?.[1],
          value,
          `the default of ${key}`,
        );
    const words = /^# 4lw\.commands\.whitelist: (\S+)/m.exec(out)?.[1]?.split(",") ?? [];
    for (const each of ["srvr", "ruok", "mntr", "isro"])
      ok(words.includes(each) || words[0] === "*", `${each} is answered by default`);
  }),
  check("every setting as a flag, a variable and a line of zoo.cfg", async () => {
    const at = folder("settings");
    writeFileSync(
      join(at, "dynamic"),
      `${peers.map(([key, line]) => `${key}=${line}`).join("\n")}\nversion=100000000\n`,
    );
    const file = settings.map(({ key, value }) => `${key}=${value}`).join("\n");
    writeFileSync(join(at, "zoo.cfg"), `${file}\n`);
    const [flags, variables, lines] = await Promise.all([
      run(at, ["serve", ...settings.map(({ flag, value }) => `${flag}=${value}`), "--show-config"]),
      run(at, ["serve", "--show-config"], Object.fromEntries(settings.map(({ variable, value }) => [variable, value]))),
      run(at, ["serve", "--show-config"], { ROOKERY_CONFIG: "zoo.cfg" }),
    ]);
    for (const [where, { code, out, err }] of Object.entries({ flags, variables, "zoo.cfg": lines })) {
      equal([code, err], [0, ""], `${where}: exit code and complaint`);
      holds(out, settings, where);
    }
    for (const [key, line] of peers) equal(shown(flags.out).get(key), line, "a server of the dynamic file");
  }),
  check(
    "servers, weights and groups as flags, variables and lines; myid as a file; flags before variables before the file",
    async () => {
      const at = folder("members");
      mkdirSync(join(at, "data"));
      writeFileSync(join(at, "data", "myid"), "2\n");
      const more = [
        ["weight.1", "2"],
        ["group.1", "1:2:3"],
      ];
      writeFileSync(
        join(at, "zoo.cfg"),
        `dataDir=data\ntickTime=1\nmaxClientCnxns=1\n${[...peers, ...more].map(([key, line]) => `${key}=${line}`).join("\n")}\n`,
      );
      const numbered = (lines) => lines.map(([key, line]) => `${key.split(".")[1]}=${line}`);
      const runs = await Promise.all([
        run(
          at,
          [
            "serve",
            "--config=zoo.cfg",
            "--tick-time",
            "3000",
            "--enforce-quota",
            "--skip-acl",
            "--leader-serves",
            "--show-config",
          ],
          { ROOKERY_TICK_TIME: "2000", ROOKERY_MAX_CLIENT_CNXNS: "9", ROOKERY_DATA_DIR: "" },
        ),
        run(at, [
          "serve",
          "--data-dir=data",
          ...numbered(peers).flatMap((line) => ["--server", line]),
          "--weight=1=2",
          "--group=1=1:2:3",
          "--show-config",
        ]),
        run(at, ["serve", "--data-dir=data", "--show-config"], {
          ROOKERY_SERVERS: numbered(peers).join(" "),
          ROOKERY_WEIGHTS: "1=2",
          ROOKERY_GROUPS: "1=1:2:3",
        }),
      ]);
      for (const { code, out, err } of runs) {
        equal([code, err], [0, ""], "exit code and complaint");
        holds(
          out,
          [...peers, ...more, ["myid", "2"], ["clientPort", `${port}`]].map(([key, value]) => ({ key, value })),
          "members",
        );
      }
      holds(
        runs[0].out,
        [
          { key: "tickTime", value: "3000" },
          { key: "maxClientCnxns", value: "9" },
          { key: "enforceQuota", value: "true" },
          { key: "skipACL", value: "yes" },
          { key: "leaderServes", value: "yes" },
        ],
        "together",
      );
    },
  ),
  check("ZooKeeper's other keys, and the format of the file", async () => {
    const at = folder("zookeeper");
    writeFileSync(join(at, "zoo.cfg"), readFileSync(join(here, "zookeeper.cfg")));
    const { code, out, err } = await run(at, ["serve", "-c", "zoo.cfg", "--show-config"]);
    equal([code, err], [0, ""], "exit code and complaint");
    // As the system properties they are in ZooKeeper.
    holds(
      out,
      [
        { key: "extendedTypesEnabled", value: "false" },
        { key: "4lw.commands.whitelist", value: "*" },
        { key: "DigestAuthenticationProvider.enabled", value: "false" },
        { key: "znode.container.checkIntervalMs", value: "99" },
        { key: "maxCnxns", value: "8" },
      ],
      "zookeeper.…",
    );
    holds(
      out,
      [
        { key: "tickTime", value: "1234" },
        { key: "initLimit", value: undefined },
        { key: "maxClientCnxns", value: "12" },
        { key: "dataDir", value: "da ta/ä" },
        { key: "minSessionTimeout", value: "77" },
      ],
      "zoo.cfg",
    );
  }),
  check("exit codes 1 and 3", async () => {
    const at = folder("codes");
    const other = createServer().listen(port + 5, "127.0.0.1");
    await once(other, "listening");
    const [taken, gone] = await Promise.all([
      run(at, ["serve", `--client-port=${port + 5}`, "--data-dir=x"]),
      run(at, ["serve", "--client-port=0", "--data-dir=gone", "--datadir-autocreate=false"]),
    ]);
    other.close();
    equal([taken.code, gone.code], [1, 3], "exit codes for a taken port and a missing folder");
  }),
];
await Promise.all(checks);
process.exit(broken === 0 ? 0 : 1);

async function serving() {
  const at = folder("serve");
  const server = start(at, [
    "serve",
    `--client-port=${port}`,
    "--data-dir=data",
    "--log-level=info",
    "--4lw-commands-whitelist=*",
    "--extended-types-enabled=false",
    "--enforce-quota",
    "--jute-maxbuffer=0x4000",
    "--min-session-timeout=3000",
    "--max-session-timeout=5000",
    "--digest-authentication-provider-super-digest",
    "super:zUZ0bpqYS7FucDXsnUgxOWTto1s=",
    "--max-client-cnxns=20",
  ]);
  await until(
    () => server.out.includes("\n") || server.code !== undefined,
    "a line on standard output when it is ready",
  );
  equal(
    server.out,
    `Rookery listens on 127.0.0.1:${port}, keeps its data in ./data and stops on Ctrl+C.\n`,
    "the greeting",
  );
  const zk = await Zk.open(port, { auth: "super:root", timeoutMs: 60_000 });
  equal(zk.timeoutMs, 5000, "a session timeout above the maximum");
  const code = (act) =>
    act.then(
      () => 0,
      (error) => error.code,
    );
  equal(
    await code(zk.create("/ttl", "", { kind: 5, ttlMs: 5000 })),
    -6,
    "the code for a TTL node with extendedTypesEnabled=false",
  );
  await zk.create("/q", "");
  await zk.create("/zookeeper/quota/q", "");
  await zk.create("/zookeeper/quota/q/zookeeper_limits", "count=-1,bytes=-1=;countHardLimit=1");
  await zk.create("/zookeeper/quota/q/zookeeper_stats", "count=0,bytes=0");
  equal(await code(zk.create("/q/a", "")), -125, "the code beyond a hard quota");
  await zk.create("/secret", "", { acl: [{ perms: 31, scheme: "digest", id: "a:x" }] });
  equal(await code(zk.get("/secret")), 0, "the code for the super user");
  await zk.create("/e", "", { kind: 1 });
  await zk.call(106, [buffer("/e"), int(0)]);
  const sid = `0x${BigInt.asUintN(64, zk.session.id).toString(16)}`;
  const ask = async (text) => (await word(port, text)).replaceAll(/\d{4}-\d\d-\d\d/g, "DATE");
  const lines = async (text, patterns) => {
    const answer = await ask(text);
    const got = answer.split("\n");
    let from = 0;
    // In this order; further lines may stand between.
    for (const pattern of patterns) {
      const found = got.findIndex((line, index) => index >= from && pattern.test(line));
      if (found < 0)
        throw new Error(
          `${text} has no line as ${pattern} behind the one before: ${JSON.stringify(answer.slice(0, 300))}`,
        );
      from = found + 1;
    }
  };
  const tail = [
    /^Latency min\/avg\/max: \d+\/\d+\.\d+\/\d+$/,
    /^Received: \d+$/,
    /^Sent: \d+$/,
    /^Connections: \d+$/,
    /^Outstanding: \d+$/,
    /^Zxid: 0x[0-9a-f]+$/,
    /^Mode: standalone$/,
    /^Node count: \d+$/,
  ];
  const version = /^Zookeeper version: \d+\.\d+\.\d+[-\w.]*, built on /;
  const client = "^ /127\\.0\\.0\\.1:\\d+\\[\\d\\]\\(queued=\\d+,recved=\\d+,sent=\\d+";
  await lines("srvr", [version, ...tail]);
  await lines("stat", [version, /^Clients:$/, new RegExp(`${client}\\)$`), /^$/, ...tail]);
  await lines("cons", [
    new RegExp(
      `${client},sid=${sid},lop=\\w+,est=\\d+,to=5000,lcxid=0x[0-9a-f]+,lzxid=0x[0-9a-f]+,lresp=\\d+,llat=\\d+,minlat=\\d+,avglat=\\d+,maxlat=\\d+\\)$`,
    ),
  ]);
  await lines("conf", [
    /^clientPort=26460$/,
    /^secureClientPort=-1$/,
    /^dataDir=.*\/data$/,
    /^dataDirSize=\d+$/,
    /^dataLogDir=/,
    /^dataLogSize=\d+$/,
    /^tickTime=3000$/,
    /^maxClientCnxns=20$/,
    /^minSessionTimeout=3000$/,
    /^maxSessionTimeout=5000$/,
    /^clientPortListenBacklog=-1$/,
    /^serverId=0$/,
  ]);
  await lines("dirs", [/^datadir_size: \d+$/, /^logdir_size: \d+$/]);
  await lines("dump", [
    /^SessionTracker dump:$/,
    /^Session Sets \(\d+\)\/\(1\):$/,
    /^1 expire at /,
    new RegExp(`^\t${sid}$`),
    /^ephemeral nodes dump:$/,
    /^Sessions with Ephemerals \(1\):$/,
    new RegExp(`^${sid}:$`),
    /^\t\/e$/,
    /^Connections dump:$/,
  ]);
  await lines("envi", [
    /^Environment:$/,
    /^zookeeper\.version=/,
    /^host\.name=/,
    /^java\.version=/,
    /^os\.name=/,
    /^user\.name=/,
    /^user\.dir=/,
  ]);
  await lines("wchs", [/^1 connections watching 1 paths$/, /^Total watches:1$/]);
  await lines("wchc", [new RegExp(`^${sid}$`), /^\t\/e$/]);
  await lines("wchp", [/^\/e$/, new RegExp(`^\t${sid}$`)]);
  equal(
    [await ask("ruok"), await ask("isro"), /^\d+$/.test(await ask("gtmk")), await ask("crst"), await ask("srst")],
    ["imok", "rw", true, "Connection stats reset.\n", "Server stats reset.\n"],
    "ruok, isro, gtmk, crst, srst",
  );
  const mntr = new Map(
    (await ask("mntr"))
      .trimEnd()
      .split("\n")
      .map((line) => line.split("\t")),
  );
  const onlyEnsembles =
    /^zk_(peer_state|quorum_size|learners|synced_\w+|pending_syncs|leader_uptime|(last|max|min)_proposal_size)$/;
  for (const key of readFileSync(join(here, "mntr.txt"), "utf8").trim().split("\n"))
    if (!onlyEnsembles.test(key))
      ok(
        mntr.has(key) && (/^zk_(version|server_state)$/.test(key) || Number.isFinite(Number(mntr.get(key)))),
        `mntr has ${key} with a number, has ${mntr.get(key)}`,
      );
  equal(
    [
      mntr.get("zk_server_state"),
      mntr.get("zk_ephemerals_count"),
      mntr.get("zk_watch_count"),
      mntr.get("zk_global_sessions"),
      mntr.get("zk_q_quota_count_limit_per_namespace") !== undefined,
    ],
    ["standalone", "1", "2", "1", true],
    "what mntr counts",
  );
  const locked = await run(at, ["serve", "--client-port=0", "--data-dir=data"]);
  ok(
    locked.code === 3 && locked.err.includes(`${server.child.pid}`),
    `a folder in use is refused with 3 and the holder's pid, not ${locked.code} ${locked.err}`,
  );
  ok((await code(zk.create("/big", Buffer.alloc(20_000)))) !== 0, "a request above jute.maxbuffer is refused");
  zk.drop();
  server.child.kill("SIGTERM");
  await server.ended;
  equal(server.code, 0, "the exit code after SIGTERM");
  const logged = server.err
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
  ok(
    logged.every(
      ({ level, time, pid, msg }) =>
        /^(debug|info|warn|error)$/.test(level) &&
        Date.parse(time) > 0 &&
        pid === server.child.pid &&
        typeof msg === "string",
    ),
    "log lines are JSON with level, time, pid and msg",
  );
  const again = start(at, ["serve", "--client-port=0", "--data-dir=data"]);
  await until(
    () => /:(\d+),/.test(again.out) || again.code !== undefined,
    "a port of the system's choice in the greeting",
  );
  const closed = await word(Number(/:(\d+),/.exec(again.out)?.[1]), "dump");
  matches(
    closed,
    /^dump is not executed because it is not in the whitelist\.\n$/,
    "the answer to a word that is not allowed",
  );
  again.child.kill("SIGINT");
  await again.ended;
  equal([again.code, again.err], [0, ""], "the exit code after SIGINT, and what a quiet server logs");
}

async function developing() {
  const port = 26_470;
  const at = folder("dev");
  const dev = start(at, [
    "dev",
    "--servers",
    "3",
    "--client-port",
    `${port}`,
    "--data-dir",
    "d",
    "--fresh",
    "--",
    "--4lw-commands-whitelist=*",
    "--tick-time=500",
  ]);
  const said = (what) =>
    until(() => dev.out.includes(what) || dev.code !== undefined, `dev says ${what}: ${dev.out}${dev.err}`).then(() =>
      ok(dev.out.includes(what), `dev says ${what}: ${dev.out}${dev.err}`),
    );
  await said(`Ready. Clients connect to 127.0.0.1:${port},127.0.0.1:${port + 1},127.0.0.1:${port + 2}`);
  const ports = [port, port + 1, port + 2];
  const modeOf = async (at) => /^Mode: (.*)$/m.exec(await word(at, "srvr"))?.[1];
  let modes;
  await until(async () => {
    modes = await Promise.all(ports.map(modeOf));
    return modes.every((mode) => mode === "leader" || mode === "follower");
  }, "one leads and two follow");
  equal([...modes].sort(), ["follower", "follower", "leader"], "the modes");
  const leader = modes.indexOf("leader");
  matches(
    await word(ports[leader], "srvr"),
    /^Proposal sizes last\/min\/max: -?\d+\/-?\d+\/-?\d+$/m,
    "srvr of a leader",
  );
  matches(
    await word(ports[leader], "conf"),
    /^initLimit=10\nsyncLimit=5\nelectionAlg=3\nelectionPort=\d+\nquorumPort=\d+\npeerType=0\nmembership: \nserver\.1=127\.0\.0\.1:\d+:\d+:participant;127\.0\.0\.1:26470$/m,
    "conf of a leader",
  );
  const mntr = new Map(
    (await word(ports[leader], "mntr"))
      .trimEnd()
      .split("\n")
      .map((line) => line.split("\t")),
  );
  for (const key of readFileSync(join(here, "mntr.txt"), "utf8").trim().split("\n"))
    ok(mntr.has(key), `mntr of a leader has ${key}`);
  equal(
    [mntr.get("zk_peer_state"), mntr.get("zk_quorum_size")],
    ["leading - broadcast", "3"],
    "zk_peer_state and zk_quorum_size",
  );
  dev.child.stdin.write(`k ${leader + 1}\n`);
  await said(`server ${leader + 1} was killed`);
  await until(
    async () =>
      (await Promise.all(ports.map((at) => modeOf(at).catch(() => "")))).filter((mode) => mode === "leader").length ===
      1,
    "another leads",
  );
  dev.child.stdin.write(`s ${leader + 1}\np ${((leader + 1) % 3) + 1}\np ${((leader + 1) % 3) + 1}\n?\n`);
  await said("goes on");
  await said("for servers");
  matches(dev.out, /^· server {2}is +for clients +for servers +pid +zxid +clients$/m, "the table");
  dev.child.stdin.write("q\n");
  await dev.ended;
  equal(dev.code, 0, "the exit code of dev after q");
}
