/** A znode that exists for as long as a program wants it: if anything removes it, it is created again. */

import type { EventEmitter } from "node:events";
import {
  type Acl,
  type Client,
  CoordinationError,
  type CreateMode,
  checkArgument,
  checkOptions,
  formatSessionId,
  isCoordinationError,
  type OptionRules,
  ownBytes,
  type Rule,
  rules,
  type SessionId,
  type SessionState,
  type Stat,
  type WatchEvent,
  type Zxid,
} from "@rookery/client";
import { detached } from "../support/async-context.ts";
import { awaitCleanUp, CLEAN_UP_MS } from "../support/await-clean-up.ts";
import { afterSync, cleanUp, expectedCodes, ifExists } from "../support/calls.ts";
import { checkRecipe, PATH } from "../support/checks.ts";
import { Deferred, RetryableDeferred } from "../support/deferred.ts";
import { isEphemeral } from "../support/ephemeral-owner.ts";
import { Leftovers } from "../support/leftovers.ts";
import { backgroundEmitter } from "../support/listeners.ts";
import { noteBackgroundWrite, withBackgroundWrite, withUnknownOutcome } from "../support/multi-step-outcome.ts";
import { notify, problemsTo } from "../support/notify.ts";
import { deleteQuietly, protectedCreate } from "../support/protected-create.ts";
import { Recovery } from "../support/recovery.ts";
import { about, checkWait, WAIT_RULES, type WaitOptions, within } from "../support/waiting.ts";

/**
 * - `ephemeral`: the znode goes with the session, and the next session creates it again.
 * - `persistent`: the znode stays when this process ends without `close`.
 * - `ttl`: the znode is a container. Its child `touch` has the time to live, and is kept alive by writes. When this
 *   process ends, the child goes after `ttlMs`, and the container after it. Watches of the znode itself do not see
 *   those writes.
 */
export type PersistentNodeMode = "ephemeral" | "persistent" | "ttl";

export interface PersistentNodeOptions {
  /** Strings are stored as UTF-8. Default: no data. */
  readonly data?: Uint8Array | string | undefined;
  /** Default `ephemeral`. */
  readonly mode?: PersistentNodeMode | undefined;
  /** The time to live for mode `ttl`, in milliseconds, an integer from 1. */
  readonly ttlMs?: number | undefined;
  /**
   * Gives the name a random prefix and, at its end, ten digits that ascend; see `current`. Only for ephemerals. The
   * name is kept: a znode that is created again stands ahead of those that have come meanwhile, as with Curator's
   * PersistentNode. Use a lock to take turns. Default false.
   */
  readonly sequential?: boolean | undefined;
  /**
   * What to do about a znode of another kind or session at the path: `wait` until it has gone, or `replace` it. A node
   * that is itself replaced reports it as `problem`, and waits until the other has gone. Default `wait`.
   */
  readonly foreign?: "wait" | "replace" | undefined;
  /** The ACL of the znode. Default: the client's. */
  readonly acl?: readonly Acl[] | undefined;
  /** Creates missing znodes above, as persistent znodes or as containers. Default `container`. */
  readonly parents?: boolean | "container" | undefined;
}

export interface PersistentNodeEvents {
  /** The znode was created at this path, for the first time or again. */
  created: [path: string];
  /**
   * A server refuses the znode, for example because of an ACL; it is tried again until `close`. Or another znode has
   * taken its place.
   */
  problem: [error: Error];
}

const TOUCH = "touch";
const TTL_MS_MAX = 0xff_ffff_ffff;

const NODE_RULES: OptionRules<PersistentNodeOptions> = {
  data: rules.bytes,
  mode: rules.oneOf("ephemeral", "persistent", "ttl"),
  ttlMs: rules.integer(1, TTL_MS_MAX),
  sequential: rules.boolean,
  foreign: rules.oneOf("wait", "replace"),
  acl: rules.acl,
  parents: rules.oneOf(true, false, "container"),
};
/** The server adds digits to the path of a sequential znode, so it may end with a slash. */
const PREFIX: Rule = { must: PATH.must, allows: (value) => typeof value === "string" && PATH.allows(`${value}0`) };

/**
 * Keeps a znode with its data until `close`, which deletes it.
 *
 * ```ts
 * await using node = new PersistentNode(zk, "/workers/7", { data: "idle" });
 * await node.ready();
 * await node.setData("busy");
 * ```
 *
 * The znode is created again when somebody deletes it, and in each new session. For others, it is missing from the
 * expiry of a session until then. If another session has an ephemeral at the same path, for example the last run of
 * this program, this one waits until that has gone. A lost reply leaves no second znode behind. Data that others write
 * stays until the next `setData`.
 * Layout: the znode itself; for `ttl` that of Curator's PersistentTtlNode.
 */
export class PersistentNode implements AsyncDisposable {
  /** The path as it was given. */
  readonly path: string;
  readonly events: EventEmitter<PersistentNodeEvents> = backgroundEmitter<PersistentNodeEvents>("A PersistentNode", {
    created: true,
    problem: true,
  });
  private readonly client: Client;
  private readonly mode: PersistentNodeMode;
  private readonly ttlMs: number;
  private readonly foreign: "wait" | "replace";
  private readonly acl: readonly Acl[] | undefined;
  private readonly parents: boolean | "container";
  private readonly closing = new AbortController();
  private readonly readiness = new RetryableDeferred<void>();
  private readonly leftovers = new Leftovers();
  private readonly reportProblem = problemsTo(this.events);
  private bytes: Uint8Array;
  /**
   * `wanted` counts the data changes that callers requested. `stored` is the number of the last one that is known to be
   * stored.
   */
  private wanted = 1;
  private stored = 0;
  private writers: { readonly wanted: number; readonly done: Deferred<void> }[] = [];
  /** The path where the znode is, or was last. */
  private at: string | undefined;
  /** The zxid that created this node's own znode at that path. Undefined while it is not known. */
  private czxid: Zxid | undefined;
  private present = false;
  /** Whether nothing has been sent yet. */
  private isNew = true;
  /** The session in which the znode was last there. */
  private session: SessionId | undefined;
  /** The zxid that created the foreign znode that was last reported as a problem. */
  private reportedCzxid: Zxid | undefined;
  private again = false;
  private running: Promise<void> | undefined;
  /** Resolved when `running` ends, or meets a refusal. */
  private attempt: Deferred<void> | undefined;
  private keepAlive: NodeJS.Timeout | undefined;
  private ended: CoordinationError | undefined;
  private ending: Promise<void> | undefined;
  private watched: string | undefined;

  constructor(client: Client, path: string, options: PersistentNodeOptions = {}) {
    checkRecipe("PersistentNode", client, path, options, NODE_RULES, options?.sequential ? PREFIX : PATH);
    const { mode = "ephemeral", ttlMs, sequential = false, foreign = "wait", parents = "container" } = options;
    if ((mode === "ttl") !== (ttlMs !== undefined)) throw bad(`ttlMs goes with mode "ttl", and with no other.`, path);
    if (sequential && mode !== "ephemeral") throw bad("sequential is for ephemerals.", path);
    this.client = client;
    this.path = path;
    this.mode = mode;
    this.ttlMs = ttlMs ?? 0;
    this.foreign = foreign;
    this.acl = options.acl;
    this.parents = parents;
    this.bytes = ownBytes(options.data ?? "");
    this.at = sequential ? undefined : path;
    this.events.setMaxListeners(0);
    client.events.on("state", this.onState);
    noteBackgroundWrite();
    this.check();
  }

  /** The path of the znode. Undefined while it does not exist, as far as is known. */
  get current(): string | undefined {
    return this.present ? this.at : undefined;
  }

  /** The data that was set last. */
  get data(): Uint8Array {
    return this.bytes;
  }

  /**
   * Resolves when the znode has been created for the first time.
   *
   * @throws CoordinationError the error with which the server refuses the znode, although it is tried again; `TIMEOUT`,
   *   `ABORTED`, `CLOSED`.
   */
  ready(options: WaitOptions = {}): Promise<void> {
    return withBackgroundWrite(within(about(this.client, "creating", this.path), options, this.readiness.promise));
  }

  /**
   * Replaces the data, now and whenever the znode is created again. Resolves when the znode has the data. If the call
   * is given up, the new data is still stored. Of several calls at a time the last one wins, and the others may never
   * show.
   *
   * @throws CoordinationError `TIMEOUT`, `ABORTED`, `CLOSED`
   */
  async setData(data: Uint8Array | string, options: WaitOptions = {}): Promise<void> {
    checkArgument("data", data, rules.bytes, this.path);
    checkWait("setData", options);
    if (this.ended !== undefined) throw this.ended;
    this.bytes = ownBytes(data);
    this.wanted++;
    const done = new Deferred<void>();
    this.writers.push({ wanted: this.wanted, done });
    noteBackgroundWrite();
    this.check();
    return withBackgroundWrite(within(about(this.client, "setting", this.path), options, done.promise));
  }

  /**
   * Stops keeping the znode, and deletes it unless `keep` is true. Resolves when it is gone, or when the client has
   * ended.
   *
   * If the servers do not answer for 3 seconds, an ephemeral is left until the session ends, and a `ttl` znode until it
   * expires. A `persistent` znode would stay, so then this fails with `TIMEOUT`. `timeoutMs` sets another limit, and
   * fails in each mode.
   */
  async close(options: WaitOptions & { readonly keep?: boolean | undefined } = {}): Promise<void> {
    checkOptions("close", options, { ...WAIT_RULES, keep: rules.boolean });
    const { keep = false } = options;
    this.ending ??= this.end(new CoordinationError("CLOSED", `${this.path} is not kept any more`), !keep).catch(
      (error) => {
        // Another call to `close` tries again.
        this.ending = undefined;
        throw error;
      },
    );
    const what = `closing ${this.path}`;
    const { signal, timeoutMs } = options;
    if (this.mode !== "persistent" || keep) return awaitCleanUp(this.client, what, { signal, timeoutMs }, this.ending);
    return withBackgroundWrite(within(what, { signal, timeoutMs: timeoutMs ?? CLEAN_UP_MS }, this.ending));
  }

  /**
   * Resolves when the znode is as it should be, or cannot be for now: it is refused, or another has its path.
   * @internal
   */
  settled(): Promise<void> {
    if (this.running === undefined) return Promise.resolve();
    this.attempt ??= new Deferred();
    return this.attempt.promise;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  // ── What it is and what it should be ───────────────────────────────────────────────────────────────────────

  private readonly onState = (state: SessionState) => {
    if (state === "expired") this.present = this.present && this.mode !== "ephemeral";
    if (state === "connected") this.check();
    if (state === "closed" || state === "auth-failed") this.check();
  };

  private readonly onEvent = (event: WatchEvent) => {
    this.watched = undefined;
    if (event.type === "deleted") this.present = false;
    this.check();
  };

  private check(): void {
    if (this.ended !== undefined) return;
    this.again = true;
    this.running ??= detached(() => this.run());
  }

  private async run(): Promise<void> {
    // Let the constructor end first.
    await undefined;
    const report = (error: Error) => {
      this.readiness.reject(error);
      this.reportProblem(error);
      this.endAttempt();
    };
    const recovery = new Recovery(this.client, report, { isStarted: true });
    try {
      while (this.again && this.ended === undefined)
        await recovery.run(this.closing.signal, () => {
          this.again = false;
          return this.reconcile();
        });
    } catch (error) {
      // The client has ended.
      if (this.ended === undefined) this.ending ??= this.end(error as CoordinationError, false);
    }
    this.running = undefined;
    this.endAttempt();
  }

  private endAttempt(): void {
    this.attempt?.resolve();
    this.attempt = undefined;
  }

  private async reconcile(): Promise<void> {
    const { client, at } = this;
    const { signal } = this.closing;
    if (at === undefined) {
      await this.create();
      return;
    }
    if (this.isNew) {
      await this.begin(at);
      return;
    }
    const stat = await client.exists(at, { watch: this.onEvent, signal });
    this.watched = at;
    if (stat === undefined) {
      await this.create();
      return;
    }
    if (!this.isOwn(stat)) {
      await this.onForeign(at, stat);
      return;
    }
    this.czxid = stat.czxid;
    await this.write(at);
    this.arrived(at, false);
    if (this.mode === "ttl") await this.touch();
  }

  /**
   * The path is usually free at first, so the znode is created and watched in one round trip. If anything else happens,
   * the next reconciliation finds out what.
   */
  private async begin(at: string): Promise<void> {
    this.isNew = false;
    this.watched = at;
    const [created, found] = await Promise.allSettled([
      this.create(),
      this.client.exists(at, { watch: this.onEvent, signal: this.closing.signal }),
    ]);
    const isWatched = found.status === "fulfilled" && found.value !== undefined && found.value.czxid === this.czxid;
    if (created.status === "rejected" || !isWatched) this.again = true;
  }

  private async create(): Promise<void> {
    const { client, bytes, wanted, acl } = this;
    const { signal } = this.closing;
    const mode: CreateMode = this.mode === "ttl" ? "container" : this.mode;
    let path: string;
    let stat: Stat;
    this.czxid = undefined;
    if (this.at === undefined) {
      const slash = this.path.lastIndexOf("/");
      const parents = this.parents !== false;
      const options = { mode, sequential: true, acl, parents, signal, leftovers: this.leftovers };
      ({ path, stat } = await protectedCreate(
        client,
        this.path.slice(0, slash) || "/",
        this.path.slice(slash + 1),
        bytes,
        options,
      ));
    } else {
      try {
        ({ path, stat } = await client.create(this.at, bytes, {
          mode,
          acl,
          parents: this.parents,
          ordered: false,
          signal,
          expectedCodes,
        }));
      } catch (error) {
        if (!isCoordinationError(error, "NODE_EXISTS")) throw error;
        // Another client created it first, or an earlier create was applied although its reply was lost.
        this.again = true;
        return;
      }
    }
    this.at = path;
    this.czxid = stat.czxid;
    this.onStored(wanted);
    this.arrived(path, true);
    if (this.mode === "ttl") await this.touch();
    // The next reconciliation sets the watch.
    if (this.watched !== path) this.again = true;
  }

  private async onForeign(at: string, stat: Stat): Promise<void> {
    this.present = false;
    const { session, foreign } = this;
    // Replace a foreign znode only the first time. Otherwise two nodes with `replace` would replace each other for
    // ever.
    const isOfLastSession = session !== undefined && stat.ephemeralOwner === session;
    if (isOfLastSession || (foreign === "replace" && session === undefined)) await this.replace(at, stat);
    else if (foreign === "replace") this.onReplaced(at, stat);
    // The watch fires when an ephemeral has gone.
    else if (!isEphemeral(stat))
      throw new CoordinationError("NODE_EXISTS", `${at} exists and is not an ephemeral`, { path: at });
  }

  /**
   * Replaces the znode in one transaction, so that the PersistentNode which maintains the foreign znode never finds the
   * path free.
   */
  private async replace(at: string, stat: Stat): Promise<void> {
    const { client, bytes, wanted, acl } = this;
    // If the reply is lost, `close` must not take the new znode for somebody else's.
    this.czxid = undefined;
    const mode: CreateMode = this.mode === "ttl" ? "container" : this.mode;
    const transaction = client.transaction().delete(at, { version: stat.version }).create(at, bytes, { mode, acl });
    // The next reconciliation sets the watch, and sees what others did meanwhile.
    this.again = true;
    try {
      const [, created] = await transaction.commit({ signal: this.closing.signal });
      this.czxid = created.stat.czxid;
      this.onStored(wanted);
      this.arrived(at, true);
    } catch (error) {
      if (!isCoordinationError(error, "NO_NODE", "BAD_VERSION", "NODE_EXISTS")) throw error;
    }
  }

  private onReplaced(at: string, { czxid, ephemeralOwner }: Stat): void {
    if (this.reportedCzxid === czxid) return;
    this.reportedCzxid = czxid;
    const whose = ephemeralOwner === 0n ? "" : ` by session ${formatSessionId(ephemeralOwner)}`;
    const text = `${at} was replaced${whose}: it is created again once that znode is deleted`;
    this.reportProblem(new CoordinationError("NODE_EXISTS", text, { path: at }));
  }

  /**
   * Whether the znode is this node's own: an ephemeral must belong to this session, and in the other modes it must be
   * no ephemeral.
   */
  private isOwn(stat: Stat): boolean {
    return this.mode === "ephemeral" ? stat.ephemeralOwner === this.client.sessionId : !isEphemeral(stat);
  }

  /** Writes the wanted data, unless it is known to be stored. */
  private async write(at: string): Promise<void> {
    if (this.stored === this.wanted) return;
    const { bytes, wanted } = this;
    try {
      // The znode was found, or created by a request whose reply was lost. It may have the data already, and then its
      // watches need not fire.
      const found =
        this.stored === 0 ? await this.client.get(at, { signal: this.closing.signal, expectedCodes }) : undefined;
      if (found?.data.equals(bytes) !== true)
        await this.client.set(at, bytes, { signal: this.closing.signal, expectedCodes });
      this.onStored(wanted);
    } catch (error) {
      if (!isCoordinationError(error, "NO_NODE")) throw error;
      this.again = true;
    }
  }

  private onStored(wanted: number): void {
    this.stored = wanted;
    const done = this.writers.filter((writer) => writer.wanted <= wanted);
    this.writers = this.writers.filter((writer) => writer.wanted > wanted);
    for (const writer of done) writer.done.resolve();
    if (this.wanted > wanted) this.again = true;
  }

  private arrived(path: string, created: boolean): void {
    if (this.ended !== undefined) return;
    const wasPresent = this.present;
    this.present = true;
    this.session = this.client.sessionId;
    this.readiness.resolve();
    if (created || !wasPresent) notify(this.events, "created", path);
  }

  /** Renews the time to live. The write goes to a child, so that watches of the znode itself do not fire. */
  private async touch(): Promise<void> {
    clearTimeout(this.keepAlive);
    this.keepAlive = undefined;
    const { client, acl, ttlMs } = this;
    const { signal } = this.closing;
    const child = `${this.path}/${TOUCH}`;
    try {
      await client.set(child, "", { signal, expectedCodes });
    } catch (error) {
      if (!isCoordinationError(error, "NO_NODE")) throw error;
      await client.create(child, "", { mode: "ttl", ttlMs, acl, signal, expectedCodes }).catch((cause) => {
        // If the container is missing, the znode is created again.
        if (isCoordinationError(cause, "NO_NODE")) this.again = true;
        else if (!isCoordinationError(cause, "NODE_EXISTS")) throw cause;
      });
    }
    if (this.ended === undefined) this.keepAlive = setTimeout(() => this.check(), Math.min(ttlMs / 2, 0x7fff_ffff));
  }

  private async end(error: CoordinationError, remove: boolean): Promise<void> {
    const { client } = this;
    this.ended = error;
    this.present = false;
    clearTimeout(this.keepAlive);
    client.events.off("state", this.onState);
    this.readiness.reject(error);
    for (const { done } of this.writers.splice(0))
      done.reject(withUnknownOutcome(error, "the data may have been stored"));
    this.closing.abort(error);
    await this.running;
    await this.leftovers.allRemoved();
    if (this.at === undefined) return;
    await Promise.all([client.unwatch(this.at, this.onEvent), remove && this.remove(this.at)]);
  }

  /** Deletes the znode, unless another owner has created its own at the path meanwhile. */
  private remove(at: string): Promise<void> {
    const { client } = this;
    return cleanUp(client, async () => {
      // A create whose answer was lost may not have reached the server that answers now.
      const stat = await afterSync(client, {}, () => client.exists(at));
      if (stat === undefined || !this.isOwn(stat)) return;
      this.czxid ??= stat.czxid;
      if (stat.czxid !== this.czxid) return;
      if (this.mode === "ttl") await deleteQuietly(client, `${at}/${TOUCH}`);
      await ifExists(client.delete(at, { version: stat.version, expectedCodes }));
    });
  }
}

function bad(message: string, path?: string): CoordinationError {
  return new CoordinationError("BAD_ARGUMENTS", message, { path });
}
