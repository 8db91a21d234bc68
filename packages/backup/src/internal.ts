/** For other packages of Rookery only; it has no compatibility guarantee. */

export { countersIn } from "@rookery/tree/internal";
export type { ZooKeeperRange } from "@rookery/zookeeper-files";
export {
  checkSnapshot,
  contentsOfState,
  EPOCH_FILES,
  Journal,
  keyOfBytes,
  loadSnapshot,
  readLog,
  Scratch,
  Sorter,
  type SpooledTree,
  type Steps,
  scanInSlices,
  snapshotBytesOf,
  spoolSnapshot,
  spoolZooKeeper,
  writeSnapshot,
  writeSpooled,
  zxidOf,
  zxidText,
} from "@rookery/zookeeper-files/internal";
export { contentsOfBackup } from "./contents.ts";
export { type DescribedTransaction, describeEntry, describeZnode, describeZooKeeper } from "./describe.ts";
export { entriesOfDirectory } from "./directory/entries.ts";
export { compressed } from "./directory/packing.ts";
export { verifyDirectory } from "./directory/verify-directory.ts";
export { readBlocks } from "./format.ts";
export { importSpooled, installTree, replaceTree } from "./import.ts";
export { firstEpoch } from "./incarnation.ts";
export { isSuccessor } from "./lineage.ts";
export { prefetched } from "./prefetched.ts";
export { applyEpochStart, replay } from "./replay.ts";
export { Check, checked } from "./restore.ts";
export type { OnProgress } from "./share.ts";
export { Share } from "./share.ts";
export { memoryStore } from "./store/memory-store.ts";
export { subtreeOf } from "./subtree.ts";
