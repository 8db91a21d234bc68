/** Settings for this server's role in an ensemble. */
import { DEFAULT_OPTIONS } from "@rookery/server/internal/settings";
import * as z from "zod";
import { anyCase, hostName, isYes, kind, oneOf, trueOrFalse, wholeNumber } from "./kinds.ts";
import { type EnsembleDefaults, setting } from "./setting.ts";

/** The defaults of an ensemble. ZooKeeper has no defaults for the limits; these are from its sample file. */
export const ENSEMBLE_DEFAULTS: EnsembleDefaults = {
  initLimit: 10,
  syncLimit: 5,
  electionTimeoutMs: undefined,
  listenOnAllIps: false,
  multiAddress: false,
  readOnly: false,
  localSessions: false,
  localSessionsUpgrading: false,
  standaloneEnabled: true,
  leaderServes: true,
  autocreate: true,
  clusterId: undefined,
  discoveryHost: undefined,
  listenAttempts: 3,
  secure: false,
  secureAndPlain: false,
};

/** With a shorter timeout, each pause of the leader would elect a new one. */
export const ELECTION_TIMEOUT_MIN_MS = 100;

const CLUSTER_ID = z
  .string()
  .regex(/^(?!0{16})[0-9a-f]{16}$/i)
  .transform((text) => text.toLowerCase());

export const ENSEMBLE = {
  "db.autocreate": setting(trueOrFalse(), {
    group: "Ensemble",
    protection: "permits",
    to: "ensemble.autocreate",
    fallback: `${ENSEMBLE_DEFAULTS.autocreate}`,
    help:
      "Whether empty servers bootstrap a new ensemble by themselves. If false, and always with autoJoin, that takes `rookery bootstrap`, " +
      "or an empty file initialize in each dataDir.",
  }),
  clusterId: setting(kind(CLUSTER_ID, "16 hexadecimal digits, as the admin command cluster shows them", "id"), {
    group: "Ensemble",
    protection: "restricts",
    to: "ensemble.clusterId",
    fallback: "none",
    help: "The only ensemble that this server joins. It then bootstraps none, and refuses to start with the data of another.",
    ours: true,
  }),
  discoveryHost: setting(hostName(), {
    group: "Ensemble",
    protection: "none",
    to: "ensemble.discoveryHost",
    fallback: "none",
    help:
      "A host whose peer port leads to any running server, such as a Kubernetes service. Servers that have all moved at once find " +
      "each other there while DNS answers are stale.",
    ours: true,
  }),
  electionPortBindRetry: setting(wholeNumber("attempts", 0), {
    group: "Ensemble",
    protection: "none",
    to: "ensemble.listenAttempts",
    fallback: `${ENSEMBLE_DEFAULTS.listenAttempts}`,
    help: "Attempts, one second apart, to bind a peer port that is in use or whose host name does not resolve yet. 0: unlimited, for containers whose name is published after they start.",
  }),
  myid: setting(wholeNumber("number", 0), {
    group: "Ensemble",
    protection: "none",
    to: "program",
    fallback: "the file myid in dataDir, as in ZooKeeper",
    help: "This server's id: the N of its server.N line.",
    ours: true,
  }),
  dynamicConfigFile: setting(kind(z.string().min(1), "the path of a file", "file"), {
    group: "Ensemble",
    protection: "none",
    to: "program",
    fallback: "none",
    help:
      "File with the server.N, weight.N and group.N lines. After a reconfig the server writes a new one, zoo.cfg.dynamic.VERSION, and " +
      "names it here. The membership is also stored with the data, which takes precedence.",
  }),
  peerType: setting(anyCase(oneOf(["participant", "observer"])), {
    group: "Ensemble",
    protection: "none",
    to: "program",
    fallback: "from the server.N line",
    help: "Whether this server votes. The server.N line takes precedence; a different value here causes a warning.",
  }),
  standaloneEnabled: setting(trueOrFalse(), {
    group: "Ensemble",
    protection: "none",
    to: "ensemble.standaloneEnabled",
    fallback: `${ENSEMBLE_DEFAULTS.standaloneEnabled}`,
    help:
      "Whether a single server.N line means a standalone server. If false: an ensemble of one, which can grow, and to which " +
      "one can shrink by reconfig.",
  }),
  replaceDisks: setting(trueOrFalse(), {
    group: "Ensemble",
    protection: "permits",
    to: "replaceDisks",
    fallback: `${DEFAULT_OPTIONS.replaceDisks}`,
    help: "Whether a server with an empty disk rejoins automatically when a majority of the others has the data. Otherwise it needs the file initialize. Use the same value on all servers.",
    ours: true,
  }),
  autoJoin: setting(trueOrFalse(), {
    group: "Ensemble",
    protection: "permits",
    to: "autoJoin",
    fallback: "false",
    help: "Whether a server that the others' server.N lines do not list joins automatically, such as a new pod of a StatefulSet. Use the same value on all servers.",
    ours: true,
  }),
  autoLeave: setting(wholeNumber("ms", 1000), {
    group: "Ensemble",
    protection: "none",
    to: "autoLeaveMs",
    fallback: `${DEFAULT_OPTIONS.autoLeaveMs}`,
    help: "How long an automatically joined server may be unreachable before it is removed. It rejoins when it returns. Servers in the server.N lines are never removed.",
    ours: true,
  }),
  initLimit: setting(wholeNumber("ticks", 1), {
    group: "Ensemble",
    protection: "none",
    to: "ensemble.initLimit",
    fallback: `${ENSEMBLE_DEFAULTS.initLimit}`,
    help: "Ticks for which a server may make no progress while it synchronises with the leader.",
  }),
  syncLimit: setting(wholeNumber("ticks", 1), {
    group: "Ensemble",
    protection: "none",
    to: "ensemble.syncLimit",
    fallback: `${ENSEMBLE_DEFAULTS.syncLimit}`,
    help: "Ticks for which a server may be unresponsive before it is disconnected, and a write may wait before its leader gives way. electionTimeout is shorter.",
  }),
  electionTimeout: setting(wholeNumber("ms", ELECTION_TIMEOUT_MIN_MS), {
    group: "Ensemble",
    protection: "none",
    to: "ensemble.electionTimeoutMs",
    fallback: "2000, or less when syncLimit ticks are short",
    help: "Time without contact with the leader after which an election starts. It must be less than syncLimit ticks.",
    ours: true,
  }),
  quorumListenOnAllIPs: setting(trueOrFalse(), {
    group: "Ensemble",
    protection: "permits",
    to: "ensemble.listenOnAllIps",
    fallback: "false",
    help: "Bind the peer port on all interfaces, not only on the address of this server's server.N line.",
  }),
  "multiAddress.enabled": setting(trueOrFalse(), {
    group: "Ensemble",
    protection: "none",
    to: "ensemble.multiAddress",
    fallback: "false",
    help: "Whether a reconfig may introduce servers with multiple addresses. server.N lines in the settings may always have them.",
  }),
  leaderServes: setting(oneOf(["yes", "no"], "yes"), {
    group: "Ensemble",
    protection: "none",
    to: "ensemble.leaderServes",
    as: isYes,
    fallback: "yes",
    help: "Whether the leader accepts client connections.",
  }),
  "readonlymode.enabled": setting(trueOrFalse(), {
    group: "Ensemble",
    protection: "none",
    to: "ensemble.readOnly",
    fallback: "false",
    help: "Serve reads to read-only clients while there is no quorum. New sessions also need localSessionsEnabled, as in ZooKeeper.",
  }),
  localSessionsEnabled: setting(trueOrFalse(), {
    group: "Ensemble",
    protection: "none",
    to: "ensemble.localSessions",
    fallback: "false",
    help: "Enable local sessions, which exist on one server only. They are cheaper to open, and cannot own ephemeral znodes.",
  }),
  localSessionsUpgradingEnabled: setting(trueOrFalse(), {
    group: "Ensemble",
    protection: "none",
    to: "ensemble.localSessionsUpgrading",
    fallback: "false",
    help: "Upgrade a local session to a global one when it creates an ephemeral znode, instead of rejecting the request.",
  }),
};
