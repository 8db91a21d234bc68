/** What a standalone server answers and logs, and what commands print about its data. */
import { readFileSync } from "node:fs";
import { CreateFlag, OpCode } from "@rookery/protocol/client";
import { until } from "@rookery/testkit/process";
import { fourLetterWord, writeSettings } from "@rookery/testkit/server";
import { type Context, SUPER_DIGEST } from "../context.ts";
import { create } from "../data/tree.ts";
import { adminCommands, consoleApi, makeSlowRequest, snapshotAndRestore } from "./admin.ts";
import type { Names } from "./names.ts";
import { jsonLines, keysOf, keysOfWord, masked, metricsIn, Routes } from "./shapes.ts";
import { shell } from "./shell.ts";

const WORDS =
  "conf cons crst dirs dump envi gtmk hash isro ruok srst srvr stat stmk wchc wchp wchs orst obsr lsnp icfg sysp";
/** The session that loses its connection must not expire before it is reported. */
const HOUR_MS = 3_600_000;
const PROVIDER =
  'export default { scheme: "badge", identify: (bytes) => (String(Buffer.from(bytes)) === "7f3a" ? "ann" : undefined) };';
/** These commands' messages may change. Their exit codes may not. */
const OFFLINE_COMMANDS = {
  state: "state data --path /app/ttl",
  "state --largest": "state data --largest 3 --depth 2",
  log: "log data --path /after --from-zxid 0x1",
  verify: "verify data",
  backup: "backup backups/ --data-dir data --keep 2 --compress",
  restore: "restore backups/ --data-dir again --myid 1",
  export: "export exported --data-dir data",
  import: "import exported --data-dir imported",
};

export async function standalone(context: Context, names: Names): Promise<void> {
  const port = await context.ports(4);
  const adminPort = port + 1;
  const metricsPort = port + 2;
  const securePort = port + 3;
  await context.output(["certs", "--dir", "certs", "--client", "ann"]);
  const tls = readFileSync(context.path("certs/server.cfg"), "utf8").matchAll(/^([^#\n][^=\n]*)=(.*)/gm);
  context.write("badges.mjs", PROVIDER);
  writeSettings(context.path("zoo.cfg"), {
    ...Object.fromEntries([...tls].map(([, key, value]) => [key, value])),
    ...SUPER_DIGEST,
    dataDir: "data",
    clientPort: port,
    clientPortAddress: "127.0.0.1",
    secureClientPort: securePort,
    "admin.serverPort": adminPort,
    "admin.rateLimiterIntervalInMS": 0,
    "metricsProvider.className": "org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider",
    "metricsProvider.httpHost": "127.0.0.1",
    "metricsProvider.httpPort": metricsPort,
    logLevel: "info",
    "4lw.commands.whitelist": "*",
    enforceQuota: true,
    maxSessionTimeout: HOUR_MS,
    "jute.maxbuffer": 100_000,
    "authProvider.1": "./badges.mjs",
    "audit.enable": true,
    "audit.file": context.path("audit.log"),
    "audit.format": "text",
    "no.such.key": 1,
  });
  const server = context.start(["serve", "--config", "zoo.cfg"]);
  const admin = new Routes(names, "admin port", adminPort);
  const ready = () => until("/readyz", [server], () => admin.isOk("/readyz"));
  const type = (input: string) => context.run(["shell", "--server", `127.0.0.1:${port}`, "-q"], { input });
  await ready();
  await shell(context, names, port, securePort);
  names.add("standard output of serve", ...masked(server.stdout, context.directory).split("\n"));
  const { status, stdout } = await context.run(["status", `127.0.0.1:${port}`]);
  names.add("command status of a server", `ends with ${status}`, ...masked(stdout).split("\n"));

  // Something to report: a session with an ephemeral and a watch, a write beyond a quota, and a request that is too
  // long.
  const client = await context.client(port);
  await create(client, "/eph", "x", CreateFlag.EPHEMERAL);
  await client.call(OpCode.exists, { path: "/eph", watch: true });
  await type("create /small\nsetquota -N 1 /small\ncreate /small/a\ncreate /small/b\n");
  await (await context.client(port, { auth: null, timeoutMs: HOUR_MS })).create("/long", 0, "x".repeat(150_000));

  // `stmk` waits for its argument, so its connection reaches `nio.sessionlessCnxnTimeout`. That is reported, too.
  for (const word of WORDS.split(" ")) names.add(`word ${word}`, ...keysOfWord(await fourLetterWord(port, word)));
  // A metric counts only with a number as its value.
  const mntr =
    (await fourLetterWord(port, "mntr")).match(/^(zk_(version|server_state)\t.*|\S+\t-?[\d.]+(e[-+]?\d+)?)$/gim) ?? [];
  names.add("mntr of a standalone server", ...keysOfWord(mntr.join("\n")));
  names.add("metrics of a standalone server", ...metricsIn((await admin.record("GET", "/metrics")).text));
  const exported = metricsIn(await new Routes(names, "metrics port", metricsPort).text("/metrics"));
  names.add(
    "metrics on metricsProvider.httpPort",
    ...exported.filter((line) => /^(znode_count|serving|readlatency|jvm_pause_time_ms) /.test(line)),
  );
  await adminCommands(context, names, admin, port);
  await makeSlowRequest(client, admin);
  await consoleApi(names, new Routes(names, "console", adminPort), client.id);
  await snapshotAndRestore(names, admin);
  await ready();
  await type(
    "create /after 1\nset /after 2\ncreate -s /after/x- 3\nsetAcl /after world:anyone:cdrwa\ndeleteall /after\nclose\n",
  );
  names.add("exit codes with a server", `serve after SIGTERM: ${(await server.stop()).status}`);

  for (const { msg, level, time, pid, ...fields } of jsonLines(server.stderr)) {
    const types = [typeof level, Date.parse(time) > 0 ? "time" : "", typeof pid, typeof msg];
    const message = masked(msg, context.directory);
    names.add("log", `every line has ${types.join(", ")} as level, time, pid, msg`, `${level}: ${message}`);
    if (typeof fields.code === "string") names.add("log", `${level}: code ${fields.code}`);
    names.add("log", ...Object.keys(fields).map((key) => `${message} has ${key}`));
  }
  for (const line of readFileSync(context.path("audit.log"), "utf8").trim().split("\n")) {
    const fields = line.split("\t").map((field) => field.slice(field.lastIndexOf(" ") + 1).split("=")[0]);
    names.add("audit log, text", `${/operation=(\w+)/.exec(line)?.[1]}: ${fields.join(" ")}`);
  }
  for (const args of [
    ["state", "data", "--json", "--path", "/app"],
    ["log", "data", "--json"],
  ]) {
    for (const { type, ...fields } of jsonLines(await context.output(args)))
      names.add(`command ${args[0]} --json`, "ends with 0", `type ${type}`, ...keysOf(fields));
  }
  for (const [name, command] of Object.entries(OFFLINE_COMMANDS))
    names.add(`command ${name} on data`, `ends with ${(await context.run(command.split(" "))).status}`);
}
