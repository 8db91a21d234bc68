/**
 * The port that a `reconfig` has given this server since its settings were written. It is open beside the one of the
 * settings, which some clients and servers may still know. There is one such port at most, the newest.
 */
import type { Server } from "node:net";
import type { Logger } from "../logger.ts";
import type { ListenAddress } from "../sockets/listen.ts";

export interface MovedPortHost {
  /** Whom the port serves, for the log: clients, or other servers. */
  readonly audience: string;
  readonly logger: Logger;
  /** Resolves with a server that listens there; rejects with the system's error. */
  open(endpoint: ListenAddress): Promise<Server>;
}

export class MovedPort {
  private readonly host: MovedPortHost;
  private wanted: ListenAddress | undefined;
  private server: Server | undefined;
  private moving: Promise<void> = Promise.resolve();
  private closed = false;

  constructor(host: MovedPortHost) {
    this.host = host;
  }

  /**
   * Resolves when the port is open there, or the log says why not. Undefined: the port of the settings is the only one.
   */
  moveTo(endpoint: ListenAddress | undefined): Promise<void> {
    if (endpoint?.host !== this.wanted?.host || endpoint?.port !== this.wanted?.port) {
      this.wanted = endpoint;
      this.moving = this.moving.then(() => this.move(endpoint));
    }
    return this.moving;
  }

  private async move(endpoint: ListenAddress | undefined): Promise<void> {
    const { audience, logger } = this.host;
    // A newer address may have been requested meanwhile.
    if (this.closed || endpoint !== this.wanted) return;
    const before = this.server;
    this.server = undefined;
    before?.close();
    if (endpoint === undefined) return;
    const { host: address, port } = endpoint;
    try {
      const server = await this.host.open(endpoint);
      if (this.closed) server.close();
      else this.server = server;
      logger.info(
        { code: "RECONFIG_PORT_OPEN", address, port, for: audience },
        "also listening on the reconfigured address",
      );
    } catch (error) {
      logger.warn(
        { code: "RECONFIG_PORT_UNAVAILABLE", address, port, for: audience, reason: (error as Error).message },
        "cannot bind the reconfigured address; continuing on the configured port",
      );
    }
  }

  close(): void {
    this.closed = true;
    this.server?.close();
  }
}
