/**
 * Waits until an index is applied on this member: for its clients' syncs, and for session revalidations.
 * **Invariant**: a callback is called at most once, and never after a role change.
 */
import { kindOf } from "@rookery/protocol/internal";
import type { Client, HeldRequest, Proposal } from "../clients/client.ts";
import type { Connections } from "../clients/connections.ts";
import type { InFlight } from "../clients/in-flight-writes.ts";
import type { Replies } from "../clients/replies.ts";
import type { MemberContext } from "../context.ts";
import type { Replication } from "../replication/replication.ts";
import type { Role } from "./role.ts";

export class Syncs {
  private waiters: { readonly index: number; readonly then: () => void }[] = [];
  /** The clients with a sync that has failed, and must be asked again. */
  private readonly unanswered = new Set<Client>();

  constructor(
    private readonly base: MemberContext,
    private readonly role: Role,
    private readonly replication: Replication,
    private readonly connections: Connections,
    private readonly replies: Replies,
    private readonly inFlight: InFlight,
  ) {}

  /** How many syncs and revalidations are waiting. */
  get pending(): number {
    return this.waiters.length;
  }

  /**
   * Answers the sync when everything is applied that the leader had in its log (D10), and when the client's earlier
   * requests are answered.
   */
  take(client: Client, xid: number, opcode: number, buffer: Buffer, start: number, end: number): void {
    const { options, turn } = this.base;
    if (options.ensemble === undefined && client.waiting.length === 0 && this.inFlight.count === 0) {
      this.replies.answer(client, xid, opcode, buffer, start, end, turn.nowMs);
      return;
    }
    this.ask(client, [this.replies.hold(client, xid, opcode, buffer.subarray(start, end), false)]);
  }

  /** Asks the present leader for the client's syncs that an earlier one has not answered. */
  askAgain(client: Client): void {
    const isOpen = (one: Proposal | HeldRequest): one is HeldRequest =>
      !one.isWrite && !one.ready && kindOf(one.opcode) === "sync";
    const syncs = [...client.waiting].filter(isOpen);
    this.unanswered.delete(client);
    if (syncs.length > 0) this.ask(client, syncs);
  }

  /** Must be called periodically. */
  tick(): void {
    const clients = [...this.unanswered];
    this.unanswered.clear();
    for (const client of clients) {
      if (!client.outbox.isHeld) this.askAgain(client);
    }
  }

  private ask(client: Client, syncs: readonly HeldRequest[]): void {
    const { turn } = this.base;
    // The client's earlier writes must reach the leader before the read index request does.
    this.role.forwarding?.flush();
    this.replication.readIndex((index) => {
      if (client.state === "closed") return;
      turn.begin();
      if (index !== undefined) this.whenApplied(index, () => this.synced(client, syncs));
      // A leader that steps down fails its reads before its followers notice the change.
      else if (client.continuity !== "unlogged") this.unanswered.add(client);
      else this.connections.drop(client, "no leader answers a sync");
      turn.end();
    });
  }

  private synced(client: Client, syncs: readonly HeldRequest[]): void {
    if (client.state === "closed") return;
    for (const held of syncs) held.ready = true;
    if (syncs.includes(client.waiting.peek() as HeldRequest)) this.replies.answerWaiting(client);
  }

  /** Calls back when the index is applied, unless the member's role changes first. */
  whenApplied(index: number, then: () => void): void {
    if (this.base.tree.applied.index >= index) then();
    else this.waiters.push({ index, then });
  }

  /** Must be called when entries have been applied. */
  wake(): void {
    const { waiters } = this;
    if (waiters.length === 0) return;
    const { index } = this.base.tree.applied;
    this.waiters = waiters.filter((waiter) => waiter.index > index);
    for (const waiter of waiters) {
      if (waiter.index <= index) waiter.then();
    }
  }

  /** Drops all waiters, after a role change. */
  forget(): void {
    this.waiters = [];
  }
}
