/** The data and the settings with which a member is the observer of {@link ZOOKEEPER}. */

import { installTree } from "@rookery/backup/internal";
import { readEpochs, writeEpochs } from "@rookery/consensus/internal";
import type { EnsembleMember, EnsembleOptions } from "@rookery/server";
import type { StorageEngine } from "@rookery/storage";
import { foundersId } from "@rookery/storage/internal";
import { Tree } from "@rookery/tree";
import type { SpooledTree, Steps } from "@rookery/zookeeper-files/internal";
import { ZOOKEEPER } from "./joining.ts";

const CACHE_BYTES = 1 << 20;

/** Fills an empty engine. @param nonce - Random, so that backups of two runs differ. */
export async function installState(
  engine: StorageEngine,
  from: SpooledTree,
  nonce: number,
  steps: Steps,
): Promise<void> {
  await installTree(engine, from, steps);
  // A member serves only in an epoch that its own leader has opened.
  const tree = new Tree(engine.state, { cacheBytesMax: CACHE_BYTES });
  tree.setConsensus(writeEpochs(readEpochs(tree.consensus).map((row) => ({ ...row, leader: ZOOKEEPER }))));
  const { changes, applied } = tree.takeCommit();
  await engine.state.commit(changes, applied);
  const founders = [{ sid: ZOOKEEPER, nonce }];
  await engine.writeMeta({ ...engine.meta, founders, belongs: true, clusterId: foundersId(founders) });
}

/** @param zooKeepers - The settings of ZooKeeper's own servers. */
export function ensembleOf(zooKeepers: Omit<EnsembleOptions, "vouched">, id: number, tickMs: number): EnsembleOptions {
  // Placeholder addresses. Nobody connects to them, but reports show them.
  const rest = { peerPort: 1, electionPort: 2, clientHost: undefined, clientPort: undefined, weight: 1, group: 0 };
  const members: EnsembleMember[] = [
    { ...rest, sid: id, role: "observer", host: "observer.invalid" },
    { ...rest, sid: ZOOKEEPER, role: "participant", host: "zookeeper.invalid" },
  ];
  // The connection to ZooKeeper's leader detects its failure. The member's own timeout need not be shorter.
  return { ...zooKeepers, sid: id, members, vouched: false, electionTimeoutMs: zooKeepers.syncLimit * tickMs };
}
