/**
 * The metadata that the catalog needs of a backup. It is in the backup's first block and in its file name. So a listing
 * describes a directory, even in a bucket or with encrypted files.
 */
import { randomInt } from "node:crypto";
import type { Lineage } from "@rookery/protocol/peer";
import type { LogPosition } from "@rookery/storage";
import type { Head } from "../format.ts";

export interface Backup {
  readonly name: string;
  /** Size of the file. */
  readonly bytes: number;
  readonly kind: Head["kind"];
  /** The ensemble whose history this is. An ensemble that was bootstrapped again, or restored, has another id. */
  readonly clusterId: string;
  /** `full`: position of the state. `increment`: the position before the first entry. */
  readonly from: LogPosition;
  readonly to: LogPosition;
  /** See {@link Head.sinceMs}. 0 for an incremental backup. */
  readonly sinceMs: number;
  /** See {@link Head.untilMs}. */
  readonly untilMs: number;
  /**
   * Hash chain values by entry index, known once the backup was read completely. They show whether overlapping backups
   * are of the same log.
   */
  readonly chains?: ReadonlyMap<number, number>;
  /** Where the ensemble's data comes from, if it was restored. Known for a full backup whose first rows were read. */
  readonly lineage?: Lineage | undefined;
  /** Set for a full backup that was taken only because the log did not continue the ensemble's earlier backups. */
  readonly isForced?: boolean | undefined;
}

const POSITION = "([0-9a-f]{1,14})\\.([0-9a-f]{1,16})\\.([0-9a-f]{1,8})";
const TIME = "(\\d{8}T\\d{9}Z)";
/**
 * The random part of a forced full backup's name begins with this. A field of its own would hide the file from earlier
 * releases and from scripts, and the head of an encrypted file cannot be read by those who prune.
 */
const FORCED = "fffff";
/** Extensions for compression and encryption may follow the kind. */
const NAME = new RegExp(
  `^rookery-${TIME}-(?:${TIME}-)?([0-9a-f]{16})-${POSITION}(?:_${POSITION})?-([0-9a-f]{8})-(full|increment)\\.backup(?:\\.\\w+)*$`,
);

/**
 * A new name for a backup. It begins with the completion time, so that files sort by it. A random part makes it unique.
 */
export function nameOf(facts: Omit<Backup, "name" | "bytes">): string {
  const { kind, clusterId, from, to, sinceMs, untilMs } = facts;
  const since = kind === "full" ? `${timeText(sinceMs)}-` : "";
  const span = from.index === to.index ? positionText(from) : `${positionText(from)}_${positionText(to)}`;
  const random = `${facts.isForced === true ? FORCED : randomDigits(FORCED.length)}${randomDigits(3)}`;
  return `rookery-${timeText(untilMs)}-${since}${clusterId}-${span}-${random}-${kind}.backup`;
}

/** Hex digits, of which at least one is not `f`. */
function randomDigits(count: number): string {
  return randomInt(16 ** count - 1)
    .toString(16)
    .padStart(count, "0");
}

/** Whether any release generated the name. A backup that an operator has renamed is never pruned. */
export function isGeneratedName(name: string): boolean {
  return /^rookery-[\w.-]+-(?:full|increment)\.backup(?:\.\w+)*$/.test(name);
}

/** The backup's last zxid, if its name has the first release's format. */
export function zxidIn(name: string): bigint | undefined {
  const [, zxid] = /^rookery-([0-9a-f]{16})-(?:full|increment)\.backup/.exec(name) ?? [];
  return zxid === undefined ? undefined : BigInt(`0x${zxid}`);
}

/** The metadata in a name. Undefined unless {@link nameOf} made it. */
export function metadataInName(name: string, bytes: number): Backup | undefined {
  const found = NAME.exec(name);
  if (found === null) return undefined;
  const [, until = "", since, clusterId = ""] = found;
  const from = positionIn(found, 4);
  return {
    name,
    bytes,
    kind: found[11] as Head["kind"],
    clusterId,
    from,
    to: found[7] === undefined ? from : positionIn(found, 7),
    sinceMs: since === undefined ? 0 : timeIn(since),
    untilMs: timeIn(until),
    ...(found[11] === "full" && found[10]?.startsWith(FORCED) === true && { isForced: true }),
  };
}

/**
 * The metadata in a backup's first block. Undefined if an earlier release wrote it, since only its last block has the
 * end position.
 */
export function metadataInHead(head: Head): Omit<Backup, "name" | "bytes"> | undefined {
  const { kind, clusterId, position, end, takenMs, sinceMs, untilMs } = head;
  if (end === undefined) return undefined;
  return {
    kind,
    clusterId,
    from: position,
    to: end,
    sinceMs: kind === "full" ? (sinceMs ?? takenMs) : 0,
    untilMs: untilMs ?? takenMs,
  };
}

function positionText({ index, epoch, counter, chain }: LogPosition): string {
  const zxid = (BigInt(epoch) << 32n) | BigInt(counter);
  return `${index.toString(16)}.${zxid.toString(16)}.${chain.toString(16)}`;
}

function positionIn(found: RegExpExecArray, at: number): LogPosition {
  const zxid = found[at + 1] as string;
  return {
    index: Number.parseInt(found[at] as string, 16),
    epoch: zxid.length > 8 ? Number.parseInt(zxid.slice(0, -8), 16) : 0,
    counter: Number.parseInt(zxid.slice(-8), 16),
    chain: Number.parseInt(found[at + 2] as string, 16),
  };
}

/** As 20260131T030000000Z. Colons are not allowed in all file systems. */
function timeText(ms: number): string {
  return new Date(ms).toISOString().replace(/[-:.]/g, "");
}

function timeIn(text: string): number {
  const number = (from: number, to: number) => Number(text.slice(from, to));
  return Date.UTC(
    number(0, 4),
    number(4, 6) - 1,
    number(6, 8),
    number(9, 11),
    number(11, 13),
    number(13, 15),
    number(15, 18),
  );
}
