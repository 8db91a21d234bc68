/**
 * A session that owns an ephemeral znode and outlives its connections, as an application's does. It is never replaced
 * by a new one.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { CreateFlag } from "@rookery/protocol/client";
import { ConnectionLost, RawClient } from "@rookery/testkit/client";
import { until } from "@rookery/testkit/process";
import type { Context } from "./context.ts";
import { create } from "./data/tree.ts";

export interface HeldSessionOptions {
  /** Of its ephemeral znode. */
  readonly path: string;
  /** The client ports of the ensemble. */
  readonly ports: readonly number[];
  /** The port on which it begins, and to which it returns. */
  readonly home: number;
  readonly timeoutMs: number;
  /** Called again and again while it is connected. If that throws, the session moves. Without it, it only pings. */
  readonly work?: ((client: RawClient) => Promise<void>) | undefined;
}

const RETRY_MS = 10;

export class HeldSession {
  readonly id: bigint;
  readonly path: string;
  readonly #options: HeldSessionOptions;
  readonly #ended: Promise<void>;
  /** The latest connection that a server has accepted. */
  #client: RawClient;
  #state: "held" | "returning" | "ended" = "held";

  /** If the session is lost, it reports that as a problem of the check. */
  static async open(context: Context, options: HeldSessionOptions): Promise<HeldSession> {
    const client = await RawClient.openAny([options.home], { timeoutMs: options.timeoutMs });
    const session = new HeldSession(context, client, options);
    context.defer(() => session.end());
    await create(client, options.path, "", CreateFlag.EPHEMERAL);
    return session;
  }

  private constructor(context: Context, client: RawClient, options: HeldSessionOptions) {
    this.id = client.id;
    this.path = options.path;
    this.#options = options;
    this.#client = client;
    this.#ended = this.#hold().catch((error: Error) => {
      this.#state = "ended";
      context.report(`the owner of ${this.path} has lost its session: ${error.message}`);
    });
  }

  /** Resumes the session on its own server. Otherwise a server that has restarted would have no clients. */
  async returnHome(): Promise<void> {
    if (this.#state === "ended") return;
    this.#state = "returning";
    this.#client.drop();
    await until(`the owner of ${this.path} to resume its session`, [], async () => this.#state !== "returning");
  }

  /** Drops the connection, and leaves the session to expire. */
  end(): Promise<void> {
    this.#state = "ended";
    this.#client.drop();
    return this.#ended;
  }

  async #hold(): Promise<void> {
    do {
      await this.#use(this.#client.keepAlive());
    } while (await this.#resume());
  }

  async #use(client: RawClient): Promise<void> {
    const { work } = this.#options;
    if (work === undefined) return void (await client.closed);
    try {
      for (;;) await work(client);
    } catch {
      client.drop();
    }
  }

  /** @returns False after `end`. @throws SessionExpired */
  async #resume(): Promise<boolean> {
    const { ports, home } = this.#options;
    const { session, timeoutMs } = this.#client;
    // As the Java client does, it can try every server within one session timeout.
    const options = { session, timeoutMs, waitMs: timeoutMs / ports.length };
    for (let at = ports.indexOf(home) + 1; this.#state !== "ended"; at++) {
      const port = this.#state === "returning" ? home : (ports[at % ports.length] as number);
      const client = await RawClient.open(port, options).catch((error: Error) => {
        if (!(error instanceof ConnectionLost)) throw error;
      });
      if (client !== undefined && this.#accepts(port)) {
        this.#client = client;
        this.#state = "held";
        return true;
      }
      client?.drop();
      await sleep(RETRY_MS);
    }
    return false;
  }

  /** The state can change during a handshake. */
  #accepts(port: number): boolean {
    return this.#state === "held" || (this.#state === "returning" && port === this.#options.home);
  }
}
