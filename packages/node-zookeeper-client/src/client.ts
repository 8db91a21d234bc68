/** The calls of node-zookeeper-client, and its events. `connection-manager.ts` has the session. */
import assert from "node:assert";
import { EventEmitter } from "node:events";
import type { Stat as ClientStat, WatchableOptions } from "@rookery/client";
import { type ACL, fromAcl } from "./acl.ts";
import {
  aclOf,
  type Callback,
  type CreateArgument,
  callbackOf,
  checkPath,
  checkSize,
  creationOf,
  dataOf,
  optionalAndCallback,
  versionOf,
} from "./arguments.ts";
import { CloseWaiters } from "./close-waiters.ts";
import { type Call, ConnectionManager, STATES } from "./connection-manager.ts";
import type { Watcher } from "./event.ts";
import { Exception } from "./exception.ts";
import { type Option, withDefaults } from "./options.ts";
import { type Stat, statOf } from "./stat.ts";
import { State } from "./state.ts";
import { Transaction } from "./transaction.ts";
import type { WatchKind } from "./watchers.ts";

/** The connection states that are reported to programs, each with its event. */
const STATE_EVENTS = new Map<number, readonly [State, string]>([
  [STATES.DISCONNECTED, [State.DISCONNECTED, "disconnected"]],
  [STATES.CONNECTED, [State.SYNC_CONNECTED, "connected"]],
  [STATES.SESSION_EXPIRED, [State.EXPIRED, "expired"]],
  [STATES.AUTHENTICATION_FAILED, [State.AUTH_FAILED, "authenticationFailed"]],
]);
/** How many listings of one subtree are in flight. */
const LISTINGS_MAX = 64;
const FIRST_RETRY_MS = 1000;

/** The type of `on`, `once` and `addListener`. */
export interface Listen<This> {
  (event: "state", listener: (state: State) => void): This;
  /** Node's own signature has a type parameter, too. */
  <_Event>(event: string | symbol, listener: Parameters<EventEmitter["on"]>[1]): This;
}

/** @param connectionString - `host:port,host:port/chroot`. */
export function createClient(connectionString: string, options?: Partial<Option> | null): Client {
  assert(typeof connectionString === "string" && connectionString !== "", "The connection string must name a server.");
  assert(typeof (options || {}) === "object", `The options must be an object, not ${typeof options}.`);
  return new Client(connectionString, withDefaults(options || {}));
}

/**
 * Emits `state` with each new {@link State}, and `connected`, `disconnected`, `expired` and `authenticationFailed`. A
 * method's last overload has all its arguments, since types such as `Parameters` are inferred from that one.
 */
export class Client extends EventEmitter {
  readonly options: Option;
  /**
   * `state` is 0 disconnected, 1 connecting, 2 connected, -1 closing, -2 closed, -3 expired, or -4 after a failed
   * authentication.
   */
  readonly connectionManager: EventEmitter & { readonly state: number };
  state = State.DISCONNECTED;
  declare on: Listen<this>;
  declare once: Listen<this>;
  declare addListener: Listen<this>;

  /** @internal */
  constructor(connectionString: string, options: Option) {
    super();
    this.options = options;
    this.connectionManager = new ConnectionManager(connectionString, options);
    const waiters = new CloseWaiters(this);
    let wasClosing = false;
    this.connectionManager.on("state", (code: number) => {
      const [state, event = ""] = STATE_EVENTS.get(code) ?? [];
      const endsClose = wasClosing;
      wasClosing = code === STATES.CLOSING;
      if (wasClosing) waiters.onClosing();
      if (state === undefined) return;
      if (state === this.state) {
        if (endsClose) waiters.onClosed();
        return;
      }
      this.state = state;
      this.emit(event);
      this.emit("state", state);
    });
  }

  /** Not a `#private` field, which the proxies and derived objects of promisifying libraries would lack. */
  private get manager(): ConnectionManager {
    return this.connectionManager as ConnectionManager;
  }

  connect(): void {
    this.manager.connect();
  }

  close(): void {
    this.manager.close();
  }

  getState(): State {
    return this.state;
  }

  getSessionId(): Buffer {
    return this.manager.getSessionId();
  }

  getSessionPassword(): Buffer {
    return this.manager.getSessionPassword();
  }

  getSessionTimeout(): number {
    return this.manager.getSessionTimeout();
  }

  addAuthInfo(scheme: string, auth: Buffer): void {
    assert(typeof scheme === "string" && scheme !== "", 'The scheme must be a name, such as "digest".');
    assert(Buffer.isBuffer(auth), `The credentials must be a Buffer, not ${typeof auth}.`);
    this.manager.addAuthInfo(scheme, Buffer.from(auth));
  }

  create(path: string, ...rest: [...CreateArgument[], Callback<[path: string]>]): void;
  create(
    path: string,
    a: CreateArgument,
    b: CreateArgument,
    c: CreateArgument,
    callback: Callback<[path: string]>,
  ): void;
  create(path: string, ...rest: [...CreateArgument[], Callback<[path: string]>]): void {
    checkPath(path);
    const callback = callbackOf(rest.findLast((each) => typeof each === "function"));
    const { data, options } = creationOf(rest);
    checkSize(data);
    this.call(
      callback,
      (client) => client.create(path, data, options),
      (created) => [created.path],
    );
  }

  /** Creates each missing znode of the path, all with the same data, ACL and mode. */
  mkdirp(path: string, ...rest: [...CreateArgument[], Callback<[path: string]>]): void;
  mkdirp(
    path: string,
    a: CreateArgument,
    b: CreateArgument,
    c: CreateArgument,
    callback: Callback<[path: string]>,
  ): void;
  mkdirp(path: string, ...rest: [...CreateArgument[], Callback<[path: string]>]): void {
    checkPath(path);
    const callback = callbackOf(rest.findLast((each) => typeof each === "function"));
    const given = rest.flatMap((each) =>
      typeof each === "function" ? [] : [Buffer.isBuffer(each) ? dataOf(each) : each],
    );
    const createFrom = (start: number): void => {
      const end = path.indexOf("/", start + 1);
      const current = end < 0 ? path : path.slice(0, end);
      this.create(current, ...given, (error) => {
        if (error !== null && error.code !== Exception.NODE_EXISTS) callback(error, current);
        else if (end < 0) callback(null, current);
        else createFrom(end);
      });
    };
    createFrom(0);
  }

  remove(path: string, ...rest: [Callback] | [version: number, callback: Callback]): void;
  remove(path: string, version: number, callback: Callback): void;
  remove(path: string, ...rest: [Callback] | [version: number, callback: Callback]): void {
    checkPath(path);
    const [version, callback] = optionalAndCallback(rest);
    const options = versionOf(version);
    this.call(
      callback,
      (client) => client.delete(path, options),
      () => [],
    );
  }

  /** Removes a subtree, the deepest znodes first. It is not atomic, and the version applies to each znode. */
  removeRecursive(path: string, ...rest: [Callback] | [version: number, callback: Callback]): void {
    const [given, callback] = optionalAndCallback(rest);
    const { version } = versionOf(given);
    this.listSubTreeBFS(path, (listError, paths) => {
      const removeNext = (error: Exception | null): void => {
        if (error !== null && error.code !== Exception.NO_NODE) callback(error);
        else if (paths.length === 0) callback(null);
        else this.remove(paths.pop() as string, version, removeNext);
      };
      if (listError === null) removeNext(null);
      else callback(listError);
    });
  }

  /** The paths of a subtree, level by level. */
  listSubTreeBFS(path: string, callback: Callback<[paths: string[]]>): void {
    const done = callbackOf(callback);
    const paths = [path];
    let asked = 0;
    let answered = 0;
    let hasFailed = false;
    /** The replies that have overtaken that of a retried call. */
    const lists = new Map<number, string[]>();
    const ask = (): void => {
      while (asked < Math.min(paths.length, answered + LISTINGS_MAX)) list(asked++);
      if (answered === paths.length) done(null, paths);
    };
    const list = (at: number): void =>
      this.getChildren(paths[at] as string, (error, children) => {
        if (hasFailed) return;
        hasFailed = error !== null;
        if (error !== null) return done(error);
        for (lists.set(at, children); lists.has(answered); lists.delete(answered++)) {
          const parent = paths[answered] === "/" ? "" : paths[answered];
          for (const child of lists.get(answered) ?? []) paths.push(`${parent}/${child}`);
        }
        ask();
      });
    ask();
  }

  setData(
    path: string,
    data: Buffer | null,
    ...rest: [Callback<[stat: Stat]>] | [version: number, callback: Callback<[stat: Stat]>]
  ): void;
  setData(path: string, data: Buffer | null, version: number, callback: Callback<[stat: Stat]>): void;
  setData(
    path: string,
    data: Buffer | null,
    ...rest: [Callback<[stat: Stat]>] | [version: number, callback: Callback<[stat: Stat]>]
  ): void {
    checkPath(path);
    const [version, callback] = optionalAndCallback(rest);
    const own = dataOf(data);
    const options = versionOf(version);
    checkSize(own);
    this.call(
      callback,
      (client) => client.set(path, own, options),
      (stat) => [statOf(stat)],
    );
  }

  /** The data is undefined if the znode's is null. */
  getData(path: string, callback: Callback<[data: Buffer, stat: Stat]>): void;
  getData(path: string, watcher: Watcher | undefined, callback: Callback<[data: Buffer, stat: Stat]>): void;
  getData(path: string, ...rest: unknown[]): void {
    const { callback, options, watch } = this.readOf("data", path, rest);
    this.call(
      callback,
      (client) => client.get(path, options),
      ({ data, isNull, stat }) => [isNull ? undefined : data, watch(stat)],
    );
  }

  /** The Stat is null if there is no such znode. */
  exists(path: string, callback: Callback<[stat: Stat]>): void;
  exists(path: string, watcher: Watcher | undefined, callback: Callback<[stat: Stat]>): void;
  exists(path: string, ...rest: unknown[]): void {
    const { callback, options, watch } = this.readOf("data", path, rest);
    this.call(
      callback,
      (client) => client.exists(path, options),
      (stat) => [watch(stat)],
    );
  }

  getChildren(path: string, callback: Callback<[children: string[], stat: Stat]>): void;
  getChildren(path: string, watcher: Watcher | undefined, callback: Callback<[children: string[], stat: Stat]>): void;
  getChildren(path: string, ...rest: unknown[]): void {
    const { callback, options, watch } = this.readOf("children", path, rest);
    this.call(
      callback,
      (client) => client.getChildren(path, options),
      ({ children, stat }) => [children, watch(stat)],
    );
  }

  getACL(path: string, callback: Callback<[acls: ACL[], stat: Stat]>): void {
    checkPath(path);
    this.call(
      callbackOf(callback),
      (client) => client.getAcl(path),
      ({ acl, stat }) => [acl.map(fromAcl), statOf(stat)],
    );
  }

  setACL(
    path: string,
    acls: readonly ACL[],
    ...rest: [Callback<[stat: Stat]>] | [version: number, callback: Callback<[stat: Stat]>]
  ): void;
  setACL(path: string, acls: readonly ACL[], version: number, callback: Callback<[stat: Stat]>): void;
  setACL(
    path: string,
    acls: readonly ACL[],
    ...rest: [Callback<[stat: Stat]>] | [version: number, callback: Callback<[stat: Stat]>]
  ): void {
    checkPath(path);
    const [version, callback] = optionalAndCallback(rest);
    const acl = aclOf(acls);
    const options = versionOf(version);
    this.call(
      callback,
      (client) => client.setAcl(path, acl, options),
      (stat) => [statOf(stat)],
    );
  }

  transaction(): Transaction {
    return new Transaction(this.manager);
  }

  /**
   * Reads `path, [watcher], callback`. `watch` registers the watcher when the reply has come, and converts the reply's
   * Stat.
   */
  private readOf(kind: WatchKind, path: string, rest: readonly unknown[]) {
    checkPath(path);
    const [given, callback] = optionalAndCallback(rest);
    const watcher = typeof given === "function" ? (given as Watcher) : undefined;
    const options: WatchableOptions = { watch: watcher && this.manager.onEvent };
    const watch = (stat: ClientStat | undefined) => {
      if (watcher !== undefined) this.manager.watchers.add(kind, path, watcher, stat);
      return stat === undefined ? null : statOf(stat);
    };
    return { callback, options, watch };
  }

  /** Sends a request, and repeats it after `CONNECTION_LOSS` as often as the option `retries` allows. */
  private call<T>(callback: Callback<unknown[]>, send: Call<T>["send"], resultsOf: (reply: T) => unknown[]): void {
    const { retries } = this.options;
    assert(typeof retries === "number" && retries >= 0, `The option retries must be 0 or more, not ${retries}.`);
    let attempts = 0;
    const call: Call<T> = {
      send,
      succeed: (reply) => callback(null, ...resultsOf(reply)),
      fail: (error) => {
        if (error.code !== Exception.CONNECTION_LOSS || attempts >= retries) return callback(error);
        const pauseMs = Math.min(FIRST_RETRY_MS * 2 ** attempts++, this.getSessionTimeout());
        setTimeout(() => this.manager.queue(call), pauseMs);
      },
    };
    this.manager.queue(call);
  }
}

// Libraries that wrap each method in a promise find them with `for … in`.
for (const name of Object.getOwnPropertyNames(Client.prototype)) {
  if (!["constructor", "manager", "readOf", "call"].includes(name))
    Object.defineProperty(Client.prototype, name, { enumerable: true });
}
