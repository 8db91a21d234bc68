/** When a server's data was last written to, for messages that name the writes which a remedy discards. */
import { TRANSACTION } from "@rookery/storage";
import { decodeTransaction } from "@rookery/tree/internal";
import type { MemberContext } from "../context.ts";

/** How many entries without a transaction, such as epoch starts, are skipped. */
const LOOK_BACK = 64;

export class LastWrite {
  /**
   * An upper bound of the last write's time: the start of the process, until the log was read or the server has served.
   */
  untilMs: number;
  private hasServed = false;
  private reading: Promise<void> | undefined;

  constructor(private readonly base: MemberContext) {
    this.untilMs = base.startedMs;
  }

  onServing(): void {
    this.hasServed = true;
    this.untilMs = this.base.runtime.wallMs();
  }

  /** Looks the time up in the log, once. Never rejects: the engine reports its own failures. */
  lookUp(): Promise<void> {
    this.reading ??= this.read().catch(() => {});
    return this.reading;
  }

  private async read(): Promise<void> {
    const { log } = this.base.engine;
    const first = Math.max(1, log.firstIndex, log.last.index - LOOK_BACK);
    for (let index = log.last.index; index >= first && !this.hasServed; index--) {
      const [entry] = await log.read(index, { entriesMax: 1, bytesMax: 1 });
      if (entry?.kind !== TRANSACTION || this.hasServed) continue;
      this.untilMs = decodeTransaction(entry.payload).timeMs;
      return;
    }
  }
}
