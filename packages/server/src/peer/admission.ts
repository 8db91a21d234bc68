/**
 * Whether the process at the other end of a handshake is a server of this ensemble, and the only one with its id
 * (DESIGN.md of the consensus, §13.5). It knows no sockets, so the simulator runs it too.
 */
import type { Hello } from "@rookery/protocol/peer";
import { isSuccessor } from "../identity/succession.ts";
import { type EnsembleGuard, FOREIGN, type Introduction, NO_CLUSTER, type Rival } from "../member/base/peers.ts";
import type { Runtime } from "../member/base/ports.ts";
import { type Refusal, type Rejection, rejection } from "./rejection.ts";

/**
 * How long an empty server that was refused as a duplicate stays away from all servers, in milliseconds. Each refusal
 * restarts the timer. The other process can restart or reconnect within it, and keeps its vote.
 */
const DUPLICATE_WAITS_MS = 10_000;

/** The part of a hello that identifies a process and its ensemble. */
export type Caller = Rival & Pick<Hello, "bootId">;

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

  /** Whether one of the two ensembles may have replaced the other. Then the refusal must introduce this server. */
  mayReplace(caller: Caller): boolean {
    return isSuccessor(this.introduction, caller) || isSuccessor(caller, this.introduction);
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

  /** A handshake has ended with this refusal, by either side. */
  onRefused({
    code,
    isRemote,
    hello,
  }: Pick<Refusal, "code" | "isRemote"> & { readonly hello?: Caller | undefined }): void {
    if (!isRemote) return;
    // mutation: leftover-calls
    if (hello !== undefined) this.checkEnsemble({ ...hello, isDialled: true });
    // mutation: duplicate-waits
    if (this.guard?.isNew === true && code === "duplicate")
      this.waitsUntilMs = this.clock.monotonicMs() + DUPLICATE_WAITS_MS;
  }
}
