/** The options of a test server: the server's own, with defaults that suit short tests, and their validation. */
import { digestId } from "@rookery/protocol/client";
import { suggestion } from "@rookery/protocol/internal";
import type { StorageEngine } from "@rookery/storage";
import { type Logger, SILENT } from "../logger.ts";
import { DEFAULT_OPTIONS, type ServerOptions } from "../options.ts";

/** The options of a server, as in {@link ServerOptions}, without those that make sense only outside of a test. */
export interface TestServerOptions
  extends Partial<
    Omit<
      ServerOptions,
      | "ensemble"
      | "clientPort"
      | "clientPortAddress"
      | "clientPortListenBacklog"
      | "clientPortUnification"
      | "dataDirectory"
      | "ioThreads"
      | "secureClientPort"
      | "secureClientPortAddress"
      | "tls"
    >
  > {
  /**
   * The port where clients connect, on 127.0.0.1. By default it is 0: the system chooses, and the server's `port` has
   * the choice.
   */
  readonly port?: number;
  /**
   * The unit of session expiry, in milliseconds, at least 10. The default is 100, so that a session may time out after
   * 200 ms. Clients that ask for more than 20 ticks get it, up to a minute, unless `maxSessionTimeoutMs` says
   * otherwise.
   */
  readonly tickTimeMs?: number;
  /** A client that authenticates with the digest scheme as `super:<this>` may do anything. By default no client may. */
  readonly superPassword?: string;
  /** Receives the server's log. By default it is discarded. */
  readonly logger?: Logger;
  /**
   * Opens the storage at each start of a server, in place of memory. All starts of one server must find the same data.
   * The server closes the engine when it ends, and leaves the data to you.
   */
  readonly openEngine?: OpenTestEngine;
}

/**
 * @param options - What an engine package gets, with `sid` where a data directory would be: one server of an ensemble
 *   has one `sid`.
 */
export type OpenTestEngine = (options: {
  readonly tables: readonly string[];
  readonly sid: number;
}) => Promise<StorageEngine>;

/** Options in the form that the server takes, and the options that the test server handles by itself. */
export interface CheckedOptions {
  readonly port: number;
  readonly logger: Logger;
  readonly openEngine: OpenTestEngine | undefined;
  readonly server: Partial<ServerOptions> & { readonly tickTimeMs: number; readonly frameBytesMax: number };
}

const TICK_MS = 100;
const TICK_MIN_MS = 10;
const MAX_SESSION_TIMEOUT_MS = 60_000;
/** The options that {@link TestServerOptions} leaves out. */
const FIXED: ReadonlySet<string> = new Set<Exclude<keyof ServerOptions, keyof TestServerOptions>>([
  "ensemble",
  "clientPort",
  "clientPortAddress",
  "clientPortListenBacklog",
  "clientPortUnification",
  "dataDirectory",
  "ioThreads",
  "secureClientPort",
  "secureClientPortAddress",
  "tls",
]);
/** The types of options that {@link DEFAULT_OPTIONS} leaves undefined. */
const UNSET: Readonly<Record<string, string>> = {
  minSessionTimeoutMs: "number",
  maxSessionTimeoutMs: "number",
  superDigest: "string",
  x509Acls: "boolean",
  x509SuperUser: "string",
  sasl: "object",
};

/** @throws TypeError or RangeError, with a message that names the option. */
export function checkOptions(asker: string, options: TestServerOptions): CheckedOptions {
  const { port = 0, superPassword, logger = SILENT, openEngine, ...rest } = definedOf(asker, options);
  for (const [name, value] of Object.entries(rest)) checkServerOption(asker, name, value);
  checkCount(asker, "port", port, 0, 65_535);
  if (superPassword !== undefined && typeof superPassword !== "string")
    throw new TypeError(`${asker}: superPassword is ${show(superPassword)}, and should be a string`);
  if (openEngine !== undefined && typeof openEngine !== "function")
    throw new TypeError(`${asker}: openEngine is ${show(openEngine)}, and should be a function`);
  const { tickTimeMs = TICK_MS, frameBytesMax = DEFAULT_OPTIONS.frameBytesMax } = rest;
  checkCount(asker, "tickTimeMs", tickTimeMs, TICK_MIN_MS, 60_000);
  const { minSessionTimeoutMs = 2 * tickTimeMs } = rest;
  const { maxSessionTimeoutMs = Math.max(MAX_SESSION_TIMEOUT_MS, minSessionTimeoutMs) } = rest;
  if (minSessionTimeoutMs > maxSessionTimeoutMs) {
    throw new RangeError(
      `${asker}: minSessionTimeoutMs is ${minSessionTimeoutMs}, above maxSessionTimeoutMs of ${maxSessionTimeoutMs}`,
    );
  }
  const superuser =
    superPassword === undefined
      ? {}
      : { superDigest: digestId(`super:${superPassword}`, rest.digestAlgorithm ?? DEFAULT_OPTIONS.digestAlgorithm) };
  return {
    port,
    logger,
    openEngine,
    server: {
      maxClientConnections: 0,
      fourLetterWords: "*",
      ...rest,
      ...superuser,
      tickTimeMs,
      frameBytesMax,
      minSessionTimeoutMs,
      maxSessionTimeoutMs,
    },
  };
}

/** @throws RangeError unless the value is a whole number from `min` to `max`. */
export function checkCount(asker: string, name: string, value: unknown, min: number, max: number): void {
  if (typeof value === "number" && Number.isInteger(value) && value >= min && value <= max) return;
  throw new RangeError(`${asker}: ${name} is ${show(value)}, and should be a whole number from ${min} to ${max}`);
}

/** An option that is undefined counts as left out. */
function definedOf(asker: string, options: TestServerOptions): TestServerOptions {
  if (options === null || typeof options !== "object")
    throw new TypeError(`${asker}: the options are ${show(options)}, and should be an object`);
  return Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined));
}

function checkServerOption(asker: string, name: string, value: unknown): void {
  if (!Object.hasOwn(DEFAULT_OPTIONS, name)) {
    const known = Object.keys(DEFAULT_OPTIONS).filter((key) => !FIXED.has(key));
    const all = ["port", "superPassword", "logger", "openEngine", ...known];
    throw new TypeError(`${asker}: there is no option ${name}.${suggestion(name, all)} There are ${all.join(", ")}`);
  }
  if (FIXED.has(name)) throw new TypeError(`${asker}: ${name} cannot be set for a test server`);
  if (name === "fourLetterWords" && value === "*") return;
  if (name === "fourLetterWords" || name === "enforceAuthSchemes") {
    if (Array.isArray(value) && value.every((word) => typeof word === "string")) return;
    throw new TypeError(`${asker}: ${name} is ${show(value)}, and should be a list of strings`);
  }
  const wanted = UNSET[name] ?? typeof DEFAULT_OPTIONS[name as keyof ServerOptions];
  if (wanted === "number") checkCount(asker, name, value, 0, Number.MAX_SAFE_INTEGER);
  else if (typeof value !== wanted)
    throw new TypeError(`${asker}: ${name} is ${show(value)}, and should be a ${wanted}`);
}

function show(value: unknown): string {
  if (typeof value === "string") return JSON.stringify(value);
  return typeof value === "bigint" ? `${value}n` : String(value);
}
