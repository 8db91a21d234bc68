/**
 * Puts the run-time limits in force on this member.
 *
 * **Invariant**: the limits in force are those of the applied tree, so no client is served without them.
 */

import type { Transaction } from "@rookery/tree";
import { CONFIG_PATH, STAT } from "@rookery/tree/internal";
import { isWellFormed, LIMITS_PATH, type LimitsDocument, readLimits, SERVER_LIMITS } from "../../limits-document.ts";
import type { MemberContext } from "../context.ts";
import type { ClientLimits } from "./client-limits.ts";

export class LiveLimits {
  limits: LimitsDocument = {};
  /** The mzxid of the znode that they are from. 0 without one. */
  private zxid = 0n;
  /** The options and the log level from before the first change. */
  private readonly configured: MemberContext["options"];
  private configuredLevel: unknown;

  constructor(
    private readonly base: MemberContext,
    private readonly clients: ClientLimits,
  ) {
    this.configured = { ...base.options };
  }

  /** Must be called after each transaction. Most name their only znode, which spares them a lookup. */
  onApplied({ change }: Transaction): void {
    const isOfOneZnode = change.type === "setData" || change.type === "create" || change.type === "delete";
    // mutation: limits-follow-the-log
    if (!isOfOneZnode || change.path === LIMITS_PATH) this.load();
  }

  /** Must be called when a tree has been opened. */
  load(): void {
    const { tree, logger } = this.base;
    if (this.base.isEnding) return;
    const node = tree.find(CONFIG_PATH)?.numChildren ? tree.find(LIMITS_PATH) : undefined;
    const zxid = node?.wire.readBigInt64BE(node.wire.length - STAT.bytes + STAT.mzxid) ?? 0n;
    if (zxid === this.zxid) return;
    this.zxid = zxid;
    const data = node?.wire.subarray(4, node.wire.length - STAT.bytes) ?? null;
    const { limits, problems } = readLimits(data);
    if (problems.length > 0)
      logger.warn(
        { code: "LIMITS_INVALID", path: LIMITS_PATH, problems: problems.slice(0, 8) },
        "invalid run-time limits are ignored",
      );
    // Only ZooKeeper or a leader of an earlier release writes malformed data.
    if (!isWellFormed(data)) return;
    this.limits = limits;
    this.setServer(limits.server ?? {});
    this.clients.set(limits);
    logger.info({ code: "LIMITS_CHANGED", limits }, "the run-time limits have changed");
  }

  /** Changes the configured options. Run-time limits keep their precedence. */
  configure(options: Partial<MemberContext["options"]>): void {
    Object.assign(this.configured, options);
    Object.assign(this.base.options, options);
    this.setServer(this.limits.server ?? {});
  }

  /** The logger outlives the member. */
  stop(): void {
    this.setLevel(undefined);
  }

  private setServer(values: LimitsDocument[string]): void {
    const { options } = this.base;
    for (const [name, { option }] of Object.entries(SERVER_LIMITS))
      Object.assign(options, { [option]: values[name] ?? this.configured[option] });
    if (values.outputBytesMax !== undefined)
      Object.assign(options, { outputBytesMax: Math.max(options.outputBytesMax, options.outputBytesPause) });
    this.setLevel(values.logLevel);
  }

  /** Works with a logger that has a `level`, as pino's do. */
  private setLevel(level: unknown): void {
    const { logger } = this.base;
    if (!("level" in logger) || typeof logger.level !== "string") return;
    if (level === undefined && this.configuredLevel === undefined) return;
    this.configuredLevel ??= logger.level;
    logger.level = level ?? this.configuredLevel;
  }
}
