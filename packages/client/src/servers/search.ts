/**
 * Finds a server for a session. A search tries all addresses in rounds, with pauses between the rounds. A server that
 * accepts a connection and does not answer does not block the search: after a delay the next address is tried in
 * parallel.
 * Fallback servers have rounds of their own, so that neither list waits for silent servers of the other.
 */
import { ProtocolError } from "@rookery/protocol/client";
import { authenticatorOf } from "../auth/authenticator.ts";
import { connectionChanged } from "../diagnostics.ts";
import type { Environment } from "../environment.ts";
import type { SessionOptions } from "../options/session-options.ts";
import { Connection } from "../session/connection.ts";
import { Handshake, type HandshakeHost } from "../session/handshake.ts";
import type { Reliance } from "../session/reliance.ts";
import { throwLater } from "../watches/watch.ts";
import { formatHost, type Host } from "./connect-string.ts";
import type { ServerList } from "./server-list.ts";
import { byWeight } from "./spread.ts";

/**
 * The first round after a loss begins at a random moment within this many milliseconds, so that not all clients come at
 * once.
 */
const FIRST_PAUSE_MS = 50;
/**
 * After a round without success, the search pauses for a random part of this time, in milliseconds. The time doubles
 * with each round, up to `ROUND_PAUSE_MS_MAX`.
 */
const ROUND_PAUSE_MS = 200;
const ROUND_PAUSE_MS_MAX = 5000;
/** The longest pause as a fraction of the session timeout, and the same while a lease is running out. */
const PAUSE_FRACTION = 1 / 3;
const LEASE_PAUSE_FRACTION = 1 / 30;
/** The minimum timeout of one attempt, in milliseconds. */
const ANSWER_MS_MIN = 500;
/**
 * The TCP connect timeout, in milliseconds. A load balancer may route the connection to a dead server, and the kernel
 * then retransmits the SYN for two minutes. A new connection may reach another server.
 */
const OPEN_MS_MAX = 5000;
/**
 * When a server has been silent for this fraction of the session timeout, or for `STAGGER_MS_MAX`, the next address is
 * tried in parallel.
 */
const STAGGER_FRACTION = 1 / 30;
const STAGGER_MS_MAX = 1000;
/** How many failures are kept as the cause of an error. */
const ERRORS_MAX = 8;

export interface SearchHost extends HandshakeHost {
  readonly servers: ServerList;
  readonly reliance: Reliance;
  /** The session's timeout, in milliseconds. */
  readonly timeoutMs: number;
  /** Whether the next server must resume an existing session. */
  readonly isGlobal: boolean;
  /** False as soon as a server has been found, or the session is over. */
  readonly needsServer: boolean;
  /** Called when every attempt of a round failed because the server broke the protocol. */
  failProtocol(error: Error): void;
}

export class Search {
  /**
   * How many connections in a row broke soon after they were made. Each one doubles the pause before the next search.
   */
  shortLivedCount = 0;
  private readonly host: SearchHost;
  private readonly options: SessionOptions;
  private readonly environment: Environment;
  private isRunning = false;
  private readonly attempts = new Set<Connection>();
  /** The errors of attempts that were ended because another server was faster. */
  private readonly overtaken = new WeakSet<Error>();
  /** The attempt whose server has granted the session, while it authenticates and is not overdue. */
  private authenticating: { readonly connection: Connection; readonly over: Promise<void>; end(): void } | undefined;
  private isFallingBack = false;
  /** Whether the process has been warned of the credentials since the last connection. */
  private isWarned = false;
  /** The functions that end the current pauses early. */
  private readonly pauses = new Set<() => void>();
  private lastErrors: readonly Error[] = [];
  /** The last server of the session, and the server to try first, both in the format of {@link nameOf}. */
  private lastServer = "";
  private preferredServer = "";

  constructor(host: SearchHost, options: SessionOptions, environment: Environment) {
    this.host = host;
    this.options = options;
    this.environment = environment;
  }

  /** Looks for a server until there is one, or none is needed. */
  start(again: boolean): void {
    if (this.isRunning) return;
    this.isRunning = true;
    this.rounds(again).then(
      () => {
        this.isRunning = false;
        // The new connection may have broken before this callback ran.
        if (this.host.needsServer) this.start(true);
      },
      (error: Error) => {
        this.isRunning = false;
        this.host.failProtocol(error);
      },
    );
  }

  /** Ends the attempts that are under way. If a server is still needed, the next round begins at once. */
  interrupt(error: Error): void {
    for (const attempt of Array.from(this.attempts)) attempt.end(error);
  }

  /** Ends the pause between two rounds. */
  wake(): void {
    for (const end of Array.from(this.pauses)) end();
  }

  /** Ends attempts at servers that are not in the list. */
  keepOnly(hosts: readonly Host[]): void {
    for (const attempt of Array.from(this.attempts)) endUnlessIn(hosts, attempt);
  }

  /**
   * Called when this server has granted the session. Ends all other attempts, since only one server at a time may be
   * asked for a session.
   */
  granted(connection: Connection): void {
    this.endAllBut(connection);
    if (this.options.sasl === undefined) return;
    // Another attempt would resume the new session, and so take it from this server.
    let resolve = () => {};
    const over = new Promise<void>((given) => {
      resolve = given;
    });
    const end = () => {
      timer.stop();
      if (this.authenticating?.connection === connection) this.authenticating = undefined;
      resolve();
    };
    const timer = this.environment.after(this.resumeStaggerMs, end);
    this.authenticating = { connection, over, end };
  }

  private endAllBut(connection: Connection): void {
    for (const attempt of Array.from(this.attempts)) {
      if (attempt !== connection) {
        const error = new Error(`${connection.name} was faster than ${attempt.name}`);
        this.overtaken.add(error);
        attempt.end(error);
      }
    }
  }

  /** Called when the handshake with this server has succeeded. A session has one connection, so other attempts end. */
  found(connection: Connection): void {
    this.endAllBut(connection);
    this.isWarned = false;
    this.lastServer = connection.name;
    this.preferredServer = "";
    this.wake();
  }

  /**
   * Called when an attempt has failed for its credentials, and the search goes on. That looks like an outage, but may
   * never end by itself. So it is reported once even if nobody listens.
   */
  lacksCredentials(error: unknown): void {
    if (this.isWarned || this.options.onConnectError !== undefined || !this.host.needsServer) return;
    this.isWarned = true;
    const text = `The client cannot authenticate, and tries again: ${Object(error).message ?? String(error)}`;
    process.emitWarning(text, { type: "CoordinationWarning", code: "ROOKERY_CANNOT_AUTHENTICATE" });
  }

  /** Called when the connection has broken. */
  lost(error: Error): void {
    this.lastErrors = [error];
  }

  /** Makes the next round begin with this server. */
  prefer(server: string): void {
    this.preferredServer = server;
  }

  /** Why the recent connection attempts failed. */
  get cause(): Error | undefined {
    const errors = this.lastErrors;
    return errors.length > 1 ? new AggregateError(errors, errors.map(({ message }) => message).join("; ")) : errors[0];
  }

  private async rounds(again: boolean): Promise<void> {
    if (again) await this.pause(FIRST_PAUSE_MS * 2 ** Math.min(this.shortLivedCount, 10));
    await this.repeat(() => this.round());
  }

  private async repeat(round: () => Promise<unknown>): Promise<void> {
    const { host } = this;
    for (let count = 0; host.needsServer; count++) {
      await round();
      if (host.needsServer) await this.pause(ROUND_PAUSE_MS * 2 ** Math.min(count, 10));
    }
  }

  /** Begins the rounds of the fallback servers, unless they are under way. */
  private async fallBack(): Promise<void> {
    if (this.isFallingBack) return;
    const { host } = this;
    this.isFallingBack = true;
    await this.repeat(async () => this.tryAll((await host.servers.find(host.timeoutMs)).fallbacks));
    this.isFallingBack = false;
  }

  /** Tries each address once. Throws if every attempt failed because the server broke the protocol. */
  private async round(): Promise<void> {
    const { host } = this;
    const found = await host.servers.find(host.timeoutMs);
    for (const error of found.errors) this.report(error);
    const hasFallbacks = found.fallbacks.length > 0;
    const timer = hasFallbacks ? this.environment.after(this.staggerMs, () => void this.fallBack()) : undefined;
    const errors = [...found.errors, ...(await this.tryAll(found.hosts))];
    timer?.stop();
    if (!host.needsServer) return;
    this.lastErrors = errors.slice(-ERRORS_MAX);
    const violations = errors.filter((error) => error instanceof ProtocolError);
    if (hasFallbacks) void this.fallBack();
    else if (violations.length > 0 && violations.length === errors.length) throw violations[0] as Error;
  }

  /**
   * Resolves with the errors of the attempts, when all have failed or no server is needed any more. With a lease it
   * does not wait for silent servers if another has refused, since that one may serve again after an election.
   */
  private async tryAll(hosts: readonly Host[]): Promise<Error[]> {
    const { host } = this;
    const errors: Error[] = [];
    const running = new Set<Promise<void>>();
    for (const each of this.hostsInOrder(hosts)) {
      let addresses: readonly string[] = [];
      try {
        if (!host.needsServer) return errors;
        addresses = await host.servers.addressesOf(each, host.timeoutMs);
      } catch (error) {
        errors.push(error as Error);
        this.report(error as Error);
      }
      for (const address of this.inOrder(addresses, (one) => nameOf(each, one))) {
        if (!host.needsServer) return errors;
        if (host.reliance.isActive && this.isTrying(nameOf(each, address))) continue;
        const attempt = this.tryServer(each, address, hosts.length * addresses.length).then(
          () => {
            this.lastErrors = [];
          },
          (error: Error) => {
            errors.push(error);
            this.report(error, formatHost(each));
          },
        );
        running.add(attempt);
        void attempt.then(() => running.delete(attempt));
        await this.stagger(attempt);
      }
    }
    if (!host.reliance.isActive || errors.every((error) => error instanceof ProtocolError)) await Promise.all(running);
    return errors;
  }

  private isTrying(server: string): boolean {
    return [...this.attempts].some(({ name }) => name === server);
  }

  /** An attempt that ends because another has succeeded, or because the client is closed, is no failure. */
  private report(error: Error, server = ""): void {
    if (!this.host.needsServer || this.overtaken.has(error)) return;
    // Some errors of a socket, such as `read ECONNRESET`, do not name their server.
    const isNamed = server === "" || String(error?.message).includes(server);
    const named = isNamed ? error : new Error(`${server}: ${error?.message}`, { cause: error });
    try {
      this.options.onConnectError?.(named);
    } catch (thrown) {
      throwLater(thrown);
    }
  }

  /** How long a server may be silent before the next one is tried in parallel. */
  private get staggerMs(): number {
    const timeoutMs = Math.min(this.options.sessionTimeoutMs, this.host.timeoutMs);
    return this.host.isGlobal ? this.resumeStaggerMs : Math.min(timeoutMs * STAGGER_FRACTION, STAGGER_MS_MAX);
  }

  /** Two servers that resume the same session would take it from each other, so a slow one gets more time. */
  private get resumeStaggerMs(): number {
    return Math.min(this.options.sessionTimeoutMs, this.host.timeoutMs) / 6;
  }

  /** Resolves when the attempt has ended, or after `staggerMs`, when the next server is to be tried in parallel. */
  private stagger(attempt: Promise<void>): Promise<void> {
    return new Promise((resolve) => {
      const timer = this.environment.after(this.staggerMs, resolve);
      void attempt.then(() => {
        timer.stop();
        resolve();
      });
    });
  }

  /**
   * By priority, and within a priority at random by weight (RFC 2782). The preferred server comes first in any case.
   */
  private hostsInOrder(hosts: readonly Host[]): Host[] {
    const is = (server: string, host: Host) => Number(server.startsWith(`${formatHost(host)} `));
    return byWeight(hosts, () => this.environment.random()).sort(
      (a, b) =>
        is(this.preferredServer, b) - is(this.preferredServer, a) ||
        (a.priority ?? 0) - (b.priority ?? 0) ||
        is(this.lastServer, a) - is(this.lastServer, b),
    );
  }

  /** A random order, except that the preferred server comes first and the server that was lost comes last. */
  private inOrder<T>(items: readonly T[], prefixOf: (item: T) => string): T[] {
    const rank = (item: T) =>
      Number(this.lastServer.startsWith(prefixOf(item))) - 2 * Number(this.preferredServer.startsWith(prefixOf(item)));
    return shuffled(items, () => this.environment.random()).sort((a, b) => rank(a) - rank(b));
  }

  /** Waits for a random part of `mostMs`, or of less if the session's timeout is short. */
  private pause(mostMs: number): Promise<void> {
    const { timeoutMs, reliance } = this.host;
    const fraction = reliance.isActive ? LEASE_PAUSE_FRACTION : PAUSE_FRACTION;
    const ms = this.environment.random() * Math.min(mostMs, ROUND_PAUSE_MS_MAX, timeoutMs * fraction);
    return new Promise((resolve) => {
      const end = () => {
        timer.stop();
        this.pauses.delete(end);
        resolve();
      };
      const timer = this.environment.after(ms, end);
      this.pauses.add(end);
    });
  }

  /** Waits for the result of an option's function. One that never comes must not end the search. */
  private inTime<T>(option: string, result: T | Promise<T>): T | Promise<T> {
    if (!(result instanceof Promise)) return result;
    const ms = this.options.connectTimeoutMs;
    return new Promise<T>((resolve, reject) => {
      const timer = this.environment.after(ms, () => reject(new Error(`${option} gave no result within ${ms} ms`)));
      result.then(resolve, reject).finally(() => timer.stop());
    }).catch((error: unknown) => {
      this.lacksCredentials(error);
      throw error;
    });
  }

  /** Resolves when the handshake with this server has succeeded. Otherwise rejects with the reason. */
  private async tryServer(host: Host, address: string, count: number): Promise<void> {
    const name = nameOf(host, address);
    const timeoutMs = Math.min(this.options.sessionTimeoutMs, this.host.timeoutMs);
    // A single address may stand for several servers, so one attempt must not use up the time that the session has
    // left.
    const limitMs = Math.max(ANSWER_MS_MIN, timeoutMs / Math.max(this.host.isGlobal ? 2 : 1, count));
    try {
      const { options } = this;
      const tls = await this.inTime("tls", options.tls?.());
      const sasl = typeof options.sasl === "function" ? await this.inTime("sasl", options.sasl()) : options.sasl;
      while (this.authenticating !== undefined) await this.authenticating.over;
      if (!this.host.needsServer) throw new Error(`${name} is not needed any more`);
      await new Promise<void>((resolve, reject) => {
        const socket = this.environment.dial(address, host, tls);
        const connection = new Connection(socket, name, this.environment, this.options.replyBytesMax);
        this.attempts.add(connection);
        const endAfter = (ms: number, isLate: () => boolean) =>
          this.environment.after(ms, () =>
            // If this process was paused, the answer may already be in the socket. Read the input first.
            this.environment.afterInput(() => {
              if (this.attempts.has(connection) && isLate())
                connection.end(new Error(`${name} did not answer within ${Math.round(ms)} ms`));
            }),
          );
        const timers = [endAfter(limitMs, () => true), endAfter(OPEN_MS_MAX, () => socket.connecting)];
        const finish = () => {
          for (const timer of timers) timer.stop();
          this.attempts.delete(connection);
          if (this.authenticating?.connection === connection) this.authenticating.end();
        };
        const authenticator = sasl === undefined ? undefined : authenticatorOf(sasl, host.host);
        const handshake = new Handshake(this.host, connection, authenticator, () => {
          finish();
          resolve();
        });
        connection.handlers = {
          onFrame: (input) => handshake.onFrame(input),
          onLargeFrame: (_header, bytes) => {
            throw new ProtocolError("BAD_FRAME_LENGTH", `${name} begins with a frame of ${bytes} bytes`, bytes);
          },
          onCapacity: () => {},
          onEnd: (error) => {
            finish();
            reject(error);
          },
        };
        this.host.writeConnectRequest(connection);
      });
    } catch (error) {
      if (connectionChanged.hasSubscribers)
        connectionChanged.publish({ event: "failed", server: name, error: error as Error });
      throw error;
    }
  }
}

/** Names a server at one of its addresses, for messages and for comparison. */
export function nameOf(host: Host, address: string): string {
  return `${formatHost(host)} (${address})`;
}

function endUnlessIn(hosts: readonly Host[], connection: Connection): void {
  if (!hosts.some((host) => connection.name.startsWith(`${formatHost(host)} `)))
    connection.end(new Error(`${connection.name} is not among the servers any more`));
}

function shuffled<T>(items: readonly T[], random: () => number): T[] {
  const order = [...items];
  for (let last = order.length - 1; last > 0; last--) {
    const other = Math.floor(random() * (last + 1));
    [order[last], order[other]] = [order[other] as T, order[last] as T];
  }
  return order;
}
