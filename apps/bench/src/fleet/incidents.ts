/**
 * What the clients saw, and which part of it the scenario's own failures do not explain. Times are milliseconds
 * since 1970.
 */

export interface Disconnect {
  readonly server: number;
  readonly openedAt: number;
  readonly closedAt: number;
  /** "planned" if the scenario cut the connection. */
  readonly cause: "planned" | "closed by the server" | "read timeout" | "reply out of order" | "reported by Curator";
}

export interface Expiry {
  readonly isLocal: boolean;
  /** The end of the session's last connection. */
  readonly after: Disconnect | undefined;
}

export interface Journal {
  readonly disconnects: Disconnect[];
  readonly expiries: Expiry[];
  /** Counts by the error's name. */
  readonly errors: Record<string, number>;
  /** When a reply first had a zxid of each epoch. */
  readonly epochs: Record<number, number>;
  failedAttempts: number;
}

export interface Kill {
  readonly server: number;
  readonly wasLeader: boolean;
  readonly at: number;
}

export const INCIDENTS = {
  elections: "elections",
  lostSessions: "lost sessions",
  disconnects: "disconnects",
  errors: "errors",
  crashes: "server crashes",
  stalls: "steps that did not converge",
} as const;

export type Incidents = Readonly<Record<keyof typeof INCIDENTS, number>>;

export interface Observed {
  readonly journals: readonly Journal[];
  readonly kills: readonly Kill[];
  /** A description of each. */
  readonly crashes: readonly string[];
  readonly stalls: readonly string[];
}

export interface Assessment {
  readonly incidents: Incidents;
  /** The incidents by cause, for people. */
  readonly details: readonly string[];
  /** The connections that the scenario's own failures ended. */
  readonly expectedDisconnects: number;
  readonly failedAttempts: number;
}

/** How long after the next leader's first reply a client may still learn that the election closed its connection. */
const ELECTION_GRACE_MS = 5000;
/** How long after a kill a client may still receive the reply that grants it a session there. */
const IN_FLIGHT_MS = 1000;

export function emptyJournal(): Journal {
  return { disconnects: [], expiries: [], errors: {}, epochs: {}, failedAttempts: 0 };
}

export function countIn(counts: Record<string, number>, key: string, amount = 1): void {
  counts[key] = (counts[key] ?? 0) + amount;
}

export function totalOf(incidents: Incidents): number {
  return Object.values(incidents).reduce((sum, count) => sum + count);
}

export function assess({ journals, kills, crashes, stalls }: Observed): Assessment {
  const epochStarts = startsOfEpochs(journals);
  const isExpected = (disconnect: Disconnect) =>
    disconnect.cause === "planned" || kills.some((kill) => explains(kill, disconnect, epochStarts));
  const all = journals.flatMap(({ disconnects }) => disconnects);
  const disconnects = all.filter((disconnect) => !isExpected(disconnect));
  // A local session cannot move to another server. A global one must survive every failure of a scenario.
  const lost = journals
    .flatMap(({ expiries }) => expiries)
    .filter(({ isLocal, after }) => !(isLocal && after !== undefined && isExpected(after)));
  const errors = journals.flatMap(({ errors }) => Object.entries(errors));
  const causes: Record<string, number> = {};
  for (const { cause, server } of disconnects) countIn(causes, `disconnect from server ${server}: ${cause}`);
  for (const [name, count] of errors) countIn(causes, `error: ${name}`, count);
  return {
    incidents: {
      elections: Math.max(0, epochStarts.length - 1 - kills.filter(({ wasLeader }) => wasLeader).length),
      lostSessions: lost.length,
      disconnects: disconnects.length,
      errors: errors.reduce((sum, [, count]) => sum + count, 0),
      crashes: crashes.length,
      stalls: stalls.length,
    },
    details: [...crashes, ...stalls, ...Object.entries(causes).map(([cause, count]) => `${count} × ${cause}`)],
    expectedDisconnects: all.length - disconnects.length,
    failedAttempts: journals.reduce((sum, { failedAttempts }) => sum + failedAttempts, 0),
  };
}

/** Ascending. Epochs are counted and not subtracted, since one election may skip several numbers. */
function startsOfEpochs(journals: readonly Journal[]): readonly number[] {
  const starts = new Map<string, number>();
  for (const [epoch, at] of journals.flatMap(({ epochs }) => Object.entries(epochs))) {
    starts.set(epoch, Math.min(at, starts.get(epoch) ?? at));
  }
  return [...starts.values()].sort((a, b) => a - b);
}

/** A kill ends the server's own connections. Without a leader, the other servers may close theirs too. */
function explains(kill: Kill, { server, openedAt, closedAt }: Disconnect, epochStarts: readonly number[]): boolean {
  if (closedAt < kill.at) return false;
  if (server === kill.server && openedAt <= kill.at + IN_FLIGHT_MS) return true;
  const ledAt = epochStarts.find((at) => at > kill.at) ?? Number.POSITIVE_INFINITY;
  return kill.wasLeader && openedAt < ledAt && closedAt <= ledAt + ELECTION_GRACE_MS;
}
