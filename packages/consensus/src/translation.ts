/**
 * The boundary between the log's formats and the core (§13.6). Releases have stored the configuration in three kinds of
 * entries, or left it to the server lines. The rest of the core sees one kind, {@link ConfigurationEntry}.
 */
import { configurationsOf, encodeConfigurations } from "./configuration.ts";
import { differing, type LogBounds, possibleMembers } from "./edits.ts";
import { encodeEpochStart } from "./epoch-table.ts";
import { isGiven, type LoggedMembers, type LoggedRows, loggedMembers, withVoting } from "./logged.ts";
import { quorumSystemOf } from "./quorum.ts";
import type { ConfigurationEntry } from "./roster.ts";
import { type Configuration, type ConfigurationRow, ENTRY, type Entry, type Founder } from "./types.ts";

export class Translation {
  /** The newest entry that sets the configuration, preceded by the one before it. Never empty. */
  readonly entries: readonly ConfigurationEntry[];
  /**
   * The configurations that the log itself names. They differ from those in force after the server lines were edited,
   * and their disks may have no claim to the votes.
   */
  readonly logged: readonly Configuration[];
  /** Logged configurations that the server lines contradict. They stay in force until the edit is committed (§13.7). */
  readonly outgoing: readonly Configuration[];
  /** The voters of the server lines are a quorum of those in the log. Otherwise this member must not lead. */
  readonly areLinesSafe: boolean;
  /** The server lines give the members, since no entry has changed them. */
  readonly followsLines: boolean;
  /** The log proves that the ensemble exists. */
  readonly hasBegun: boolean;
  private readonly named: LoggedMembers | undefined;
  private readonly inForce: readonly Configuration[];

  constructor(lines: Configuration, rows: LoggedRows & LogBounds) {
    const named = loggedMembers(rows);
    this.named = named;
    // mutation: named-disks
    const disks = named?.disks;
    // Named disks without a claim to the votes still prove that the ensemble exists. An observer would otherwise
    // bootstrap one of its own.
    this.hasBegun = disks !== undefined || rows.configurations.length > 0;
    // mutation: stale-names
    this.entries = entriesOf(rows.configurations, { ...lines, disks: this.areNamesStale ? undefined : disks });
    this.inForce = (this.entries.at(-1) as ConfigurationEntry).configurations;
    this.followsLines = isGiven(this.inForce.at(-1) as Configuration);
    this.logged = named !== undefined && this.followsLines ? [named] : this.inForce;
    const possible = this.followsLines ? possibleMembers(rows, rows) : [];
    const newest = this.inForce.at(-1) as Configuration;
    // mutation: logged-quorum
    this.outgoing = differing(possible, newest).map((one) => this.withDisks(one, newest));
    const { voters } = quorumSystemOf(lines.members);
    this.areLinesSafe = possible.every(({ members }) =>
      quorumSystemOf(members).isQuorum((sid) => voters.includes(sid)),
    );
  }

  /** An edit moves no vote, so a server has the same disk in the outgoing configuration as in the newest one. */
  private withDisks({ version, members, disks = [], voting }: LoggedMembers, newest: Configuration): Configuration {
    const named = newest.disks ?? [];
    const own = voting !== "byId" ? disks : [];
    return { version, members, disks: [...named, ...own.filter(({ sid }) => !named.some((one) => one.sid === sid))] };
  }

  /** Whether another disk may have taken a server's vote without any entry, since the log named its disk. */
  get areNamesStale(): boolean {
    return this.named?.voting === "byId";
  }

  /**
   * The payload of the next epoch start. It repeats the configuration while the server lines give it, and no change is
   * under way.
   * @param name - Returns the disk of each voter, given the disks that stay named.
   */
  epochStart(leader: number, name: (kept: readonly Founder[]) => Founder[]): Uint8Array {
    const [inForce, next] = this.inForce;
    if (inForce === undefined || next !== undefined || !this.followsLines) return encodeEpochStart(leader, undefined);
    const members = [...inForce.members].sort((a, b) => a.sid - b.sid);
    const disks = name(inForce.disks ?? []);
    return encodeEpochStart(leader, withVoting({ version: inForce.version, members, disks }, "byDisk"));
  }
}

/** The stored form of an entry that puts these configurations in force. */
export function storedForm(configurations: readonly Configuration[]): Pick<Entry, "kind" | "payload"> {
  const kind = configurations.length > 1 ? ENTRY.reconfig : ENTRY.reconfigDone;
  return { kind, payload: encodeConfigurations(configurations) };
}

/** @param given - The server lines, with the disks that have their votes. These count for the newest entry alone. */
function entriesOf(rows: readonly ConfigurationRow[], given: Configuration): readonly ConfigurationEntry[] {
  if (rows.length === 0) return [{ index: 0, configurations: [given] }];
  return rows.slice(-2).map((row) => entryOf(row, row === rows.at(-1) ? given : { ...given, disks: undefined }));
}

/**
 * An entry that only gave a vote to another disk leaves the members to the server lines, once the change has ended
 * (§11.2).
 */
function entryOf(row: ConfigurationRow, given: Configuration): ConfigurationEntry {
  const { index } = row;
  const configurations = configurationsOf(row);
  const [only, next] = configurations;
  if (only === undefined || next !== undefined || !isGiven(only)) return { index, configurations };
  return { index, configurations: [{ ...given, disks: given.disks ?? only.disks }] };
}
