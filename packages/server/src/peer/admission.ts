/**
 * Whether the process at the other end of a handshake is a server of this ensemble, and the only one with its id
 * (DESIGN.md of the consensus, §13.5). It knows no sockets, so the simulator runs it too.
 */
import type { Hello } from "@rookery/protocol/peer";
import { type EnsembleGuard, FOREIGN, type Introduction, NO_CLUSTER } from "../ensemble/peer-network-interface.ts";
import { replaces } from "../identity/machine.ts";
import type { Contact } from "../identity/state.ts";
import type { Runtime } from "../runtime-interfaces.ts";
import { type Refusal, type Rejection, rejection } from "./rejection.ts";

/**
 * How long an empty server that was refused as a duplicate stays away from all servers, in milliseconds. Each refusal
 * restarts the timer. The other process can restart or reconnect within it, and keeps its vote.
 */
const DUPLICATE_WAITS_MS = 10_000;

/** The part of a hello that identifies a process and its ensemble. */
export type Caller = Contact & Pick<Hello, "bootId">;

/** What the connection and this server's lines show about a hello. Each text is a reason for a refusal. */
export interface Findings {
  /** Whether this server has opened the connection. */
  readonly dialled: boolean;
  /** The ids of the hello are not those that the lines give to the two ends. */
  readonly wrongId?: string | undefined;
  /** The caller's certificate does not fit the server that it claims to be. */
  readonly mismatch?: string | undefined;
  /** The configuration has no connection between the two servers. */
  readonly stranger?: string | undefined;
  /** Whether the caller proves that it has this ensemble's data, which outweighs a `mismatch`. */
  readonly isProven?: () => boolean;
  /** The boot id of the process that has the control connection under the caller's id, if there is one. */
  readonly connectedBootId: number | undefined;
}

export class Admission {
  /** Undefined while no member is attached to the connections. */
  guard: EnsembleGuard | undefined;
  private waitsUntilMs = Number.NEGATIVE_INFINITY;

  /** @param storedId - The cluster id in the data directory. It counts while there is no {@link guard}. */
  constructor(
    private readonly sid: number,
    private readonly storedId: () => string,
    private readonly clock: Pick<Runtime, "monotonicMs">,
  ) {}

  get introduction(): Introduction {
    return this.guard?.introduction ?? { clusterId: this.storedId() };
  }

  /** Whether this server is a duplicate, and must have no connection. */
  get isWaiting(): boolean {
    return this.clock.monotonicMs() < this.waitsUntilMs;
  }

  /** The checks of a hello that asks for a connection. */
  check(caller: Caller, findings: Findings): Rejection | undefined {
    const { dialled, wrongId, mismatch, stranger, isProven, connectedBootId } = findings;
    // A caller whose certificate could be a client's must not be able to stop this server.
    const isHeard = mismatch === undefined && (wrongId === undefined || replaces(caller, this.introduction.clusterId));
    const foreign = isHeard ? this.checkEnsemble(caller) : undefined;
    if (foreign !== undefined) return foreign;
    const reason = wrongId ?? stranger ?? (mismatch !== undefined && isProven?.() !== true ? mismatch : undefined);
    return reason === undefined ? this.checkProcess(caller, dialled, connectedBootId) : rejection(reason);
  }

  /** Why the caller belongs to another ensemble, if it does. This server's ensemble may have to stop for that one. */
  checkEnsemble(caller: Caller): Rejection | undefined {
    const { fromSid, clusterId } = caller;
    const ours = this.introduction.clusterId;
    // mutation: refuse-other-cluster
    if (clusterId === ours || clusterId === NO_CLUSTER || ours === NO_CLUSTER) return undefined;
    const advice = this.guard?.meet(caller) ?? FOREIGN;
    return rejection(
      `server ${fromSid} belongs to ensemble ${clusterId} and server ${this.sid} to ensemble ${ours}: ${advice}`,
    );
  }

  /**
   * Whether a refusal must introduce this server, whatever its reason: the caller belongs to another ensemble, and this
   * server may never call it.
   * @param isMismatched - The caller's certificate could be a client's. It is then told only of its replacement.
   */
  owesIntroduction(caller: Caller, isMismatched = false): boolean {
    const { clusterId } = caller;
    const ours = this.introduction.clusterId;
    if (isMismatched && !replaces(this.introduction, clusterId)) return false;
    return clusterId !== ours && clusterId !== NO_CLUSTER && ours !== NO_CLUSTER;
  }

  /**
   * The last check of a handshake.
   * @param dialled - Whether this server has opened the connection.
   * @param connectedBootId - The boot id of the process that has the control connection under the caller's id, if there
   *   is one.
   */
  checkProcess(caller: Caller, dialled: boolean, connectedBootId: number | undefined): Rejection | undefined {
    // mutation: refuse-duplicate
    if (connectedBootId !== undefined && connectedBootId !== caller.bootId)
      return rejection(
        `another process with id ${caller.fromSid} is connected to server ${this.sid}: every server needs a myid of its own, so stop one of the two`,
        "duplicate",
      );
    const reason = this.isWaiting
      ? `server ${this.sid} is empty and waits until the other process with its id has been gone for ${DUPLICATE_WAITS_MS / 1000} s`
      : this.guard?.rejectionReason(caller, dialled);
    return reason === undefined ? undefined : rejection(reason);
  }

  /**
   * The other end has refused this server.
   * @param dialledSid - The server that this one has called. Only such a server was verified, and may stop this one.
   */
  onRefused(code: Refusal["code"], hello: Caller | undefined, dialledSid: number | undefined): void {
    // mutation: leftover-calls
    if (hello !== undefined && dialledSid !== undefined)
      this.checkEnsemble({ ...hello, dialledSid });
    if (code !== "duplicate") return;
    this.guard?.onDuplicate?.();
    // mutation: duplicate-waits
    if (this.guard?.isNew === true) this.waitsUntilMs = this.clock.monotonicMs() + DUPLICATE_WAITS_MS;
  }
}
