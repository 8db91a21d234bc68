/**
 * Every setting of `rookery serve`: its key as zoo.cfg spells it, what its value may be, its default and what it does.
 * Flags, variables, `--help` and CONFIGURATION.md are all made from this table, whose parts are in `settings/`.
 * `configuration.ts` knows where values come from and which one wins. `zookeeper-keys.ts` has the keys of ZooKeeper's
 * that are no settings here.
 */
import type { ServerOptions, TlsOptions } from "@rookery/server";
import type { LmdbEngineOptions } from "@rookery/storage-lmdb";
import { SERVER_LINE } from "./server-line.ts";
import { ACCESS } from "./settings/access.ts";
import { ADMIN } from "./settings/admin.ts";
import { AUDIT } from "./settings/audit.ts";
import { CONNECTIONS } from "./settings/connections.ts";
import { ENSEMBLE } from "./settings/ensemble.ts";
import { GENERAL } from "./settings/general.ts";
import { METRICS } from "./settings/metrics.ts";
import { OPERATION } from "./settings/operation.ts";
import { SASL } from "./settings/sasl.ts";
import type { Destination, EnsembleDefaults, Options, Setting } from "./settings/setting.ts";
import { TAKEOVER } from "./settings/takeover.ts";
import { THROTTLES } from "./settings/throttles.ts";
import { SECURE } from "./settings/tls.ts";
import { ZNODES } from "./settings/znodes.ts";

export const SETTINGS = {
  ...GENERAL,
  ...ENSEMBLE,
  ...CONNECTIONS,
  ...ZNODES,
  ...ACCESS,
  ...SECURE,
  ...SASL,
  ...ADMIN,
  ...METRICS,
  ...AUDIT,
  ...THROTTLES,
  ...TAKEOVER,
  ...OPERATION,
};

export type SettingKey = keyof typeof SETTINGS;

/** The given values, as they were read. A key is absent if nobody has set it. */
export type Values = {
  readonly [K in SettingKey]?: (typeof SETTINGS)[K] extends Setting<infer T, Destination> ? T : never;
};

export const SETTING_KEYS = Object.keys(SETTINGS) as readonly SettingKey[];

export function isSetting(key: string): key is SettingKey {
  return Object.hasOwn(SETTINGS, key);
}

/** Settings that have a meaning only for a server that is one of several. */
export const ENSEMBLE_KEYS: readonly SettingKey[] = SETTING_KEYS.filter((key) => SETTINGS[key].group === "Ensemble");

export type NumberedKey = "server" | "weight" | "group";

/** A setting that can be given several times, distinguished by a number: `server.1`, `server.2`. */
export interface NumberedSetting {
  readonly flag: string;
  /** The variable that holds all of them, with blanks or commas between. */
  readonly variable: string;
  readonly placeholder: string;
  /** Such as `1=10.0.0.1:2888:3888;2181`. */
  readonly example: string;
  readonly allowed: string;
  readonly fallback: string;
  readonly help: string;
}

export const NUMBERED: Readonly<Record<NumberedKey, NumberedSetting>> = {
  server: {
    flag: "--server",
    variable: "ROOKERY_MEMBERS",
    placeholder: "N=host:port:port",
    example: "1=10.0.0.1:2888:3888;2181",
    allowed: SERVER_LINE,
    fallback: "none: a standalone server",
    help: "A member of the ensemble, with its id. List all members, including this server. The first port is the peer port, the second is only reported to clients, and the last is the client port. Separate multiple addresses with |.",
  },
  weight: {
    flag: "--weight",
    variable: "ROOKERY_WEIGHTS",
    placeholder: "N=weight",
    example: "1=2",
    allowed: "an integer from 0 to 1000000",
    fallback: "1",
    help: "Weight of server N's vote.",
  },
  group: {
    flag: "--group",
    variable: "ROOKERY_GROUPS",
    placeholder: "N=id:id",
    example: "1=1:2:3",
    allowed: "ids of servers that vote, with colons between them",
    fallback: "none",
    help: "Servers that vote as a group: a quorum is a majority in a majority of the groups. Each voter is in one.",
  },
};

export const NUMBERED_KEYS = Object.keys(NUMBERED) as readonly NumberedKey[];

/**
 * Writes a key with dashes: `clientPort` → `client-port`, `skipACL` → `skip-acl`, `4lw.commands.whitelist` →
 * `4lw-commands-whitelist`. A dash replaces each dot, and stands before each word that begins with a capital. IPs are
 * one word.
 */
export function dashed(key: string): string {
  return key
    .replace(/([a-z])([A-Z])/g, "$1-$2")
    .replace(/([A-Z])([A-Z](?!s(?![a-z]))[a-z])/g, "$1-$2")
    .replace(/[._]/g, "-")
    .toLowerCase();
}

export function flagOf(key: string): string {
  return `--${dashed(key)}`;
}

export function variableOf(key: string): string {
  return `ROOKERY_${dashed(key).replaceAll("-", "_").toUpperCase()}`;
}

/** The options that the settings become, by the part of the server that takes them. */
export interface ResolvedOptions {
  /** The server's own options, without the ensemble. */
  readonly server: Partial<ServerOptions>;
  readonly ensemble: Partial<EnsembleDefaults> & { readonly tls?: TlsOptions };
  readonly engine: Partial<LmdbEngineOptions>;
}

type Wires = (typeof SETTINGS)[SettingKey]["to"];
/** The engine has options for programs only, and a server never connects to a client. */
type Unwired = `engine.${string}` | `tls.clientKeyStore${string}`;
/**
 * A compile-time check that every option of the server and of an ensemble has a setting. The type error names those
 * that lack one.
 */
const OPTIONS_WITHOUT_SETTING: Readonly<Record<Exclude<keyof Options, Unwired | Wires>, never>> = {};

/** An option that nobody has set must be absent. An undefined value would hide the default. */
export function toOptions(values: Values): ResolvedOptions {
  const options = { server: { ...OPTIONS_WITHOUT_SETTING }, ensemble: {}, engine: {}, tls: {}, peerTls: {} } as Record<
    string,
    Record<string, unknown>
  >;
  for (const key of SETTING_KEYS) {
    const { to, as }: Setting = SETTINGS[key];
    const value = values[key];
    if (to === "program" || value === undefined) continue;
    const [, part = "server", name = ""] = /^(?:(ensemble|engine|tls|peerTls)\.)?(.*)$/.exec(to) ?? [];
    const option = as === undefined ? value : as(value as never);
    if (option !== undefined) (options[part] as Record<string, unknown>)[name] = option;
  }
  if (values["enforce.auth.enabled"] !== true) delete options.server?.enforceAuthSchemes;
  if (values.sessionRequireClientSASLAuth === true)
    Object.assign(options.server ?? {}, { enforceAuthSchemes: ["sasl"] });
  // Read-only clients send isro to a standalone server too.
  const words = options.server?.fourLetterWords;
  if (values["readonlymode.enabled"] === true && Array.isArray(words) && !words.includes("isro")) words.push("isro");
  const { server, ensemble, engine, tls, peerTls } = options;
  return {
    server: { ...server, ...(isEmpty(tls) ? {} : { tls }) },
    ensemble: { ...ensemble, ...(isEmpty(peerTls) ? {} : { tls: peerTls }) },
    engine: engine as ResolvedOptions["engine"],
  };
}

function isEmpty(options: object | undefined): boolean {
  return Object.keys(options ?? {}).length === 0;
}
