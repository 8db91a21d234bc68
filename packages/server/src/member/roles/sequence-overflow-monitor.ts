/**
 * Watches the counters from which sequential znodes get their numbers. A counter has 31 bits, and only a new parent
 * starts again at 0.
 */

import type { Requester } from "@rookery/tree";
import { SEQUENCE_END, sessionIdOf } from "@rookery/tree/internal";
import { sessionText } from "../../java-text.ts";
import type { MemberContext } from "../context.ts";

/** Half of the numbers. At 1,000 creates per second, the rest lasts twelve days. */
const WARNING_FROM = 2 ** 30;
/**
 * The interval between warnings about one parent, in milliseconds, and the most parents that are warned about in one
 * interval.
 */
const WARNING_REPEAT_MS = 3_600_000;
const WARNED_MAX = 64;

export class Sequences {
  /** The parent with the highest counter. */
  private parent = "";
  private counter = 0;
  private readonly warned = new Set<string>();
  private warnedSinceMs = 0;

  constructor(private readonly base: MemberContext) {}

  /** The highest counter among the parents that have had a sequential create under this leader. */
  get highest(): number {
    // The parent may have been deleted since. The next sequential create under any parent then replaces it.
    if (this.counter > 0) this.counter = (this.base.tree.find(this.parent)?.storedCversion ?? 0) >>> 0;
    return this.counter;
  }

  readonly note = (parent: string, counter: number, who: Requester): void => {
    if (counter > this.counter) {
      this.parent = parent;
      this.counter = counter;
    }
    if (counter < WARNING_FROM) return;
    if (counter < SEQUENCE_END) {
      this.warn(parent, counter);
      return;
    }
    this.base.refusals.record(
      "sequenceNumbers",
      { code: "SEQUENCE_EXHAUSTED", path: parent, session: sessionText(sessionIdOf(who)) },
      "sequential create rejected: the parent has no sequence numbers left; delete and recreate it",
    );
  };

  private warn(path: string, counter: number): void {
    const { turn, logger } = this.base;
    if (turn.nowMs - this.warnedSinceMs >= WARNING_REPEAT_MS) this.warned.clear();
    if (this.warned.has(path) || this.warned.size >= WARNED_MAX) return;
    if (this.warned.size === 0) this.warnedSinceMs = turn.nowMs;
    this.warned.add(path);
    logger.warn(
      { code: "SEQUENCE_HALF_USED", path, counter, left: SEQUENCE_END - counter },
      "a parent znode has used more than half of its sequence numbers; delete and recreate it before they run out",
    );
  }
}
