/**
 * The configurations that this member has to do with, as a function of its log and its commit index (D9, §11.2). They are computed when
 * the log's configuration changes, and never per entry.
 *
 * A vote belongs to a disk and not to a server id. So each configuration is asked for itself whether a disk counts (§13.4).
 */
import { configurationsOf } from "./configuration.ts";
import { type ConfigurationInForce, Membership } from "./membership.ts";
import { type Configuration, type ConfigurationRow, ENTRY } from "./types.ts";

/** In a list of disks: the vote waits for a disk. No disk has this identity. */
export const NO_DISK = -1;

/** A disk as its server reports it. */
export interface Disk {
  readonly sid: number;
  /** Undefined if the server's version does not report it. */
  readonly nonce: number | undefined;
  /** The server does not know for certain that this disk has a vote. Then it counts only where an entry names it. */
  readonly isGuest: boolean;
}

/**
 * The one rule for who votes (§11.1): the disk that the configuration names has its server's vote. Where the configuration or the server's
 * release names no disk, the one that belongs to the ensemble has it.
 */
export function holdsVote(configuration: Configuration, { sid, nonce, isGuest }: Disk): boolean {
  const named = nonceIn(configuration, sid);
  return named && nonce !== undefined ? nonce === named : !isGuest;
}

export class Roster {
  /** The configurations in force as of the end of the log. Only they count. */
  readonly membership: Membership;
  /** Those in force, and those that are in force again if the end of the log is cut. Oldest first. */
  readonly configurations: readonly Configuration[];
  /**
   * Voters of any of these. A server that was removed belongs to them until its removal is committed. It may be the only one that holds
   * the end of the log, so it stands for election, and the others listen to it (E5).
   */
  readonly electors: readonly number[];
  /** Index of the first row that is not committed. Infinity when all are. */
  readonly settlesAt: number;

  /** @param given - The configuration that holds while the log has none, with the disks that the start of an epoch has named. */
  constructor(given: Configuration, rows: readonly ConfigurationRow[], commit: number) {
    // Only the last row may not be committed: no leader writes one before the row in front of it is committed (I11).
    const settled = (rows.at(-1)?.index ?? 0) <= commit ? rows.length - 1 : rows.length - 2;
    // What the newest epoch start names counts for the newest row alone.
    const kept = rows
      .slice(Math.max(0, settled))
      .map((row) => inForceBy(row, row === rows.at(-1) ? given : { ...given, disks: undefined }));
    // mutation: joint-quorum
    this.membership = new Membership(kept.at(-1) ?? [given]);
    this.configurations = distinct(kept.length === 0 ? [given] : kept.flat());
    // mutation: removed-voters-stand
    this.electors = new Membership(this.configurations).voters;
    this.settlesAt = rows[settled + 1]?.index ?? Number.POSITIVE_INFINITY;
  }

  get newest(): Configuration {
    return this.configurations.at(-1) as Configuration;
  }

  /** An entry of the log has set the members, and not the settings of the servers. */
  get isChanged(): boolean {
    return !isGiven(this.newest);
  }

  /**
   * The disk that has the vote of this server, as the log names it. 0: the log has not seen that disk. Undefined: the log has never given
   * the server a vote.
   */
  diskOf(sid: number): number | undefined {
    return nonceIn(this.newest, sid);
  }

  /** Whether the disk has a vote in each of the configurations in force. */
  votesOf(disk: Disk): readonly boolean[] {
    return this.membership.inForce.map((_, at) => this.isVote(disk, at));
  }

  private isVote(disk: Disk, at: number): boolean {
    const { sid, nonce } = disk;
    const { inForce } = this.membership;
    const here = inForce[at];
    // mutation: vote-belongs-to-disk
    if (here?.quorum.voters.includes(sid) !== true) return false;
    if (!holdsVote(here.configuration, disk)) return false;
    if (nonce === undefined || nonceIn(here.configuration, sid)) return true;
    // A vote without a named disk belongs to the one that had it when the configuration was made. A disk that a later one names has come since.
    const isLater = ({ configuration }: ConfigurationInForce) => nonceIn(configuration, sid) === nonce;
    return !inForce.slice(at + 1).some(isLater);
  }
}

/** Whether the settings of the servers give these members, and not an entry of the log. */
export function isGiven({ version }: Configuration): boolean {
  return version.epoch === 0 && version.counter === 0;
}

/** An entry that only gave a vote to another disk leaves the members to the settings, once the change has ended (§11.2). */
function inForceBy(row: ConfigurationRow, given: Configuration): readonly Configuration[] {
  const named = configurationsOf(row);
  const [last] = named;
  const isLeft = row.kind === ENTRY.reconfigDone && last !== undefined && isGiven(last);
  return isLeft ? [{ ...given, disks: given.disks ?? last.disks }] : named;
}

function nonceIn({ disks }: Configuration, sid: number): number | undefined {
  return disks?.find((disk) => disk.sid === sid)?.nonce;
}

/** An entry names the configuration before its own once more. The newest one stays the last. */
function distinct(configurations: readonly Configuration[]): Configuration[] {
  const keys = configurations.map(({ version, disks = [] }) =>
    [version.epoch, version.counter, ...disks.flatMap(({ sid, nonce }) => [sid, nonce])].join(),
  );
  return configurations.filter((_, at) => keys.lastIndexOf(keys[at] as string) === at);
}
