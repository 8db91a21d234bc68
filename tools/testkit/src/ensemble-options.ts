/** The options of an ensemble that a test rarely cares about, for a server in the test's own process. */
export const ENSEMBLE_DEFAULTS = {
  initLimit: 10,
  syncLimit: 5,
  electionTimeoutMs: undefined,
  listenOnAllIps: false,
  readOnly: false,
  localSessions: false,
  localSessionsUpgrading: false,
  leaderServes: true,
  vouched: false,
} as const;
