/** Several real servers in this process. They elect a leader and replicate, and each one has a gate of its own. */
import { ask } from "@rookery/protocol/internal";
import type { Logger } from "../logger.ts";
import type { EnsembleMember, EnsembleOptions } from "../options.ts";
import { type CheckedOptions, checkCount, checkOptions, type TestServerOptions } from "./options.ts";
import { pauseFreeRuntime } from "./pause-free-runtime.ts";
import { type ReservedPorts, reservePorts } from "./reserved-ports.ts";
import { LocalServer, type TestServer } from "./test-server.ts";

export interface TestEnsembleOptions extends Omit<TestServerOptions, "port"> {
  /** How many servers there are, from 1 to 7. The default is 3. */
  readonly servers?: number;
}

export interface TestEnsemble extends AsyncDisposable {
  /** The servers in the order of their ids, which begin with 1. */
  readonly servers: readonly TestServer[];
  /** The addresses of all servers: `127.0.0.1:PORT,127.0.0.1:PORT,…`. */
  readonly connectString: string;
  /**
   * Resolves with the server that leads and takes clients, as soon as there is one. Rejects if too few servers run for
   * that. After `kill` of a leader, the next one leads within some tens of milliseconds.
   */
  leader(): Promise<TestServer>;
  /** Ends all servers and deletes their data. */
  stop(): Promise<void>;
}

const SERVERS = 3;
const SERVERS_MAX = 7;
const HOST = "127.0.0.1";
/**
 * How long a leader may be silent before it is considered dead, in milliseconds. Usually the others notice earlier,
 * because its connections end.
 */
const ELECTION_TIMEOUT_MS = 400;

/** Starts the servers. Resolves when each takes clients, in some tens of milliseconds. */
export async function startTestEnsemble(options: TestEnsembleOptions = {}): Promise<TestEnsemble> {
  const { servers = SERVERS, ...rest } = options;
  checkCount("startTestEnsemble", "servers", servers, 1, SERVERS_MAX);
  if ("port" in rest) throw new TypeError("startTestEnsemble: port cannot be set; each server gets a free one");
  const ensemble = new LocalEnsemble(checkOptions("startTestEnsemble", rest), servers);
  try {
    await ensemble.start();
  } catch (error) {
    await ensemble.stop();
    throw error;
  }
  return ensemble;
}

class LocalEnsemble implements TestEnsemble {
  readonly servers: readonly LocalServer[];
  private readonly runtime = pauseFreeRuntime();
  private members: readonly EnsembleMember[] = [];
  /** A port stays free while its server is down. */
  private peerPorts: ReservedPorts | undefined;
  /** Called when a server has logged something, because its role may have changed. */
  private listeners: (() => void)[] = [];

  constructor(checked: CheckedOptions, count: number) {
    const logger = this.heard(checked.logger);
    this.servers = Array.from({ length: count }, (_, at) => {
      const sid = at + 1;
      const membership = {
        sid,
        runtime: this.runtime,
        options: () => this.optionsOf(sid),
        hasQuorum: () => this.hasQuorum,
      };
      return new LocalServer({ ...checked, logger }, membership);
    });
  }

  get connectString(): string {
    return this.servers.map((server) => server.connectString).join(",");
  }

  async start(): Promise<void> {
    await Promise.all(this.servers.map((server) => server.listen()));
    this.peerPorts = await reservePorts(this.servers.length);
    const { ports } = this.peerPorts;
    this.members = this.servers.map(({ port }, at) => ({
      sid: at + 1,
      role: "participant",
      host: HOST,
      peerPort: ports[at] as number,
      electionPort: ports[at] as number,
      clientHost: HOST,
      clientPort: port,
      weight: 1,
      group: 0,
    }));
    await Promise.all(this.servers.map((server) => server.start()));
    await Promise.all(this.servers.map((server) => server.serving()));
  }

  async leader(): Promise<TestServer> {
    for (;;) {
      if (!this.hasQuorum) {
        const up = this.servers.filter(({ innerPort }) => innerPort !== undefined).length;
        throw new Error(`there can be no leader: ${up} of ${this.servers.length} servers run`);
      }
      const heard = new Promise<void>((resolve) => this.listeners.push(resolve));
      const leads = await Promise.all(this.servers.map(isLeading));
      const leader = this.servers[leads.indexOf(true)];
      if (leader !== undefined) return leader;
      await heard;
    }
  }

  async stop(): Promise<void> {
    // Kill them first, since the leader would have nobody to transfer leadership to.
    await Promise.all(this.servers.map((server) => server.kill().catch(() => {})));
    await Promise.all(this.servers.map((server) => server.stop()));
    this.peerPorts?.release();
    this.runtime.stop();
    this.wake();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  private get hasQuorum(): boolean {
    return this.servers.filter(({ innerPort }) => innerPort !== undefined).length * 2 > this.servers.length;
  }

  private optionsOf(sid: number): EnsembleOptions {
    return {
      sid,
      members: this.members,
      initLimit: 10,
      syncLimit: 5,
      electionTimeoutMs: ELECTION_TIMEOUT_MS,
      listenOnAllIps: false,
      readOnly: false,
      localSessions: false,
      localSessionsUpgrading: false,
      leaderServes: true,
      vouched: false,
    };
  }

  private wake(): void {
    for (const listener of this.listeners.splice(0)) listener();
  }

  /** Passes on what the servers log, and wakes callers that wait for a leader. A server logs every role change. */
  private heard(logger: Logger): Logger {
    return {
      debug: (fields, message) => logger.debug(fields, message),
      info: (fields, message) => {
        logger.info(fields, message);
        this.wake();
      },
      warn: (fields, message) => logger.warn(fields, message),
      error: (fields, message) => logger.error(fields, message),
    };
  }
}

/** Asks the server with `srvr`, the four-letter word that is never refused. */
async function isLeading({ innerPort: port }: LocalServer): Promise<boolean> {
  const answer = port === undefined ? "" : await ask({ host: HOST, port }, "srvr", { timeoutMs: 5000 }).catch(() => "");
  return answer.includes("\nMode: leader\n");
}
