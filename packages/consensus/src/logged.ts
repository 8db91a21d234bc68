/**
 * The ensemble's members according to the log alone (§11.2). Reconfiguration entries record them, and so does each
 * epoch start as long as the members come from the servers' settings.
 */
import { configurationsOf } from "./configuration.ts";
import { type Configuration, type ConfigurationRow, ENTRY, type EpochRow, type Promises } from "./types.ts";

/**
 * How votes were counted when an epoch was opened. Under `byId`, which only old logs have, another disk could take over
 * a server's vote without any entry. The disks that such an epoch start names may therefore be gone, and have no claim
 * to the votes.
 */
export type Voting = "byId" | "byDisk";

/** Members that the log names. */
export interface LoggedMembers extends Configuration {
  /** Undefined unless the members come from an epoch start that records its voting. Those of release 1.0 do not. */
  readonly voting?: Voting | undefined;
}

/**
 * An epoch start records its voting as the first byte of its configuration's `data`. The second byte is the format of
 * its leader, which is that of a new ensemble. Old entries lack one byte or both.
 */
const VOTINGS: readonly Voting[] = ["byId", "byDisk"];
/** That of `@rookery/protocol`, which this package does not import. The server's tests compare the two. */
const FORMAT = 6;

/** The stored records from which the members are derived. */
export interface LoggedRows {
  readonly sid: number;
  readonly promises: Pick<Promises, "nonce" | "founders" | "belongs">;
  readonly epochs: readonly EpochRow[];
  readonly configurations: readonly ConfigurationRow[];
  /** As in `BootState`. Without it, each epoch start that does not name a sole founder counts as a restored one. */
  readonly firstOwnEpoch?: number | undefined;
}

/** Whether the server lines give these members, and not an entry of the log. */
export function isGiven({ version }: Configuration): boolean {
  return version.epoch === 0 && version.counter === 0;
}

/**
 * The newest members that the log names. Undefined if only earlier versions have written the log, and it has no
 * reconfiguration.
 */
export function loggedMembers(rows: LoggedRows): LoggedMembers | undefined {
  const { sid, promises, epochs, configurations, firstOwnEpoch = Number.POSITIVE_INFINITY } = rows;
  const row = configurations.at(-1);
  const changed = row && configurationsOf(row).at(-1);
  if (changed !== undefined && !isGiven(changed)) return changed;
  const start = epochs.findLast(({ members }) => members !== undefined);
  if (row !== undefined && row.index > (start?.startIndex ?? 0)) return changed;
  const named = start && membersOfEpoch(start);
  const { nonce, founders, belongs } = promises;
  // A disk that has joined no ensemble may hold a log that was restored from a backup. That log names other disks.
  const isAlone = founders.every((founder) => founder.sid === sid && founder.nonce === nonce);
  if (!isAlone || names(named, sid, nonce)) return named;
  if (!belongs) return undefined;
  // An epoch of its own ensemble does not name it if an edit has removed it.
  // mutation: removed-founder-is-not-alone
  if (start !== undefined && start.epoch >= firstOwnEpoch) return named;
  return aloneWith(sid, nonce);
}

/** The members that the start of an epoch names, if it names any. */
export function membersOfEpoch({ startIndex: index, epoch, members: payload }: EpochRow): LoggedMembers | undefined {
  if (payload === undefined) return undefined;
  const [named] = configurationsOf({ index, epoch, counter: 0, kind: ENTRY.epochStart, payload });
  const byte = named?.data?.[0];
  return named && { ...named, voting: byte === undefined ? undefined : VOTINGS[byte] };
}

/** The members in the form in which an epoch start records them. */
export function withVoting(members: Configuration, voting: Voting): Configuration {
  const byte = VOTINGS.indexOf(voting);
  return { ...members, data: voting === "byDisk" ? Uint8Array.of(byte, FORMAT) : Uint8Array.of(byte) };
}

/** The format in which this epoch was opened, if its start records that. */
export function formatOfEpoch(row: EpochRow): number | undefined {
  return membersOfEpoch(row)?.data?.[1];
}

function names(configuration: Configuration | undefined, sid: number, nonce: number): boolean {
  if (configuration?.members.some((member) => member.sid === sid) !== true) return false;
  const named = configuration.disks?.find((disk) => disk.sid === sid)?.nonce ?? 0;
  return named === 0 || named === nonce;
}

function aloneWith(sid: number, nonce: number): Configuration {
  return {
    version: { epoch: 0, counter: 0 },
    members: [{ sid, role: "participant", weight: 1, group: 0 }],
    disks: [{ sid, nonce }],
  };
}
