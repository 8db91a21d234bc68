/** The variables and defaults of the image `zookeeper`. */
import { type Container, idOf, ifPersistent, type Line, linesOf, type Plan, wordsOf } from "../container.ts";

export function official(container: Container): Plan {
  const get = (name: string) => container.variables.get(name);
  const warnings: string[] = [];
  const entries = (name: string) => {
    const parsed = wordsOf(name, get(name));
    warnings.push(...parsed.warnings);
    return linesOf(name, parsed.words);
  };
  const servers = entries("ZOO_SERVERS");
  const extra = entries("ZOO_CFG_EXTRA");
  const standalone = get("ZOO_STANDALONE_ENABLED");
  const members = get("ROOKERY_MEMBERS");
  const isStandalone = servers.length === 0 && members === undefined;
  // Up to ZooKeeper 3.4, the server lines had no client port.
  const hasPort = `${servers} ${members}`.includes(";") || (!isStandalone && /secureClientPort/.test(`${extra}`));
  const lines: Line[] = [
    ["dataDir", get("ZOO_DATA_DIR") ?? "/data"],
    ["dataLogDir", get("ZOO_DATA_LOG_DIR") ?? ifPersistent(container, "/datalog")],
    ["clientPort", hasPort ? undefined : (get("ZOO_PORT") ?? "2181")],
    ["tickTime", get("ZOO_TICK_TIME") ?? "2000"],
    ["initLimit", get("ZOO_INIT_LIMIT") ?? "5"],
    ["syncLimit", get("ZOO_SYNC_LIMIT") ?? "2"],
    ["maxClientCnxns", get("ZOO_MAX_CLIENT_CNXNS")],
    ["standaloneEnabled", standalone],
    ["admin.enableServer", get("ZOO_ADMINSERVER_ENABLED")],
    ["4lw.commands.whitelist", get("ZOO_4LW_COMMANDS_WHITELIST")],
    ["server.1", isStandalone && standalone === "false" ? "localhost:2888:3888" : undefined],
    ...servers,
    ...extra,
  ];
  // Rookery's admin port shows znodes. It listens on all addresses, as in the official image, only if the client port
  // is unrestricted too.
  const allSettings = `${extra} ${get("JVMFLAGS")} ${get("SERVER_JVMFLAGS")} ${container.variables.names(/^ROOKERY_/)}`;
  if (
    !/secure.?Client|enforce.auth|Require.?Client|(Port|server).?Address/i.test(allSettings) &&
    !/;(?!0\.0\.0\.0)[^,]*:/.test(`${servers}`)
  )
    lines.push(["admin.serverAddress", "0.0.0.0"]);
  return { lines, myid: idOf("ZOO_MY_ID", get("ZOO_MY_ID")) ?? "1", keepsFile: true, warnings };
}
