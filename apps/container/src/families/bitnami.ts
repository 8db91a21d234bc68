/** The variables and defaults of the image `bitnami/zookeeper`, on which KubeBlocks builds, too. */
import { type Container, checkedText, idOf, type Line, type Plan, Refusal, split } from "../container.ts";

type Get = (name: string) => string | undefined;

const LEVELS: Readonly<Record<string, string>> = { all: "debug", trace: "debug", fatal: "error", off: "silent" };
const SEPARATOR = /[;,\t-\r ]/;

/** Each switch of a protection, and the variables that have no effect without it. They include its misspellings. */
const SWITCHES: readonly (readonly [name: string, dependents: RegExp])[] = [
  ["ZOO_TLS_CLIENT_ENABLE", /^ZOO_TLS_CLIENT_/],
  ["ZOO_TLS_QUORUM_ENABLE", /^ZOO_TLS_QUORUM_/],
  ["ZOO_ENABLE_AUTH", /^ZOO_SERVER_(USER|PASSWORD)/],
  ["ZOO_ENABLE_QUORUM_AUTH", /^ZOO_QUORUM_(SERVER|LEARNER)_/],
];

export function bitnami({ variables, read, memory }: Container): Plan {
  // NAME_FILE names a file with the value of NAME.
  const get: Get = (name) => {
    const value = variables.get(name);
    const path = variables.get(`${name}_FILE`);
    return path === undefined ? value : checkedText(path, read(path).replace(/[\r\n]+$/, "")) || undefined;
  };
  for (const [name, dependents] of SWITCHES) {
    const [given] = variables.names(dependents);
    if (given !== undefined && isOn(get, name) === undefined)
      throw new Refusal(`${given} has no effect without ${name}. Set that to yes, or to no to go without`);
  }
  const hasAuth = isOn(get, "ZOO_ENABLE_AUTH");
  const hasQuorumAuth = isOn(get, "ZOO_ENABLE_QUORUM_AUTH");
  if (!hasAuth && isOn(get, "ALLOW_ANONYMOUS_LOGIN") === false)
    throw new Refusal(
      "ALLOW_ANONYMOUS_LOGIN is no, and no client can authenticate. Set it to yes, or set ZOO_ENABLE_AUTH=yes",
    );
  const port = get("ZOO_PORT_NUMBER") ?? "2181";
  const level = get("ZOO_LOG_LEVEL")?.toLowerCase();
  const lines: Line[] = [
    ["dataDir", "/bitnami/zookeeper/data"],
    ["dataLogDir", get("ZOO_DATA_LOG_DIR")],
    ["clientPort", port],
    ["tickTime", get("ZOO_TICK_TIME") ?? "2000"],
    ["initLimit", get("ZOO_INIT_LIMIT")],
    ["syncLimit", get("ZOO_SYNC_LIMIT")],
    ["preAllocSize", get("ZOO_PRE_ALLOC_SIZE")],
    ["maxCnxns", get("ZOO_MAX_CNXNS")],
    ["maxClientCnxns", get("ZOO_MAX_CLIENT_CNXNS")],
    ["maxSessionTimeout", get("ZOO_MAX_SESSION_TIMEOUT") ?? "40000"],
    ["4lw.commands.whitelist", get("ZOO_4LW_COMMANDS_WHITELIST")],
    ["reconfigEnabled", isOn(get, "ZOO_RECONFIG_ENABLED")?.toString()],
    ["quorumListenOnAllIPs", isOn(get, "ZOO_LISTEN_ALLIPS_ENABLED")?.toString()],
    ["electionPortBindRetry", "0"],
    ["peerType", get("ZOO_PEER_TYPE")],
    ["admin.enableServer", isOn(get, "ZOO_ENABLE_ADMIN_SERVER")?.toString()],
    ["admin.serverAddress", get("ZOO_ADMIN_SERVER_ADDRESS")],
    ["admin.serverPort", get("ZOO_ADMIN_SERVER_PORT_NUMBER")],
    ["logLevel", level && (LEVELS[level] ?? level)],
    ...serversOf(get("ZOO_SERVERS"), port),
  ];
  if (isOn(get, "ZOO_ENABLE_PROMETHEUS_METRICS")) {
    lines.push(
      ["metricsProvider.className", "org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider"],
      ["metricsProvider.httpPort", get("ZOO_PROMETHEUS_METRICS_PORT_NUMBER")],
    );
  }
  if (isOn(get, "ZOO_TLS_CLIENT_ENABLE")) {
    lines.push(["secureClientPort", get("ZOO_TLS_PORT_NUMBER") ?? "3181"], ...stores(get, "ZOO_TLS_CLIENT", "ssl"));
    lines.push(["ssl.clientAuth", get("ZOO_TLS_CLIENT_AUTH")]);
  }
  if (isOn(get, "ZOO_TLS_QUORUM_ENABLE")) {
    lines.push(["sslQuorum", "true"], ...stores(get, "ZOO_TLS_QUORUM", "ssl.quorum"));
    lines.push(["ssl.quorum.clientAuth", get("ZOO_TLS_QUORUM_CLIENT_AUTH")]);
  }
  let jaas = "";
  if (hasAuth) {
    lines.push(["authProvider.1", "org.apache.zookeeper.server.auth.SASLAuthenticationProvider"]);
    jaas += clientSection(get, "Client", "ZOO_CLIENT") + serverSection(get, "Server", "ZOO_SERVER");
  }
  if (hasQuorumAuth) {
    for (const key of ["enableSasl", "learnerRequireSasl", "serverRequireSasl"])
      lines.push([`quorum.auth.${key}`, "true"]);
    jaas +=
      clientSection(get, "QuorumLearner", "ZOO_QUORUM_LEARNER") +
      serverSection(get, "QuorumServer", "ZOO_QUORUM_SERVER");
  }
  for (const name of variables.names(/^ZOO_CFG_(?!EXTRA$)/))
    lines.push([name.slice("ZOO_CFG_".length).replaceAll("_", "."), variables.get(name)]);
  return {
    lines,
    myid: idOf("ZOO_SERVER_ID", get("ZOO_SERVER_ID")) ?? "1",
    keepsFile: true,
    owners: hasAuth ? split(get("ZOO_SERVER_USERS"), SEPARATOR) : [],
    ...(jaas === ""
      ? {}
      : { files: { "zoo_jaas.conf": jaas }, flags: `-Djava.security.auth.login.config=${memory}/zoo_jaas.conf` }),
  };
}

function isOn(get: Get, name: string): boolean | undefined {
  const value = get(name)?.trim();
  if (value === undefined) return undefined;
  if (/^(yes|true|1)$/i.test(value)) return true;
  if (/^(no|false|0)$/i.test(value)) return false;
  throw new Refusal(`${name} must be yes or no, and is ${JSON.stringify(value)}`);
}

/** Server ids count from 1, unless each entry ends in `::ID`. A single server is standalone. */
function serversOf(text: string | undefined, port: string): readonly Line[] {
  const lines = split(text, SEPARATOR).map((entry, index): Line => {
    const [, server, id = index + 1] = /^([^=]+:\d+:\d+(?::observer|:participant)?)(?:::(\d+))?$/.exec(entry) ?? [];
    if (server === undefined)
      throw new Refusal(`ZOO_SERVERS has ${JSON.stringify(entry)}: write HOST:2888:3888 or HOST:2888:3888::ID`);
    return [`server.${id}`, `${server};${port}`];
  });
  if (new Map(lines).size < lines.length) throw new Refusal("ZOO_SERVERS gives two servers the same id");
  return lines.length > 1 ? lines : [];
}

function stores(get: Get, variable: string, key: string): readonly Line[] {
  return ["keyStore", "trustStore"].flatMap((store): Line[] => [
    [`${key}.${store}.location`, get(`${variable}_${store.toUpperCase()}_FILE`)],
    [`${key}.${store}.password`, get(`${variable}_${store.toUpperCase()}_PASSWORD`)],
  ]);
}

function clientSection(get: Get, name: string, variable: string): string {
  const user = get(`${variable}_USER`);
  const password = get(`${variable}_PASSWORD`);
  if (user === undefined) return "";
  if (password === undefined) throw new Refusal(`${variable}_USER needs ${variable}_PASSWORD`);
  return section(name, [`username=${JSON.stringify(user)}`, `password=${JSON.stringify(password)}`]);
}

function serverSection(get: Get, name: string, variable: string): string {
  const names = split(get(`${variable}_USERS`), SEPARATOR);
  const passwords = split(get(`${variable}_PASSWORDS`), SEPARATOR);
  if (names.length !== passwords.length) {
    throw new Refusal(
      `${variable}_USERS has ${names.length} entries, and ${variable}_PASSWORDS has ${passwords.length}. Each user needs a password without commas, semicolons or spaces`,
    );
  }
  const options = names.map((user, index) => `user_${user}=${JSON.stringify(passwords[index])}`);
  return options.length === 0 ? "" : section(name, options);
}

function section(name: string, options: readonly string[]): string {
  return `${name} { org.apache.zookeeper.server.auth.DigestLoginModule required ${options.join(" ")}; };\n`;
}
