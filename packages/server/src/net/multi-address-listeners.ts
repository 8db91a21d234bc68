/**
 * The further ports of a server with several addresses. One of its networks may be down, so each port is tried until it
 * can be bound.
 */
import type { Server } from "node:net";
import type { Logger } from "../logger.ts";
import { type ListenAddress, listen } from "../sockets/listen.ts";

export class OtherPorts {
  private readonly makeServer: () => Server;
  private readonly logger: Logger;
  private readonly servers = new Map<string, Server>();

  constructor(makeServer: () => Server, logger: Logger) {
    this.makeServer = makeServer;
    this.logger = logger;
  }

  /** Listens on exactly these addresses from now on. */
  keep(endpoints: readonly ListenAddress[]): void {
    const wanted = new Map(endpoints.map((endpoint) => [`${endpoint.host} ${endpoint.port}`, endpoint]));
    for (const [key, server] of this.servers) {
      if (wanted.has(key)) continue;
      this.servers.delete(key);
      if (server.listening) server.close();
    }
    for (const [key, endpoint] of wanted) {
      if (!this.servers.has(key)) void this.open(key, endpoint);
    }
  }

  private async open(key: string, endpoint: ListenAddress): Promise<void> {
    const { logger } = this;
    const server = this.makeServer();
    this.servers.set(key, server);
    const wanted = () => this.servers.get(key) === server;
    try {
      await listen(server, endpoint, { attempts: 0, wanted, logger });
      server.on("error", (error) =>
        logger.error(
          { code: "PEER_ACCEPT_FAILED", error: error.message },
          "cannot accept a connection on the peer port",
        ),
      );
      if (!wanted()) server.close();
    } catch (error) {
      if (!wanted()) return;
      const fields = { address: endpoint.host, port: endpoint.port, reason: (error as Error).message };
      logger.warn(
        { code: "PEER_ADDRESS_UNAVAILABLE", ...fields },
        "cannot bind one of this server's addresses; continuing with the others",
      );
    }
  }
}
