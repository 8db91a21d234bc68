/** While the store is cold, holds a request back until its znodes are in the page cache. */
import { kindOf } from "@rookery/protocol/internal";
import type { Wanted } from "@rookery/tree";
import type { Authentication } from "../../clients/authentication.ts";
import type { Client } from "../../clients/client.ts";
import type { Request } from "../../clients/inbox.ts";
import type { Wakeups } from "../../clients/wakeups.ts";
import type { MemberContext } from "../../context.ts";
import type { Role } from "../../roles/role.ts";
import { batchOf, prefetches, wantedByRequest } from "../../scheduling/prefetching.ts";
import type { Gate, Verdict } from "../gate.ts";

export class PrefetchGate implements Gate {
  readonly waitList = undefined;
  readonly isPacing = false;

  constructor(
    private readonly base: MemberContext,
    private readonly role: Role,
    private readonly wakeups: Wakeups,
    private readonly authentication: Authentication,
  ) {}

  check(client: Client, request: Request): Verdict {
    const { tree } = this.base;
    if (client.inbox.isPrefetching) return "wait";
    if (!tree.isCold || request.isPrefetched) return "pass";
    // A client that may not read must not keep the disk busy.
    if (client.state !== "open" || !this.authentication.isSatisfied(client)) return "pass";
    // mutation: request-awaits-prefetch
    if (tree.holds(this.wantedBy(client, request))) return "pass";
    return !request.isQueued || this.prefetch(client) ? "wait" : "pass";
  }

  /** A follower only forwards a write. It prefetches the znodes when it applies the entry. */
  private wantedBy(client: Client, request: Request): readonly Wanted[] {
    if (this.role.leading === undefined && kindOf(request.opcode) === "write") return [];
    return wantedByRequest(client.dialect.isKeeper, request.frame);
  }

  /** The first requests of the inbox share a prefetch. Returns false if they need none. */
  private prefetch(client: Client): boolean {
    const { inbox } = client;
    const { count, wanted } = batchOf(
      (at) => inbox.at(at),
      (request) => this.wantedBy(client, request),
    );
    for (let at = 0; at < count; at++) (inbox.at(at) as Request).isPrefetched = true;
    const isPrefetching = prefetches(this.base, wanted, { isWanted: () => client.state !== "closed" }, () => {
      inbox.setPrefetching(false);
      // mutation: wake-after-prefetch
      this.wakeups.wake(client);
    });
    inbox.setPrefetching(isPrefetching);
    return isPrefetching;
  }
}
