/**
 * The limits that an operator sets at run time, as the JSON data of one znode:
 * `{"server": {NAME: VALUE}, "address:10.0.0.7": {…}}`.
 *
 * The znode is a child of /zookeeper/config, whose ACL lets only `super` create it. That holds on ZooKeeper and on
 * earlier releases too. They keep the znode as plain data, so a rollback needs nothing, and no client can plant limits
 * before an upgrade.
 */
import { isIpAclId, pathProblem } from "@rookery/protocol/internal";
import { LOG_LEVELS, logLevelOf } from "./log-level-aliases.ts";

export const LIMITS_PATH = "/zookeeper/config/limits";

/** Values by name, by target. */
export type LimitsDocument = Readonly<Record<string, Readonly<Record<string, number | string>>>>;

/** A target, a name or a value is not allowed. */
export class LimitsError extends Error {
  override readonly name = "LimitsError";
}

/** The limits of a group of clients, each with its minimum. */
export const CLIENT_LIMITS = {
  requestsPerSecond: 1,
  bytesPerSecond: 1,
  watches: 0,
  ephemerals: 0,
  connections: 0,
} as const;

const MEGABYTE = 1 << 20;
/** The numeric settings that can change at run time, by their names in zoo.cfg. */
export const SERVER_LIMITS = {
  maxClientCnxns: { option: "maxClientConnections", least: 0 },
  maxCnxns: { option: "maxConnections", least: 0 },
  globalOutstandingLimit: { option: "globalOutstandingLimit", least: 1 },
  outputBytesMax: { option: "outputBytesMax", least: MEGABYTE },
  unreadBytesMax: { option: "unreadBytesMax", least: MEGABYTE },
  watchBytesMax: { option: "watchBytesMax", least: MEGABYTE },
  longReplyBytesMax: { option: "longReplyBytesMax", least: MEGABYTE },
} as const;

const TARGETS_MAX = 256;
const TARGET_LENGTH_MAX = 512;
const SERVER_LEAST = new Map(Object.entries(SERVER_LIMITS).map(([name, { least }]) => [name, least as number]));
const CLIENT_LEAST = new Map<string, number>(Object.entries(CLIENT_LIMITS));

/**
 * Leaves out whatever is not allowed, so that one entry of a later release or of a text editor does not switch off the
 * others.
 */
export function readLimits(data: Uint8Array | null): {
  readonly limits: LimitsDocument;
  readonly problems: readonly string[];
} {
  const parsed = parse(data);
  if (parsed === undefined) return { limits: {}, problems: ["the data must be a JSON object"] };
  const limits: Record<string, Record<string, number | string>> = {};
  const problems: string[] = [];
  const entries = Object.entries(parsed);
  if (entries.length > TARGETS_MAX) problems.push(TOO_MANY);
  for (const [target, values] of entries.slice(0, TARGETS_MAX)) {
    if (!isRecord(values)) problems.push(`the limits of ${shown(target)} must be a JSON object`);
    for (const [name, value] of Object.entries(isRecord(values) ? values : {})) {
      try {
        checkTarget(target);
        limits[target] = { ...limits[target], [name]: checkedValue(target, name, value) };
      } catch (error) {
        if (!(error instanceof LimitsError)) throw error;
        problems.push(error.message);
        if (problems.length > TARGETS_MAX) return { limits, problems };
      }
    }
  }
  return { limits, problems };
}

/**
 * Whether the data is a JSON object, or empty. The leader refuses to write anything else, so the znode keeps the last
 * good limits for every server, also across restarts.
 */
export function isWellFormed(data: Uint8Array | null): boolean {
  return parse(data) !== undefined;
}

function parse(data: Uint8Array | null): Record<string, unknown> | undefined {
  try {
    const parsed: unknown = JSON.parse(Buffer.from(data ?? []).toString() || "{}");
    return isRecord(parsed) ? parsed : undefined;
  } catch {
    return undefined;
  }
}

/**
 * @param changes - Values by name, where null removes a limit; or null to remove all limits of the target.
 * @throws LimitsError
 */
export function changeLimits(limits: LimitsDocument, target: unknown, changes: unknown): LimitsDocument {
  checkTarget(target);
  if (changes !== null && !isRecord(changes))
    throw new LimitsError("the limits must be an object of names and values, or null");
  const values = changes === null ? {} : { ...limits[target] };
  for (const [name, value] of Object.entries(changes ?? {})) {
    checkName(target, name);
    if (value === null) delete values[name];
    else values[name] = checkedValue(target, name, value);
  }
  const changed = { ...limits, [target]: values };
  if (Object.keys(values).length === 0) delete changed[target];
  if (Object.keys(changed).length > TARGETS_MAX) throw new LimitsError(TOO_MANY);
  return changed;
}

const TOO_MANY = `at most ${TARGETS_MAX} targets can have limits`;

function checkTarget(target: unknown): asserts target is string {
  if (typeof target === "string" && target.length <= TARGET_LENGTH_MAX) {
    const [, kind, rest = ""] = /^(address|identity|chroot):(.+)$/s.exec(target) ?? [];
    if (target === "server") return;
    if (kind === "address" && (rest === "*" || isIpAclId(rest))) return;
    if (kind === "identity" && /^(?:\*|(?!ip:|super:)[^:]+:.+)$/s.test(rest)) return;
    if (kind === "chroot" && rest !== "/" && pathProblem(rest) === undefined) return;
  }
  throw new LimitsError(
    `${shown(target)} is not a target: use server, address:IP[/BITS], address:*, identity:SCHEME:USER, identity:* or chroot:/PATH`,
  );
}

function checkName(target: string, name: string): void {
  const names = target === "server" ? ["logLevel", ...SERVER_LEAST.keys()] : [...CLIENT_LEAST.keys()];
  if (!names.includes(name)) throw new LimitsError(`${target} has no limit ${shown(name)}: use ${names.join(", ")}`);
}

function checkedValue(target: string, name: string, value: unknown): number | string {
  checkName(target, name);
  if (name === "logLevel") {
    const level = typeof value === "string" ? logLevelOf(value) : undefined;
    if (level !== undefined) return level;
    throw new LimitsError(`logLevel is ${shown(value)}: it must be one of ${LOG_LEVELS.join(", ")}`);
  }
  const least = (target === "server" ? SERVER_LEAST : CLIENT_LEAST).get(name) as number;
  const isBytes = /bytes/i.test(name);
  const [, digits, unit = ""] =
    (typeof value === "string" && (isBytes ? /^(\d+)([kmg]?)$/i : /^(\d+)$/).exec(value)) || [];
  const number =
    digits === undefined ? value : Number(digits) * 1024 ** ["", "k", "m", "g"].indexOf(unit.toLowerCase());
  if (typeof number === "number" && Number.isSafeInteger(number) && number >= least) return number;
  throw new LimitsError(
    `${name} is ${shown(value)}: it must be a whole number of at least ${least}${isBytes ? ", optionally with k, m or g" : ""}`,
  );
}

function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

function shown(value: unknown): string {
  return String(JSON.stringify(value)).slice(0, 100);
}
