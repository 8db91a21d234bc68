/**
 * Waits for entries to be applied here: for syncs of this member's clients, and for questions whether a session lives. **Invariant**: a
 * callback is called once at most, and not at all if this member's part in the ensemble changes before.
 */
import type { Fifo } from "@rookery/protocol/internal";
import type { Tree } from "@rookery/tree";
import type { ServerOptions } from "../../options.ts";
import type { Client, Held, Proposal } from "../clients/client.ts";
import type { Connections } from "../clients/connections.ts";
import type { Replies } from "../clients/replies.ts";
import type { Replication } from "../state/replication.ts";
import type { Forwarding } from "./forwarding.ts";

/** What syncs need of their member. */
export interface SyncsHost {
  readonly options: ServerOptions;
  readonly tree: Tree;
  readonly connections: Connections;
  readonly replication: Replication;
  readonly forwarding: Forwarding | undefined;
  /** Proposals that are not applied yet. */
  readonly inFlight: Fifo<Proposal>;
  readonly nowMs: number;
  beginTurn(): void;
  endTurn(): void;
}

export class Syncs {
  private readonly host: SyncsHost;
  private readonly replies: Replies;
  private waiters: { readonly index: number; readonly then: () => void }[] = [];

  constructor(host: SyncsHost, replies: Replies) {
    this.host = host;
    this.replies = replies;
  }

  /** How many syncs and questions wait. */
  get pending(): number {
    return this.waiters.length;
  }

  /**
   * Answers the sync when everything is applied that the leader had in its log (D10), and when the client's earlier requests are answered.
   */
  take(client: Client, xid: number, opcode: number, buffer: Buffer, start: number, end: number): void {
    const { host } = this;
    if (host.options.ensemble === undefined && client.waiting.length === 0 && host.inFlight.length === 0) {
      this.replies.answer(client, xid, opcode, buffer, start, end, host.nowMs);
      return;
    }
    const held = this.replies.hold(client, xid, opcode, buffer.subarray(start, end), false);
    // The client's earlier writes must reach the leader before this question does.
    host.forwarding?.flush();
    host.replication.readIndex((index) => {
      if (client.state === "closed") return;
      host.beginTurn();
      if (index === undefined) host.connections.drop(client, "no leader answers a sync");
      else this.whenApplied(index, () => this.synced(client, held));
      host.endTurn();
    });
  }

  private synced(client: Client, held: Held): void {
    if (client.state === "closed") return;
    held.ready = true;
    if (client.waiting.peek() === held) this.replies.answerWaiting(client);
  }

  /** Calls back when the index is applied. Does not call back if this member's part in the ensemble changes before. */
  whenApplied(index: number, then: () => void): void {
    if (this.host.tree.applied.index >= index) then();
    else this.waiters.push({ index, then });
  }

  /** Must be called when entries have been applied. */
  wake(): void {
    const { waiters } = this;
    if (waiters.length === 0) return;
    const { index } = this.host.tree.applied;
    this.waiters = waiters.filter((waiter) => waiter.index > index);
    for (const waiter of waiters) if (waiter.index <= index) waiter.then();
  }

  /** This member's part in the ensemble has changed. */
  forget(): void {
    this.waiters = [];
  }
}
