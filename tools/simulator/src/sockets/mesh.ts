/**
 * The server's own peer mesh on simulated sockets: handshakes, planes, silence timers, send queues and discovery. TLS,
 * SASL and the binding of ports stay outside.
 */
import { isIP, type LookupFunction, type Socket } from "node:net";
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
  /** The host to which a name leads. */
  resolve(name: string): number;
  /** Changes a message before it leaves, for example to what an earlier release would send. */
  rewrite(message: PeerMessage): PeerMessage;
  /**
   * The format of all peers before an upgrade. Undefined: the handshake decides. It also counts for a disconnected
   * peer, since it stands in for the format in use, which is always the newest here.
   */
  oldFormat(): number | undefined;
  onMessage(from: number, message: PeerMessage): void;
}

export class SimulatedMesh extends PeerMesh {
  constructor(
    private readonly network: Network,
    plan: MeshPlan,
    private readonly process: Owner,
  ) {
    super(optionsOf(network, plan, process));
  }

  override get handlers(): PeerHandlers {
    return super.handlers;
  }

  override set handlers(handlers: PeerHandlers) {
    super.handlers = {
      onLinkUp: (sid) => handlers.onLinkUp(sid),
      onLinkDown: (sid) => handlers.onLinkDown(sid),
      onTurnEnd: () => handlers.onTurnEnd(),
      onBulkDown: (sid) => handlers.onBulkDown(sid),
      onRefused: (sid, reason) => handlers.onRefused(sid, reason),
      onMessage: (sid, message) => {
        this.process.onMessage(sid, message);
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

  override formatOf(sid: number): number | undefined {
    return this.process.oldFormat() ?? super.formatOf(sid);
  }
}

function optionsOf(network: Network, plan: MeshPlan, owner: Owner): PeerMeshOptions {
  const { host, bootId, options, engine, logger } = owner;
  const settings = meshSettingsOf(options, options.ensemble as EnsembleOptions, engine);
  const chance = stream(network.seed, "mesh", host, bootId);
  const asSocket = (socket: SimulatedSocket) => socket as unknown as Socket;
  return {
    ...settings,
    bounds: { ...settings.bounds, congestedBytes: plan.congestedBytes },
    bootId,
    logger,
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
  else if (isIP(name) !== 0) network.connect(socket, hostAt(name));
  else
    lookup(name, {}, (_error, address) => {
      socket.emit("lookup");
      network.connect(socket, hostAt(address as string));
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
