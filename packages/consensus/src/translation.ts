/**
 * The only part of the core that knows formats (§13.6). It turns the server lines and the epoch starts of any release into voters that are
 * pairs of server id and disk id, and writes epoch starts that every release of the ensemble can read.
 */
import { type LoggedMembers, type LoggedRows, loggedMembers, withVoting } from "./logged.ts";
import type { Configuration, Founder } from "./types.ts";

/** Releases that know only lower formats go by server ids, and would count a new disk in the place of the lost one. */
const DISKS_FORMAT = 4;

export class Translation {
  /** The configuration while no entry has changed it: the server lines, with the disks that have their votes. */
  readonly given: Configuration;
  /** The newest members that the log names. Their disks may have no claim to the votes. */
  readonly named: LoggedMembers | undefined;
  /** The log proves that the ensemble exists. */
  readonly hasBegun: boolean;
  /** Whether entries may give a vote to a disk, and keep one waiting for a disk. */
  readonly mayNameDisks: boolean;

  /** @param format - The newest format that may be written. */
  constructor(lines: Configuration, rows: LoggedRows, format: number) {
    this.named = loggedMembers(rows);
    this.mayNameDisks = format >= DISKS_FORMAT;
    // mutation: named-disks
    const disks = this.mayNameDisks ? this.named?.disks : undefined;
    // Names without a claim to the votes still prove that the ensemble exists. An observer would otherwise bootstrap one of its own.
    this.hasBegun = disks !== undefined || rows.configurations.length > 0;
    this.given = { ...lines, disks: this.areNamesStale ? undefined : disks };
  }

  /** Whether another disk may have taken a server's vote without any entry, since the log named its disk. */
  get areNamesStale(): boolean {
    return this.named?.voting === "byId";
  }

  /**
   * What the next epoch start says of the members.
   * @param inForce - {@link given}, as the entries of the log have left it.
   * @param name - Returns the disk of each voter, from those that keep their names.
   */
  epochMembers(inForce: Configuration, name: (kept: readonly Founder[]) => Founder[]): Configuration {
    const { named, mayNameDisks } = this;
    const { version, members } = inForce;
    // When votes begin to go by disk, only the names that count by then stay.
    // mutation: rename-disks
    const kept = mayNameDisks ? inForce : (named ?? inForce);
    // A leader that has just started may not have applied the change of format yet, so `byDisk` is never taken back.
    // mutation: record-voting
    const voting = mayNameDisks || named?.voting === "byDisk" ? "byDisk" : "byId";
    const sorted = [...members].sort((a, b) => a.sid - b.sid);
    return withVoting({ version, members: sorted, disks: name(kept.disks ?? []) }, voting);
  }
}
