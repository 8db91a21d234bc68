/** What a server that runs alone answers: the shell, the admin port, the console's interface, metrics, words, log and audit log. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { SUPER, start, superDigest } from "../data/servers.mjs";
import { word, Zk } from "../data/zk.mjs";
import { inFamilies, keysOf, masked } from "./facts.mjs";

const port = 26_440;
const admin = `http://127.0.0.1:${port + 1}`;
const AUTH = { Authorization: `digest ${SUPER}` };
const WORDS = [
  "conf",
  "cons",
  "crst",
  "dirs",
  "dump",
  "envi",
  "gtmk",
  "hash",
  "isro",
  "mntr",
  "ruok",
  "srst",
  "srvr",
  "stat",
  "stmk",
  "wchc",
  "wchp",
  "wchs",
  "orst",
  "obsr",
  "lsnp",
  "icfg",
  "sysp",
];

/** Names, types and labels of a page of metrics. */
export function metricsIn(text) {
  const lines = new Set();
  for (const line of text.split("\n")) {
    const type = /^# TYPE (\S+) (\S+)/.exec(line);
    if (type !== null) lines.add(`${type[1]} ${type[2]}`);
    const labels = /^(\w+)\{([^}]*)\}/.exec(line);
    if (labels !== null)
      lines.add(`${labels[1]}{${[...labels[2].matchAll(/(\w+)="/g)].map(([, name]) => name).join(",")}}`);
  }
  return lines;
}

/** The keys of an answer to a word: `key=value`, `key: value`, `key<tab>value`; else the masked lines. */
export function keysOfWord(text) {
  // Paths are no keys, and figures of a namespace come and go with its load.
  const lines = text
    .split("\n")
    .filter((line) => (line !== "" && !/^\t?\/|_(read|write)_per_namespace/.test(line)) || /^ ?\/[\d.]+:/.test(line));
  return inFamilies(
    lines.map(
      (line) =>
        /^(zk_\w+)\t/.exec(line)?.[1] ??
        /^([a-z][\w.]*)=/i.exec(line)?.[1] ??
        /^([A-Z][\w /-]*): /.exec(line)?.[1] ??
        masked(line).replace(/lop=\w+/, "lop=WORD"),
    ),
  );
}

export async function until(holds, what, ms = 90_000) {
  for (const end = Date.now() + ms; Date.now() < end; await new Promise((r) => setTimeout(r, 30)))
    if (await holds()) return;
  throw new Error(`never so: ${what}`);
}

/** The status of an answer and the keys of its JSON. */
export async function route(facts, section, method, path, { headers = {}, body, as = path } = {}) {
  const response = await fetch(`${path.startsWith("http") ? "" : admin}${path}`, {
    method,
    headers,
    body: body === undefined ? undefined : JSON.stringify(body),
    signal: AbortSignal.timeout(30_000),
  });
  const text = await response.text();
  facts.add(section, `${method} ${as} answers ${response.status}`);
  if (/json/.test(response.headers.get("content-type") ?? ""))
    facts.add(
      `${method} ${as}${section === "admin port" || section === "console" ? "" : `, ${section}`}`,
      ...keysOf(JSON.parse(text)),
    );
  return { text, response };
}

const BOTH = [
  "create /app hello",
  "create /app/a 1",
  "create -s /app/seq- x",
  "create -e /app/gone x",
  "create -c /app/box",
  "create -t 100000 /app/ttl x",
  "get /app",
  "get -s /app",
  "get -b /app",
  "get -x /app",
  "set /app changed",
  "set -s /app again",
  "ls /app",
  "ls -s /app",
  "ls -R /app",
  "ls2 /app",
  "stat /app",
  "sync /app",
  "getAcl /app",
  "getAcl -s /app",
  "setAcl /app/a world:anyone:cdrwa",
  "whoami",
  "getEphemerals /app",
  "getAllChildrenNumber /app",
  "tree /app",
  "find /app -name a",
  "find /app -l -name a",
  "grep -l again /app",
  "grep again /app",
  "du -n 2 /app",
  "setquota -n 50 /app",
  "listquota /app",
  "delquota /app",
  "config",
  "addWatch /app",
  "removewatches /app",
  "printwatches",
  "version",
  "cp /app /copy",
  "cp --dry-run --delete /app /copy",
  "diff /app /copy",
  "delete /app/a",
  "diff /app /copy",
  "deleteall /copy",
  "get /nowhere",
  "delete /app",
  "create /app x",
  "set -v 77 /app x",
  "reconfig -remove 9",
  "lss /",
  "history",
];

export async function alone(facts, folder, files) {
  writeFileSync(
    join(folder, "badges.mjs"),
    'export default { scheme: "badge", identify: (credentials) => (Buffer.from(credentials).toString() === "7f3a" ? "ann" : undefined) };\n',
  );
  mkdirSync(join(folder, "logs"), { recursive: true });
  const audit = join(folder, "logs", "audit.log");
  const lines = (format) => [
    "dataDir=data",
    `clientPort=${port}`,
    "clientPortAddress=127.0.0.1",
    `admin.serverPort=${port + 1}`,
    "admin.rateLimiterIntervalInMS=0",
    `secureClientPort=${port + 3}`,
    "metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider",
    "metricsProvider.httpHost=127.0.0.1",
    `metricsProvider.httpPort=${port + 2}`,
    "logLevel=info",
    "4lw.commands.whitelist=*",
    "enforceQuota=true",
    "jute.maxbuffer=100000",
    "authProvider.1=./badges.mjs",
    `DigestAuthenticationProvider.superDigest=${superDigest}`,
    "audit.enable=true",
    `audit.file=${audit}`,
    `audit.format=${format}`,
    "no.such.key=1",
    readFileSync(join(files, "certs", "server.cfg"), "utf8").replace(/^secureClientPort=.*$/m, ""),
  ];
  writeFileSync(join(folder, "zoo.cfg"), lines("text").join("\n"));
  const server = start(["serve", "--config", "zoo.cfg"], { cwd: folder });
  const shell = (words, options = {}) =>
    start(["shell", ...words], {
      cwd: folder,
      ...options,
      env: { ROOKERY_SERVERS: `127.0.0.1:${port}`, ...options.env },
    }).ended;
  let other;
  try {
    await until(
      async () =>
        server.code !== undefined ||
        (await fetch(`${admin}/readyz`).then(
          ({ ok }) => ok,
          () => false,
        )),
      "readyz of a server alone answers 200",
    );
    if (server.code !== undefined) throw new Error(`the server ended with ${server.code}: ${server.err.slice(0, 400)}`);
    facts.add("standard output of serve", ...masked(server.out.trim(), [folder]).split("\n"));

    // The shell, for scripts: with JSON, and as zkCli prints it. Both through a pipe, the servers from a variable.
    const input = `addauth digest ${SUPER}\n${BOTH.join("\n")}\nclose\nquit\n`;
    const json = await shell(["--json"], { input });
    for (const line of json.out.split("\n").filter(Boolean)) {
      const { command, ...answer } = JSON.parse(line);
      facts.add(
        `shell --json ${command}`,
        ...keysOf(answer),
        ...(answer.error?.code === undefined ? [] : [`error code ${answer.error.code}`]),
      );
    }
    await shell(["-q", "deleteall", "/app"]);
    // One command at a time is slow, so a line that nobody else prints stands before each answer.
    const marked = BOTH.flatMap((command) => [`get /mark`, command]);
    await shell(["-q", "create", "/mark", "=-=-="]);
    const text = await shell(["-q"], { input: `addauth digest ${SUPER}\n${marked.join("\n")}\nclose\nquit\n` });
    text.out
      .split("=-=-=\n")
      .slice(1)
      .forEach((answer, at) => {
        const shown = masked(answer.replace(/^(hash|.*Docs).*$/gm, ""), [folder])
          .split("\n")
          .filter(Boolean);
        facts.add(`shell: ${BOTH[at]}`, ...shown);
      });
    const exit = async (what, words, options) =>
      facts.add("exit codes with a server", `${what}: ${(await shell(words, options)).code}`);
    await exit("shell, done", ["stat", "/app"]);
    await exit("shell, failed", ["get", "/nowhere"]);
    await exit(
      "shell -server, and options of zkCli",
      ["-server", `127.0.0.1:${port}/app`, "-timeout", "20000", "-waitforconnection", "-r", "ls", "/"],
      { env: { ROOKERY_SERVERS: "127.0.0.1:1" } },
    );
    await exit("shell over TLS, with the properties of certs", [
      "-client-configuration",
      join(files, "certs", "ann.properties"),
      "-server",
      `localhost:${port + 3}`,
      "ls",
      "/",
    ]);
    const flags = readFileSync(join(files, "certs", "ann.properties"), "utf8")
      .split("\n")
      .filter((line) => /^[^#].*=/.test(line))
      .map((line) => `-D${line}`)
      .join(" ");
    await exit("shell over TLS, with CLIENT_JVMFLAGS", ["-server", `localhost:${port + 3}`, "ls", "/"], {
      env: { CLIENT_JVMFLAGS: flags },
    });
    await exit("diff of two that differ", ["diff", "/app", "/zookeeper"]);
    const own = await shell(["-q"], { input: "addauth badge 7f3a\nwhoami\n" });
    facts.add("a provider in a file", ...own.out.split("\n").filter((line) => /badge/.test(line)));
    const status = await start(["status", `127.0.0.1:${port}`]).ended;
    facts.add(
      "command status of a server",
      `ends with ${status.code}`,
      ...masked(status.out).split("\n").filter(Boolean),
    );

    // Somebody to see: a session with an ephemeral, watches, a refused quota, a request that is too long.
    const zk = await Zk.open(port, { auth: SUPER });
    other = zk;
    await zk.create("/eph", "x", { kind: 1 });
    await zk.call(3, [Buffer.from([0, 0, 0, 4]), Buffer.from("/eph"), Buffer.from([1])]);
    await shell(["-q"], { input: "create /small\nsetquota -N 1 /small\ncreate /small/a\ncreate /small/b\n" });
    const long = await Zk.open(port, { timeoutMs: 60_000 });
    await long.create("/long", "x".repeat(150_000)).catch(() => {});
    long.drop();

    for (const each of WORDS)
      facts.add(each === "mntr" ? "mntr of a server alone" : `word ${each}`, ...keysOfWord(await word(port, each)));
    facts.add("metrics of a server alone", ...metricsIn((await route(facts, "admin port", "GET", "/metrics")).text));
    const there = metricsIn(await (await fetch(`http://127.0.0.1:${port + 2}/metrics`)).text());
    facts.add(
      "metrics on metricsProvider.httpPort",
      ...["znode_count gauge", "serving gauge", "readlatency summary", "jvm_pause_time_ms summary"].filter((line) =>
        there.has(line),
      ),
    );
    for (const probe of ["/livez", "/readyz", "/livez?verbose", "/readyz?verbose"])
      facts.add(
        "admin port",
        ...(await route(facts, "admin port", "GET", probe)).text
          .split("\n")
          .filter(Boolean)
          .map((line) => `GET ${probe} says ${line}`),
      );
    const { text: list } = await route(facts, "admin port", "GET", "/commands");
    const names = [...list.matchAll(/href="\/commands\/(\w+)"/g)].map(([, name]) => name);
    const more = [
      "crst",
      "conf",
      "config",
      "cons",
      "env",
      "envi",
      "gtmk",
      "icfg",
      "isro",
      "lsnp",
      "lead",
      "mntr",
      "orst",
      "obsr",
      "srvr",
      "srst",
      "stat",
      "sysp",
      "wchc",
      "wchp",
      "wchs",
    ];
    for (const name of names)
      if (!["restore", "snapshot", "shed_connections", "end_session", "close_connection", "monitor"].includes(name))
        await route(facts, "admin port", "GET", `/commands/${name}`);
    for (const name of more)
      facts.add(
        "admin port",
        `GET /commands/${name} is that of ${(await (await fetch(`${admin}/commands/${name}`)).json()).command}`,
      );
    const monitored = await (await fetch(`${admin}/commands/monitor`)).json();
    const lacking = (await word(port, "mntr"))
      .split("\n")
      .map((line) => line.split("\t")[0].slice(3))
      .filter((name) => name !== "" && !(name in monitored));
    facts.add("GET /commands/monitor", lacking.length === 0 ? "has all that mntr has" : `lacks ${lacking.join(", ")}`);
    facts.add(
      "admin port",
      `GET /commands/set_trace_mask?traceMask=1 answers ${(await fetch(`${admin}/commands/set_trace_mask?traceMask=1`)).status}`,
    );
    await route(facts, "admin port", "POST", "/commands/shed_connections", {
      body: { percentage: 0 },
      as: "/commands/shed_connections without credentials",
    });
    await route(facts, "admin port", "POST", "/commands/shed_connections", { headers: AUTH, body: { percentage: 0 } });
    await route(facts, "admin port", "POST", "/commands/shed", { headers: AUTH, body: { percentage: 0 } });
    const ended = await Zk.open(port);
    await route(facts, "admin port", "POST", "/commands/end_session", {
      headers: AUTH,
      body: { session_id: `0x${ended.session.id.toString(16)}` },
    });
    ended.drop();
    const closed = await Zk.open(port);
    await route(facts, "admin port", "POST", "/commands/close_connection", {
      headers: AUTH,
      body: { remote_socket_address: `127.0.0.1:${closed.socket.localPort}` },
    });
    closed.drop();

    // The interface of the console's page, whose messages @rookery/admin/console exports.
    const api = "/console/api";
    facts.add("console", `GET / answers ${(await fetch(`${admin}/`)).status}`);
    const page = { "x-rookery-console": "1" };
    const { response } = await route(facts, "console", "POST", `${api}/login`, {
      headers: page,
      body: { user: "super", password: SUPER.split(":")[1] },
    });
    const cookie = (response.headers.get("set-cookie") ?? "").split(";")[0];
    const session = `0x${zk.session.id.toString(16)}`;
    for (const each of [
      "state",
      "load",
      "top",
      "sessions",
      "children?path=/app",
      "znode?path=/app",
      `session?id=${session.slice(2)}`,
    ])
      await route(facts, "console", "GET", `${api}/${each}`, {
        headers: { cookie },
        as: `${api}/${each.split("?")[0]}`,
      });
    const text1 = { form: "text", value: "x" };
    const steps = [
      ["create", { path: "/by-console", data: text1, kind: "persistent", sequential: false }],
      ["versions", { paths: ["/by-console"] }],
      ["set", { path: "/by-console", data: text1, version: 0 }],
      ["acl", { path: "/by-console", acl: [{ scheme: "world", id: "anyone", perms: 31 }], aversion: 0 }],
      ["delete", { path: "/by-console", version: 1 }],
      ["logout", {}],
    ];
    for (const [name, body] of steps)
      await route(facts, "console", "POST", `${api}/${name}`, { headers: { ...page, cookie }, body });

    // The state over the admin port, away and back. The server starts again in the same process.
    const snapshot = await fetch(`${admin}/commands/snapshot`, { headers: AUTH });
    const bytes = Buffer.from(await snapshot.arrayBuffer());
    facts.add(
      "admin port",
      `GET /commands/snapshot answers ${snapshot.status}`,
      ...["last_zxid", "snapshot_size"]
        .filter((name) => snapshot.headers.has(name))
        .map((name) => `GET /commands/snapshot has the header ${name}`),
    );
    const restored = await fetch(`${admin}/commands/restore`, {
      method: "POST",
      headers: { ...AUTH, "Content-Type": "application/octet-stream" },
      body: bytes,
    });
    await until(async () => (await fetch(`${admin}/readyz`)).ok, "readyz answers 200 after a restore");
    await shell(["-q"], {
      input:
        "create /after 1\nset /after 2\ncreate -s /after/x- 3\nsetAcl /after world:anyone:cdrwa\ndeleteall /after\nclose\nquit\n",
    });
    facts.add(
      "admin port",
      `POST /commands/restore answers ${restored.status}`,
      ...keysOf(await restored.json()).map((key) => `POST /commands/restore has ${key}`),
    );
  } finally {
    other?.drop();
    server.child.kill("SIGTERM");
    await server.ended;
  }
  facts.add("exit codes with a server", `serve after SIGTERM: ${server.code}`);
  for (const line of server.err.split("\n").filter(Boolean)) {
    let fields;
    try {
      fields = JSON.parse(line);
    } catch {
      facts.add("log", `a line that is not JSON: ${masked(line, [folder])}`);
      continue;
    }
    const { msg, level, time, pid, ...rest } = fields;
    facts.add(
      "log",
      `every line has ${[typeof level, Date.parse(time) > 0 ? "time" : "", typeof pid, typeof msg].join(", ")} as level, time, pid, msg`,
    );
    facts.add(
      "log",
      ...[
        `${level}: ${masked(msg, [folder])}`,
        ...Object.keys(rest).map((key) => `${masked(msg, [folder])} has ${key}`),
      ],
    );
  }
  const audited = readFileSync(audit, "utf8").trim().split("\n");
  for (const line of audited) {
    const fields = line.split("\t").map((field) => field.slice(field.lastIndexOf(" ") + 1).split("=")[0]);
    facts.add("audit log, text", `${/operation=(\w+)/.exec(line)?.[1]}: ${fields.join(" ")}`);
  }

  // What commands say of the data, now that the server has stopped.
  const offline = async (section, words) => {
    const { code, out, err } = await start(words, { cwd: folder }).ended;
    facts.add(section, `ends with ${code}`);
    return code === 0 ? out : `${out}${err}`;
  };
  for (const [name, words] of Object.entries({
    "state --json": ["state", "data", "--json", "--path", "/app"],
    "log --json": ["log", "data", "--json"],
  }))
    for (const line of (await offline(`command ${name}`, words)).split("\n").filter(Boolean)) {
      const { type, ...rest } = JSON.parse(line);
      facts.add(`command ${name}`, ...keysOf(rest), `type ${type}`);
    }
  // Sentences for people may change; that these go through may not.
  const steps = {
    state: ["state", "data", "--path", "/app/ttl"],
    "state --largest": ["state", "data", "--largest", "3", "--depth", "2"],
    log: ["log", "data", "--path", "/after", "--from-zxid", "0x1"],
    verify: ["verify", "data"],
    backup: ["backup", "backups/", "--data-dir", "data", "--keep", "2", "--compress"],
    restore: ["restore", "backups/", "--data-dir", "again", "--myid", "1"],
    export: ["export", "exported", "--data-dir", "data"],
    import: ["import", "exported", "--data-dir", "imported"],
  };
  for (const [name, words] of Object.entries(steps)) await offline(`command ${name} on data`, words);
}
