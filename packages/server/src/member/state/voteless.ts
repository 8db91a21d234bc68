/**
 * A voter whose new disk does not have the vote of the lost one. It serves clients like any other, so nothing else shows that the ensemble
 * bears one loss less than its operator thinks.
 */
import { quorumSystemOf } from "@rookery/consensus";
import type { Tree } from "@rookery/tree";
import type { Logger } from "../../logger.ts";
import { toldBy } from "./belonging.ts";
import type { Replication } from "./replication.ts";

/** How long a vote may take before a warning says so, and how long until the next warning, in milliseconds. */
const WARN_AFTER_MS = 10_000;
const WARN_EVERY_MS = 600_000;

export interface VotelessHost {
  readonly sid: number;
  readonly mode: string;
  readonly serving: boolean;
  readonly tree: Tree;
  readonly logger: Logger;
  readonly replication: Replication;
  readonly nowMs: number;
}

/** What is the matter, and what helps. Undefined unless this server serves without a vote that it should have. */
export function whyNoVote({ sid, mode, serving, tree, replication }: VotelessHost): string | undefined {
  if (!serving || mode !== "observer" || !replication.core.lostDisks.some((lost) => lost.sid === sid)) return undefined;
  // A server that waits for its reconfig is a voter by its own lines alone.
  const members = toldBy(tree)?.configuration.members;
  if (members === undefined || !quorumSystemOf(members).voters.includes(sid)) return undefined;
  return (
    "This server's new disk has no vote yet, so stop no other server. While an upgrade can be taken back, the vote does not come by itself: " +
    "send finish_upgrade to the leader, or restart this server with an empty file initialize in its data folder."
  );
}

export class Voteless {
  private readonly host: VotelessHost;
  /** When the next warning is due. Undefined while all is well. */
  private warnAtMs: number | undefined;

  constructor(host: VotelessHost) {
    this.host = host;
  }

  /** Must be called now and then. */
  look(): void {
    const { logger, nowMs } = this.host;
    const why = whyNoVote(this.host);
    if (why === undefined) this.warnAtMs = undefined;
    else if (this.warnAtMs === undefined) this.warnAtMs = nowMs + WARN_AFTER_MS;
    else if (nowMs >= this.warnAtMs) {
      this.warnAtMs = nowMs + WARN_EVERY_MS;
      logger.warn({}, why);
    }
  }
}
