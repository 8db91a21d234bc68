/**
 * Finds services by name. A process that offers a service registers an instance, and a process that needs it follows
 * the instances.
 */

import type { EventEmitter } from "node:events";
import { type Client, CoordinationError, checkArgument, checkOptions, type OptionRules, rules } from "@rookery/client";
import type { CachedNode, CacheState } from "../caches/cache.ts";
import { ChildrenCache } from "../caches/caches.ts";
import { PersistentNode } from "../nodes/persistent-node.ts";
import { detached } from "../support/async-context.ts";
import { awaitCleanUp, CLEAN_UP_MS, NO_TIMEOUT } from "../support/await-clean-up.ts";
import { ifExists, limitsOf } from "../support/calls.ts";
import {
  CODEC,
  checkRecipe,
  NAME,
  POSITIVE_INTEGER,
  STRATEGY,
  syncResult,
  WITHOUT_ACL,
  WITHOUT_TIMEOUT,
} from "../support/checks.ts";
import { encodeWith } from "../support/codec.ts";
import { messageOf } from "../support/describe-error.ts";
import { type Changes, type ChangesOptions, Feed } from "../support/feed.ts";
import { Leftovers } from "../support/leftovers.ts";
import { backgroundEmitter } from "../support/listeners.ts";
import { withBackgroundWrite } from "../support/multi-step-outcome.ts";
import { notify, reportProblem } from "../support/notify.ts";
import { isRunning, readOnceInOrder, removeInOrder, runSerially } from "../support/run-serially.ts";
import { checkWait, limit, type WaitOptions, within } from "../support/waiting.ts";
import { findById } from "./by-id.ts";
import { type InstanceCodec, jsonInstances, type ServiceInstance } from "./instance.ts";
import { roundRobin, type Strategy } from "./strategies.ts";

export interface DiscoveryOptions<Payload> {
  /** Default: Curator's JSON. */
  readonly codec?: InstanceCodec<Payload> | undefined;
}

/** A znode below a service that holds no instance, or not the one that it should. */
export interface InstanceProblem {
  readonly path: string;
  readonly error: Error;
}

export interface CallLimit {
  readonly signal?: AbortSignal | undefined;
  readonly timeoutMs?: number | undefined;
}

export interface DiscoveryEvents {
  /**
   * An instance registered here is missing: a server refuses it, or another process has registered one with the same
   * id.
   */
  problem: [problem: InstanceProblem];
}

interface Registration<Payload> {
  instance: ServiceInstance<Payload>;
  readonly node: PersistentNode;
}

/** How many reads a query has under way at a time. */
const READS = 32;

const DISCOVERY_RULES: OptionRules<DiscoveryOptions<unknown>> = { codec: CODEC };
const PROVIDER_RULES: OptionRules<ProviderOptions<unknown>> = {
  ...WITHOUT_TIMEOUT,
  strategy: STRATEGY,
  filter: rules.function,
  down: rules.object,
  nowMs: rules.function,
};
const DOWN_RULES: OptionRules<DownPolicy> = { errors: rules.any, downMs: rules.any };

/**
 * Registers instances and finds those of others.
 *
 * ```ts
 * await using discovery = new ServiceDiscovery(zk, "/services");
 * await discovery.register(serviceInstance({ name: "mail", port: 25 }));
 * await using provider = discovery.provider("mail");
 * await provider.ready();
 * const instance = provider.get();
 * ```
 *
 * A registered instance is kept: it is created again after the session has expired or somebody has deleted it, until it
 * is unregistered or this object is closed. If this process ends in another way, dynamic instances go with its session.
 * If two processes register the same id, the later one has it. The other one gets a `problem`, and has the id again
 * afterwards.
 * Layout: `<path>/<name>/<id>` with JSON, as in Curator's x-discovery.
 */
export class ServiceDiscovery<Payload = unknown> implements AsyncDisposable {
  readonly path: string;
  readonly events: EventEmitter<DiscoveryEvents> = backgroundEmitter<DiscoveryEvents>("A ServiceDiscovery", {
    problem: true,
  });
  private readonly client: Client;
  private readonly codec: InstanceCodec<Payload>;
  private readonly leftovers = new Leftovers();
  private readonly registered = new Map<string, Registration<Payload>>();
  private readonly open = new Set<AsyncDisposable>();
  private isClosed = false;

  constructor(client: Client, path: string, options: DiscoveryOptions<Payload> = {}) {
    checkRecipe("ServiceDiscovery", client, path, options, { ...DISCOVERY_RULES, ...WITHOUT_ACL });
    this.client = client;
    this.path = path;
    this.codec = options.codec ?? (jsonInstances as InstanceCodec<Payload>);
  }

  /** The instances that are registered here. */
  get instances(): readonly ServiceInstance<Payload>[] {
    return [...this.registered.values()].map(({ instance }) => instance);
  }

  /**
   * Registers an instance, in place of any other with its name and id. Resolves when others can see it. If the call is
   * given up or refused, the instance is not registered.
   *
   * @throws CoordinationError `BAD_ARGUMENTS` if it is registered here already, `TIMEOUT`, `ABORTED`, `NO_AUTH` …
   */
  async register(instance: ServiceInstance<Payload>, options: WaitOptions = {}): Promise<void> {
    checkArgument("instance", instance, rules.object);
    checkWait("register", options);
    this.checkOpen();
    const { name, id, serviceType } = instance;
    const path = this.pathOf(name, id);
    if (serviceType === "DYNAMIC_SEQUENTIAL")
      throw new CoordinationError("BAD_ARGUMENTS", "instances of type DYNAMIC_SEQUENTIAL cannot be registered.", {
        path,
      });
    const data = encodeWith(this.codec, instance);
    await limit(`registering ${path}`, options, (signal) =>
      runSerially(this.client, this.path, signal, () => this.registerNow(instance, path, data, signal)),
    );
  }

  private async registerNow(
    instance: ServiceInstance<Payload>,
    path: string,
    data: Uint8Array,
    signal: AbortSignal,
  ): Promise<void> {
    const { name, id, serviceType } = instance;
    this.checkOpen();
    if (this.registered.has(path))
      throw new CoordinationError("BAD_ARGUMENTS", `${name} ${id} is registered already: update it.`, { path });
    const node = new PersistentNode(this.client, path, {
      data,
      mode: serviceType === "DYNAMIC" ? "ephemeral" : "persistent",
      foreign: "replace",
    });
    node.events.on("problem", (error) => reportProblem(this.events, { path, error }, error));
    this.registered.set(path, { instance, node });
    try {
      await node.ready({ signal });
    } catch (error) {
      this.registered.delete(path);
      // The znode is deleted as soon as there is a connection.
      this.leftovers.remove(() => node.close(NO_TIMEOUT));
      throw error;
    }
  }

  /**
   * Replaces the description of an instance that is registered here. Its type cannot change. Resolves when others can
   * see it.
   *
   * @throws CoordinationError `BAD_ARGUMENTS` if it is not registered here.
   */
  async update(instance: ServiceInstance<Payload>, options: WaitOptions = {}): Promise<void> {
    checkArgument("instance", instance, rules.object);
    checkWait("update", options);
    const path = this.pathOf(instance.name, instance.id);
    const data = encodeWith(this.codec, instance);
    await limit(`updating ${path}`, options, async (signal) => {
      const { stored } = await runSerially(this.client, this.path, signal, async () => {
        const entry = this.entryOf(instance, path);
        entry.instance = instance;
        const stored = entry.node.setData(data, { signal });
        // An instance that is refused or replaced may wait for ever, and must not hold up later calls.
        await Promise.race([stored, entry.node.settled()]);
        return { stored };
      });
      await stored;
    });
  }

  private entryOf({ name, id, serviceType }: ServiceInstance<Payload>, path: string): Registration<Payload> {
    const entry = this.registered.get(path);
    if (entry === undefined) throw new CoordinationError("BAD_ARGUMENTS", `${name} ${id} is not registered here.`);
    if (entry.instance.serviceType !== serviceType)
      throw new CoordinationError(
        "BAD_ARGUMENTS",
        `${name} ${id} is ${entry.instance.serviceType}: register it again.`,
      );
    return entry;
  }

  /**
   * Resolves when the instance is gone. If the call is given up, the removal goes on in the background. Does nothing if
   * the instance is not registered here.
   */
  async unregister(instance: Pick<ServiceInstance, "name" | "id">, options: WaitOptions = {}): Promise<void> {
    checkArgument("instance", instance, rules.object);
    checkWait("unregister", options);
    const { name, id } = instance;
    const path = this.pathOf(name, id);
    const { client, registered } = this;
    const isQueued = isRunning(client, this.path);
    // The instance may be of any type if its `register` still waits.
    const staysWithoutSession = registered.get(path)?.instance.serviceType !== "DYNAMIC";
    const removed = removeInOrder(client, this.path, async () => {
      const entry = registered.get(path);
      registered.delete(path);
      await entry?.node.close(options);
    });
    if (!isQueued) return removed;
    // The wait for earlier calls has the limits that `close` of the node has.
    const what = `unregistering ${path}`;
    if (!staysWithoutSession) return awaitCleanUp(client, what, options, removed);
    return withBackgroundWrite(within(what, { ...options, timeoutMs: options.timeoutMs ?? CLEAN_UP_MS }, removed));
  }

  /** The names of all services, sorted. */
  names(options: CallLimit = {}): Promise<string[]> {
    return this.childrenOf(this.path, options);
  }

  /**
   * The instances of a service as they are now, sorted by id. @throws the codec's error if it cannot read one of them.
   */
  async query(name: string, options: CallLimit = {}): Promise<ServiceInstance<Payload>[]> {
    const path = this.pathOf(name);
    return limit(`reading ${path}`, options, async (signal) => {
      const each = { signal, timeoutMs: options.timeoutMs };
      const ids = await this.childrenOf(path, each);
      const found: ServiceInstance<Payload>[] = [];
      for (let at = 0; at < ids.length; at += READS) {
        const part = await Promise.all(ids.slice(at, at + READS).map((id) => this.read(this.pathOf(name, id), each)));
        found.push(...part.filter((instance) => instance !== undefined));
      }
      return found;
    });
  }

  /**
   * One instance as it is now; undefined if there is none.
   *
   * @throws The codec's error if it cannot read the instance. A `SyntaxError` or `TypeError` names the znode.
   */
  async find(name: string, id: string, options: CallLimit = {}): Promise<ServiceInstance<Payload> | undefined> {
    checkWait("find", options);
    const path = this.pathOf(name, id);
    return readOnceInOrder(this.client, this.path, options, (limits) => this.read(path, limits));
  }

  private async read(path: string, options: CallLimit): Promise<ServiceInstance<Payload> | undefined> {
    const found = await ifExists(this.client.get(path, limitsOf(options)));
    try {
      return found && this.codec.decode(found.data);
    } catch (cause) {
      // Programs may test for the codec's error, so its class stays, and an error of their own class is not touched.
      const Class = [SyntaxError, TypeError].find((each) => Object(cause).constructor === each);
      throw Class === undefined ? cause : new Class(`${path} holds no instance: ${messageOf(cause)}`, { cause });
    }
  }

  /** Follows the instances of a service. The cache is closed with this object. */
  cache(name: string): ServiceCache<Payload> {
    this.checkOpen();
    const cache: ServiceCache<Payload> = new ServiceCache<Payload>(this.client, this.pathOf(name), this.codec, () =>
      this.open.delete(cache),
    );
    this.open.add(cache);
    return cache;
  }

  /** Follows the instances of a service and chooses among them. The provider is closed with this object. */
  provider(name: string, options: ProviderOptions<Payload> = {}): ServiceProvider<Payload> {
    return new ServiceProvider<Payload>(() => this.cache(name), options);
  }

  /**
   * Unregisters all instances that were registered here, of every type, and closes caches and providers. Resolves when
   * the instances are gone. If the servers do not answer for 3 seconds, dynamic instances are left to the end of the
   * session, and for others this fails with `TIMEOUT`. If the call is given up, the removal goes on in the background.
   */
  async close(options: WaitOptions = {}): Promise<void> {
    checkWait("close", options);
    this.isClosed = true;
    const nodes = [...this.registered.values()].map(({ node }) => node.close(options));
    this.registered.clear();
    const left = awaitCleanUp(this.client, `closing ${this.path}`, options, this.leftovers.allRemoved());
    const caches = Promise.all([...this.open].map((each) => each[Symbol.asyncDispose]()));
    await Promise.all([...nodes, left, withBackgroundWrite(within(`closing ${this.path}`, options, caches))]);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  private checkOpen(): void {
    if (this.isClosed) throw new CoordinationError("CLOSED", "the discovery is closed");
  }

  private pathOf(name: string, id?: string): string {
    checkArgument("name", name, NAME);
    if (id !== undefined) checkArgument("id", id, NAME);
    const service = `${this.path === "/" ? "" : this.path}/${name}`;
    return id === undefined ? service : `${service}/${id}`;
  }

  private async childrenOf(path: string, options: CallLimit): Promise<string[]> {
    const { client } = this;
    const found = await readOnceInOrder(client, this.path, options, (limits) =>
      ifExists(client.getChildren(path, limits)),
    );
    return [...(found?.children ?? [])].sort();
  }
}

export type ServiceChange<Payload = unknown> =
  | { readonly type: "added" | "changed" | "removed"; readonly instance: ServiceInstance<Payload> }
  | { readonly type: "resynchronized" };

export interface ServiceCacheEvents<Payload> {
  change: [change: ServiceChange<Payload>];
  /** A znode below the service cannot be read, and does not count as an instance. */
  problem: [problem: InstanceProblem];
}

/** The instances of one service. While there is no connection, they are those that were seen last. */
export class ServiceCache<Payload = unknown> implements AsyncDisposable {
  readonly events: EventEmitter<ServiceCacheEvents<Payload>> = backgroundEmitter<ServiceCacheEvents<Payload>>(
    "A ServiceCache",
    { change: true, problem: true },
  );
  private readonly cache: ChildrenCache;
  private readonly codec: InstanceCodec<Payload>;
  private readonly onClose: () => void;
  private readonly feed = new Feed<ServiceChange<Payload>>();
  private readonly byPath = new Map<string, ServiceInstance<Payload>>();
  private sorted: readonly ServiceInstance<Payload>[] | undefined;

  /** @internal */
  constructor(client: Client, path: string, codec: InstanceCodec<Payload>, onClose: () => void) {
    this.codec = codec;
    this.onClose = onClose;
    this.events.setMaxListeners(0);
    this.cache = new ChildrenCache(client, path);
    this.cache.events.on("problem", (error) => this.reportProblem(error.path ?? path, error));
    this.cache.events.on("change", (change) => {
      if (change.type === "resynchronized") this.notify({ type: "resynchronized" });
      else if (change.type !== "initialized") this.put(change.path, change.node);
    });
    void detached(() => this.feed.endWith(this.cache.changes({ bufferMax: 1 })));
  }

  get state(): CacheState {
    return this.cache.state;
  }

  /** Resolves when the instances are known. @throws CoordinationError `TIMEOUT`, `ABORTED`, `CLOSED` … */
  ready(options: WaitOptions = {}): Promise<void> {
    return this.cache.ready(options);
  }

  /** All instances that there are now, sorted by id. The same array while nothing changes. */
  get instances(): readonly ServiceInstance<Payload>[] {
    this.sorted ??= Object.freeze([...this.byPath.values()].sort((a, b) => (a.id < b.id ? -1 : 1)));
    return this.sorted;
  }

  /**
   * The changes from now on. The iterator ends with the cache or the client, and throws the error that either failed
   * with.
   */
  changes(options: ChangesOptions = {}): Changes<ServiceChange<Payload>> {
    return this.feed.changes(options);
  }

  async close(): Promise<void> {
    this.onClose();
    await this.cache.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  private put(path: string, node: CachedNode | undefined): void {
    const previous = this.byPath.get(path);
    const instance = node && this.decode(path, node.data ?? Buffer.alloc(0));
    if (instance === undefined && previous === undefined) return;
    this.sorted = undefined;
    if (instance === undefined) {
      this.byPath.delete(path);
      this.notify({ type: "removed", instance: previous as ServiceInstance<Payload> });
    } else {
      this.byPath.set(path, instance);
      this.notify({ type: previous === undefined ? "added" : "changed", instance });
    }
  }

  private decode(path: string, data: Buffer): ServiceInstance<Payload> | undefined {
    try {
      return this.codec.decode(data);
    } catch (error) {
      this.reportProblem(path, error as Error);
      return undefined;
    }
  }

  private reportProblem(path: string, error: Error): void {
    reportProblem(this.events as EventEmitter<{ problem: [InstanceProblem] }>, { path, error }, error);
  }

  private notify(change: ServiceChange<Payload>): void {
    this.feed.put(change);
    notify(this.events as EventEmitter<{ change: [ServiceChange<Payload>] }>, "change", change);
  }
}

/** When an instance is taken out of rotation, because its users report errors. */
export interface DownPolicy {
  /** How many errors take an instance out of use, a positive integer. Default 2. */
  readonly errors?: number | undefined;
  /**
   * How long after its first error an instance is used again, in milliseconds. Its errors are forgotten then. Default
   * 30_000.
   */
  readonly downMs?: number | undefined;
}

export interface ProviderOptions<Payload> {
  /** Default: {@link roundRobin}. */
  readonly strategy?: Strategy<Payload> | undefined;
  /**
   * Decides which instances may be used. Instances that are not enabled are left out in any case. Default: all others.
   * Each `get` asks it about every instance.
   */
  readonly filter?: ((instance: ServiceInstance<Payload>) => boolean) | undefined;
  readonly down?: DownPolicy | undefined;
  /** A monotonic clock in milliseconds. Default: `performance.now`. */
  readonly nowMs?: (() => number) | undefined;
}

/** An instance in use, until it is released. */
export interface InstanceUse<Payload> extends Disposable {
  readonly instance: ServiceInstance<Payload>;
  /** Does nothing if the instance was released before. */
  release(): void;
}

/** Chooses among the instances of a service. */
export class ServiceProvider<Payload = unknown> implements AsyncDisposable {
  readonly cache: ServiceCache<Payload>;
  private readonly strategy: Strategy<Payload>;
  private readonly filter: ProviderOptions<Payload>["filter"];
  private readonly errorsMax: number;
  private readonly downMs: number;
  private readonly nowMs: () => number;
  /** The errors of each instance by its id, counted from the first one. */
  private readonly errors = new Map<string, { count: number; readonly sinceMs: number }>();
  private last: readonly ServiceInstance<Payload>[] = [];
  /** The cache's instances of which `last` was made, and when the first that is down among them comes back. */
  private basis: { readonly instances: unknown; readonly untilMs: number } | undefined;

  /** @internal */
  constructor(openCache: () => ServiceCache<Payload>, options: ProviderOptions<Payload>) {
    checkOptions("provider", options, PROVIDER_RULES);
    checkOptions("down", options.down, DOWN_RULES);
    const { strategy = roundRobin<Payload>(), filter, down = {}, nowMs = () => performance.now() } = options;
    const { errors = 2, downMs = 30_000 } = down;
    // Open the cache only after all options have been checked.
    checkArgument("down.errors", errors, POSITIVE_INTEGER);
    checkArgument("down.downMs", downMs, POSITIVE_INTEGER);
    this.cache = openCache();
    this.strategy = strategy;
    this.filter = filter;
    this.errorsMax = errors;
    this.downMs = downMs;
    this.nowMs = nowMs;
    this.cache.events.on("change", (change) => {
      // An instance that is registered again begins without errors.
      if (change.type === "removed") this.errors.delete(change.instance.id);
    });
  }

  ready(options: WaitOptions = {}): Promise<void> {
    return this.cache.ready(options);
  }

  /** The instances that can be used now, sorted by id: enabled, accepted by the filter, and not down. */
  all(): readonly ServiceInstance<Payload>[] {
    const { last, basis, filter } = this;
    const { instances } = this.cache;
    // A filter may depend on anything, so it is asked each time.
    if (filter === undefined && basis?.instances === instances && !this.hasPassed(basis.untilMs)) return last;
    let untilMs = Number.POSITIVE_INFINITY;
    const now = instances.filter((instance) => {
      if (!instance.enabled || (filter !== undefined && !syncResult("The result of filter", filter(instance))))
        return false;
      const backMs = this.downUntilMs(instance);
      if (backMs !== undefined) untilMs = Math.min(untilMs, backMs);
      return backMs === undefined;
    });
    this.basis = { instances, untilMs };
    // The same array for the same instances, so that strategies see that nothing has changed.
    if (now.length !== last.length || now.some((instance, at) => instance !== last[at])) this.last = now;
    return this.last;
  }

  /**
   * The strategy's choice among the instances that can be used now; undefined if there are none. Some strategies choose
   * by `key`.
   */
  get(key?: string): ServiceInstance<Payload> | undefined {
    const all = this.all();
    return all.length === 0 ? undefined : syncResult("The result of choose", this.strategy.choose(all, key));
  }

  /** Like `get`, and reports to the strategy how long the instance is in use: `using use = provider.use();` */
  use(key?: string): InstanceUse<Payload> | undefined {
    const instance = this.get(key);
    if (instance === undefined) return undefined;
    this.strategy.onUse?.(instance);
    let released = false;
    const release = () => {
      if (!released) this.strategy.onDone?.(instance);
      released = true;
    };
    return { instance, release, [Symbol.dispose]: release };
  }

  /** Reports that the use of an instance has failed. After some errors the instance is not chosen for a while. */
  noteError(instance: ServiceInstance<Payload>): void {
    if (findById(this.cache.instances, instance.id) === undefined) return;
    this.basis = undefined;
    this.forget(instance.id);
    const errors = this.errors.get(instance.id);
    if (errors === undefined) this.errors.set(instance.id, { count: 1, sinceMs: this.nowMs() });
    else errors.count++;
  }

  close(): Promise<void> {
    return this.cache.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** Undefined if the instance is not down. */
  private downUntilMs({ id }: ServiceInstance<Payload>): number | undefined {
    if (this.errors.size === 0) return undefined;
    this.forget(id);
    const errors = this.errors.get(id);
    return errors !== undefined && errors.count >= this.errorsMax ? errors.sinceMs + this.downMs : undefined;
  }

  private hasPassed(timeMs: number): boolean {
    return timeMs !== Number.POSITIVE_INFINITY && this.nowMs() >= timeMs;
  }

  private forget(id: string): void {
    const errors = this.errors.get(id);
    if (errors !== undefined && this.hasPassed(errors.sinceMs + this.downMs)) this.errors.delete(id);
  }
}
