/**
 * The servers of one ensemble, as processes on 127.0.0.1. Each has its own directory and configuration. All traffic
 * between two servers goes through {@link Links}. So each configuration names the other servers by the ports of the
 * proxies.
 */

import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Links } from "@rookery/testkit/links";
import { reservePorts } from "@rookery/testkit/ports";
import { type Process, start } from "@rookery/testkit/process";
import { fourLetterWord, modeOf } from "@rookery/testkit/server";
import type { Endpoint } from "./session-client.ts";
import type { Target } from "./targets.ts";

const ASK_TIMEOUT_MS = 500;
/** How long after SIGTERM the SIGKILL follows, in milliseconds. */
const STOP_TIMEOUT_MS = 40_000;
/** How many characters of an exited server's last output line are shown. */
const LAST_LINE_CHARS = 400;
/**
 * How long it takes until a member that ended by itself is started again, in milliseconds. A supervisor would do the
 * same.
 */
const RESTART_MS = 500;

export interface EnsembleOptions {
  readonly target: Target;
  readonly voters: number;
  readonly observer: boolean;
  readonly directory: string;
  /** The host name that the members' configurations have for a server. */
  readonly hostOf: (server: number) => string;
  /** Settings beside the usual ones. */
  readonly settings?: readonly string[];
  /** Whether a server has a `dataLogDir`, within its data directory. */
  readonly hasLogDirectory?: (server: number) => boolean;
  /**
   * The servers reach each other without {@link Links}, so that their addresses are the same for all. They join one by
   * one.
   */
  readonly isDirect?: boolean;
  /** Called when a server's process is started. */
  readonly onStart: (server: number) => void;
  /** Environment variables for one server's process. */
  readonly environment: (server: number) => Readonly<Record<string, string>>;
  /** Called when a server has ended without being told to. */
  readonly onCrash: (server: number, how: string) => void;
}

export type MemberState = "up" | "paused" | "down";

export interface Member {
  readonly server: number;
  readonly observer: boolean;
  readonly directory: string;
  readonly dataDirectory: string;
  readonly outputFile: string;
  readonly clientPort: number;
  readonly state: MemberState;
  readonly pid: number;
}

interface OwnMember extends Member {
  state: MemberState;
  pid: number;
  readonly config: string;
  /** The configuration of the same server without the others. */
  readonly loneConfig: string;
  process: Process | undefined;
  /** The process that was told to end and has not ended yet. */
  ending: Process | undefined;
  /** Whether the member is started again as soon as `ending` has ended. */
  startsNext: boolean;
  /** Whether the member is started again after a crash. */
  supervised: boolean;
  alone: boolean;
}

export class Ensemble {
  readonly links = new Links();
  readonly #options: EnsembleOptions;
  readonly #members: readonly OwnMember[];
  /** The servers that belong to the ensemble at this time. */
  readonly #present = new Set<number>();
  readonly #portOf: (from: number, to: number, which: 1 | 2) => number;
  #ended = false;

  private constructor(
    options: EnsembleOptions,
    members: readonly OwnMember[],
    portOf: (from: number, to: number, which: 1 | 2) => number,
  ) {
    this.#options = options;
    this.#members = members;
    this.#portOf = portOf;
    if (options.isDirect !== true) {
      for (const { server } of members) this.#present.add(server);
    }
  }

  /** Writes the configurations and opens the links. Starts no server. */
  static async prepare(options: EnsembleOptions): Promise<Ensemble> {
    const count = options.voters + (options.observer ? 1 : 0);
    const servers = Array.from({ length: count }, (_, i) => i + 1);
    const { first: base } = await reservePorts(3 * count + 2 * count * (count - 1));
    const own = (server: number, which: 0 | 1 | 2) => base + 3 * (server - 1) + which;
    const proxies = new Map<string, number>();
    const members = servers.map((server): OwnMember => {
      const directory = join(options.directory, `server-${server}`);
      const dataDirectory = join(directory, "data");
      mkdirSync(dataDirectory, { recursive: true });
      return {
        server,
        observer: server > options.voters,
        directory,
        dataDirectory,
        outputFile: join(directory, "output.txt"),
        clientPort: own(server, 0),
        config: join(directory, "zoo.cfg"),
        loneConfig: join(directory, "alone.cfg"),
        state: "down",
        pid: 0,
        process: undefined,
        ending: undefined,
        startsNext: false,
        supervised: true,
        alone: false,
      };
    });
    const portOf = (from: number, to: number, which: 1 | 2) => proxies.get(`${from}>${to}:${which}`) ?? own(to, which);
    const ensemble = new Ensemble(options, members, portOf);
    let port = base + 3 * count;
    for (const from of options.isDirect === true ? [] : servers) {
      for (const to of servers) {
        if (from === to) continue;
        for (const which of [1, 2] as const) {
          proxies.set(`${from}>${to}:${which}`, port);
          await ensemble.links.add(from, to, port, own(to, which));
          port += 1;
        }
      }
    }
    for (const member of members) {
      ensemble.setLines(member.server, servers);
      writeFileSync(member.loneConfig, `${settings(member).join("\n")}\n`);
      writeFileSync(join(member.dataDirectory, "myid"), `${member.server}\n`);
    }
    return ensemble;
  }

  /** Writes the configuration of a server, with lines for these servers. It takes effect at the next start. */
  setLines(server: number, names: readonly number[]): void {
    const { hostOf, settings: more = [] } = this.#options;
    const member = this.#member(server);
    const lines = names.map((name) => {
      const ports = `${this.#portOf(server, name, 1)}:${this.#portOf(server, name, 2)}`;
      return `server.${name}=${hostOf(name)}:${ports}${this.#member(name).observer ? ":observer" : ""}`;
    });
    if (this.#options.hasLogDirectory?.(server)) lines.unshift(`dataLogDir=${join(member.dataDirectory, "txlog")}`);
    writeFileSync(member.config, `${[...settings(member), ...more, ...lines].join("\n")}\n`);
  }

  /** The servers that belong to the ensemble. */
  get members(): readonly Member[] {
    return this.#members.filter(({ server }) => this.#present.has(server));
  }

  get endpoints(): readonly Endpoint[] {
    return this.members.map(({ server, clientPort }) => ({ server, port: clientPort }));
  }

  /** Where the servers listen for clients, also those that have not come yet or have gone. */
  get allEndpoints(): readonly Endpoint[] {
    return this.#members.map(({ server, clientPort }) => ({ server, port: clientPort }));
  }

  /** Starts a member, as soon as its last process has ended. Does nothing if the member is running. */
  start(server: number): void {
    const member = this.#member(server);
    this.#present.add(server);
    if (member.process !== undefined || this.#ended) return;
    if (member.ending !== undefined) {
      // Another fault ends the member at this moment. Two processes would fight for its directory and its ports.
      member.startsNext = true;
      return;
    }
    const command = this.#options.target.command(member.alone ? member.loneConfig : member.config);
    this.#options.onStart(server);
    const process = start(command, { logFile: member.outputFile, env: this.#options.environment(server) });
    member.process = process;
    member.state = "up";
    member.pid = process.pid;
    void process.ended.then(({ status }) => {
      if (member.process !== process) return;
      member.process = undefined;
      member.state = "down";
      const last = this.said(server, 1)[0] ?? "";
      this.#options.onCrash(server, `${status}: ${last.slice(0, LAST_LINE_CHARS)}`);
      setTimeout(() => {
        if (member.supervised) this.start(server);
      }, RESTART_MS);
    });
  }

  /** Ends a member as a crash would. Resolves when its process is gone. */
  async kill(server: number): Promise<void> {
    await this.#stop(this.#member(server), "SIGKILL");
  }

  /** Asks a member to stop. Resolves when its process is gone. @returns Whether it stopped by itself, in time. */
  async shutDown(server: number): Promise<boolean> {
    return this.#stop(this.#member(server), "SIGTERM");
  }

  /** Stops a member permanently. */
  async retire(server: number): Promise<void> {
    await this.shutDown(server);
    this.#present.delete(server);
  }

  pause(server: number): void {
    const member = this.#member(server);
    if (member.state !== "up") return;
    member.process?.signal("SIGSTOP");
    member.state = "paused";
  }

  resume(server: number): void {
    const member = this.#member(server);
    if (member.state !== "paused") return;
    member.process?.signal("SIGCONT");
    member.state = "up";
  }

  /** Sets whether the member is started again when it ends by itself. */
  supervise(server: number, supervised: boolean): void {
    this.#member(server).supervised = supervised;
  }

  /** Sets whether the member knows of no other server from its next start on. */
  setAlone(server: number, alone: boolean): void {
    this.#member(server).alone = alone;
  }

  /** Ends all servers and links permanently. */
  async close(): Promise<void> {
    this.#ended = true;
    await Promise.all(this.#members.map((member) => this.#stop(member, "SIGKILL")));
    this.links.close();
  }

  /** The role that each server says it has. "" for a server that serves nobody. */
  async roles(): Promise<ReadonlyMap<number, string>> {
    const roles = this.members.map(async ({ server, state, clientPort }): Promise<[number, string]> => {
      return [server, (state === "up" ? await modeOf(clientPort, ASK_TIMEOUT_MS) : undefined) ?? ""];
    });
    return new Map(await Promise.all(roles));
  }

  /**
   * The voter that reports that it leads. Two may do so while a deposed leader has not noticed yet; this is then the
   * last of them.
   */
  async leader(): Promise<number | undefined> {
    return [...(await this.roles())].findLast(([, role]) => role === "leader")?.[0];
  }

  /** The answer to a four-letter command. "" if none comes. */
  ask(server: number, word: string): Promise<string> {
    return fourLetterWord(this.#member(server).clientPort, word, ASK_TIMEOUT_MS);
  }

  /** The last lines of a server's output. */
  said(server: number, lines: number): readonly string[] {
    const { outputFile } = this.#member(server);
    if (!existsSync(outputFile)) return [];
    return readFileSync(outputFile, "utf8").trimEnd().split("\n").slice(-lines);
  }

  async #stop(member: OwnMember, signal: "SIGTERM" | "SIGKILL"): Promise<boolean> {
    member.startsNext = false;
    const { process } = member;
    if (process === undefined) {
      member.ending?.signal(signal);
      await member.ending?.ended;
      return true;
    }
    member.process = undefined; // From now on, the end of this process is no crash.
    member.ending = process;
    process.signal(signal);
    if (member.state === "paused") process.signal("SIGCONT");
    member.state = "down";
    const inTime = await process.exit({ timeoutMs: STOP_TIMEOUT_MS }).then(
      () => true,
      () => false,
    );
    member.ending = undefined;
    if (member.startsNext) this.start(member.server);
    return inTime;
  }

  #member(server: number): OwnMember {
    const member = this.#members[server - 1];
    if (member === undefined) throw new Error(`no server ${server}`);
    return member;
  }
}

/**
 * Timeouts are short, so that a run sees many elections. Snapshots come after few transactions, so that a run sees
 * them, too.
 */
function settings({ dataDirectory, clientPort, observer }: Member): string[] {
  return [
    "tickTime=500",
    "initLimit=20",
    "syncLimit=6",
    `dataDir=${dataDirectory}`,
    `clientPort=${clientPort}`,
    "clientPortAddress=127.0.0.1",
    "maxClientCnxns=0",
    "snapCount=5000",
    "4lw.commands.whitelist=ruok,srvr,hash",
    "admin.enableServer=false",
    ...(observer ? ["peerType=observer"] : []),
  ];
}
