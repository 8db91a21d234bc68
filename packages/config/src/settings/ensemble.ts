/** The part that this server takes in an ensemble. */
import { DEFAULT_OPTIONS } from "@rookery/server";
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
    to: "ensemble.autocreate",
    fallback: `${ENSEMBLE_DEFAULTS.autocreate}`,
    help:
      "Whether empty servers bootstrap a new ensemble by themselves. If false, that takes `rookery bootstrap`, or an empty file " +
      "initialize in each dataDir. Set it to false for an ensemble that may outgrow its server.N lines.",
  }),
  clusterId: setting(kind(CLUSTER_ID, "16 hexadecimal digits, as the admin command cluster shows them", "id"), {
    group: "Ensemble",
    to: "ensemble.clusterId",
    fallback: "none",
    help: "The only ensemble that this server joins. It then bootstraps none, and refuses to start with the data of another.",
    ours: true,
  }),
  discoveryHost: setting(hostName(), {
    group: "Ensemble",
    to: "ensemble.discoveryHost",
    fallback: "none",
    help:
      "A host whose peer port leads to any running server, such as a Kubernetes service. Servers that have all moved at once find " +
      "each other there while DNS answers are stale.",
    ours: true,
  }),
  electionPortBindRetry: setting(wholeNumber("attempts", 0), {
    group: "Ensemble",
    to: "ensemble.listenAttempts",
    fallback: `${ENSEMBLE_DEFAULTS.listenAttempts}`,
    help:
      "How often to try, a second apart, to listen on a port that is taken or on an own name that is not known yet. " +
      "0: without end, for containers whose name is published after their start.",
  }),
  myid: setting(wholeNumber("number", 0), {
    group: "Ensemble",
    to: "program",
    fallback: "what the file myid in dataDir says, as with ZooKeeper",
    help: "Which of the server.N lines is this server.",
    ours: true,
  }),
  dynamicConfigFile: setting(kind(z.string().min(1), "the path of a file", "file"), {
    group: "Ensemble",
    to: "program",
    fallback: "none",
    help:
      "File with the server.N, weight.N and group.N lines. After a reconfig the server writes a new one, zoo.cfg.dynamic.VERSION, and " +
      "names it here. What a reconfig has changed is kept with the data, too, and that counts.",
  }),
  peerType: setting(anyCase(oneOf(["participant", "observer"])), {
    group: "Ensemble",
    to: "program",
    fallback: "what the server.N line says",
    help: "Whether this server votes. The server.N line counts; a different value here causes a warning.",
  }),
  standaloneEnabled: setting(trueOrFalse(), {
    group: "Ensemble",
    to: "ensemble.standaloneEnabled",
    fallback: `${ENSEMBLE_DEFAULTS.standaloneEnabled}`,
    help:
      "Whether a single server.N line means a standalone server. If false: an ensemble of one, which can grow, and to which " +
      "one can shrink by reconfig.",
  }),
  replaceDisks: setting(trueOrFalse(), {
    group: "Ensemble",
    to: "replaceDisks",
    fallback: `${DEFAULT_OPTIONS.replaceDisks}`,
    help:
      "Whether a server with an empty disk comes back by itself, when a majority of the others has its data. Otherwise it needs the file " +
      "initialize. Set it alike on all servers.",
    ours: true,
  }),
  autoJoin: setting(trueOrFalse(), {
    group: "Ensemble",
    to: "autoJoin",
    fallback: "false",
    help:
      "Whether a server joins by itself if the others' server.N lines do not name it, like a new pod of a StatefulSet. Say the same on " +
      "all servers.",
    ours: true,
  }),
  autoLeave: setting(wholeNumber("ms", 1000), {
    group: "Ensemble",
    to: "autoLeaveMs",
    fallback: `${DEFAULT_OPTIONS.autoLeaveMs}`,
    help: "How long such a server may be away before it is removed. It comes back by itself. Servers that the lines name stay.",
    ours: true,
  }),
  initLimit: setting(wholeNumber("ticks", 1), {
    group: "Ensemble",
    to: "ensemble.initLimit",
    fallback: `${ENSEMBLE_DEFAULTS.initLimit}`,
    help: "How long a server may take to catch up with the leader without getting any further, in ticks.",
  }),
  syncLimit: setting(wholeNumber("ticks", 1), {
    group: "Ensemble",
    to: "ensemble.syncLimit",
    fallback: `${ENSEMBLE_DEFAULTS.syncLimit}`,
    help: "How long a server may be silent before it is given up, in ticks. electionTimeout is shorter.",
  }),
  electionTimeout: setting(wholeNumber("ms", ELECTION_TIMEOUT_MIN_MS), {
    group: "Ensemble",
    to: "ensemble.electionTimeoutMs",
    fallback: "2000, or less when syncLimit ticks are short",
    help: "How long the leader may be silent before another is elected. Less than syncLimit ticks.",
    ours: true,
  }),
  quorumListenOnAllIPs: setting(trueOrFalse(), {
    group: "Ensemble",
    to: "ensemble.listenOnAllIps",
    fallback: "false",
    help: "Listen for the other servers on every address and not only on that of the own server.N line.",
  }),
  "multiAddress.enabled": setting(trueOrFalse(), {
    group: "Ensemble",
    to: "ensemble.multiAddress",
    fallback: "false",
    help: "Whether a reconfig may bring the first server with several addresses. Lines in the settings may always have them.",
  }),
  leaderServes: setting(oneOf(["yes", "no"], "yes"), {
    group: "Ensemble",
    to: "ensemble.leaderServes",
    as: isYes,
    fallback: "yes",
    help: "Whether the leader takes clients.",
  }),
  "readonlymode.enabled": setting(trueOrFalse(), {
    group: "Ensemble",
    to: "ensemble.readOnly",
    fallback: "false",
    help:
      "Serve reads, to clients that ask for it, while there is no quorum. New clients are only taken with " +
      "localSessionsEnabled, as in ZooKeeper.",
  }),
  localSessionsEnabled: setting(trueOrFalse(), {
    group: "Ensemble",
    to: "ensemble.localSessions",
    fallback: "false",
    help: "Sessions that only their server knows and that cannot have ephemeral znodes: cheaper to open.",
  }),
  localSessionsUpgradingEnabled: setting(trueOrFalse(), {
    group: "Ensemble",
    to: "ensemble.localSessionsUpgrading",
    fallback: "false",
    help: "Make a local session global when it creates an ephemeral znode, instead of refusing that.",
  }),
};
