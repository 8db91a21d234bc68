/** The type of a setting: its allowed values, and the option of the server, ensemble or engine that it becomes. */
import type { SettledOptions, SettledTlsOptions } from "@rookery/server";
import type { LmdbEngineOptions } from "@rookery/storage-lmdb";
import type { EnsembleOptions } from "../server-line.ts";

/** Parses the text of a value. A zod schema fits, but zod is bundled, so the published declarations cannot name it. */
export interface Schema<T> {
  safeParse(text: string): { readonly success: true; readonly data: T } | { readonly success: false };
}

/** A kind of value: how it is read from text, how messages describe it, and what a flag's usage shows for it. */
export interface Kind<T> {
  readonly schema: Schema<T>;
  /** Completes the sentence "must be …". */
  readonly allowed: string;
  readonly placeholder: string;
  /** The value that a flag without a value stands for. Only for kinds that have two values. */
  readonly bare?: string;
  /** The value is a whole number. */
  readonly numeric?: true;
  /** The possible values, for completion. */
  readonly choices?: readonly string[];
}

export type Group =
  | "Addresses and directories"
  | "Ensemble"
  | "Sessions and connections"
  | "Znodes"
  | "Access"
  | "SASL"
  | "TLS"
  | "TLS between servers"
  | "Admin port"
  | "Metrics"
  | "Audit log"
  | "Overload"
  | "Takeover"
  | "Operation";

export type EnsembleDefaults = Required<Omit<EnsembleOptions, "sid" | "members" | "vouched" | "rewritesLines" | "tls" | "sasl">>;

/** Options that are made from several settings and files, in `jaas.ts` and `providers.ts`. */
type Composed = "sasl" | "authenticationProviders" | "x509Acls";

/**
 * Every option that a value can become, by its name: options of the server, of its ensemble and of the storage engine.
 */
export type Options = Omit<SettledOptions, "ensemble" | "dataDirectory" | "logDirectory" | "tls" | Composed> & {
  readonly [K in keyof EnsembleDefaults as `ensemble.${K}`]: EnsembleDefaults[K];
} & { readonly [K in keyof LmdbEngineOptions as `engine.${K}`]-?: LmdbEngineOptions[K] } & {
  readonly [K in keyof SettledTlsOptions as `tls.${K}` | `peerTls.${K}`]: SettledTlsOptions[K];
};

/** `program`: `rookery serve` itself uses the value. */
export type Destination = keyof Options | "program";
type Wanted<D extends Destination> = D extends keyof Options ? Options[D] : unknown;

export interface Setting<T = unknown, D extends Destination = Destination> extends Kind<T> {
  readonly group: Group;
  /** The option that the value becomes. */
  readonly to: D;
  /** Makes the option from the value, if the two differ. */
  readonly as?: (value: never) => unknown;
  /** The default, in words. */
  readonly fallback: string;
  readonly help: string;
  /** The value is never printed. */
  readonly secret?: true;
  /**
   * Whether the setting protects access, the audit trail or the durability of data. A mistake in the key or value of a
   * protective setting stops the start. One that `restricts` protects while it is on or set, and one that `permits`
   * while it is not.
   */
  readonly protection: "restricts" | "permits" | "none";
  /** ZooKeeper has no such key. */
  readonly ours?: true;
}

type About<T, D extends Destination> = Omit<Setting<T, D>, keyof Kind<T> | "as">;

/** The value becomes the option as it is, or `as` converts it. */
export function setting<T extends Wanted<D>, const D extends Destination>(
  of: Kind<T>,
  about: About<T, D>,
): Setting<T, D>;
export function setting<T, const D extends Destination>(
  of: Kind<T>,
  about: About<T, D> & { readonly as: (value: T) => Wanted<D> },
): Setting<T, D>;
export function setting<T, D extends Destination>(of: Kind<T>, about: About<T, D>): Setting<T, D> {
  return { ...of, ...about };
}
