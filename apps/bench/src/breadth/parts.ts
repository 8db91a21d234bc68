/** The parts of `breadth`: each has its rows, and its sides with Rookery's last. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createSecureContext } from "node:tls";
import { fileURLToPath } from "node:url";
import { temporaryDirectory } from "@rookery/testkit/cleanup";
import { freePort } from "@rookery/testkit/ports";
import { type Command, outputOf } from "@rookery/testkit/process";
import { ROOKERY_MAIN, rookery, rookeryCommand } from "@rookery/testkit/server";
import { zookeeper } from "@rookery/testkit/zookeeper";
import { curatorJars } from "../load/lock-client.ts";
import { peersOf } from "../peers/peers.ts";
import { USER } from "./fixtures.ts";
import type { Side } from "./measure.ts";
import { LocalPlayer, type Player, startWorker } from "./players.ts";
import type { Row } from "./row.ts";
import { SHARED_ROWS } from "./rows/callback-client.ts";
import { CLIENT_ROWS } from "./rows/client.ts";
import { programRows, type Toolbox } from "./rows/programs.ts";
import { RECIPE_ROWS } from "./rows/recipes.ts";
import { SERVER_ROWS } from "./rows/server.ts";
import { secureRows } from "./rows/server-secure.ts";
import { Shells, shellRows } from "./rows/shell.ts";
import { GC_ON_MAIN_THREAD, type Later, openVenue, sideOf, warmServer } from "./sides.ts";

export interface Opening {
  /** The servers, as `--peers` names them. Without "zookeeper", no part has a peer. */
  readonly peers: readonly string[];
  readonly data: string | undefined;
  /** The longest warm-up of a server, in seconds of its CPU time. */
  readonly steady: number;
  readonly later: Later;
}

export interface Part {
  readonly rows: readonly Row[];
  readonly peer: string;
  /** Whether each repetition starts a program. One round then suffices, and nothing can be warmed. */
  readonly isCold?: boolean;
  /** The names of rows that run for a while before any is measured. */
  readonly warmUp?: readonly string[];
  open(opening: Opening): Promise<Side[]>;
}

const HEAP = "1000m";
const LARGE_REPLIES = "-Djute.maxbuffer=16000000";
const CALLS = ["set, # in flight", "get of # B"];

export const PARTS = {
  server: {
    peer: "ZooKeeper",
    rows: SERVER_ROWS,
    open: openServers,
  },
  secure: {
    peer: "ZooKeeper",
    rows: secureRows({ port: 0, context: createSecureContext }),
    open: openSecureServers,
  },
  client: {
    peer: "Java client",
    rows: CLIENT_ROWS,
    warmUp: CALLS,
    open: (opening) => openWorkers(opening, curatorWorker, nodeWorker()),
  },
  npm: {
    peer: "node-zookeeper-client",
    rows: SHARED_ROWS,
    warmUp: CALLS,
    open: (opening) => openWorkers(opening, npmWorker, nodeWorker()),
  },
  "drop-in": {
    peer: "node-zookeeper-client",

    rows: SHARED_ROWS.filter(({ name }) => !name.includes("listChildren")),
    warmUp: CALLS,
    open: (opening) => openWorkers(opening, npmWorker, nodeWorker("@rookery/node-zookeeper-client")),
  },
  recipes: {
    peer: "Curator",

    rows: RECIPE_ROWS,
    warmUp: ["Mutex, # callers of one client", "Queue.take from a backlog of #", "TreeCache loads #"],
    open: (opening) => openWorkers(opening, curatorWorker, nodeWorker()),
  },
  shell: {
    peer: "zkCli",
    rows: shellRows({ async run() {} }),
    warmUp: ["create and delete of # B", "ls -R of #"],
    open: openShells,
  },
  programs: {
    peer: "ZooKeeper's tools",
    rows: programRows({ server: () => [""] }),
    isCold: true,
    open: openPrograms,
  },
} as const satisfies Readonly<Record<string, Part>>;

async function openServers({ peers, data, steady, later }: Opening): Promise<Side[]> {
  const sides: Side[] = [];
  for (const { name, program, settings = {} } of await peersOf(peers, HEAP)) {
    const venue = await openVenue(later, data, { program, settings });
    await warmServer(name, venue, steady);
    sides.push(sideOf(venue, later(new LocalPlayer(SERVER_ROWS)), "server"));
  }
  return sides;
}

async function openSecureServers({ peers, data, steady, later }: Opening): Promise<Side[]> {
  const directory = temporaryDirectory("bench-secure-");
  const file = (name: string) => join(directory, name);
  await outputOf(rookeryCommand(["certs", "--dir", directory]));
  const module = "org.apache.zookeeper.server.auth.DigestLoginModule";
  writeFileSync(file("jaas.conf"), `Server { ${module} required user_${USER.name}="${USER.password}"; };`);
  writeFileSync(file("logback.xml"), auditOnly(file("zookeeper-audit.log")));
  const pem = readFileSync(file("client.pem"));
  const context = createSecureContext({ ca: readFileSync(file("ca.pem")), cert: pem, key: pem });
  const flags = [
    `-Xmx${HEAP}`,
    `-Djava.security.auth.login.config=${file("jaas.conf")}`,
    `-Dlogback.configurationFile=${file("logback.xml")}`,
    "-Dzookeeper.fips-mode=false",
  ];

  const sides: Side[] = [];
  for (const [at, peer] of (await peersOf(peers, HEAP)).entries()) {
    const port = await freePort();
    const isJava = peers[at] === "zookeeper";
    const settings = {
      ...peer.settings,
      secureClientPort: port,
      serverCnxnFactory: "org.apache.zookeeper.server.NettyServerCnxnFactory",
      "ssl.keyStore.location": file("server.pem"),
      "ssl.trustStore.location": file("ca.pem"),
      "authProvider.1": "org.apache.zookeeper.server.auth.SASLAuthenticationProvider",
      "audit.enable": true,
      ...(!isJava && { "java.security.auth.login.config": file("jaas.conf"), "audit.file": file(`audit-${at}.log`) }),
    };
    const program = isJava ? await zookeeper({ flags, logs: true }) : peer.program;
    const venue = await openVenue(later, data, { program, settings });
    await warmServer(peer.name, venue, steady);
    const player = later(new LocalPlayer(secureRows({ port, context: () => context })));
    sides.push(sideOf(venue, player, "server"));
  }
  return sides;
}

/** Both sides use one Rookery server, so only the library differs. */
async function openWorkers(
  { peers, data, later }: Opening,
  peer: () => Promise<Command>,
  ours: Command,
): Promise<Side[]> {
  const commands = peers.includes("zookeeper") ? [await peer(), ours] : [ours];
  const venue = await openVenue(later, data);
  return commands.map((command) => sideOf(venue, later(startWorker(command)), "player"));
}

function nodeWorker(...library: readonly string[]): Command {
  return [
    process.execPath,
    GC_ON_MAIN_THREAD,
    fileURLToPath(new URL("breadth-worker.js", import.meta.url)),
    ...library,
  ];
}

async function npmWorker(): Promise<Command> {
  return nodeWorker("node-zookeeper-client");
}

async function curatorWorker(): Promise<Command> {
  const source = fileURLToPath(new URL("../curator/Breadth.java", import.meta.url));
  return ["java", `-Xmx${HEAP}`, LARGE_REPLIES, "-cp", `${await curatorJars()}/*`, source];
}

async function openShells({ peers, data, later }: Opening): Promise<Side[]> {
  const ours: Command = [process.execPath, GC_ON_MAIN_THREAD, ROOKERY_MAIN, "shell"];
  const commands = peers.includes("zookeeper") ? [(await toolsOfZooKeeper()).java("ZooKeeperMain"), ours] : [ours];
  const venue = await openVenue(later, data);
  return commands.map((command) => sideOf(venue, later(shellPlayer(command, later)), "player"));
}

export function shellPlayer(command: Command, later: Later): Player {
  const shells = later(new Shells(command));
  return new LocalPlayer(shellRows(shells), () => shells.pids());
}

async function openPrograms({ peers, data, later }: Opening): Promise<Side[]> {
  const ours = { server: rookery() };
  const toolboxes = peers.includes("zookeeper") ? [await toolsOfZooKeeper(), ours] : [ours];
  const venue = await openVenue(later, data);
  return toolboxes.map((toolbox) => sideOf(venue, later(new LocalPlayer(programRows(toolbox))), "children"));
}

async function toolsOfZooKeeper(): Promise<Required<Toolbox>> {
  const server = await zookeeper({ flags: [`-Xmx${HEAP}`, LARGE_REPLIES] });
  // The server's command ends with its class and its configuration.
  const [program, ...flags] = server("");
  return { server, java: (main) => [program, ...flags.slice(0, -2), `org.apache.zookeeper.${main}`] };
}

/** Logback's configuration for a ZooKeeper that writes its audit log and nothing else. */
function auditOnly(file: string): string {
  return `<configuration>
  <appender name="file" class="ch.qos.logback.core.FileAppender">
    <file>${file}</file>
    <encoder><pattern>%d{ISO8601} %p %c{2}: %m%n</pattern></encoder>
  </appender>
  <logger name="org.apache.zookeeper.audit.Slf4jAuditLogger" level="INFO"><appender-ref ref="file"/></logger>
  <root level="OFF"/>
</configuration>`;
}
