/**
 * Warns of what was refused at a limit. The first refusal is logged at once. After that there is at most one warning per limit and minute,
 * with the number of refusals since the last.
 */
import type { Logger } from "./logger.ts";
import type { Runtime } from "./member/base/ports.ts";

const REPEAT_MS = 60_000;

export class Refusals {
  private readonly logger: Logger;
  private readonly runtime: Pick<Runtime, "monotonicMs">;
  private readonly told = new Map<string, { atMs: number; unsaid: number }>();

  constructor(logger: Logger, runtime: Pick<Runtime, "monotonicMs">) {
    this.logger = logger;
    this.runtime = runtime;
  }

  /**
   * @param setting - The limit as zoo.cfg spells it. There must be a fixed number of these, because each is remembered.
   * @param fields - What was asked for, by whom, and the limit.
   * @param message - Says what was refused, in words.
   */
  tell(setting: string, fields: object, message: string): void {
    const nowMs = this.runtime.monotonicMs();
    const last = this.told.get(setting);
    if (last !== undefined && nowMs - last.atMs < REPEAT_MS) {
      last.unsaid++;
      return;
    }
    this.told.set(setting, { atMs: nowMs, unsaid: 0 });
    const more = last === undefined || last.unsaid === 0 ? {} : { moreSinceLastWarning: last.unsaid };
    this.logger.warn({ setting, ...fields, ...more }, message);
  }
}
