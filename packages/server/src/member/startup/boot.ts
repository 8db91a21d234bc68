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
  type MemberSpec,
  timeoutsOf,
} from "@rookery/consensus";
import { ENTRY, markedAt, readEpochs, readMembers, rowOf, withEpochMembers, withMarks } from "@rookery/consensus/internal";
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

/** The consensus data that is stored with the state. `Tree` implements it. */
export interface StoredConsensus {
  /** The bytes that `writeEpochs` made when the state was last committed. */
  readonly consensus: Uint8Array;
  /** The bytes that `writeMembers` made by then. Undefined unless the ensemble had been changed. */
  readonly members?: Uint8Array | undefined;
  /** The bytes that `writeEpochMembers` made by then. */
  readonly epochMembers?: Uint8Array | undefined;
  /** The bytes that `writeMarks` made by then. */
  readonly marks?: Uint8Array | undefined;
}

/** The epochs of state and log, and the entries that have set the members. */
export async function rowsOf(
  { log, state }: StorageEngine,
  stored: StoredConsensus,
): Promise<{ readonly epochs: readonly EpochRow[]; readonly configurations: readonly ConfigurationRow[] }> {
  let epochs = withMarks(withEpochMembers(readEpochs(stored.consensus), stored.epochMembers), stored.marks);
  const configurations: ConfigurationRow[] = stored.members === undefined ? [] : [readMembers(stored.members)];
  let from = state.applied.index + 1;
  while (from <= log.last.index) {
    const entries = await log.read(from, READ);
    for (const entry of entries) {
      if (entry.kind === ENTRY.epochStart) epochs.push(rowOf(entry));
      else if (entry.kind === ENTRY.reconfig || entry.kind === ENTRY.reconfigDone) configurations.push(entry);
      if (entry.counter === 1) epochs = markedAt(epochs, entry);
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
    commitHint: engine.recovery.commitHint,
    epochs,
    configurations,
  };
}
