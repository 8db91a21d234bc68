/**
 * Who belongs to the ensemble, as the log alone says it (§11.2). Entries that change the members say it, and so does the start of each
 * epoch as long as the settings of the servers give them.
 */
import { configurationsOf } from "./configuration.ts";
import { isGiven } from "./roster.ts";
import { type Configuration, type ConfigurationRow, ENTRY, type EpochRow, type Promises } from "./types.ts";

/** What a member's disk holds of it. */
export interface LoggedRows {
  readonly sid: number;
  readonly promises: Pick<Promises, "nonce" | "founders" | "belongs">;
  readonly epochs: readonly EpochRow[];
  readonly configurations: readonly ConfigurationRow[];
}

/** The newest members that the log names. Undefined if it has been written by earlier versions alone, and has never changed them. */
export function loggedMembers({ sid, promises, epochs, configurations }: LoggedRows): Configuration | undefined {
  const row = configurations.at(-1);
  const changed = row && configurationsOf(row).at(-1);
  if (changed !== undefined && !isGiven(changed)) return changed;
  const start = epochs.findLast(({ members }) => members !== undefined);
  if (row !== undefined && row.index > (start?.startIndex ?? 0)) return changed;
  const named = start && namedBy(start);
  const { nonce, founders, belongs } = promises;
  // A disk that has joined no others may hold a log from before, which was restored. That log names other disks.
  const isAlone = founders.every((founder) => founder.sid === sid && founder.nonce === nonce);
  if (!isAlone || names(named, sid, nonce)) return named;
  return belongs ? aloneWith(sid, nonce) : undefined;
}

function namedBy({ startIndex: index, epoch, members: payload }: EpochRow): Configuration | undefined {
  if (payload === undefined) return undefined;
  return configurationsOf({ index, epoch, counter: 0, kind: ENTRY.epochStart, payload })[0];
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
