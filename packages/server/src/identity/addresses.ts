/**
 * Where the members are. The log decides who is a member, and the server lines decide where (DESIGN.md of the
 * consensus, §13.8). An address in the log is only a hint, for a member that the lines do not name.
 */

import { addressesOf, isCallable, isWildcard, unknownHost } from "../ensemble/addresses.ts";
import type { EnsembleMember } from "../options.ts";

/**
 * How a server learns of a configuration.
 * - `history`: it may be older than the server lines. The log had it at the start, or the server began empty.
 * - `missed`: it was made while the server was down or behind.
 * - `live`: it is being made now.
 */
export type Recency = "history" | "missed" | "live";

export class Locations {
  /** The server lines, and the moves by `reconfig` that this process has seen. */
  private readonly lines: Map<number, EnsembleMember>;
  /** The address that the log has last had for each server. */
  private readonly logged = new Map<number, string>();
  /** Hints from before the ensemble was moved or copied. They may lead to the original. */
  private readonly outdated = new Set<string>();

  constructor(
    private readonly self: number,
    lines: readonly EnsembleMember[],
  ) {
    this.lines = new Map(lines.filter(isCallable).map((line) => [line.sid, line]));
  }

  /** Records the addresses of a logged configuration. Call it for each, oldest first. */
  follow(members: readonly EnsembleMember[], recency: Recency): void {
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
    for (const member of members) if (!this.lines.has(member.sid)) this.outdated.add(keyOf(member));
  }

  /** The members, at the addresses that this server calls. */
  locate(members: readonly EnsembleMember[]): readonly EnsembleMember[] {
    return members.map((member) => {
      const line = this.lines.get(member.sid);
      if (line === undefined) return this.withHint(member);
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
      return (isRelocated || member.sid === this.self) && this.isReplaced(member) ? withLine(member, line) : member;
    });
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
    return 2 * compared.filter((member) => this.isReplaced(member)).length > compared.length;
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

function withAddresses(member: EnsembleMember, { host, peerPort }: EnsembleMember): EnsembleMember {
  return { ...member, host, peerPort };
}
