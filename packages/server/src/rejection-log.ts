/**
 * Counts and logs what was refused at a limit. The first refusal of a client is logged at once. After that there is at
 * most one warning per limit, address and minute, with the number of refusals that were not logged.
 */
import type { Logger } from "./logger.ts";
import type { Runtime } from "./runtime-interfaces.ts";

const REPEAT_MS = 60_000;
/** How many addresses are named per limit and minute. */
const ADDRESSES_MAX = 8;

type Fields = { readonly code: string; readonly [name: string]: unknown };

export class Refusals {
  private readonly logger: Logger;
  private readonly runtime: Pick<Runtime, "monotonicMs">;
  private readonly counts: Map<string, number>;
  private readonly lastWarnings = new Map<
    string,
    { atMs: number; suppressed: number; readonly addresses: Set<unknown> }
  >();

  /**
   * @param counts - Receives the number of refusals by limit. The key is the setting's first word, as a valid metric
   *   label.
   */
  constructor(logger: Logger, runtime: Pick<Runtime, "monotonicMs">, counts = new Map<string, number>()) {
    this.logger = logger;
    this.runtime = runtime;
    this.counts = counts;
  }

  /**
   * @param setting - The limit as zoo.cfg spells it. There must be a fixed number of these, because each is remembered.
   * @param fields - The log code, the request, the client and the limit.
   * @param message - Says what was refused, in words.
   */
  record(setting: string, fields: Fields, message: string): void {
    const key = setting.replace(/[: ].*/s, "").replaceAll(".", "_");
    this.counts.set(key, (this.counts.get(key) ?? 0) + 1);
    this.warn(setting, fields, message);
  }

  /** Like {@link record}, for an event that is not a refusal or is counted elsewhere. */
  warn(setting: string, { code, ...fields }: Fields, message: string): void {
    const nowMs = this.runtime.monotonicMs();
    let last = this.lastWarnings.get(setting);
    if (last === undefined || nowMs - last.atMs >= REPEAT_MS) {
      last = { atMs: nowMs, suppressed: last?.suppressed ?? 0, addresses: new Set() };
      this.lastWarnings.set(setting, last);
    }
    const address = fields.address;
    if (last.addresses.has(address) || last.addresses.size >= ADDRESSES_MAX) {
      last.suppressed++;
      return;
    }
    last.addresses.add(address);
    const more = last.suppressed === 0 ? {} : { moreSinceLastWarning: last.suppressed };
    last.suppressed = 0;
    this.logger.warn({ code, setting, ...fields, ...more }, message);
  }
}
