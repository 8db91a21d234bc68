/**
 * The members of a group. Each member is an ephemeral below one znode, and every process can follow who comes and goes.
 */

import { type Client, CoordinationError, checkArgument, type OptionRules, rules } from "@rookery/client";
import type { CacheOptions, CacheState } from "../caches/cache.ts";
import { ChildrenCache } from "../caches/caches.ts";
import { detached } from "../support/async-context.ts";
import { awaitCleanUp, NO_TIMEOUT } from "../support/await-clean-up.ts";
import { ifExists, limitsOf } from "../support/calls.ts";
import { checkRecipe, NAME, POSITIVE_INTEGER, WITHOUT_ACL } from "../support/checks.ts";
import { type Changes, type ChangesOptions, Feed } from "../support/feed.ts";
import { Leftovers } from "../support/leftovers.ts";
import { withBackgroundWrite } from "../support/multi-step-outcome.ts";
import { isRunning, readOnceInOrder, removeInOrder, runSerially } from "../support/run-serially.ts";
import { childPath } from "../support/ticket-names.ts";
import { checkWait, limit, type WaitOptions, within } from "../support/waiting.ts";
import { PersistentNode } from "./persistent-node.ts";

export interface Member {
  readonly id: string;
  /** The data that the member has set. All readers share this buffer: do not write to it. */
  readonly data: Buffer;
}

/** `resynchronized`: changes may have been missed. The differences were reported before this one. */
export type GroupChange =
  { readonly type: "joined" | "left" | "changed"; readonly member: Member } | { readonly type: "resynchronized" };

const MEMBER_RULES: OptionRules<GroupMemberOptions> = { data: rules.bytes };

/**
 * Follows the members of a group, without being one of them.
 *
 * ```ts
 * await using group = new Group(zk, "/workers");
 * await group.ready();
 * for await (const change of group.changes()) console.log(change.type, [...group.members().keys()]);
 * ```
 *
 * A member leaves when its session has expired. A member that is cut off for a shorter time stays. While this client
 * has no connection, the members are those that were seen last (`state` is `stale`). After that, the differences are
 * reported. Layout: that of Curator's GroupMember, with a child per member that has its id as the name.
 */
export class Group implements AsyncDisposable {
  readonly path: string;
  private readonly cache: ChildrenCache;
  private readonly feed = new Feed<GroupChange>();

  constructor(client: Client, path: string, options: Pick<CacheOptions, "nodesMax" | "readsMax"> = {}) {
    checkRecipe("Group", client, path, options, { nodesMax: POSITIVE_INTEGER, readsMax: POSITIVE_INTEGER });
    this.path = path;
    this.cache = new ChildrenCache(client, path, options);
    this.cache.events.on("change", (change) => {
      if (change.type === "initialized") return;
      if (change.type === "resynchronized") this.feed.put({ type: "resynchronized" });
      else if (change.type === "created") this.feed.put({ type: "joined", member: memberOf(change.node) });
      else if (change.type === "deleted") this.feed.put({ type: "left", member: memberOf(change.previous) });
      else this.feed.put({ type: "changed", member: memberOf(change.node) });
    });
    void detached(() => this.feed.endWith(this.cache.changes({ bufferMax: 1 })));
  }

  get state(): CacheState {
    return this.cache.state;
  }

  /** Resolves when the members are known. @throws CoordinationError `TIMEOUT`, `ABORTED`, `CLOSED` … */
  ready(options: WaitOptions = {}): Promise<void> {
    return this.cache.ready(options);
  }

  /** The members at this moment, by id and sorted. */
  members(): ReadonlyMap<string, Member> {
    const members = new Map<string, Member>();
    for (const [id, node] of this.cache.snapshot()) members.set(id, memberOf(node, id));
    return members;
  }

  /**
   * The changes from now on. The iterator ends with the group or the client, and throws the error that either failed
   * with.
   */
  changes(options: ChangesOptions = {}): Changes<GroupChange> {
    return this.feed.changes(options);
  }

  async close(): Promise<void> {
    await this.cache.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

function memberOf(
  { path, data }: { readonly path: string; readonly data: Buffer | undefined },
  id = path.slice(path.lastIndexOf("/") + 1),
): Member {
  return { id, data: data ?? Buffer.alloc(0) };
}

export interface GroupMemberOptions {
  /** Default: none. */
  readonly data?: Uint8Array | string | undefined;
}

/**
 * A member of a {@link Group} until it is closed. Its id must be its own: if another session has a member with the same
 * id, this one waits until that has gone.
 *
 * It joins again after an expiry, and when somebody deletes its znode. For the others it is a member as long as its
 * session lives. For itself it is one from the moment that it sees itself among the members.
 */
export class GroupMember implements AsyncDisposable {
  readonly id: string;
  /** All members, including this one. */
  readonly group: Group;
  private readonly node: PersistentNode;

  constructor(client: Client, path: string, id: string, options: GroupMemberOptions = {}) {
    checkRecipe("GroupMember", client, path, options, { ...MEMBER_RULES, ...WITHOUT_ACL });
    checkArgument("id", id, NAME, path);
    this.id = id;
    this.node = new PersistentNode(client, path === "/" ? `/${id}` : `${path}/${id}`, { data: options.data });
    this.group = new Group(client, path);
  }

  /** Resolves when it is among the members. @throws CoordinationError `TIMEOUT`, `ABORTED`, `CLOSED` … */
  async ready(options: WaitOptions = {}): Promise<void> {
    const { node, group, id } = this;
    await limit(`joining ${group.path}`, options, async (signal) => {
      await using changes = group.changes({ signal });
      await Promise.all([node.ready({ signal }), group.ready({ signal })]);
      while (!group.members().has(id)) {
        const { done } = await changes.next();
        signal.throwIfAborted();
        if (done === true) throw new CoordinationError("CLOSED", `${group.path} is not followed any more`);
      }
    });
  }

  /** Replaces the member's data. Resolves when the others can see it. */
  setData(data: Uint8Array | string, options: WaitOptions = {}): Promise<void> {
    return this.node.setData(data, options);
  }

  /** Leaves the group. If the call is given up, the removal goes on in the background. */
  async close(options: WaitOptions = {}): Promise<void> {
    checkWait("close", options);
    const unwatched = this.group.close();
    await Promise.all([
      this.node.close(options),
      withBackgroundWrite(within(`closing ${this.group.path}`, options, unwatched)),
    ]);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

const PARTY = "__party__";

/**
 * A party that processes join and leave, like kazoo's Party. Both share the layout: `<uuid>__party__` with the
 * identifier as data. Several participants may have the same identifier. To follow who comes and goes, use
 * {@link Group}.
 */
export class Party implements AsyncDisposable {
  readonly path: string;
  readonly identifier: string;
  private readonly client: Client;
  private readonly leftovers = new Leftovers();
  private node: PersistentNode | undefined;

  constructor(client: Client, path: string, identifier = "") {
    checkRecipe("Party", client, path, undefined, {});
    checkArgument("identifier", identifier, rules.string, path);
    this.client = client;
    this.path = path;
    this.identifier = identifier;
  }

  /** Whether this participant has joined and not left. */
  get participating(): boolean {
    return this.node !== undefined;
  }

  /**
   * Resolves when the others can see this participant. It joins again after an expiry. If the call is given up, it has
   * not joined.
   */
  async join(options: WaitOptions = {}): Promise<void> {
    checkWait("join", options);
    await limit(`joining ${this.path}`, options, (signal) =>
      runSerially(this.client, this.path, signal, () => this.joinNow(signal)),
    );
  }

  private async joinNow(signal: AbortSignal): Promise<void> {
    if (this.node === undefined) {
      const name = `${crypto.randomUUID().replaceAll("-", "")}${PARTY}`;
      const path = this.path === "/" ? `/${name}` : `${this.path}/${name}`;
      this.node = new PersistentNode(this.client, path, { data: this.identifier, parents: true });
    }
    const { node } = this;
    try {
      await node.ready({ signal });
    } catch (error) {
      this.node = undefined;
      // The znode is deleted as soon as there is a connection.
      this.leftovers.remove(() => node.close(NO_TIMEOUT));
      throw error;
    }
  }

  /**
   * Resolves when this participant's znode is deleted, or after 3 seconds without an answer from the servers: it is
   * then deleted with the session. Does nothing if it has not joined.
   */
  async leave(): Promise<void> {
    const { client, path } = this;
    const isQueued = isRunning(client, path);
    const left = removeInOrder(client, path, () => this.leaveNow());
    await (isQueued ? awaitCleanUp(client, `leaving ${path}`, undefined, left) : left);
  }

  private async leaveNow(): Promise<void> {
    const { node } = this;
    this.node = undefined;
    const gone = Promise.all([node?.close(NO_TIMEOUT), this.leftovers.allRemoved()]);
    await awaitCleanUp(this.client, `leaving ${this.path}`, undefined, gone);
  }

  /** The identifiers of all participants at this moment, sorted. */
  async participants(options: { readonly signal?: AbortSignal | undefined } = {}): Promise<string[]> {
    return limit(`reading ${this.path}`, options, async (signal) => {
      const each = { ...limitsOf(options), signal };
      const read = (name: string) => ifExists(this.client.get(childPath(this.path, name), each));
      const found = await Promise.all((await this.names({ signal, timeoutMs: each.timeoutMs })).map(read));
      return found.flatMap((one) => (one === undefined ? [] : [one.data.toString()])).sort();
    });
  }

  /** How many participants there are at this moment. */
  async size(options: { readonly signal?: AbortSignal | undefined } = {}): Promise<number> {
    return (await this.names(options)).length;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.leave();
  }

  private async names(options: WaitOptions): Promise<string[]> {
    const { client, path } = this;
    const found = await readOnceInOrder(client, path, options, (limits) => ifExists(client.getChildren(path, limits)));
    return found?.children.filter((name) => name.includes(PARTY)) ?? [];
  }
}
