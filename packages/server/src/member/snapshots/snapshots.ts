/**
 * Snapshot transfer to a member that cannot catch up from the log (§7.5). A member has a sender and a receiver, and
 * this file passes events to them. After a broken connection, a transfer resumes after the last row received, if the
 * sender still has that snapshot.
 */
import type { RoleState } from "@rookery/consensus";
import type { PeerMessage } from "@rookery/protocol/peer";
import type { SnapshotProgress } from "../../ensemble/catch-up-diagnosis.ts";
import { SnapshotReceiver } from "./snapshot-receiver.ts";
import { SnapshotSender } from "./snapshot-sender.ts";
import type { LogHolds, Ports, SnapshotTransport } from "./snapshot-transfer.ts";

export class Snapshots {
  private readonly sender: SnapshotSender;
  private readonly receiver: SnapshotReceiver;

  /**
   * @param commitNow - Resolves when the store holds all that is applied now.
   * @param holds - Undefined for a member that only receives.
   */
  constructor(base: Ports, replication: SnapshotTransport, commitNow: () => Promise<void>, holds?: LogHolds) {
    this.sender = new SnapshotSender(base, replication, commitNow, holds);
    this.receiver = new SnapshotReceiver(base, replication);
  }

  /** How many snapshots are being prepared or sent. */
  get inFlight(): number {
    return this.sender.inFlight;
  }

  /** The snapshot that this member is getting. */
  get incoming(): SnapshotProgress | undefined {
    return this.receiver.progress;
  }

  sendTo(to: number): void {
    this.sender.sendTo(to);
  }

  cancel(to: number): void {
    this.sender.cancel(to);
  }

  onMessage(from: number, message: PeerMessage): void {
    if (message.type === "snapshotRequest") this.sender.requested(from, message);
    else if (message.type === "snapshotCredit") this.sender.credited(from, message);
    else if (message.type === "snapshotOffer") this.receiver.offered(from, message);
    else if (message.type === "snapshotChunk") this.receiver.received(from, message);
    else if (message.type === "snapshotGone") this.receiver.gone(from, message.position);
  }

  /**
   * @param serves - True if this member has just begun to serve clients. Its state is then in sync, by whatever means.
   */
  onRole({ role }: RoleState, serves: boolean): void {
    if (role !== "leading") this.sender.closeAll();
    if (serves) this.receiver.abortReceiving("it is not needed any more");
  }

  stop(): Promise<void> {
    this.sender.stop();
    return this.receiver.stop();
  }
}
