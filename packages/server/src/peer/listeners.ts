/**
 * The peer ports of this server. A server with several addresses listens on all of them, and a `reconfig` may give it
 * another port.
 */
import { createServer, type Server, type Socket } from "node:net";
import { addressesOf, hasSeveralAddresses, isLoopback } from "../ensemble/addresses.ts";
import { DescriptorBudget } from "../net/descriptor-budget.ts";
import { MovedPort } from "../net/moved-port.ts";
import { OtherPorts } from "../net/multi-address-listeners.ts";
import type { EnsembleMember } from "../options.ts";
import { type ListenAddress, listen } from "../sockets/listen.ts";
import { publicAddresses } from "./exposure.ts";
import type { PeerMeshOptions } from "./mesh-options.ts";
import type { PeerPorts } from "./sockets.ts";

/** Errors for an address that is not this machine's. */
const NOT_LOCAL_ERRORS: readonly string[] = ["EADDRNOTAVAIL", "ENOTFOUND", "EAI_AGAIN"];

export class Listeners implements PeerPorts {
  private readonly server: Server;
  /** The port that a `reconfig` has given this server while it runs. */
  private readonly moved: MovedPort;
  private readonly others: OtherPorts;
  /** This server's line. Undefined while it is no member. */
  private line: EnsembleMember | undefined;
  /** Where this server should listen now, and where it has listened since its start. */
  private address: ListenAddress;
  private startAddress: ListenAddress | undefined;
  private isClosed = false;

  constructor(
    private readonly options: PeerMeshOptions,
    private readonly onAccepted: (socket: Socket) => void,
  ) {
    const { logger, members, sid, listenHost, listenPort } = options;
    this.server = this.makeServer();
    this.moved = new MovedPort({
      audience: "other servers",
      logger,
      open: async (address) => {
        const server = this.makeServer();
        await listen(server, address, { attempts: 1, logger });
        return server;
      },
    });
    this.others = new OtherPorts(() => this.makeServer(), logger);
    this.line = members.find((member) => member.sid === sid);
    this.address = { host: listenHost, port: listenPort };
  }

  get port(): number {
    const address = this.server.address();
    return address !== null && typeof address === "object" ? address.port : 0;
  }

  get loopback(): string | undefined {
    const bound = this.server.address();
    if (bound === null || typeof bound === "string" || this.severalAddresses.length > 0) return undefined;
    return isLoopback(bound.address) && !isLoopback(this.address.host) ? bound.address : undefined;
  }

  async open(): Promise<void> {
    const { logger } = this.options;
    await this.listen();
    this.startAddress = this.address;
    this.keepOtherPorts();
    this.server.on("error", (error) =>
      logger.error({ code: "PEER_ACCEPT_FAILED", error: error.message }, "cannot accept a connection on the peer port"),
    );
    this.warnOfExposure();
  }

  /** The first port stays open. */
  follow(line: EnsembleMember | undefined): void {
    const { line: before, startAddress } = this;
    this.line = line;
    if (line !== undefined && (line.host !== before?.host || line.peerPort !== before.peerPort)) {
      this.address = { host: this.options.listenHost === "*" ? "*" : line.host, port: line.peerPort };
      if (startAddress !== undefined)
        void this.moved.moveTo(isSame(this.address, startAddress) ? undefined : this.address);
    }
    this.keepOtherPorts();
  }

  /** Resolves when the accepted connections are closed too. */
  async close(): Promise<void> {
    this.isClosed = true;
    this.moved.close();
    this.others.keep([]);
    if (this.server.listening) await new Promise((resolve) => this.server.close(resolve));
  }

  /** Where this server listens, if it has several addresses. */
  private get severalAddresses(): readonly ListenAddress[] {
    const { line } = this;
    if (line === undefined || !hasSeveralAddresses(line)) return [];
    const isEverywhere = this.options.listenHost === "*";
    return addressesOf(line).map(({ host, peerPort }) => ({ host: isEverywhere ? "*" : host, port: peerPort }));
  }

  private keepOtherPorts(): void {
    const { startAddress, address } = this;
    if (startAddress === undefined || this.isClosed) return;
    this.others.keep(this.severalAddresses.filter((other) => !isSame(other, startAddress) && !isSame(other, address)));
  }

  private makeServer(): Server {
    const descriptors = new DescriptorBudget();
    return createServer({ allowHalfOpen: false }, (socket) => {
      if (descriptors.admits("peer", socket)) this.onAccepted(socket);
      else socket.destroy();
    });
  }

  private async listen(): Promise<void> {
    const { listenHost, listenPort, listenAttempts: attempts = 1, logger } = this.options;
    const wanted = () => !this.isClosed;
    // One bound address is enough to start.
    for (const address of this.severalAddresses) {
      try {
        await listen(this.server, address, { attempts: 1, logger });
        this.address = address;
        return;
      } catch {
        // The address is tried again, below or by `others`, and the reason is reported then.
      }
    }
    const given = { host: listenHost, port: listenPort };
    if (!isSame(this.address, given)) {
      try {
        await listen(this.server, this.address, { attempts: 1, wanted, logger });
        return;
      } catch (error) {
        if (NOT_LOCAL_ERRORS.includes((error as NodeJS.ErrnoException).code ?? "")) this.address = given;
      }
    }
    await listen(this.server, this.address, { attempts, wanted, logger });
  }

  private warnOfExposure(): void {
    const { security, loginDemanded, logger } = this.options;
    const address = this.server.address();
    if ((security !== undefined && !security.acceptsUntrusted) || loginDemanded === true) return;
    if (address === null || typeof address === "string") return;
    const hosts = [address.address, ...this.severalAddresses.map(({ host }) => host)];
    const addresses = [...new Set(hosts.flatMap((host) => publicAddresses(host)))];
    if (addresses.length === 0) return;
    logger.warn(
      { code: "PEER_PORT_EXPOSED", addresses, port: address.port },
      "the peer port is on a public address without authentication, which gives full access to the data; set sslQuorum or quorum.auth.enableSasl, or listen on a private network",
    );
  }
}

function isSame(one: ListenAddress, other: ListenAddress): boolean {
  return one.host === other.host && one.port === other.port;
}
