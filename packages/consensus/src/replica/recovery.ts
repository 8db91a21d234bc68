/** Recovers the core's boot state. A record in the state keeps what trimming removes from the log. */
import { GENESIS_ROW, rowOf } from "../epoch-table.ts";
import { DEFAULT_LIMITS } from "../limits.ts";
import { type BootState, type ConfigurationRow, ENTRY, type Entry, type EpochRow } from "../types.ts";
import { CONSENSUS_TABLE, type ReplicaClock, type ReplicaStorage, type Row } from "./ports.ts";

/**
 * The epochs of the applied entries, and the last of them that set the members. It is committed with the state, and
 * travels with snapshots.
 */
export interface History {
  readonly epochs: readonly EpochRow[];
  readonly configuration?: ConfigurationRow | undefined;
}

export const READ_LIMIT = { entriesMax: 1024, bytesMax: 4 << 20 };
const KEY = Uint8Array.of(1);

/** Returns the same object if the entry changes nothing. */
export function historyAfter(history: History, entry: Entry): History {
  if (entry.kind === ENTRY.epochStart)
    return { ...history, epochs: [...history.epochs, rowOf(entry)].slice(-DEFAULT_LIMITS.epochRows) };
  return setsMembers(entry) ? { ...history, configuration: entry } : history;
}

/** JSON, with bytes as lists of numbers. */
export function historyRow({ epochs, configuration }: History): Row {
  const text = JSON.stringify({
    epochs: epochs.map((row) => ({ ...row, members: row.members && [...row.members] })),
    configuration: configuration && { ...configuration, payload: [...configuration.payload] },
  });
  return { table: CONSENSUS_TABLE, key: KEY, value: new TextEncoder().encode(text) };
}

export function parseHistory(value: Uint8Array | undefined): History {
  if (value === undefined) return { epochs: [GENESIS_ROW] };
  return JSON.parse(new TextDecoder().decode(value), (key, field) =>
    key === "members" || key === "payload" ? Uint8Array.from(field) : field,
  );
}

export function storedHistory({ state }: ReplicaStorage): History {
  return parseHistory(state.get(CONSENSUS_TABLE, KEY));
}

/** Entries after the state are not applied here: the core delivers them again once it knows that they are committed. */
export async function recover(storage: ReplicaStorage, clock: ReplicaClock): Promise<BootState> {
  const { log, state, meta } = storage;
  const history = storedHistory(storage);
  const epochs = [...history.epochs];
  const configurations = history.configuration === undefined ? [] : [history.configuration];
  for (let from = state.applied.index + 1; from <= log.last.index;) {
    const entries = await log.read(from, READ_LIMIT);
    epochs.push(...entries.filter(({ kind }) => kind === ENTRY.epochStart).map(rowOf));
    configurations.push(...entries.filter(setsMembers));
    from += entries.length;
  }
  const { acceptedEpoch, acceptedLeader, nonce, founders, belongs } = meta;
  return {
    promises: { acceptedEpoch, acceptedLeader, nonce, founders, belongs },
    bootId: 1 + Math.floor(clock.random() * 2 ** 48),
    jitterSeed: Math.floor(clock.random() * 2 ** 32),
    firstIndex: log.firstIndex,
    last: log.last,
    applied: state.applied,
    epochs,
    configurations,
    vouched: false,
  };
}

function setsMembers({ kind }: Entry): boolean {
  return kind === ENTRY.reconfig || kind === ENTRY.reconfigDone;
}
