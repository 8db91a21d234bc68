/**
 * Keeps this server out of an ensemble that still works in an earlier format. Such a format changes what servers must
 * agree on: below 5 the moves of sessions are not logged, and below 4 votes go by id. This server knows neither.
 *
 * **Rule**: a server whose data has an earlier format connects only to peers of the newest protocol version. Their
 * leader logs the current format, which lifts the restriction. An empty disk learns the format by catching up, so it is
 * judged again before it serves.
 */
import type { Entry } from "@rookery/consensus";
import { rowOf } from "@rookery/consensus/internal";
import { FORMAT, PEER_PROTO } from "@rookery/protocol/internal/peer";
import type { Diagnosis } from "../../ensemble/remedy.ts";
import type { MemberContext } from "../context.ts";
import { formatOfFirst } from "./migration.ts";

export class Formats {
  private isRestricted = false;

  constructor(private readonly base: MemberContext) {}

  /** Whether the tree records the format that this server writes. */
  get isCurrent(): boolean {
    return this.base.tree.format === FORMAT;
  }

  /** @param format - That of the stored data. */
  begin(format: number | undefined): void {
    // mutation: old-format-at-start
    this.restrict(this.base.engine.log.last.index > 0 && format !== FORMAT);
  }

  /**
   * Must be called when this server has caught up, before it serves. Returns whether it may serve under this leader,
   * which may be the server itself.
   */
  onCaughtUp(leader: number): boolean {
    const { peers } = this.base;
    const isLeaderOlder = (peers?.protocolOf?.(leader) ?? PEER_PROTO.max) < PEER_PROTO.max;
    // mutation: old-format-after-catch-up
    this.restrict(!this.isCurrent);
    return this.isCurrent || !isLeaderOlder;
  }

  /** Called when an epoch start is applied. */
  onEpochStart(entry: Entry): void {
    const format = entry.index === 1 ? formatOfFirst(rowOf(entry)) : undefined;
    if (format !== undefined) this.base.tree.setFormat(format);
  }

  /** Called after an entry about the format was applied. */
  changed(): void {
    if (!this.isRestricted || !this.isCurrent) return;
    // mutation: format-lifts-restriction
    this.restrict(false);
    this.base.logger.info({ code: "FORMAT_ACTIVATED", format: FORMAT }, "the data has the current format");
  }

  /** Adds the restriction to the reasons why this server has no leader. */
  explain({ problem, remedies }: Diagnosis): Diagnosis {
    if (!this.isRestricted) return { problem, remedies };
    return {
      problem: `${problem} This server's data records no change to format ${FORMAT}, so it refuses servers of releases before 2.0.`,
      remedies: [{ action: "finishUpgrade" }, ...remedies],
    };
  }

  private restrict(isRestricted: boolean): void {
    this.isRestricted = isRestricted;
    this.base.peers?.requireProtocol?.(isRestricted ? PEER_PROTO.max : PEER_PROTO.min);
  }
}
