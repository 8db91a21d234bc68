/** For other packages of Rookery only; it has no compatibility guarantee. */

export { ByteSource } from "./byte-source.ts";
export { contentsOfState, scanInSlices } from "./contents.ts";
export { digestBehind, digestOfContents, ZkDigest } from "./digest.ts";
export { BLOCKING_LOG, EPOCH_FILES, isGap, zooKeeperFiles } from "./files.ts";
export { readLog, writeLog } from "./log.ts";
export { LogTail } from "./log-tail.ts";
export { Lookup } from "./scratch/lookup.ts";
export { PathQueue } from "./scratch/path-queue.ts";
export { keyOfBytes } from "./scratch/runs.ts";
export { Scratch } from "./scratch/scratch.ts";
export { Sorter } from "./scratch/sorter.ts";
export { checkSnapshot, loadSnapshot, readSentState } from "./snapshot.ts";
export { type Finishing, Journal } from "./spooled/journal.ts";
export { spoolSnapshot, spoolTree, spoolZooKeeper } from "./spooled/sources.ts";
export type { SpooledTree } from "./spooled/spooled-tree.ts";
export { NO_STEPS, type Steps } from "./steps.ts";
export { epochStartBehind, fromZooKeeper, type Translated, toZooKeeper, transactionBehind } from "./translate.ts";
export { snapshotBytesOf, writeSnapshot, writeSpooled } from "./write.ts";
export { aclIn, type ZkNode } from "./znode.ts";
export { zxidOf, zxidText } from "./zxid.ts";
