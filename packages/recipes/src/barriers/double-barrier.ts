/** A barrier at both ends of a piece of work: its members begin together and are done together. */

import { randomUUID } from "node:crypto";
import {
  type Acl,
  type Client,
  CoordinationError,
  checkArgument,
  isCoordinationError,
  type OptionRules,
  rules,
  type WatchEvent,
  type Zxid,
} from "@rookery/client";
import { Bell } from "../support/auto-reset-event.ts";
import { expectedCodes, ifExists, isInterruption, retryTransient, unwatch } from "../support/calls.ts";
import { checkRecipe, POSITIVE_INTEGER } from "../support/checks.ts";
import { checkDeadline } from "../support/deadline.ts";
import type { AnyTransaction } from "../support/exactly-once-write.ts";
import { noteWrite, withBackgroundWrite } from "../support/multi-step-outcome.ts";
import { deleteGuaranteed } from "../support/protected-create.ts";
import { abortable, about, checkWait, limit, type WaitOptions } from "../support/waiting.ts";
import { whenGone } from "../support/when-gone.ts";

export interface DoubleBarrierOptions {
  /** The ACL of the znodes. Default: the client's. */
  readonly acl?: readonly Acl[] | undefined;
}

/** The name of the znode which signals that enough members have entered. */
const READY = "ready";

interface Member {
  /** Undefined before this member has joined, and while it must join again. */
  path: string | undefined;
  hasPassed: boolean;
  /**
   * The zxid that created the `ready` under which this member passed. It names the round. Undefined if `ready` was gone
   * by then.
   */
  ready: Zxid | undefined;
}

const BARRIER_RULES: OptionRules<DoubleBarrierOptions> = { acl: rules.acl };

/**
 * `enter` resolves when `count` members are in. `leave` resolves when all members that were in have left. `count` is a
 * threshold and not a limit: a member that comes later passes at once, until the last one has left. A member that
 * enters after that belongs to the next round.
 *
 * Layout: that of Curator's DistributedDoubleBarrier and kazoo's DoubleBarrier, with an ephemeral per member and the
 * persistent `ready`. A `ready` without members was left by processes that died, and counts for nothing.
 *
 * A member is an ephemeral. If its session expires while it waits in `enter`, it enters again. If that happens between
 * `enter` and `leave`, the others take it for a member that has left. A broken connection alone changes nothing. One
 * object is one member; it may enter again after it has left.
 */
export class DoubleBarrier {
  readonly client: Client;
  readonly path: string;
  readonly count: number;
  private readonly acl: readonly Acl[] | undefined;
  private member: Member | undefined;

  constructor(client: Client, path: string, count: number, options: DoubleBarrierOptions = {}) {
    checkRecipe("DoubleBarrier", client, path, options, BARRIER_RULES);
    checkArgument("count", count, POSITIVE_INTEGER, path);
    this.client = client;
    this.path = path;
    this.count = count;
    this.acl = options.acl;
  }

  /**
   * Resolves when `count` members are in. If the call is given up, this member is out again; the others may have
   * counted it before.
   *
   * @throws CoordinationError `TIMEOUT`, `ABORTED`; `BAD_ARGUMENTS` if this object is in already.
   */
  async enter(options?: WaitOptions): Promise<void> {
    if (this.member !== undefined)
      throw new CoordinationError("BAD_ARGUMENTS", `This member is in ${this.path} already: leave first.`, {
        path: this.path,
      });
    const member: Member = { path: undefined, hasPassed: false, ready: undefined };
    this.member = member;
    try {
      await limit(about(this.client, "entering", this.path), options, async (signal) => {
        await this.whenReady(member, signal);
        checkDeadline(signal);
      });
      member.hasPassed = true;
    } catch (error) {
      this.member = undefined;
      if (member.path !== undefined) deleteGuaranteed(this.client, member.path).catch(() => {});
      throw error;
    }
  }

  /**
   * Resolves when all members that were in have left. If the call is given up, this member has left all the same, as
   * far as the others can see.
   *
   * @throws CoordinationError `TIMEOUT`, `ABORTED`; `BAD_ARGUMENTS` if this object is not in.
   */
  async leave(options?: WaitOptions): Promise<void> {
    checkWait("leave", options);
    const { member } = this;
    if (member?.hasPassed !== true)
      throw new CoordinationError("BAD_ARGUMENTS", `This member is not in ${this.path}: enter first.`, {
        path: this.path,
      });
    this.member = undefined;
    // Both requests are pipelined, in this order. While this member's znode exists, all members that it lists belong to
    // its round.
    const listing = this.members(undefined);
    const left = deleteGuaranteed(this.client, member.path as string);
    listing.catch(() => {});
    left.catch(() => {});
    const leaving = limit(about(this.client, "leaving", this.path), options, async (signal) => {
      noteWrite(signal);
      const others = await abortable(listing, signal).catch((error) => {
        if (!isInterruption(error) || error === signal.reason) throw error;
        return [];
      });
      // An expired session or a lost reply may have removed this member before. The others may then belong to the next
      // round, and `ready` shows that.
      const wasIn = others.some((name) => this.pathOf(name) === member.path);
      await this.whenEmpty(member, wasIn ? others : [], signal);
      await abortable(left, signal);
    });
    await withBackgroundWrite(leaving);
  }

  private async whenReady(member: Member, signal: AbortSignal): Promise<void> {
    const { client } = this;
    const readyPath = this.pathOf(READY);
    const bell = new Bell();
    let wasCreated = false;
    const onReady = (event: WatchEvent) => {
      // A slow member may find `ready` already deleted. It is enough that `ready` was created.
      if (event.type === "created") wasCreated = true;
      bell.ring();
    };
    try {
      for (;;) {
        bell.reset();
        if (member.path === undefined) {
          if (await this.join(member, signal)) return;
          // Events from before the answer to the create belonged to an earlier round.
          wasCreated = false;
        }
        const path = member.path as unknown as string;
        const [ready, own, others] = await retryTransient(client, signal, () =>
          Promise.all([
            client.exists(readyPath, { watch: onReady, signal }),
            client.exists(path, { signal }),
            this.members(signal),
          ]),
        );
        if (own === undefined || own.ephemeralOwner !== client.sessionId) {
          // The znode belongs to a session that has expired, here or on the servers. For the others this member has
          // left.
          if (own !== undefined) await abortable(deleteGuaranteed(client, path), signal);
          member.path = undefined;
        } else if (ready !== undefined && ready.czxid < own.czxid) {
          // `ready` was created between the read and the create of `join`. Check again whether its members are still
          // in.
          await abortable(deleteGuaranteed(client, path), signal);
          member.path = undefined;
        } else if (ready !== undefined || wasCreated) {
          // `ready` may have been created just after the read. Get its zxid: without that, nobody would recognise and
          // delete it later.
          const seen = ready ?? (await retryTransient(client, signal, () => client.exists(readyPath, { signal })));
          member.ready = seen?.czxid;
          return;
        } else if (others.length >= this.count) await this.begin(path, others, signal);
        else await bell.wait(signal);
      }
    } finally {
      unwatch(client, readyPath, onReady);
    }
  }

  /** Creates this member's znode. Returns true if the member has passed, because others are in. */
  private async join(member: Member, signal: AbortSignal): Promise<boolean> {
    const { client, acl } = this;
    const readyPath = this.pathOf(READY);
    for (;;) {
      const [ready, others] = await retryTransient(client, signal, () =>
        Promise.all([client.exists(readyPath, { signal }), this.members(signal)]),
      );
      const path = this.pathOf(randomUUID());
      // From here on the znode may exist.
      member.path = path;
      if (ready === undefined) {
        await this.createOwn(path, signal);
        return false;
      }
      const [other] = others;
      if (other === undefined) {
        // `ready` has no members: they died, or the last one is about to delete it. Left in place, it would let this
        // member pass alone.
        await this.deleteReady(ready.czxid, signal);
        continue;
      }
      try {
        // One transaction, since the last of the other members may leave at any time.
        const transaction = client.transaction().check(readyPath).check(this.pathOf(other));
        await transaction.create(path, undefined, { mode: "ephemeral", acl }).commit({ signal });
        member.ready = ready.czxid;
        return true;
      } catch (error) {
        if (isCoordinationError(error) && error.outcome === "unknown")
          await abortable(deleteGuaranteed(client, path), signal);
        if (!isCoordinationError(error, "NO_NODE") && (!isInterruption(error) || error === signal.reason)) throw error;
        signal.throwIfAborted();
      }
    }
  }

  /**
   * Creates `ready` if enough members are still in when the write is applied. The caller reads again to see the result.
   */
  private async begin(own: string, members: readonly string[], signal: AbortSignal): Promise<void> {
    const others = members.map((name) => this.pathOf(name)).filter((path) => path !== own);
    const transaction: AnyTransaction = this.client.transaction();
    for (const path of [own, ...others.slice(0, this.count - 1)]) transaction.check(path);
    // `ready` lets the others pass, and stays if this call is given up.
    noteWrite(signal);
    try {
      await transaction.create(this.pathOf(READY), undefined, { acl: this.acl }).commit({ signal });
    } catch (error) {
      signal.throwIfAborted();
      if (!isInterruption(error) && !isCoordinationError(error, "NO_NODE", "NODE_EXISTS")) throw error;
    }
  }

  /** @param round - The members that were in when this one left. */
  private async whenEmpty(member: Member, round: readonly string[], signal: AbortSignal): Promise<void> {
    const { client } = this;
    const readyPath = this.pathOf(READY);
    const ofRound = new Set(round);
    for (;;) {
      // The order matters: a member that is listed before the round's `ready` is seen entered while `ready` existed,
      // and has passed.
      const [others, ready] = await retryTransient(client, signal, () =>
        Promise.all([this.members(signal), client.exists(readyPath, { signal })]),
      );
      const isSame = ready !== undefined && ready.czxid === member.ready;
      const left = others
        .filter((name) => isSame || ofRound.has(name))
        .map((name) => this.pathOf(name))
        .filter((path) => path !== member.path);
      if (left.length === 0) {
        if (isSame) await this.deleteReady(ready.czxid, signal);
        return;
      }
      for (const path of left) await whenGone(client, path, signal);
    }
  }

  /**
   * Deletes the `ready` of one round, and not that of the next round, which may replace it at any moment. A delete can
   * only name a version, and both have version 0. So this writes to the znode first: the reply shows which of them has
   * version 1 now.
   */
  private async deleteReady(czxid: Zxid, signal: AbortSignal): Promise<void> {
    const { client } = this;
    const path = this.pathOf(READY);
    await retryTransient(
      client,
      signal,
      async () => {
        const ready = await ifExists(client.exists(path, { signal }));
        if (ready?.czxid !== czxid) return;
        const written = await ifExists(client.set(path, "", { version: ready.version, signal, expectedCodes }));
        if (written?.czxid === czxid)
          await ifExists(client.delete(path, { version: written.version, signal, expectedCodes }));
      },
      (error) => isInterruption(error) || isCoordinationError(error, "BAD_VERSION"),
    );
  }

  private async members(signal: AbortSignal | undefined): Promise<readonly string[]> {
    try {
      const { children } = await this.client.getChildren(this.path, { signal, expectedCodes });
      return children.filter((name) => name !== READY);
    } catch (error) {
      if (isCoordinationError(error, "NO_NODE")) return [];
      throw error;
    }
  }

  /** The name belongs to this member alone, so a znode that exists already is its own. */
  private createOwn(path: string, signal: AbortSignal): Promise<void> {
    return retryTransient(this.client, signal, async () => {
      try {
        await this.client.create(path, undefined, {
          mode: "ephemeral",
          acl: this.acl,
          parents: "container",
          signal,
          expectedCodes,
        });
      } catch (error) {
        if (!isCoordinationError(error, "NODE_EXISTS")) throw error;
      }
    });
  }

  private pathOf(name: string): string {
    return this.path === "/" ? `/${name}` : `${this.path}/${name}`;
  }
}
