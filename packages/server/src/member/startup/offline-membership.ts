/** The ensemble that a data directory belongs to, for commands that read it while its server does not run. */
import type { StorageEngine } from "@rookery/storage";
import { Tree } from "@rookery/tree";
import { lineageIn } from "@rookery/tree/internal";
import type { EnsembleMember } from "../../options.ts";
import { rowsOf } from "./boot.ts";
import { firstOwnEpochOf, othersOf, recordedMembers } from "./disk-ensemble.ts";

const CACHE_BYTES = 1 << 20;

/** The other voters. See {@link othersOf}. */
export async function othersIn(engine: StorageEngine): Promise<readonly number[]> {
  const { meta, state } = engine;
  const rows = await rowsOf(engine, new Tree(state, { cacheBytesMax: CACHE_BYTES }));
  return othersOf({ meta, ...rows, firstOwnEpoch: firstOwnEpochOf(meta, lineageIn(state)) });
}

/** The lines in /zookeeper/config. */
export function publishedIn({ state }: StorageEngine): readonly EnsembleMember[] {
  return recordedMembers(new Tree(state, { cacheBytesMax: CACHE_BYTES }));
}
