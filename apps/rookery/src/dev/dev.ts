/**
 * `rookery dev`: a local ensemble for development. Each server is a child process, started as `rookery serve` with
 * flags. The role that this command shows for a server is that server's own answer to `srvr`.
 */

import { once } from "node:events";
import { readdir, rm } from "node:fs/promises";
import { createServer } from "node:net";
import { constants } from "node:os";
import { join, resolve } from "node:path";
import { createInterface } from "node:readline";
import { makeDirectory } from "@rookery/storage/internal";
import picocolors from "picocolors";
import { FAILED, INVALID_INVOCATION, OK } from "../exit-codes.ts";
import { LocalServer, type Role } from "./local-server.ts";
import {
  type Action,
  COMMANDS_HELP,
  describeExit,
  formatLogLine,
  parseCommand,
  ROLE_CHANGE_TEXTS,
  serves,
  table,
} from "./prompt.ts";

export interface DevRequest {
  /** How many servers there are, 1 to {@link SERVERS_MAX}. A single one is standalone. */
  readonly servers: number;
  /** The client port of the first server; the others have the next ones. 1 to {@link CLIENT_PORT_MAX}. */
  readonly clientPort: number;
  readonly dataDir: string;
  /** Whether to begin with empty servers. */
  readonly fresh: boolean;
  /** Flags of `rookery serve` for every server. */
  readonly settings: readonly string[];
}

export const SERVERS_MAX = 9;
/** How far a server's other ports are from its client port: as far as the usual 2888 and 3888 are from 2181. */
export const PEER_PORT_OFFSET = 707;
export const ELECTION_PORT_OFFSET = 1707;
/**
 * How far the admin port is from the client port: as far as 8080 is from 2181. If that is no valid port, the server
 * takes any free one.
 */
const ADMIN_PORT_OFFSET = 5899;
export const CLIENT_PORT_MAX = 65_535 - ELECTION_PORT_OFFSET - SERVERS_MAX;

/** How often servers are asked for their role, in milliseconds: while there is no leader, and while there is one. */
const POLL_MS_NO_LEADER = 200;
const POLL_MS = 1000;

/** Resolves to the exit code when all servers have stopped. */
export async function dev(request: DevRequest): Promise<number> {
  const taken = await takenPorts(request);
  if (taken.length > 0) {
    const other = await freeClientPort(request);
    const hint = other === undefined ? "" : ` Other ports: rookery dev --client-port ${other}`;
    complain(`Port ${taken.join(", ")} on 127.0.0.1 is in use, perhaps by another ensemble.${hint}`);
    return FAILED;
  }
  const obstacle = await prepareDirectories(request);
  if (obstacle !== undefined) {
    complain(obstacle);
    return INVALID_INVOCATION;
  }
  return await new LocalEnsemble(request).run();
}

/** The ports that server `sid` listens on. */
function portsOf({ clientPort }: DevRequest, sid: number) {
  const port = clientPort + sid - 1;
  return { client: port, peer: port + PEER_PORT_OFFSET, election: port + ELECTION_PORT_OFFSET };
}

function sidsOf({ servers }: DevRequest): readonly number[] {
  return Array.from({ length: servers }, (_, at) => at + 1);
}

function directoryOf({ dataDir }: DevRequest, sid: number): string {
  return join(resolve(dataDir), `server-${sid}`);
}

/**
 * The flags of one server. The user's flags override generated ones, except for those that set the server's id,
 * directory and ports.
 */
export function flagsOf(request: DevRequest, sid: number): readonly string[] {
  const { client } = portsOf(request, sid);
  const identityFlags = [
    `--data-dir=${directoryOf(request, sid)}`,
    `--client-port=${client}`,
    "--client-port-address=127.0.0.1",
  ];
  const admin = client + ADMIN_PORT_OFFSET;
  const settings = [`--admin-server-port=${admin > 65_535 ? 0 : admin}`, ...request.settings];
  if (request.servers === 1) return [...settings, ...identityFlags];
  const lines = sidsOf(request).map((sid) => {
    const { client, peer, election } = portsOf(request, sid);
    return `--server=${sid}=127.0.0.1:${peer}:${election};127.0.0.1:${client}`;
  });
  return [...settings, ...identityFlags, `--myid=${sid}`, ...lines];
}

/**
 * The address of the first server's console. Undefined if the person has set flags for the admin port, or if that port
 * is not known.
 */
function consoleOf({ clientPort, settings }: DevRequest): string | undefined {
  const port = clientPort + ADMIN_PORT_OFFSET;
  return port > 65_535 || settings.some((flag) => flag.startsWith("--admin-"))
    ? undefined
    : `http://127.0.0.1:${port}/`;
}

async function takenPorts(request: DevRequest): Promise<readonly number[]> {
  const taken: number[] = [];
  for (const sid of sidsOf(request)) {
    const { client, peer } = portsOf(request, sid);
    // No server listens on its election port.
    for (const port of request.servers === 1 ? [client] : [client, peer]) {
      if (!(await isFree(port))) taken.push(port);
    }
  }
  return taken.sort((a, b) => a - b);
}

async function freeClientPort(request: DevRequest): Promise<number | undefined> {
  for (let clientPort = request.clientPort + 10; clientPort <= request.clientPort + 500; clientPort += 10) {
    if (clientPort > CLIENT_PORT_MAX) return undefined;
    if ((await takenPorts({ ...request, clientPort })).length === 0) return clientPort;
  }
  return undefined;
}

async function isFree(port: number): Promise<boolean> {
  const probe = createServer();
  try {
    probe.listen(port, "127.0.0.1");
    await once(probe, "listening");
    return true;
  } catch {
    return false;
  } finally {
    probe.close();
  }
}

/** Why the servers cannot use their directories. Undefined if they can. */
async function prepareDirectories(request: DevRequest): Promise<string | undefined> {
  const { dataDir, servers, fresh } = request;
  try {
    await makeDirectory(dataDir);
    const there = (await readdir(dataDir)).filter((name) => /^server-\d+$/.test(name));
    if (fresh) {
      for (const name of there) await rm(join(dataDir, name), { recursive: true });
    } else if (there.length > 0 && there.length !== servers) {
      return `${dataDir} holds an ensemble of ${there.length}, and its size cannot be changed.\nUse --servers ${there.length}, --fresh to start over, or another --data-dir.`;
    }
    return undefined;
  } catch (error) {
    return `${dataDir} cannot be used: ${(error as Error).message}. Choose another with --data-dir.`;
  }
}

/** The servers, the last role that was printed for each, and the commands that a person types. */
class LocalEnsemble {
  readonly #servers: readonly LocalServer[];
  readonly #printedRoles = new Map<LocalServer, Role>();
  readonly #console: string | undefined;
  readonly #colors = picocolors.createColors(picocolors.isColorSupported && process.stdout.isTTY === true);
  #greeted = false;
  #stopping: Promise<void> | undefined;
  #wake: () => void = () => {};
  #code = OK;

  constructor(request: DevRequest) {
    const main = process.argv[1] as string;
    this.#console = consoleOf(request);
    this.#servers = sidsOf(request).map((sid) => {
      const { client, peer } = portsOf(request, sid);
      const server: LocalServer = new LocalServer({
        sid,
        clientPort: client,
        peerPort: request.servers === 1 ? undefined : peer,
        command: [process.execPath, main, "serve", ...flagsOf(request, sid)],
        onLine: (line) => this.#print(formatLogLine(line), server),
        onEnd: (end) => {
          this.#printedRoles.delete(server);
          const again = this.#stopping === undefined ? `: s ${sid} starts it again` : "";
          this.#print(`${describeExit(sid, end)}${again}`);
          if (!end.asked) this.#onDeath();
        },
      });
      return server;
    });
  }

  /** Resolves to the exit code. */
  async run(): Promise<number> {
    for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.on(signal, () => this.#onSignal());
    const count = this.#servers.length;
    this.#print(`Starting ${count === 1 ? "a server" : `${count} servers`}. Ctrl+C stops all of them.`);
    for (const server of this.#servers) server.start();
    const typed = createInterface({ input: process.stdin });
    const commands = this.#runCommands(typed);
    while (this.#stopping === undefined) {
      await this.#askAll();
      await this.#sleep(this.#servers.some(({ status }) => serves(status.role)) ? POLL_MS : POLL_MS_NO_LEADER);
    }
    typed.close();
    await this.#stopping;
    await commands;
    return this.#code;
  }

  async #askAll(): Promise<void> {
    await Promise.all(this.#servers.filter(({ state }) => state === "running").map((server) => server.ask()));
    if (this.#stopping !== undefined) return;
    for (const server of this.#servers) {
      const { role } = server.status;
      // A process that accepts no connections is starting or about to exit. Other messages report that.
      if (server.state !== "running" || role === "starting" || role === this.#printedRoles.get(server)) continue;
      this.#printedRoles.set(server, role);
      const { bold } = this.#colors;
      this.#print(`server ${server.sid} ${serves(role) ? bold(ROLE_CHANGE_TEXTS[role]) : ROLE_CHANGE_TEXTS[role]}`);
    }
    if (this.#greeted || !this.#servers.some(({ status }) => serves(status.role))) return;
    this.#greeted = true;
    const addresses = this.#servers.map(({ clientPort }) => `127.0.0.1:${clientPort}`).join(",");
    this.#print(`Ready. Clients connect to ${this.#colors.bold(addresses)}`);
    if (this.#console !== undefined) this.#print(`The console is ${this.#console}`);
    this.#print(`Type and press Enter: ${COMMANDS_HELP}.`);
  }

  /** Carries out the typed commands one after the other, until the input ends. */
  async #runCommands(lines: AsyncIterable<string>): Promise<void> {
    for await (const line of lines) {
      await this.#onTyped(line);
      if (this.#stopping !== undefined) return;
    }
  }

  async #onTyped(line: string): Promise<void> {
    const command = parseCommand(line, this.#servers.length);
    if (command === undefined) return;
    if (typeof command === "string") {
      this.#print(command);
    } else if (command.type === "quit") {
      this.#stop();
    } else if (command.type === "table") {
      await this.#askAll();
      this.#print(table(this.#servers));
    } else {
      this.#handle(command.type, this.#servers[command.sid - 1] as LocalServer);
    }
    // Poll at once, to show the command's effect.
    this.#wake();
  }

  #handle(action: Action, server: LocalServer): void {
    const { sid, state } = server;
    if (this.#stopping !== undefined) return;
    if (action === "start" && state !== "stopped") {
      this.#print(`server ${sid} is ${state}`);
    } else if (action === "start") {
      server.start();
      this.#print(`server ${sid} starts`);
    } else if (state === "stopped") {
      this.#print(`server ${sid} is stopped: s ${sid} starts it`);
    } else if (action === "kill") {
      server.kill();
    } else if (state === "paused") {
      server.resume();
      this.#print(`server ${sid} goes on`);
    } else if (!("SIGSTOP" in constants.signals)) {
      this.#print(`This system cannot pause a process: k ${sid} kills server ${sid} instead`);
    } else {
      server.pause();
      this.#printedRoles.delete(server);
      this.#print(`server ${sid} is paused: p ${sid} resumes it`);
    }
  }

  /** Exits once the last server has ended unexpectedly. */
  #onDeath(): void {
    if (this.#stopping !== undefined || this.#servers.some(({ state }) => state !== "stopped")) return;
    this.#print("No server is left.");
    this.#code = FAILED;
    this.#stop();
  }

  /** A second signal kills the servers instead of waiting for them. */
  #onSignal(): void {
    if (this.#stopping !== undefined) {
      for (const server of this.#servers) server.kill();
    }
    this.#stop();
  }

  #stop(): void {
    this.#stopping ??= Promise.all(this.#servers.map((server) => server.stop())).then(() => {});
    this.#wake();
  }

  /** Ends early when something happens, and at once if the servers are being stopped. */
  #sleep(ms: number): Promise<void> {
    return new Promise((resolve) => {
      if (this.#stopping !== undefined) return resolve();
      const timer = setTimeout(resolve, ms);
      this.#wake = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }

  /** Prints a line of this program, or of a server's log. */
  #print(text: string, from?: LocalServer): void {
    const { cyan, magenta, yellow, green, blue, dim } = this.#colors;
    const shades = [cyan, magenta, yellow, green, blue];
    const shade = from === undefined ? dim : (shades[(from.sid - 1) % shades.length] ?? dim);
    const prefix = shade(from === undefined ? "· " : `${from.sid} `);
    process.stdout.write(`${prefix}${text.replaceAll("\n", `\n${prefix}`)}\n`);
  }
}

function complain(message: string): void {
  process.stderr.write(`rookery: ${message}\n`);
}
