/**
 * Where the members are. The log decides who is a member, and the server lines decide where (DESIGN.md of the
 * consensus, §13.8). An address in the log is only a hint, for a member that the lines do not name, or that a
 * `reconfig` has moved from the address in its line.
 */

import { addressesOf, isCallable, isWildcard, type MemberAddress, unknownHost } from "../ensemble/addresses.ts";
import type { EnsembleMember } from "../options.ts";

/**
 * How a server learns of a configuration.
 * - `history`: it may be older than the server lines. The log had it at the start, or the server began empty.
 * - `missed`: it was made while the server was down or behind.
 * - `live`: it is being made now.
 */
export type Recency = "history" | "missed" | "live";

/** How many addresses the log remembers from which members were moved. */
const VACATED_MAX = 32;
/** Stands in that record for the moves that a release without it may have made. */
const UNRECORDED = "*";

export class Locations {
  /** The server lines, and the moves by `reconfig` that this process has seen. */
  private readonly lines: Map<number, EnsembleMember>;
  /** The address that the log has last had for each server. */
  private readonly logged = new Map<number, string>();
  /** Hints from before the ensemble was moved or copied. They may lead to the original. */
  private readonly outdated = new Set<string>();
  /** The addresses from which reconfigs have moved members. */
  private vacated: readonly string[] = [];

  constructor(
    private readonly self: number,
    lines: readonly EnsembleMember[],
  ) {
    this.lines = new Map(lines.filter(isCallable).map((line) => [line.sid, line]));
  }

  /** Takes the record of the newest logged configuration. Undefined if an earlier release has made that. */
  noteVacated(vacated: readonly string[] | undefined): void {
    this.vacated = vacated ?? [UNRECORDED];
  }

  /** The record for a reconfig that replaces the `current` addresses by those of `members`. */
  vacatedBy(
    logged: readonly EnsembleMember[],
    current: readonly EnsembleMember[],
    members: readonly EnsembleMember[],
  ): readonly string[] {
    // Addresses that an edit of the lines has left may come back by another edit, or be those of a copy.
    const before = this.isRelocated(logged) ? current : [...logged, ...current];
    const used = members.map(keyOf);
    const moved = before.filter((one) => isComparable(one) && members.some(({ sid }) => sid === one.sid));
    const all = [...new Set([...this.vacated, ...moved.map(keyOf)])].filter((key) => !used.includes(key));
    return all.filter((key, at) => key === UNRECORDED || at >= all.length - VACATED_MAX);
  }

  /** Records the addresses of a logged configuration. Call it for each, oldest first. */
  follow(members: readonly EnsembleMember[], recency: Recency): void {
    // The log has no addresses for the initial configuration. The lines stand in, unless they may be those of a copy.
    if (recency === "missed" && this.logged.size === 0 && members.length > 0 && !this.isRelocated(members))
      for (const line of this.lines.values()) this.logged.set(line.sid, keyOf(line));
    for (const member of members) {
      const before = this.logged.get(member.sid);
      const line = this.lines.get(member.sid);
      this.logged.set(member.sid, keyOf(member));
      if (line === undefined || before === keyOf(member) || !isCallable(member)) continue;
      // mutation: reconfig-moves
      if (recency === "live" || (recency === "missed" && before === keyOf(line))) this.move(line, member);
    }
    // mutation: outdated-hints
    if (!this.isRelocated(members)) return;
    for (const member of members) {
      if (!this.lines.has(member.sid)) this.outdated.add(keyOf(member));
    }
  }

  /** The members, at the addresses that this server calls. */
  locate(members: readonly EnsembleMember[]): readonly EnsembleMember[] {
    return members.map((member) => {
      const line = this.lines.get(member.sid);
      if (line === undefined) return this.withHint(member);
      // An operator may have moved the member back, so its line is still tried. This server listens on both.
      // mutation: vacated-lines-yield
      if (this.yields(member, members)) return this.isTaken(line, members) ? member : withFallback(member, line);
      // mutation: unrecorded-moves
      if (this.mayHaveMoved(member, members)) return withFallback(withLine(member, line), member);
      // mutation: lines-decide-addresses
      return this.isReplaced(member) ? withLine(member, line) : withAddresses(member, line);
    });
  }

  /**
   * The members as they are published to clients and to the log. A few lines that differ from the log may only have
   * missed a `reconfig`. So a line overrides the log only if most lines differ, or if it is this server's own.
   */
  publish(members: readonly EnsembleMember[]): readonly EnsembleMember[] {
    const isRelocated = this.isRelocated(members);
    return members.map((member) => {
      const line = this.lines.get(member.sid);
      if (line === undefined) return this.withHint(member);
      if (this.yields(member, members)) return member;
      const isOwn = member.sid === this.self;
      // A wildcard says less than a logged address, but that of a moved or copied ensemble may lead to the original.
      const overrides = this.isReplaced(member) ? isRelocated || isOwn : isRelocated && isOwn && isWildcard(line.host);
      return overrides ? withLine(member, line) : member;
    });
  }

  /** Whether the member's line is as it was before a `reconfig` moved that member, and this disk is no copy. */
  private yields(member: EnsembleMember, members: readonly EnsembleMember[]): boolean {
    const own = members.find(({ sid }) => sid === this.self);
    return this.isVacated(member) && own !== undefined && (!this.isReplaced(own) || this.isVacated(own));
  }

  /** Whether this server's line has the address of another member now, which must stay free for that one. */
  private isTaken(line: EnsembleMember, members: readonly EnsembleMember[]): boolean {
    const isAtLine = ({ host, peerPort }: MemberAddress) =>
      addressesOf(line).some((own) => own.peerPort === peerPort && own.host.toLowerCase() === host.toLowerCase());
    return (
      line.sid === this.self && members.some((other) => other.sid !== line.sid && addressesOf(other).some(isAtLine))
    );
  }

  private isVacated(member: EnsembleMember): boolean {
    const line = this.lines.get(member.sid);
    return line !== undefined && isComparable(member) && this.isReplaced(member) && this.vacated.includes(keyOf(line));
  }

  /** Without a full record of moves, a server at its logged address is no copy, and may try the logged ones. */
  private mayHaveMoved(member: EnsembleMember, members: readonly EnsembleMember[]): boolean {
    if (!this.vacated.includes(UNRECORDED) || !this.isReplaced(member) || !isComparable(member)) return false;
    const own = members.find(({ sid }) => sid === this.self);
    return own !== undefined && isComparable(this.lines.get(this.self)) && !this.isReplaced(own);
  }

  /** A wildcard is an address only on the machine of its own server, and stays in that server's line. */
  private move(line: EnsembleMember, to: EnsembleMember): void {
    const keepsHost = isWildcard(to.host) || (line.sid === this.self && isWildcard(line.host));
    this.lines.set(line.sid, keepsHost ? { ...to, host: line.host } : to);
  }

  private withHint(member: EnsembleMember): EnsembleMember {
    if (!this.outdated.has(keyOf(member))) return member;
    const { otherAddresses: _, ...single } = member;
    return { ...single, host: unknownHost(member.sid), clientHost: undefined, secureClientHost: undefined };
  }

  /** Whether the server lines have other addresses than the log for most of the members that both locate. */
  private isRelocated(members: readonly EnsembleMember[]): boolean {
    const compared = members.filter((member) => isComparable(member) && isComparable(this.lines.get(member.sid)));
    const moved = compared.filter((member) => this.isReplaced(member) && !this.yields(member, members));
    return 2 * moved.length > compared.length;
  }

  private isReplaced(member: EnsembleMember): boolean {
    const line = this.lines.get(member.sid);
    return line !== undefined && !isWildcard(line.host) && keyOf(line) !== keyOf(member);
  }
}

function isComparable(member: EnsembleMember | undefined): boolean {
  return member !== undefined && isCallable(member) && !isWildcard(member.host);
}

function keyOf(member: EnsembleMember): string {
  const addresses = addressesOf(member).map(({ host, peerPort }) => `${host.toLowerCase()} ${peerPort}`);
  return `${member.sid} ${addresses.join()}`;
}

/** The member with all addresses of the line, including those for clients. */
function withLine({ role, weight, group }: EnsembleMember, line: EnsembleMember): EnsembleMember {
  return { ...line, role, weight, group };
}

/** The member, to be called at the addresses of `other` when its own ones fail. */
function withFallback(member: EnsembleMember, other: EnsembleMember): EnsembleMember {
  const others = addressesOf(other).map(({ host, peerPort, electionPort }) => ({ host, peerPort, electionPort }));
  return { ...member, otherAddresses: [...(member.otherAddresses ?? []), ...others] };
}

function withAddresses(member: EnsembleMember, { host, peerPort }: EnsembleMember): EnsembleMember {
  return { ...member, host, peerPort };
}
