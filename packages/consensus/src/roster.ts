/**
 * The configurations that concern this member, as a function of its log and its commit index (D9, §11.2). They are
 * computed when the log's configuration changes, and never per entry.
 *
 * A vote belongs to a disk and not to a server id. So whether a disk counts is decided for each configuration
 * separately (§13.4).
 */
import { type ConfigurationInForce, Membership } from "./membership.ts";
import type { Configuration } from "./types.ts";

/** In a list of disks: the vote waits for a disk. No disk has this identity. */
export const NO_DISK = -1;

/** The one kind of entry that sets the configuration. `translation.ts` makes it from whatever the log stores. */
export interface ConfigurationEntry {
  /** 0 if the server lines give the configuration, and no change is in the log. */
  readonly index: number;
  /** The configuration in force. A joint entry has two: the old one, and the new one. */
  readonly configurations: readonly Configuration[];
}

/** A disk as its server reports it. */
export interface Disk {
  readonly sid: number;
  /** Undefined if the server's version does not report it. */
  readonly nonce: number | undefined;
  /** The server does not know for certain that this disk has a vote. Then it counts only where an entry names it. */
  readonly isGuest: boolean;
}

/**
 * The one rule for who votes (§11.1): the disk that the configuration names has its server's vote. Where the
 * configuration or the server's release names no disk, the one that belongs to the ensemble has it.
 */
export function holdsVote(configuration: Configuration, { sid, nonce, isGuest }: Disk): boolean {
  const named = nonceIn(configuration, sid);
  return named && nonce !== undefined ? nonce === named : !isGuest;
}

export class Roster {
  /** The newest entry, committed or not. */
  readonly entry: ConfigurationEntry;
  /** The configurations in force as of the end of the log. Only they count. */
  readonly membership: Membership;
  /** Those in force, and those that are in force again if the log is truncated. Oldest first. */
  readonly configurations: readonly Configuration[];
  /**
   * Voters of any of these. A server that was removed belongs to them until its removal is committed. It may be the
   * only one that holds the end of the log, so it stands for election, and the others listen to it (E5).
   */
  readonly electors: readonly number[];
  /** Index of the newest entry while it is not committed. Infinity once it is. */
  readonly settlesAt: number;

  /**
   * @param entries - Oldest first. Only the newest may be uncommitted: no leader writes one before the last is
   *   committed (I11).
   * @param outgoing - Logged configurations that count beside edited server lines (§13.7).
   */
  constructor(entries: readonly ConfigurationEntry[], commit: number, outgoing: readonly Configuration[] = []) {
    this.entry = entries.at(-1) as ConfigurationEntry;
    const isCommitted = this.entry.index <= commit;
    // mutation: joint-quorum
    this.membership = new Membership([...outgoing, ...this.entry.configurations]);
    this.configurations = distinct(entries.slice(isCommitted ? -1 : -2).flatMap((one) => one.configurations));
    // mutation: removed-voters-stand
    this.electors = new Membership(this.configurations).voters;
    this.settlesAt = isCommitted ? Number.POSITIVE_INFINITY : this.entry.index;
  }

  /** A change is under way, and both its configurations count. */
  get isJoint(): boolean {
    return this.entry.configurations.length > 1;
  }

  /** Voters whose vote is being moved to a new disk. The old configuration still counts only the lost one. */
  get replaced(): readonly number[] {
    const [before, after] = this.entry.configurations;
    if (before === undefined || after === undefined) return [];
    const isMoved = (sid: number) => (nonceIn(after, sid) ?? 0) !== (nonceIn(before, sid) ?? 0);
    return new Membership([before]).voters.filter(isMoved);
  }

  get newest(): Configuration {
    return this.configurations.at(-1) as Configuration;
  }

  /**
   * The disk that has the vote of this server, as the log names it. 0: the log has not seen that disk. Undefined: the
   * log has never given the server a vote.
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
    // A vote without a named disk belongs to the disk that held it when the configuration was made. A disk that a later
    // configuration names is a replacement.
    const isLater = ({ configuration }: ConfigurationInForce) => nonceIn(configuration, sid) === nonce;
    return !inForce.slice(at + 1).some(isLater);
  }
}

function nonceIn({ disks }: Configuration, sid: number): number | undefined {
  return disks?.find((disk) => disk.sid === sid)?.nonce;
}

/** A joint entry repeats the previous configuration. The newest one stays the last. */
function distinct(configurations: readonly Configuration[]): Configuration[] {
  const keys = configurations.map(({ version, disks = [] }) =>
    [version.epoch, version.counter, ...disks.flatMap(({ sid, nonce }) => [sid, nonce])].join(),
  );
  return configurations.filter((_, at) => keys.lastIndexOf(keys[at] as string) === at);
}
