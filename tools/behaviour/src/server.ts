/** Starts and stops the server under test as a process of its own, on a port and a directory of its own. */

import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { removeDirectory, temporaryDirectory } from "@rookery/testkit/cleanup";
import { freePort } from "@rookery/testkit/ports";
import { type Command, type Process, start } from "@rookery/testkit/process";
import { rookery, rookeryCommand, type Settings, untilServing, writeSettings } from "@rookery/testkit/server";
import { zookeeper } from "@rookery/testkit/zookeeper";
import { Connection } from "./client.ts";
import type { Configuration } from "./configurations.ts";

export type TargetName = "rookery" | "zookeeper";

/** Which implementation this run is about: the variable TARGET. */
export const TARGET: TargetName = readTarget();

/**
 * Whether Rookery runs as the observer of a ZooKeeper ensemble of one, which decides all writes: the variable OBSERVER.
 */
export const OBSERVES = TARGET === "rookery" && process.env.OBSERVER === "1";

export interface Address {
  readonly port: number;
  readonly pid: number;
  /** The client port of an observer's ZooKeeper leader. */
  readonly leaderPort: number | undefined;
}

export class Server implements Address {
  readonly port: number;
  leaderPort: number | undefined;
  #configuration: Configuration;
  readonly #directory = temporaryDirectory("rookery-behaviour-");
  /**
   * The server under test comes first. An observer's ZooKeeper leader follows; it starts and ends with the observer.
   */
  #processes: Process[] = [];

  static async start(configuration: Configuration): Promise<Server> {
    const server = new Server(configuration, await freePort());
    try {
      await server.start();
    } catch (error) {
      await server.discard();
      throw error;
    }
    return server;
  }

  private constructor(configuration: Configuration, port: number) {
    this.#configuration = configuration;
    this.port = port;
  }

  get pid(): number {
    return this.#processes[0]?.pid ?? 0;
  }

  get isRunning(): boolean {
    return this.#processes[0]?.isRunning ?? false;
  }

  /** Starts the server, on what its directory holds from before; resolves when it serves. */
  async start(configuration = this.#configuration): Promise<void> {
    this.#configuration = configuration;
    const commands = await this.#commands();
    this.#processes = commands.map((command) => start(command, { cwd: this.#directory, env: process.env }));
    await untilServing(this.#processes[0] as Process, this.port);
  }

  /** Ends the process as a power cut would. */
  async kill(): Promise<void> {
    await Promise.all(this.#processes.map((child) => child.kill()));
  }

  /** Asks the process to end, and fails if it does not. */
  async stop(): Promise<void> {
    for (const child of this.#processes) child.signal("SIGTERM");
    await Promise.all(this.#processes.map((child) => child.exit()));
  }

  /** Ends the process and removes its directory. */
  async discard(): Promise<void> {
    await this.kill();
    removeDirectory(this.#directory);
  }

  /** The end of what the server wrote to its output. */
  log(): string {
    return this.#processes.flatMap(({ output }) => output.split("\n").slice(-15)).join("\n");
  }

  async #commands(): Promise<Command[]> {
    const { settings, properties = {}, nodeFlags = [] } = this.#configuration;
    const withFlags = ([node, ...args]: Command): Command => [node, ...nodeFlags, ...args];
    const own = {
      ...settings,
      dataDir: join(this.#directory, "data"),
      clientPort: this.port,
      clientPortAddress: "127.0.0.1",
    };
    if (TARGET === "zookeeper") return [await reference(this.#write("zoo.cfg", own), properties)];
    if (!OBSERVES) return [withFlags(rookery()(this.#write("zoo.cfg", { ...own, ...properties })))];
    const line = `127.0.0.1:${await freePort()}:${await freePort()}`;
    const ensemble = { initLimit: 120, syncLimit: 40, standaloneEnabled: false, "server.1": line };
    this.leaderPort = await freePort();
    const theirs = { ...own, ...ensemble, clientPort: this.leaderPort };
    mkdirSync(own.dataDir, { recursive: true });
    writeFileSync(join(own.dataDir, "myid"), "1");
    const file = this.#write("observer.cfg", { ...theirs, ...properties });
    return [
      withFlags(rookeryCommand(["takeover", "observe", "-c", file, "--myid=2", `--client-port=${this.port}`])),
      await reference(this.#write("zoo.cfg", theirs), properties),
    ];
  }

  #write(name: string, settings: Settings): string {
    writeSettings(join(this.#directory, name), settings);
    return join(this.#directory, name);
  }
}

/**
 * The answer to a four-letter word, to the last byte before the server closes. Unlike the test kit, it fails if the
 * connection does.
 */
export async function fourLetterWord(port: number, word: string | Buffer): Promise<string> {
  const connection = await Connection.open(port);
  try {
    connection.write(Buffer.from(word));
    return await connection.text();
  } finally {
    connection.destroy();
  }
}

/** Memory that a process holds, in bytes. */
export function residentBytes(pid: number): number {
  const kilobytes = /^VmRSS:\s+(\d+) kB$/m.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1];
  if (kilobytes === undefined) throw new Error(`process ${pid} tells no memory use`);
  return Number(kilobytes) * 1024;
}

function readTarget(): TargetName {
  const target = process.env.TARGET ?? "rookery";
  if (target === "rookery" || target === "zookeeper") return target;
  throw new Error(`TARGET is rookery or zookeeper, not ${target}`);
}

async function reference(file: string, properties: Settings): Promise<Command> {
  const defined = Object.entries(properties).map(([key, value]) => `-D${key}=${value}`);
  // A ZooKeeper leader keeps its last 500 requests in memory. It needs a larger heap when Rookery observes, and
  // forwards the large requests that otherwise only Rookery gets.
  const modest = [OBSERVES ? "-Xmx1536m" : "-Xmx384m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xshare:auto"];
  return (await zookeeper({ flags: [...modest, ...defined] }))(file);
}
