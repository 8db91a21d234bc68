/** The options of `startServer`: what may be left out, and what is refused. */
import { missingOption, optionsProblem, type Rule, commonRules as rules } from "@rookery/protocol/internal";
import { DEFAULT_OPTIONS, type EnsembleMember, type EnsembleOptions, type ServerOptions } from "./options.ts";

/** A server of the ensemble. By default it is a participant of weight 1, and its `electionPort` is its `peerPort`. */
export type StartMember = Pick<EnsembleMember, "sid" | "host" | "peerPort"> & Partial<EnsembleMember>;

/** An ensemble needs this server's id and all members. The other options have the defaults of `rookery serve`. */
export interface StartEnsemble extends Partial<Omit<EnsembleOptions, "sid" | "members">> {
  readonly sid: number;
  readonly members: readonly StartMember[];
}

/** {@link ServerOptions}, of which any may be left out. */
export interface StartOptions extends Partial<Omit<ServerOptions, "ensemble">> {
  readonly ensemble?: StartEnsemble | undefined;
}

const ENSEMBLE_DEFAULTS = {
  initLimit: 10,
  syncLimit: 5,
  electionTimeoutMs: undefined,
  listenOnAllIps: false,
  readOnly: false,
  localSessions: false,
  localSessionsUpgrading: false,
  leaderServes: true,
  vouched: false,
};
const MEMBER_DEFAULTS = {
  role: "participant",
  clientHost: undefined,
  clientPort: undefined,
  weight: 1,
  group: 0,
} as const;

const { boolean, string, object, array, integer, required } = rules;
const NUMBER = { ...rules.number(Number.NEGATIVE_INFINITY), must: "a number" };
const PORT = integer(0, 65_535);
const BY_TYPE: Readonly<Record<string, Rule>> = { boolean, string, number: NUMBER };
const removed = (advice: string): Rule => ({ must: "left out", allows: () => false, advice });
const NO_WINDOW = removed("Delete it: a server writes only one data format, so there is no rollback window.");

/** An option has the type of its default, unless it is named here. */
const SERVER_RULES: Readonly<Record<string, Rule>> = {
  ...Object.fromEntries(
    Object.entries(DEFAULT_OPTIONS).map(([name, value]) => [name, BY_TYPE[typeof value] ?? rules.any]),
  ),
  ...({
    ensemble: object,
    clientPort: integer(-1, 65_535),
    secureClientPort: PORT,
    secureClientPortAddress: string,
    clientPortListenBacklog: NUMBER,
    ioThreads: integer(0, 64),
    tickTimeMs: integer(1),
    minSessionTimeoutMs: NUMBER,
    maxSessionTimeoutMs: NUMBER,
    superDigest: string,
    x509SuperUser: string,
    dataDirectory: string,
    logDirectory: string,
    enforceAuthSchemes: array,
    ensembleNames: array,
    fourLetterWords: rules.either(array, rules.oneOf("*")),
    authenticationProviders: array,
    tls: object,
    sasl: object,
  } satisfies Partial<Record<keyof StartOptions, Rule>>),
  dataFolder: removed("Use dataDirectory."),
  logFolder: removed("Use logDirectory."),
  rollbackWindowMs: NO_WINDOW,
  wayBackMs: NO_WINDOW,
};

const ENSEMBLE_RULES: Readonly<Record<string, Rule>> = {
  sid: required(integer(1, 255)),
  members: required(array),
  clusterId: string,
  discoveryHost: string,
  multiAddress: boolean,
  initLimit: integer(1),
  syncLimit: integer(1),
  electionTimeoutMs: integer(1),
  listenOnAllIps: boolean,
  readOnly: boolean,
  localSessions: boolean,
  localSessionsUpgrading: boolean,
  standaloneEnabled: boolean,
  leaderServes: boolean,
  vouched: boolean,
  autocreate: boolean,
  rewritesLines: boolean,
  listenAttempts: integer(0),
  secure: boolean,
  secureAndPlain: boolean,
  tls: object,
  sasl: object,
} satisfies Record<keyof EnsembleOptions, Rule> & Record<string, Rule>;

const MEMBER_RULES: Readonly<Record<keyof EnsembleMember, Rule>> = {
  sid: required(integer(1, 255)),
  id: NUMBER,
  role: rules.oneOf("participant", "observer"),
  host: required(string),
  peerPort: required(PORT),
  electionPort: PORT,
  otherAddresses: array,
  clientHost: string,
  clientPort: PORT,
  secureClientHost: string,
  secureClientPort: PORT,
  weight: rules.number(0),
  group: NUMBER,
};

/** @throws TypeError that names the option, and suggests the one that may have been meant. */
export function checkedOptions(options: StartOptions): Partial<ServerOptions> {
  const { ensemble, ...rest } = checked("startServer", options, SERVER_RULES);
  if (ensemble === undefined) return rest;
  const given = checked("ensemble", ensemble, ENSEMBLE_RULES);
  const members = given.members.map((each, at) => {
    const member = checked(`ensemble.members[${at}]`, each, MEMBER_RULES);
    return { ...MEMBER_DEFAULTS, electionPort: member.peerPort, ...member };
  });
  const twice = members.find(({ sid }, at) => members.findIndex((other) => other.sid === sid) < at);
  if (twice !== undefined) throw new TypeError(`ensemble.members has sid ${twice.sid} twice.`);
  return { ...rest, ensemble: { ...ENSEMBLE_DEFAULTS, ...given, members } };
}

/** Returns the options without those that are undefined, which would hide a default. */
function checked<Options extends object>(what: string, options: Options, all: Readonly<Record<string, Rule>>): Options {
  const problem = optionsProblem(what, options, all) ?? missingOption(what, options, all);
  if (problem !== undefined) throw new TypeError(problem);
  return Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined)) as Options;
}
