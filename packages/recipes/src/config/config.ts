/** Configuration that all processes share and that changes while they run. */

import type { EventEmitter } from "node:events";
import {
  type Client,
  CoordinationError,
  checkArgument,
  checkOptions,
  isCoordinationError,
  type OptionRules,
  rules,
  type SessionState,
  type Stat,
  type Watch,
  type WatchEvent,
  type Zxid,
} from "@rookery/client";
import type { CacheState } from "../caches/cache.ts";
import { detached } from "../support/async-context.ts";
import { awaitCleanUp } from "../support/await-clean-up.ts";
import { isInterruption, upToDate } from "../support/calls.ts";
import { checkRecipe, NAME, syncResult, WITHOUT_ACL, withMethods } from "../support/checks.ts";
import { Deferred, RetryableDeferred } from "../support/deferred.ts";
import type { AnyTransaction } from "../support/exactly-once-write.ts";
import { type Changes, type ChangesOptions, Feed } from "../support/feed.ts";
import { exactText, isWellFormed } from "../support/json.ts";
import { backgroundEmitter } from "../support/listeners.ts";
import { notify, reportProblem } from "../support/notify.ts";
import { backoffMs, Recovery } from "../support/recovery.ts";
import { runSerially } from "../support/run-serially.ts";
import { addUnchanged, creationsBelow, isChanged, isUnguarded } from "../support/same-node.ts";
import { addSetIfUnchanged, VERSION_MIN } from "../support/versions.ts";
import { abortable, about, follow, limit, WAIT_RULES, type WaitOptions, within } from "../support/waiting.ts";
import type { Setting } from "./settings.ts";
import { RefusedChanges } from "./withheld-values.ts";

// biome-ignore lint/suspicious/noExplicitAny: a setting takes its own values only, so that no other type fits all of them.
export type ConfigSchema = Readonly<Record<string, Setting<any>>>;

/** The values of a schema by name. The object is immutable, and all its values are from one consistent state. */
export type ConfigValues<Schema extends ConfigSchema> = {
  readonly [Name in keyof Schema]: Schema[Name] extends Setting<infer Value> ? Value : never;
};

export interface ConfigOptions<Schema extends ConfigSchema> {
  /** The settings by name. Each value is the text of a child znode. */
  readonly schema: Schema;
}

/** What changed in one transaction. */
export interface ConfigChange<Schema extends ConfigSchema> {
  readonly type: "changed";
  readonly names: readonly (keyof Schema & string)[];
  readonly values: ConfigValues<Schema>;
  readonly previous: ConfigValues<Schema>;
}

/** A stored value that is not used. The last good value stays in force. */
export interface ConfigProblem {
  readonly path: string;
  /** Empty if the configuration as a whole cannot be read. That is tried again after a backoff. */
  readonly name: string;
  /** What is wrong, human-readable. */
  readonly what: string;
  /** What the value must be, human-readable. */
  readonly allowed: string;
}

export interface ConfigEvents<Schema extends ConfigSchema> {
  /** The changes that the iterators get, emitted synchronously. */
  change: [change: ConfigChange<Schema>];
  problem: [problem: ConfigProblem];
}

/** What a write expects of a value's znode: this version, or that there is none. */
export type ExpectedVersion = number | "absent";

export interface SetOptions extends WaitOptions {
  /**
   * The write fails with `BAD_VERSION`, `NO_NODE` or `NODE_EXISTS` unless the znode is as expected. Default: any state
   * is accepted.
   */
  readonly version?: ExpectedVersion | undefined;
}

export interface SetAllOptions<Schema extends ConfigSchema> extends WaitOptions {
  /** Like `version` of `set`, by name. */
  readonly versions?: { readonly [Name in keyof Schema]?: ExpectedVersion | undefined } | undefined;
}

/** What the last read found in a value's znode. */
interface Stored {
  readonly version: number;
  /**
   * Distinguishes the znode from another one at the same path. A znode that is created again begins again at version 0.
   */
  readonly czxid: Zxid | undefined;
  readonly text: string;
}

/** How often a write is tried while others create and delete the same znodes. */
const TRIES = 20;

const CONFIG_RULES: OptionRules<ConfigOptions<ConfigSchema>> = { schema: rules.required(rules.object) };
const SETTING = withMethods("a setting, such as setting.number()", "parse", "format");
const VERSION = rules.either(rules.integer(VERSION_MIN), rules.oneOf("absent"));
const SET_RULES: OptionRules<SetOptions> = { ...WAIT_RULES, version: VERSION };
const SET_ALL_RULES: OptionRules<SetAllOptions<ConfigSchema>> = { ...WAIT_RULES, versions: rules.object };

/**
 * Values below one znode, typed by a schema. They follow what is stored there.
 *
 * ```ts
 * const config = new Config(zk, "/app/config", {
 *   schema: { poolSize: number({ default: 10, min: 1 }), name: string() },
 * });
 * await config.ready();
 * for await (const change of config.changes())
 *   if (change.type === "changed") resize(change.values.poolSize);
 * ```
 *
 * All values are read as of one moment. Values that one `setAll`, or any transaction, has stored show together or not
 * at all. An earlier state never follows a later one. A stored value that is not allowed is reported as a problem, and
 * the last good value stays in force. The values that were changed together with it wait until it is corrected or they
 * are stored again. A process that starts has no last good value, so it is not ready while a stored value is not
 * allowed. While there is no
 * connection, the values are those seen last. After that, also in another session, the differences are reported.
 *
 * All values together must fit in one reply (`replyBytesMax`; servers allow about 1 MB). More than 999 settings need
 * a larger `multiRead.maxOps` on the servers. A configuration needs ZooKeeper 3.6 or later.
 * Layout: `<path>/<name>` with the value as UTF-8 text, which any tool can read and write.
 */
export class Config<Schema extends ConfigSchema> implements AsyncDisposable {
  readonly path: string;
  readonly events: EventEmitter<ConfigEvents<Schema>> = backgroundEmitter<ConfigEvents<Schema>>("A Config", {
    change: true,
    problem: true,
  });
  private readonly client: Client;
  private readonly schema: Schema;
  private readonly names: readonly (keyof Schema & string)[];
  private readonly paths: ReadonlySet<string>;
  private readonly feed = new Feed<ConfigChange<Schema>>();
  private readonly readiness = new RetryableDeferred<void>();
  private readonly closing = new AbortController();
  private readonly stored = new Map<string, Stored | undefined>();
  /** The text of each value in force; undefined if that is the default. */
  private readonly taken = new Map<string, string | undefined>();
  /** How many znodes had been created below the path by the last read. */
  private creations: number | undefined;
  private refusedChanges = new RefusedChanges();
  /** The values that are allowed, but wait for one that is not. */
  private readonly heldBack = new Map<string, unknown>();
  private readonly wrong = new Map<string, ConfigProblem>();
  private readonly watch: Promise<Watch | undefined>;
  private good: ConfigValues<Schema> | undefined;
  private current: CacheState = "loading";
  /** Whether `ready` has been called, so that its caller receives a failure. */
  private isAwaited = false;
  private again = false;
  private running = false;
  private readonly recovery: Recovery;
  /** How many reads in a row have found a value that an ACL hides. No event reports when it becomes readable. */
  private refusals = 0;
  private retry: NodeJS.Timeout | undefined;
  /** Why the configuration is not followed any more. */
  private endReason: Error | undefined;
  /** Calls that wait for the next read to begin and complete. */
  private waiters: Deferred<void>[] = [];

  constructor(client: Client, path: string, options: ConfigOptions<Schema>) {
    checkRecipe("Config", client, path, options, { ...CONFIG_RULES, ...WITHOUT_ACL });
    const { schema } = options;
    this.client = client;
    this.path = path;
    this.schema = schema;
    this.names = Object.keys(schema);
    for (const name of this.names) {
      checkArgument("A name in the schema", name, NAME, path);
      checkArgument(`schema.${name}`, schema[name], SETTING, path);
    }
    this.paths = new Set(this.names.map((name) => this.pathOf(name)));
    this.events.setMaxListeners(0);
    client.events.on("state", this.onState);
    this.recovery = new Recovery(client, (error) => this.onRefusal(error));
    this.watch = detached(() => this.open());
  }

  /** The same states as those of a cache. */
  get state(): CacheState {
    return this.current;
  }

  /**
   * Resolves when there are values.
   *
   * @throws CoordinationError `BAD_ARGUMENTS` if a stored value is not allowed, or one without a default is missing:
   *   the message says which. The configuration is followed all the same, and there are values as soon as that value
   *   has been stored. `TIMEOUT`, `ABORTED`, `CLOSED` …
   */
  ready(options: WaitOptions = {}): Promise<void> {
    this.isAwaited = true;
    return within(about(this.client, "reading", this.path), options, this.readiness.promise);
  }

  /**
   * All values from one consistent state. A change makes another object. @throws CoordinationError if there are no
   * values yet.
   */
  get values(): ConfigValues<Schema> {
    if (this.good === undefined)
      throw new CoordinationError("BAD_ARGUMENTS", `${this.path} has no values yet: wait for ready().`);
    return this.good;
  }

  /** The versions of the stored values, for `set`. Undefined for a value that is not stored. */
  get versions(): { readonly [Name in keyof Schema]: number | undefined } {
    const versions = this.names.map((name) => [name, this.stored.get(name)?.version]);
    return Object.fromEntries(versions) as { [Name in keyof Schema]: number | undefined };
  }

  /** Stored values that are not used, by name. */
  get problems(): ReadonlyMap<string, ConfigProblem> {
    return new Map(this.wrong);
  }

  /**
   * The changes from now on. The iterator ends when the configuration or its client is closed, and throws the error
   * that either failed with. A reader that lags by more than `bufferMax` gets a `resync`, and must look at `values`
   * again.
   */
  changes(options: ChangesOptions = {}): Changes<ConfigChange<Schema>> {
    return this.feed.changes(options);
  }

  // ── Writing ────────────────────────────────────────────────────────────────────────────────────────────────

  /**
   * Stores a value. Resolves when `values` shows it, or a value that somebody stored after it.
   *
   * @throws CoordinationError `BAD_ARGUMENTS` if the value is not allowed; `BAD_VERSION`, `NO_NODE`, `NODE_EXISTS` if
   *   `version` is not what is stored; `CONNECTION_LOSS`: the value may have been stored.
   */
  async set<Name extends keyof Schema & string>(
    name: Name,
    value: ConfigValues<Schema>[Name],
    options: SetOptions = {},
  ): Promise<void> {
    checkOptions("set", options, SET_RULES);
    const { version, signal, timeoutMs } = options;
    const values = { [name]: value } as unknown as Partial<ConfigValues<Schema>>;
    const versions = { [name]: version } as { [Each in keyof Schema]?: ExpectedVersion | undefined };
    return this.setAll(values, { signal, timeoutMs, versions });
  }

  /** Stores several values atomically, or none of them. Everything else is as in `set`. */
  async setAll(values: Partial<ConfigValues<Schema>>, options: SetAllOptions<Schema> = {}): Promise<void> {
    checkArgument("values", values, rules.object);
    checkOptions("setAll", options, SET_ALL_RULES);
    checkOptions("versions", options.versions, Object.fromEntries(this.names.map((name) => [name, VERSION])));
    const texts = new Map<string, string>();
    for (const [name, value] of Object.entries(values)) texts.set(name, this.textOf(name, value));
    await this.inOrder(options, this.storing(texts, new Map(Object.entries(options.versions ?? {}))));
  }

  /**
   * Deletes a stored value, so that the default is in force. Succeeds if nothing is stored. Everything else is as in
   * `set`.
   */
  async unset(name: keyof Schema & string, options: SetOptions = {}): Promise<void> {
    checkOptions("unset", options, SET_RULES);
    const { version } = options;
    this.settingOf(name);
    const expected = typeof version === "number" ? version : undefined;
    await this.inOrder(options, this.storing(new Map([[name, undefined]]), new Map([[name, expected]])));
  }

  /** Runs a write after this client's earlier writes of the configuration. */
  private inOrder<T>({ signal, timeoutMs }: WaitOptions, act: (signal: AbortSignal) => Promise<T>): Promise<T> {
    return this.untilEnd(`writing ${this.path}`, { signal, timeoutMs }, (limits) =>
      runSerially(this.client, this.path, limits, () => act(limits)),
    );
  }

  /**
   * Returns the function that stores the texts.
   *
   * @param texts - The texts by name. Undefined deletes a value.
   * @param wereRead - The expected versions were read from the znodes, so −1 does not stand for any version.
   */
  private storing(
    texts: ReadonlyMap<string, string | undefined>,
    expected: ReadonlyMap<string, ExpectedVersion | undefined>,
    wereRead = false,
  ): (signal: AbortSignal) => Promise<void> {
    // The caller's version belongs to the znode that was read last. Remember which znode that is.
    const targets = [...texts.keys()].flatMap((name) => {
      const stored = this.stored.get(name);
      return stored !== undefined && stored.version === expected.get(name) ? [{ name, czxid: stored.czxid }] : [];
    });
    let isGuarded = targets.length > 0;
    const tryOnce = async (signal: AbortSignal) => {
      const other = targets.find(({ name, czxid }) => (this.stored.get(name)?.czxid ?? czxid) !== czxid);
      if (other !== undefined) throw recreatedError(this.pathOf(other.name));
      const transaction: AnyTransaction = this.client.transaction();
      if (isGuarded && this.creations !== undefined) addUnchanged(transaction, this.path, this.creations);
      let creates = false;
      for (const [name, text] of texts) {
        const version = expected.get(name) ?? (this.stored.get(name) === undefined ? "absent" : -1);
        if (text === undefined) transaction.delete(this.pathOf(name), { version: version === "absent" ? -1 : version });
        else if (version === "absent") {
          transaction.create(this.pathOf(name), text);
          creates = true;
        } else if (wereRead) addSetIfUnchanged(transaction, this.pathOf(name), text, version);
        else transaction.set(this.pathOf(name), text, { version });
      }
      if (creates) await this.client.ensurePath(this.path, { signal });
      try {
        await transaction.commit({ signal });
      } catch (error) {
        if (isUnguarded(error)) isGuarded = false;
        if (isUnguarded(error) || isChanged(error)) return false;
        // The znode was created or deleted since the last read. If the caller gave a `version`, the caller gets the
        // error.
        const moved = isCoordinationError(error, "NO_NODE", "NODE_EXISTS");
        const name = moved ? error.path?.slice(this.pathOf("").length) : undefined;
        if (name === undefined || expected.get(name) !== undefined) throw error;
        // A value that was to be deleted is gone, so the write is done. Otherwise try again.
        return texts.has(name) && texts.get(name) === undefined;
      }
      return true;
    };
    return (signal) => this.write(signal, tryOnce);
  }

  /**
   * Stores what `change` makes of the stored value. Calls `change` again if somebody else has stored a value meanwhile.
   * Resolves with the value that was stored.
   *
   * @throws CoordinationError `BAD_ARGUMENTS` if the stored value is not allowed. `set` replaces such a value.
   */
  async update<Name extends keyof Schema & string>(
    name: Name,
    change: (value: ConfigValues<Schema>[Name]) => ConfigValues<Schema>[Name],
    options: WaitOptions = {},
  ): Promise<ConfigValues<Schema>[Name]> {
    const act = async (signal: AbortSignal) => {
      for (;;) {
        await upToDate(this.client, signal, () => abortable(this.refresh(), signal));
        const { values, heldBack } = this;
        const problem = heldBack.has(name) ? undefined : this.wrong.get(name);
        // `change` would get an older value, and its result would replace the stored one.
        if (problem !== undefined) throw problemError(problem);
        const stored = heldBack.has(name) ? (heldBack.get(name) as ConfigValues<Schema>[Name]) : values[name];
        const next = syncResult("The result of change", change(stored));
        const texts = new Map([[name, this.textOf(name, next)]]);
        const version = this.stored.get(name)?.version ?? "absent";
        try {
          await this.storing(texts, new Map([[name, version]]), version === -1)(signal);
          return next;
        } catch (error) {
          if (!isCoordinationError(error, "BAD_VERSION", "NO_NODE", "NODE_EXISTS")) throw error;
        }
      }
    };
    return limit(about(this.client, "updating", this.pathOf(name)), options, (signal) => {
      checkArgument("change", change, rules.function);
      return this.inOrder({ signal }, act);
    });
  }

  /** Calls `act` until it returns true. Each retry starts from freshly read values. */
  private async write(signal: AbortSignal, act: (signal: AbortSignal) => Promise<boolean>): Promise<void> {
    await abortable(this.firstRead(), signal);
    for (let tries = 1; !(await act(signal)); tries++) {
      if (tries === TRIES)
        throw new CoordinationError(
          "OVERLOADED",
          `writing ${this.path}: others have created and deleted it ${TRIES} times`,
        );
      await this.client.sync(this.path, { signal });
      await abortable(this.refresh(), signal);
    }
    try {
      await abortable(this.refresh(), signal);
    } catch (error) {
      if (!isCoordinationError(error)) throw error;
      // The value was stored, and somebody else may have replaced it by now.
      const { code, message, path, operation, cause } = error;
      throw new CoordinationError(code, message, { outcome: "unknown", path, operation, cause });
    }
  }

  /** Like {@link limit}. The end of this configuration ends `act`, too, with `CLOSED`. */
  private untilEnd<T>(what: string, options: WaitOptions, act: (signal: AbortSignal) => Promise<T>): Promise<T> {
    return limit(what, options, async (limits) => {
      const ended = new AbortController();
      const unfollow = follow(ended, [limits, this.closing.signal]);
      try {
        return await act(ended.signal);
      } catch (error) {
        const { endReason } = this;
        if (endReason === undefined || limits.aborted || !isCoordinationError(error, "ABORTED")) throw error;
        const { outcome, path, operation } = error;
        const code = isCoordinationError(endReason) ? endReason.code : "CLOSED";
        throw new CoordinationError(code, `${what}: ${endReason.message}`, {
          outcome,
          path,
          operation,
          cause: endReason,
        });
      } finally {
        unfollow();
      }
    });
  }

  private textOf(name: string, value: unknown): string {
    const setting = this.settingOf(name);
    try {
      const text = setting.format(syncResult("The value to store", value));
      checkArgument("The result of format", text, rules.string);
      if (!isWellFormed(text)) throw new Error("UTF-8 cannot hold half of a surrogate pair");
      syncResult("The result of parse", setting.parse(text));
      return text;
    } catch (cause) {
      const text = `${this.pathOf(name)}: ${(cause as Error).message}; it must be ${setting.allowed}.`;
      throw new CoordinationError("BAD_ARGUMENTS", text, { cause, path: this.pathOf(name) });
    }
  }

  private settingOf(name: string): ConfigSchema[string] {
    const setting = Object.hasOwn(this.schema, name) ? this.schema[name] : undefined;
    if (setting !== undefined) return setting;
    throw new CoordinationError("BAD_ARGUMENTS", `${name} is none of ${this.names.join(", ")}.`);
  }

  private pathOf(name: string): string {
    return `${this.path === "/" ? "" : this.path}/${name}`;
  }

  // ── Reading ────────────────────────────────────────────────────────────────────────────────────────────────

  private async open(): Promise<Watch | undefined> {
    // Let the constructor end first.
    await undefined;
    const { client, path, closing } = this;
    const set = () => client.watch(path, { recursive: true, onEvent: (event) => this.onEvent(event) });
    try {
      const watch = await new Recovery(client, (error) => this.onRefusal(error)).run(closing.signal, set);
      this.scheduleRead();
      return watch;
    } catch (error) {
      this.fail(error);
      return undefined;
    }
  }

  private onEvent(event: WatchEvent): void {
    if (event.type !== "gap") {
      if (this.paths.has(event.path)) this.scheduleRead();
      return;
    }
    if (event.reason !== "closed") this.scheduleRead();
    // Learn why the client has ended, from the error of a call.
    else this.client.exists(this.path).catch((error) => this.fail(error));
  }

  private readonly onState = (state: SessionState) => {
    // A gap follows as soon as the watch is set again.
    if (this.current === "live" && state !== "connected" && state !== "read-only") this.current = "stale";
  };

  /** Resolves when the values have been read at least once. */
  private firstRead(): Promise<void> {
    return this.current === "loading" ? this.refresh() : Promise.resolve();
  }

  /** Resolves after a read that begins later than this call. */
  private refresh(): Promise<void> {
    if (this.endReason !== undefined) return Promise.reject(this.endReason);
    const waiter = new Deferred<void>();
    this.waiters.push(waiter);
    this.scheduleRead();
    return waiter.promise;
  }

  private scheduleRead(): void {
    this.again = true;
    if (!this.running) void detached(() => this.run());
  }

  private async run(): Promise<void> {
    this.running = true;
    while (this.again && !this.hasEnded) {
      this.again = false;
      clearTimeout(this.retry);
      const waiters = this.waiters.splice(0);
      try {
        await this.read();
        this.recovery.onSuccess();
        for (const waiter of waiters) waiter.resolve();
      } catch (error) {
        this.waiters.unshift(...waiters);
        // If the configuration ended during this read, nothing else would settle these waiters.
        if (this.endReason !== undefined) this.endWaits(this.endReason);
        else this.onReadFailure(error);
      }
    }
    this.running = false;
  }

  private onReadFailure(error: unknown): void {
    if (this.current === "live") this.current = "stale";
    try {
      this.readAgainIn(this.recovery.onFailure(error, this.closing.signal));
      if (!isInterruption(error)) this.endWaits(error as Error);
    } catch {
      this.fail(error);
    }
  }

  private readAgainIn(ms: number): void {
    if (!this.hasEnded) this.retry = setTimeout(() => this.scheduleRead(), ms);
  }

  private onRefusal(error: Error): void {
    const problem = Object.freeze({ path: this.path, name: "", what: error.message, allowed: "readable" });
    reportProblem(this.events as EventEmitter<{ problem: [ConfigProblem] }>, problem, error);
  }

  private async read(): Promise<void> {
    const { client, names } = this;
    const { signal } = this.closing;
    const batch = client.reads();
    batch.get(this.path);
    for (const name of names) batch.get(this.pathOf(name));
    const results = (await batch.commit({ signal })) as readonly unknown[];
    if (this.hasEnded) return;
    const [above, ...found] = results as readonly Found[];
    const parent = above !== undefined && "stat" in above ? above.stat : undefined;
    this.creations = parent && creationsBelow(parent);
    this.take(parent, found);
    if (found.some((one) => isCoordinationError(one) && one.code !== "NO_NODE"))
      this.readAgainIn(backoffMs(this.refusals++));
    else this.refusals = 0;
  }

  private take(parent: Stat | undefined, found: readonly Found[]): void {
    const { refusedChanges, taken } = this;
    const { stats, refused, fresh } = this.parse(found);
    refusedChanges.onRead(parent, stats);
    const candidates = this.good === undefined ? [] : [...fresh.keys()];
    // mutation: config-holds-back
    const waiting = refusedChanges.heldBack(refused.keys(), candidates);
    this.heldBack.clear();
    for (const [name, cause] of waiting) {
      this.heldBack.set(name, fresh.get(name)?.value);
      refused.set(name, `it was changed together with ${cause}, which is not allowed`);
    }
    const values: Record<string, unknown> = { ...this.good };
    const changed: (keyof Schema & string)[] = [];
    // At the start, nothing shows which values were stored together with a refused one, or what it was before.
    const complete = this.good !== undefined || refused.size === 0;
    for (const name of this.names) {
      const what = refused.get(name);
      const next = fresh.get(name);
      if (what === undefined) {
        refusedChanges.onTaken(name);
        this.wrong.delete(name);
        if (next === undefined) continue;
        values[name] = next.value;
        taken.set(name, next.text);
        changed.push(name);
      } else {
        this.report(name, what);
      }
    }
    this.onTaken(values as ConfigValues<Schema>, changed, complete);
  }

  /** Records what is stored. `refused` says what is wrong, and `fresh` has the allowed values that are not in force. */
  private parse(found: readonly Found[]) {
    const stats = new Map<string, Stat | undefined>();
    const refused = new Map<string, string>();
    const fresh = new Map<string, { readonly text: string | undefined; readonly value: unknown }>();
    for (const [at, name] of this.names.entries()) {
      const setting = this.settingOf(name);
      const one = found[at] as Found;
      if ("stat" in one) stats.set(name, one.stat);
      else if (one.code === "NO_NODE") stats.set(name, undefined);
      try {
        const text = textIn(one);
        this.stored.set(name, text === undefined ? undefined : { text, ...identityOf(one as Read) });
        if (text === undefined && setting.default === undefined) throw new Error("it is missing");
        if (this.taken.has(name) && this.taken.get(name) === text) continue;
        const value = text === undefined ? setting.default : syncResult("The result of parse", setting.parse(text));
        fresh.set(name, { text, value });
      } catch (error) {
        if ("stat" in one) this.stored.set(name, { text: "", ...identityOf(one) });
        refused.set(name, String((error as Error).message));
      }
    }
    return { stats, refused, fresh };
  }

  private onTaken(values: ConfigValues<Schema>, names: readonly (keyof Schema & string)[], complete: boolean): void {
    const { good: previous } = this;
    const { state } = this.client;
    this.current = state === "connected" || state === "read-only" ? "live" : "stale";
    if (!complete) {
      const texts = [...this.wrong.values()].map(
        ({ path, what, allowed }) => `${path}: ${what}; it must be ${allowed}.`,
      );
      this.readiness.reject(new CoordinationError("BAD_ARGUMENTS", texts.join(" "), { path: this.path }));
      // No value is used until all are valid. The next read parses them all again.
      this.taken.clear();
      this.refusedChanges = new RefusedChanges();
      return;
    }
    if (previous !== undefined && names.length === 0) return;
    this.good = Object.freeze(values);
    this.readiness.resolve();
    if (previous === undefined) return;
    const change: ConfigChange<Schema> = Object.freeze({ type: "changed", names, values: this.good, previous });
    this.feed.put(change);
    notify(this.events as EventEmitter<{ change: [ConfigChange<Schema>] }>, "change", change);
  }

  /** Reports a problem, unless it is the same as the last one of this value. */
  private report(name: string, what: string): void {
    if (this.wrong.get(name)?.what === what) return;
    const problem: ConfigProblem = Object.freeze({
      path: this.pathOf(name),
      name,
      what,
      allowed: this.settingOf(name).allowed,
    });
    this.wrong.set(name, problem);
    reportProblem(this.events as EventEmitter<{ problem: [ConfigProblem] }>, problem, problemError(problem));
  }

  // ── End ────────────────────────────────────────────────────────────────────────────────────────────────────

  private get hasEnded(): boolean {
    return this.current === "closed" || this.current === "failed";
  }

  private fail(error: unknown): void {
    if (isCoordinationError(error, "CLOSED")) this.end("closed", error);
    else this.end("failed", error as Error);
  }

  private end(state: "closed" | "failed", error?: Error): void {
    if (this.hasEnded) return;
    this.current = state;
    this.client.events.off("state", this.onState);
    const reason = error ?? new CoordinationError("CLOSED", `${this.path} is not followed any more`);
    this.endReason = reason;
    clearTimeout(this.retry);
    this.closing.abort(reason);
    this.readiness.reject(reason);
    this.endWaits(reason);
    this.feed.close(state === "failed" ? error : undefined, this.isAwaited && this.good === undefined);
    // If the server cannot be reached now, the watch ends with the connection.
    if (state === "failed") this.unwatch().catch(() => {});
  }

  private endWaits(reason: Error): void {
    for (const waiter of this.waiters.splice(0)) waiter.reject(reason);
  }

  /**
   * Stops following at once. Calls that wait fail with `CLOSED`. Resolves when the server has removed the watch, if
   * there is a connection. The values stay.
   */
  async close(): Promise<void> {
    this.end("closed");
    await this.unwatch();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** Removes the watch. Without a connection this happens in the background, as soon as the watch has been set. */
  private async unwatch(): Promise<void> {
    const done = this.watch.then((watch) => watch?.close());
    if (this.client.state === "connected" || this.client.state === "read-only")
      await awaitCleanUp(this.client, `closing ${this.path}`, undefined, done);
    else done.catch(() => {});
  }
}

interface Read {
  readonly data: Buffer;
  readonly stat: Stat;
}
type Found = Read | CoordinationError;

function identityOf({ stat }: Read): Pick<Stored, "version" | "czxid"> {
  return { version: stat.version, czxid: stat.czxid };
}

function problemError({ path, what, allowed }: ConfigProblem): CoordinationError {
  return new CoordinationError("BAD_ARGUMENTS", `${path}: ${what}; it must be ${allowed}`, { path });
}

function recreatedError(path: string): CoordinationError {
  return new CoordinationError("BAD_VERSION", `${path} was deleted and created again`, { path });
}

/** The text of a value; undefined if there is no znode. @throws if the znode cannot be read, or does not hold text. */
function textIn(found: Found): string | undefined {
  if (found instanceof CoordinationError) {
    if (found.code === "NO_NODE") return undefined;
    throw found;
  }
  return exactText(found.data);
}
