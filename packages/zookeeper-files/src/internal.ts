/** For other packages of Rookery only; it has no compatibility guarantee. */

export { ByteSource } from "./byte-source.ts";
export { contentsOfState } from "./contents.ts";
export { digestBehind, digestOfContents, ZkDigest } from "./digest.ts";
export { BLOCKING_LOG, EPOCH_FILES, isGap, zooKeeperFiles } from "./files.ts";
export { readLog, writeLog } from "./log.ts";
export { LogTail } from "./log-tail.ts";
export { checkSnapshot, readSentState } from "./snapshot.ts";
export { epochStartBehind, fromZooKeeper, type Translated, toZooKeeper, transactionBehind } from "./translate.ts";
export { aclIn } from "./tree.ts";
export { writeSnapshot } from "./write.ts";
export { zxidOf, zxidText } from "./zxid.ts";
