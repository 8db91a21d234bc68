/**
 * Collects what the consensus core needs at a start: the configuration, the timeouts and limits, and what the disk
 * holds.
 */
import {
  type BootState,
  type Configuration,
  type ConfigurationRow,
  type CoreConfig,
  DEFAULT_LIMITS,
  type EpochRow,
  type Founder,
  type MemberSpec,
  type Promises,
  timeoutsOf,
} from "@rookery/consensus";
import { ENTRY, GENESIS_ROW, rowOf } from "@rookery/consensus/internal";
import type { StorageEngine } from "@rookery/storage";
import { chainOfFinal, checksumOf } from "@rookery/storage/internal";
import { dataOf } from "../../ensemble/config-entry-payload.ts";
import type { Logger } from "../../logger.ts";
import type { ServerOptions } from "../../options.ts";

/** How much is read from the log at a time, when looking for the starts of epochs. */
const READ = { entriesMax: 4096, bytesMax: 16 << 20 };

/**
 * How many applied entries stay in memory. An entry that soon becomes garbage costs the collector nothing. A follower
 * that lags by more gets its entries from the disk. A standalone server has no followers.
 */
const TAIL_ENTRIES = { standalone: 1024, ensemble: 4096 };

export function coreConfigOf(options: ServerOptions, sid: number, logger: Logger): CoreConfig {
  const { ensemble, tickTimeMs, frameBytesMax } = options;
  const { initLimit = 10, syncLimit = 5, electionTimeoutMs } = ensemble ?? {};
  const configuration = configurationOf(ensemble?.members ?? [{ sid, role: "participant", weight: 1, group: 0 }]);
  return {
    sid,
    configuration: ensemble === undefined ? configuration : { ...configuration, data: dataOf(ensemble.members) },
    guests: options.reconfigEnabled || options.autoJoin === true,
    replacesDisks: options.replaceDisks !== false,
    timeouts: { ...timeoutsOf(tickTimeMs, initLimit, syncLimit, electionTimeoutMs), commitMs: syncLimit * tickTimeMs },
    limits: {
      ...DEFAULT_LIMITS,
      uncommittedEntries: 16_384,
      // The largest request that clients may send must always fit.
      uncommittedBytes: Math.max(128 << 20, 2 * frameBytesMax),
      tailEntries: ensemble === undefined ? TAIL_ENTRIES.standalone : TAIL_ENTRIES.ensemble,
    },
    priority: 0,
    configHash: configHash(configuration),
    chainOf: chainOfFinal,
    trace: ({ what, detail }) => logger.debug({ ...detail }, `consensus: ${what}`),
  };
}

/** The configuration of a new ensemble, as the server lines give it. */
export function configurationOf(members: readonly MemberSpec[]): Configuration {
  const specs = members.map(({ sid, role, weight, group }) => ({ sid, role, weight, group }));
  return { version: { epoch: 0, counter: 0 }, members: specs.sort((a, b) => a.sid - b.sid) };
}

/**
 * A hash of who belongs to the ensemble and who votes. Addresses are left out, because they may differ between members.
 */
export function configHash({ members }: Configuration): number {
  const text = members.map(({ sid, role, weight, group }) => `${sid} ${role} ${weight} ${group}`).join("\n");
  return checksumOf(Buffer.from(text, "utf8"));
}

/** The identity of an ensemble: 16 hex digits, made from the disks that bootstrapped it. */
export function foundersId(founders: readonly Founder[]): string {
  const text = founders.map(({ sid, nonce }) => `${sid} ${nonce}`).join("\n");
  const half = (salt: string) =>
    checksumOf(Buffer.from(`${salt}\n${text}`, "utf8"))
      .toString(16)
      .padStart(8, "0");
  return half("ensemble") + half("founders");
}

/** The ensemble of a disk. A disk that is one of the initial members has none before the bootstrap is complete. */
export function clusterIdOf({
  founders,
  nonce,
  belongs,
}: Pick<Promises, "founders" | "nonce" | "belongs">): string | undefined {
  const isGuest = !founders.some((founder) => founder.nonce === nonce);
  return founders.length > 0 && (belongs || isGuest) ? foundersId(founders) : undefined;
}

/** The consensus data that is stored with the state. `Tree` implements it. */
export interface StoredConsensus {
  /** The bytes that {@link writeEpochs} made when the state was last committed. */
  readonly consensus: Uint8Array;
  /** The bytes that {@link writeMembers} made by then. Undefined unless the ensemble had been changed. */
  readonly members?: Uint8Array | undefined;
  /** The bytes that {@link writeEpochMembers} made by then. */
  readonly epochMembers?: Uint8Array | undefined;
}

/** The epochs of state and log, and the entries that have set the members. */
export async function rowsOf(
  { log, state }: StorageEngine,
  stored: StoredConsensus,
): Promise<{ readonly epochs: readonly EpochRow[]; readonly configurations: readonly ConfigurationRow[] }> {
  const epochs = withEpochMembers(readEpochs(stored.consensus), stored.epochMembers);
  const configurations: ConfigurationRow[] = stored.members === undefined ? [] : [readMembers(stored.members)];
  let from = state.applied.index + 1;
  while (from <= log.last.index) {
    const entries = await log.read(from, READ);
    for (const entry of entries) {
      if (entry.kind === ENTRY.epochStart) epochs.push(rowOf(entry));
      else if (entry.kind === ENTRY.reconfig || entry.kind === ENTRY.reconfigDone) configurations.push(entry);
    }
    from += entries.length;
  }
  return { epochs, configurations };
}

export async function bootOf(
  engine: StorageEngine,
  stored: StoredConsensus,
  life: {
    readonly bootId: number;
    readonly jitterSeed: number;
    readonly vouched: boolean;
    readonly mayBootstrap?: boolean | undefined;
  },
): Promise<BootState> {
  const { log, state, meta } = engine;
  const { epochs, configurations } = await rowsOf(engine, stored);
  const { acceptedEpoch, acceptedLeader, nonce, founders, belongs } = meta;
  return {
    ...life,
    promises: { acceptedEpoch, acceptedLeader, nonce, founders, belongs },
    firstIndex: log.firstIndex,
    last: log.last,
    applied: state.applied,
    epochs,
    configurations,
  };
}

const MEMBERS_HEAD_BYTES = 17;

/**
 * Encodes the log entry that sets the members: index f64, epoch u32, counter u32, kind u8, all little-endian, and then
 * its payload.
 */
export function writeMembers({ index, epoch, counter, kind, payload }: ConfigurationRow): Uint8Array {
  const bytes = Buffer.alloc(MEMBERS_HEAD_BYTES + payload.length);
  bytes.writeDoubleLE(index, 0);
  bytes.writeUInt32LE(epoch, 8);
  bytes.writeUInt32LE(counter, 12);
  bytes.writeUInt8(kind, 16);
  bytes.set(payload, MEMBERS_HEAD_BYTES);
  return bytes;
}

export function readMembers(bytes: Uint8Array): ConfigurationRow {
  const view = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  return {
    index: view.readDoubleLE(0),
    epoch: view.readUInt32LE(8),
    counter: view.readUInt32LE(12),
    kind: view.readUInt8(16),
    payload: view.subarray(MEMBERS_HEAD_BYTES),
  };
}

/**
 * Encodes the members of an epoch start: its index f64, little-endian, and then its payload without the first byte,
 * which is the leader's sid.
 */
export function writeEpochMembers({ index, payload }: Pick<ConfigurationRow, "index" | "payload">): Uint8Array {
  const bytes = Buffer.alloc(8 + payload.length - 1);
  bytes.writeDoubleLE(index, 0);
  bytes.set(payload.subarray(1), 8);
  return bytes;
}

/** The index of the epoch start from which {@link writeEpochMembers} has made these bytes. */
export function startOfEpochMembers(bytes: Uint8Array | undefined): number | undefined {
  return bytes && Buffer.from(bytes.buffer, bytes.byteOffset, 8).readDoubleLE(0);
}

/** Adds the stored members to the epoch whose start recorded them. */
function withEpochMembers(rows: readonly EpochRow[], bytes: Uint8Array | undefined): EpochRow[] {
  if (bytes === undefined) return [...rows];
  const startIndex = startOfEpochMembers(bytes);
  return rows.map((row) => (row.startIndex === startIndex ? { ...row, members: bytes.subarray(8) } : row));
}

/** Twelve bytes per row, little-endian: epoch u32, start index u56, leader u8. */
export function writeEpochs(rows: readonly EpochRow[]): Uint8Array {
  const bytes = Buffer.alloc(12 * rows.length);
  for (const [at, { epoch, leader, startIndex }] of rows.entries()) {
    bytes.writeUInt32LE(epoch, 12 * at);
    bytes.writeUIntLE(startIndex % 0x1_0000_0000_0000, 12 * at + 4, 6);
    bytes.writeUInt8(Math.floor(startIndex / 0x1_0000_0000_0000), 12 * at + 10);
    bytes.writeUInt8(leader, 12 * at + 11);
  }
  return bytes;
}

/** Empty input is a state that was written before epochs were stored. */
export function readEpochs(bytes: Uint8Array): readonly EpochRow[] {
  const view = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  if (view.length === 0) return [GENESIS_ROW];
  const rows: EpochRow[] = [];
  for (let at = 0; at + 12 <= view.length; at += 12) {
    rows.push({
      epoch: view.readUInt32LE(at),
      startIndex: view.readUIntLE(at + 4, 6) + view.readUInt8(at + 10) * 0x1_0000_0000_0000,
      leader: view.readUInt8(at + 11),
    });
  }
  return rows;
}
