/**
 * The server's own peer mesh on simulated sockets: handshakes, planes, silence timers, send queues and discovery.
 * Encryption, SASL and the binding of ports stay outside.
 */
import type { LookupAddress } from "node:dns";
import { isIP, type LookupFunction, type Socket } from "node:net";
import { PEER_PROTO } from "@rookery/protocol/internal/peer";
import type { PeerMessage } from "@rookery/protocol/peer";
import {
  type EnsembleOptions,
  type MemberPorts,
  meshSettingsOf,
  type PeerHandlers,
  PeerMesh,
  type PeerMeshOptions,
  type Runtime,
  type ServerOptions,
} from "@rookery/server/internal";
import { stream } from "@rookery/stage";
import { securityOf } from "./certificates.ts";
import { addressOf, hostAt, type Network } from "./network.ts";
import type { SimulatedSocket } from "./socket.ts";

/** Runs are short and their values are small, so the mesh's times and queues are scaled down. */
export interface MeshPlan {
  /** How long a second of the mesh's clock lasts, in milliseconds. */
  readonly secondMs: number;
  readonly congestedBytes: number;
  readonly kernelBytes: number;
}

/** One life of a server's process. */
interface Owner extends Pick<MemberPorts, "engine" | "runtime" | "logger"> {
  readonly host: number;
  readonly bootId: number;
  readonly options: ServerOptions;
  isAlive(): boolean;
  /** The host to which a name or an IP address in a server line leads. 0 if there is none. */
  resolve(name: string): number;
  /** Whether the certificate of a host is for this name. Undefined without TLS. */
  readonly isFor?: ((host: number, name: string) => boolean) | undefined;
  /** Changes a message before it leaves. */
  rewrite(message: PeerMessage): PeerMessage;
  /** Whether the server speaks the peer protocol as release 1.8 does. */
  readonly isPreviousRelease?: boolean;
  /**
   * Whether the server sends the reports for the failure tolerance. Only a drain depends on them, and seeds without them
   * keep the order of events in which they found their bugs.
   */
  readonly reports?: boolean;
  /** The padding of handshakes and pings. Default: none. */
  readonly paddingBytes?: number;
  onMessage?(from: number, message: PeerMessage): void;
  /** Called for each refusal that the mesh logs. */
  onRefused?(reason: string): void;
}

/** The established control connections, by the host at the other end. */
type Connected = Map<number, { readonly sid: number; readonly sinceUs: number }>;

export class SimulatedMesh extends PeerMesh {
  constructor(
    private readonly network: Network,
    plan: MeshPlan,
    private readonly process: Owner,
    readonly connected: Connected = new Map(),
  ) {
    super(optionsOf(network, plan, process, connected));
  }

  override get handlers(): PeerHandlers {
    return super.handlers;
  }

  override set handlers(handlers: PeerHandlers) {
    super.handlers = {
      onLinkUp: (sid) => handlers.onLinkUp(sid),
      onLinkDown: (sid) => {
        for (const [host, peer] of this.connected) {
          if (peer.sid === sid) this.connected.delete(host);
        }
        handlers.onLinkDown(sid);
      },
      onTurnEnd: () => handlers.onTurnEnd(),
      onBulkDown: (sid) => handlers.onBulkDown(sid),
      onRefused: (sid, reason) => {
        this.process.onRefused?.(reason);
        handlers.onRefused(sid, reason);
      },
      onMessage: (sid, message) => {
        this.process.onMessage?.(sid, message);
        handlers.onMessage(sid, message);
      },
      // The mesh calls this from a tick, which may be after the promises have settled.
      onDrained: (sid) => {
        this.network.world.touch();
        handlers.onDrained(sid);
      },
    };
  }

  override send(to: number, message: PeerMessage): void {
    super.send(to, this.process.rewrite(message));
  }

  override report(problem: string | undefined): void {
    if (this.process.reports === true) super.report(problem);
  }

  override requireProtocol(min: number): void {
    if (this.process.isPreviousRelease !== true) super.requireProtocol(min);
  }
}

function optionsOf(network: Network, plan: MeshPlan, owner: Owner, connected: Connected): PeerMeshOptions {
  const { host, bootId, options, engine, logger, isFor } = owner;
  const settings = meshSettingsOf(options, options.ensemble as EnsembleOptions, engine);
  const chance = stream(network.seed, "mesh", host, bootId);
  const asSocket = (socket: SimulatedSocket) => socket as unknown as Socket;
  return {
    ...settings,
    bounds: { ...settings.bounds, congestedBytes: plan.congestedBytes, paddingBytes: owner.paddingBytes ?? 0 },
    bootId,
    ...(owner.isPreviousRelease === true && { protoMax: PEER_PROTO.min }),
    logger: {
      ...logger,
      info: (fields, message) => {
        const { code, sid, address } = fields as { code?: string; sid: number; address: string };
        if (code === "PEER_CONNECTED") connected.set(hostAt(address), { sid, sinceUs: network.now });
        logger.info(fields, message);
      },
    },
    ...(isFor && { security: securityOf(isFor) }),
    runtime: scaled(owner.runtime, plan.secondMs / 1000),
    random: () => chance.unit(),
    findAddresses: (name, found) =>
      owner.runtime.defer(() => found(null, [{ address: addressOf(owner.resolve(name)), family: 4 }])),
    sockets: {
      connect: (endpoint, lookup) => asSocket(connect(network, owner, endpoint.host, lookup)),
      listen: (onAccepted) => ({
        port: settings.listenPort,
        open: async () => {
          if (owner.isAlive()) network.listen(host, plan.kernelBytes, (socket) => onAccepted(asSocket(socket)));
        },
        follow: () => {},
        close: async () => {
          if (owner.isAlive()) network.unlisten(host);
        },
      }),
    },
  };
}

function connect(network: Network, owner: Owner, name: string, lookup: LookupFunction): SimulatedSocket {
  const socket = network.socket(owner.host);
  if (!owner.isAlive()) socket.release();
  else if (isIP(name) !== 0) network.connect(socket, owner.resolve(name));
  else
    lookup(name, { all: true }, (_error, addresses) => {
      socket.emit("lookup");
      // Like Node, it goes on to the next address when one refuses.
      const hosts = (addresses as LookupAddress[]).map(({ address }) => hostAt(address));
      network.connect(socket, hosts.find((host) => !network.isClosed(host)) ?? (hosts[0] as number));
    });
  return socket;
}

function scaled(runtime: Runtime, factor: number): Runtime {
  return {
    ...runtime,
    monotonicMs: () => runtime.monotonicMs() / factor,
    after: (ms, task) => runtime.after(ms * factor, task),
    every: (ms, task) => runtime.every(ms * factor, task),
  };
}
