/**
 * A real server in this process, behind a gate that makes connections fail on demand. The server's data is in memory.
 * It outlives restarts, and is gone after `stop`.
 */
import { setImmediate as nextTurn } from "node:timers/promises";
import { MemoryDisk, openMemoryEngine, type StorageEngine, StorageError } from "@rookery/storage";
import { STATE_TABLES } from "@rookery/tree";
import type { Logger } from "../logger.ts";
import type { EnsembleOptions, ServerOptions } from "../options.ts";
import { RUNTIME } from "../runtime.ts";
import type { Runtime } from "../runtime-interfaces.ts";
import { type RunningServer, startServerOn } from "../server.ts";
import { type CheckedOptions, checkOptions, type OpenTestEngine, type TestServerOptions } from "./options.ts";
import { Gated, type TestGate } from "./test-gate.ts";

export interface TestServer extends TestGate {
  /**
   * Stops the server gracefully, and starts it again with the same data on the same port. Sessions live on, with their
   * full timeout.
   */
  restart(): Promise<void>;
  /**
   * Stops the server like a process that is killed: connections close, and nothing is finished. The data and the port
   * are kept.
   */
  kill(): Promise<void>;
  /**
   * Starts the server again after {@link kill}. In an ensemble it resolves when clients are served, if enough servers
   * run for that.
   */
  start(): Promise<void>;
  /** Stops the server, deletes its data, and releases all its resources. */
  stop(): Promise<void>;
}

/**
 * Starts a standalone server, in some milliseconds. The first start takes longer.
 * @throws TypeError or RangeError for an unknown option or an invalid value; the system's error if the port that was
 *   asked for cannot be bound.
 */
export async function startTestServer(options: TestServerOptions = {}): Promise<TestServer> {
  const server = new LocalServer(checkOptions("startTestServer", options));
  await server.listen();
  try {
    await server.start();
  } catch (error) {
    await server.stop();
    throw error;
  }
  return server;
}

/** What a member of an ensemble has in addition to a standalone server. */
export interface Membership {
  readonly sid: number;
  readonly runtime: Runtime;
  /** Called at each start. */
  options(): EnsembleOptions;
  /** Whether enough servers run that clients will be served. */
  readonly hasQuorum: () => boolean;
}

const CLOSING_TURNS = 4;

/** One run of the server, from a start to the next stop. */
interface Incarnation {
  readonly running: RunningServer;
  readonly engine: StorageEngine;
  readonly over: Promise<void>;
  readonly end: () => void;
}

export class LocalServer extends Gated implements TestServer {
  private readonly options: Partial<ServerOptions>;
  private readonly logger: Logger;
  private readonly openEngine: OpenTestEngine;
  private readonly wantedPort: number;
  private readonly membership: Membership | undefined;
  private incarnation: Incarnation | undefined;
  private stopping: Promise<void> | undefined;
  private steps: Promise<unknown> = Promise.resolve();
  private knownPort = 0;

  constructor({ port, logger, openEngine, server }: CheckedOptions, membership?: Membership) {
    super(server.frameBytesMax, server.enforceAuthSchemes?.includes("digest") === true);
    this.options = server;
    this.logger = logger;
    this.wantedPort = port;
    const disk = new MemoryDisk();
    this.openEngine = openEngine ?? (async (options) => openMemoryEngine({ ...options, disk }));
    this.membership = membership;
  }

  async listen(): Promise<void> {
    await this.gate.listen(this.wantedPort);
    this.knownPort = this.gate.port;
  }

  get port(): number {
    return this.knownPort;
  }

  /** The port where the server itself listens, behind the gate; undefined while it does not run. */
  get innerPort(): number | undefined {
    return this.incarnation?.running.address.port;
  }

  /** Resolves when clients are served for the first time since the last start, or when the server stops before that. */
  async serving(): Promise<void> {
    if (this.incarnation !== undefined) await Promise.race([this.incarnation.running.serving, this.incarnation.over]);
  }

  async restart(): Promise<void> {
    await this.serialized(async () => {
      await this.end("in good order");
      await this.begin();
    });
    if (this.membership?.hasQuorum() !== false) await this.serving();
  }

  kill(): Promise<void> {
    return this.serialized(() => this.end("at once"));
  }

  async start(): Promise<void> {
    await this.serialized(() => this.begin());
    if (this.membership?.hasQuorum() !== false) await this.serving();
  }

  stop(): Promise<void> {
    this.stopping ??= this.afterSteps(async () => {
      await this.end("in good order");
      await this.gate.close();
      // The server's ends of the closed connections notice it in the turns that follow, and then close, too.
      for (let turn = 0; turn < CLOSING_TURNS; turn++) await nextTurn();
    });
    return this.stopping;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  /** Starts and stops happen one after the other, in the order in which they were asked for. */
  private serialized(step: () => Promise<void>): Promise<void> {
    if (this.stopping !== undefined) return Promise.reject(new Error("the test server was stopped"));
    return this.afterSteps(step);
  }

  private afterSteps(step: () => Promise<void>): Promise<void> {
    const done = this.steps.then(step);
    this.steps = done.catch(() => {});
    return done;
  }

  private async begin(): Promise<void> {
    if (this.incarnation !== undefined) return;
    const { membership } = this;
    const engine = await this.openEngine({ tables: STATE_TABLES, sid: membership?.sid ?? 1 });
    const options = { ...this.options, ensemble: membership?.options(), clientPort: 0 };
    const running = await startServerOn(membership?.runtime ?? RUNTIME, engine, options, this.logger);
    let finish = () => {};
    const over = new Promise<void>((resolve) => {
      finish = resolve;
    });
    this.incarnation = { running, engine, over, end: finish };
    this.gate.target = running.address.port;
  }

  private async end(how: "in good order" | "at once"): Promise<void> {
    if (this.incarnation === undefined) return;
    const { running, engine, end } = this.incarnation;
    this.incarnation = undefined;
    end();
    this.gate.target = undefined;
    // The server sees this as a dead disk, on which nothing can be finished. That loses nothing, because only durable
    // writes were ever acknowledged.
    if (how === "at once") engine.onFailure?.(new StorageError("FAILED", "the test server was killed"));
    await running.stop();
    if (!this.gate.paused) await this.gate.cut(undefined);
  }
}
