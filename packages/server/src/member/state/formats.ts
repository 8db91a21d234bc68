/**
 * Which formats of data, log entries and messages the ensemble uses (`formats.ts` of the peer protocol). What an
 * earlier release cannot read is not written before every member knows it, and before the rollback window has ended:
 * the operator ends it, or it expires. The leader decides, and writes its decision to the log in a form that every
 * release reads.
 */
import { type Entry, formatOfEpoch, rowOf } from "@rookery/consensus";
import { FORMAT } from "@rookery/protocol/peer";
import type { FormatChange, Tree } from "@rookery/tree";
import { DEFAULT_OPTIONS } from "../../options.ts";
import type { MemberContext } from "../base/context.ts";
import { readEpochs, startOfEpochMembers, writeEpochMembers } from "./boot.ts";
import type { Membership } from "./membership.ts";
import type { Replication } from "./replication.ts";
import { RollbackWindow } from "./rollback-window.ts";

/** The formats, as reports show them. */
export interface FormatReport {
  /** The format in use. A release that supports it can read all data here. */
  readonly format: number;
  /** The pending format, and when it may be used, in milliseconds since 1970. Undefined if none is pending. */
  readonly next: { readonly format: number; readonly fromMs: number } | undefined;
}

export class Formats {
  /** The operator has ended the rollback window. */
  private isFinishRequested = false;
  /** The newest format that the engine was allowed to use. It may support only earlier ones. */
  private allowed = 0;
  private readonly window = new RollbackWindow();
  /** Held weakly: once a snapshot has replaced it, it must be freed with all its caches. */
  private readonly firstTree = new WeakSet<Tree>();

  constructor(
    private readonly base: MemberContext,
    private readonly membership: Membership,
    private readonly replication: Replication,
  ) {
    this.firstTree.add(base.tree);
  }

  /**
   * The format that the ensemble may use. If no leader has recorded one, it is that of the release that wrote the data.
   */
  get inUse(): number {
    const { tree, engine } = this.base;
    return (
      tree.formats?.allowed ??
      ((engine.format ?? FORMAT_WITHOUT_RECORD) < FORMAT_WITHOUT_RECORD ? 1 : FORMAT_WITHOUT_RECORD)
    );
  }

  get report(): FormatReport {
    const next = this.base.tree.formats?.next;
    return { format: this.inUse, next: next && { format: next.format, fromMs: next.fromMs } };
  }

  /** The newest format that every member knows. Undefined while one of them is not connected. */
  get known(): number | undefined {
    const formats = this.formatsOfMembers();
    return formats.includes(undefined) ? undefined : Math.min(...(formats as number[]));
  }

  private formatsOfMembers(): (number | undefined)[] {
    const { sid: self, peers } = this.base;
    const members = this.membership.ensemble?.members ?? [{ sid: self }];
    // If the network reports no formats, all members are of this release.
    return members.map(({ sid }) => (sid === self || peers?.formatOf === undefined ? FORMAT : peers.formatOf(sid)));
  }

  /**
   * Passes the usable format to the consensus and the engine. Called periodically, since members connect and
   * disconnect.
   */
  updateCore(): void {
    const { engine } = this.base;
    const { inUse } = this;
    this.watch();
    // The first entry of an empty log will allow the format of a newly bootstrapped ensemble, and is written in that
    // format.
    const own = this.replication.core.last.index === 0 ? FORMAT : inUse;
    // A disconnected member supported the format when it was allowed. If it returns with an earlier release, its older
    // format applies from then on.
    this.replication.setFormat(Math.min(own, ...this.formatsOfMembers().map((format) => format ?? own)));
    if (Math.max(engine.format ?? FORMAT, this.allowed) >= inUse) return;
    this.allowed = inUse;
    // A failure ends the engine, which reports it.
    void engine.useFormat?.(inUse).catch(() => {});
  }

  /**
   * Detects a rollback: a member with an earlier release. That resets the window's elapsed time, and any request to end
   * it.
   */
  private watch(): void {
    const { tree, runtime } = this.base;
    this.window.follow(tree.formats?.next, runtime.monotonicMs());
    if (!this.formatsOfMembers().some((format) => format !== undefined && format < FORMAT)) return;
    // The state may be a snapshot from that server.
    if (!this.firstTree.has(tree)) forgetLaterRelease(this.base);
    // mutation: interrupt-window
    this.window.interrupt();
    this.isFinishRequested = false;
  }

  /** The operator ends the rollback window. Returns the obstacle, if there is one. */
  ask(): string | undefined {
    const { known } = this;
    if (known === undefined) return "a server of the ensemble is not connected";
    if (known < FORMAT) return "a server of the ensemble has an earlier release";
    this.isFinishRequested = true;
    return undefined;
  }

  /** The format change that the leader should propose now, if any. */
  due(nowMs: number): FormatChange | undefined {
    this.watch();
    const { inUse, known, window } = this;
    const { runtime, options, tree } = this.base;
    const { wayBackMs = DEFAULT_OPTIONS.wayBackMs } = options;
    const left = window.left(runtime.monotonicMs());
    if (known !== undefined && known > inUse) {
      const isOpen = left?.format === known;
      // mutation: running-time
      if (this.isFinishRequested || wayBackMs === 0 || (isOpen && left.ms === 0))
        return { type: "format", format: known, fromMs: undefined };
      if (!isOpen) return { type: "format", format: known, fromMs: nowMs + wayBackMs };
    }
    if (left !== undefined)
      return window.isRecordDue(left.ms, nowMs)
        ? { type: "format", format: left.format, fromMs: nowMs + left.ms }
        : undefined;
    // A server was rolled back. Another window opens when all members are upgraded again.
    return tree.formats?.next === undefined ? undefined : { type: "format", format: inUse, fromMs: undefined };
  }

  /**
   * Called when an epoch start is applied. A new ensemble has no earlier release to roll back to, so it uses the format
   * of its initial members at once. The log's first entry records that, or shows format 4 by naming them.
   */
  onEpochStart(entry: Entry): void {
    if (entry.index !== 1 || entry.payload.length <= 1) return;
    this.base.tree.setFormat(formatOfEpoch(rowOf(entry)) ?? INITIAL_MEMBERS_SINCE_FORMAT, undefined);
  }

  /** Called after a format change was applied to the tree. */
  changed({ format, fromMs }: FormatChange): void {
    const { logger } = this.base;
    if (fromMs === undefined) {
      logger.info(
        { code: "FORMAT_ACTIVATED", format },
        "the new data format is active; servers that do not support it cannot join",
      );
    } else {
      logger.info(
        { code: "FORMAT_PENDING", format, from: new Date(fromMs).toISOString() },
        "all servers support a new data format; a rollback is possible until it is activated",
      );
    }
    this.updateCore();
  }
}

/**
 * Undoes a rollback by restore. The earlier release has copied the rows in which a later one had recorded its format
 * and its members, and these describe the ensemble of the backup. Two things show that: the engine has an earlier
 * format, and the last leader named no members.
 */
export function forgetLaterRelease({ tree, engine }: Pick<MemberContext, "tree" | "engine">): void {
  const stored = engine.format ?? FORMAT;
  if ((tree.formats?.allowed ?? 0) < INITIAL_MEMBERS_SINCE_FORMAT || stored >= INITIAL_MEMBERS_SINCE_FORMAT) return;
  // A restore or import of this release names no members, and its engine gets the format at the first start.
  if (tree.epochMembers === undefined) return;
  const isNamed = startOfEpochMembers(tree.epochMembers) === readEpochs(tree.consensus).at(-1)?.startIndex;
  // mutation: rollback-by-restore
  if (isNamed && engine.meta.founders.length > 0) return;
  tree.setFormat(FORMAT_WITHOUT_RECORD, undefined);
  tree.setEpochMembers(writeEpochMembers({ index: NO_INDEX, payload: new Uint8Array(1) }));
}

/** No epoch starts at this index. */
const NO_INDEX = -1;
/** The format of the first release that logs the members at a bootstrap. */
const INITIAL_MEMBERS_SINCE_FORMAT = 4;
/** The newest format that needs no record in the tree. */
const FORMAT_WITHOUT_RECORD = 3;
