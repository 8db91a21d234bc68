/**
 * The port that a `reconfig` has given this server since its settings were written. It is open beside the one of the settings, which some
 * clients and servers may still know. There is one such port at most, the newest.
 */
import type { Server } from "node:net";
import type { Logger } from "../logger.ts";
import type { ListenPlace } from "./listen.ts";

export interface MovedPortHost {
  /** Who comes there: clients, or other servers. */
  readonly whom: string;
  readonly logger: Logger;
  /** Resolves with a server that listens there; rejects with the system's error. */
  open(place: ListenPlace): Promise<Server>;
}

export class MovedPort {
  private readonly host: MovedPortHost;
  private wanted: ListenPlace | undefined;
  private server: Server | undefined;
  private moving: Promise<void> = Promise.resolve();
  private closed = false;

  constructor(host: MovedPortHost) {
    this.host = host;
  }

  /** Resolves when the port is open there, or the log says why not. Undefined: the port of the settings is the only one. */
  moveTo(place: ListenPlace | undefined): Promise<void> {
    if (place?.host !== this.wanted?.host || place?.port !== this.wanted?.port) {
      this.wanted = place;
      this.moving = this.moving.then(() => this.move(place));
    }
    return this.moving;
  }

  private async move(place: ListenPlace | undefined): Promise<void> {
    const { whom, logger } = this.host;
    // A newer place may have come meanwhile.
    if (this.closed || place !== this.wanted) return;
    const before = this.server;
    this.server = undefined;
    before?.close();
    if (place === undefined) return;
    const { host: address, port } = place;
    try {
      const server = await this.host.open(place);
      if (this.closed) server.close();
      else this.server = server;
      logger.info(
        { code: "RECONFIG_PORT_OPEN", address, port, for: whom },
        "also listening on the reconfigured address",
      );
    } catch (error) {
      logger.warn(
        { code: "RECONFIG_PORT_UNAVAILABLE", address, port, for: whom, reason: (error as Error).message },
        "cannot bind the reconfigured address; continuing on the configured port",
      );
    }
  }

  close(): void {
    this.closed = true;
    this.server?.close();
  }
}
