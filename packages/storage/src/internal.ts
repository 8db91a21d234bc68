/** For other packages of Rookery only; it has no compatibility guarantee. */
export { chainOfFinal, chainWith, checksumOf, word } from "./chain.ts";
export { clusterIdOf, foundersId } from "./cluster-id.ts";
export { DESCRIPTORS_LEFT_FREE, descriptorLimit, hasSpareDescriptors, nextDescriptor } from "./descriptors.ts";
export { makeDirectory, replaceFile, syncFile, syncTree } from "./durable-files.ts";
export { INSTALL_BYTES_MAX } from "./engine.ts";
export type { EngineHost, EngineMedium, EngineWrite } from "./engine-host.ts";
export type { SpaceBudget } from "./free-space.ts";
export { checkIdentity, newMeta } from "./identity.ts";
export { invariant, name } from "./invariant.ts";
export { EPOCH_START } from "./log.ts";
export { EngineOn } from "./medium-engine.ts";
export { LogOn, positionOf } from "./medium-log.ts";
export { anonymousBytes, type GroupMemory, groupGauge, memoryLimit, socketGauge } from "./memory-limit.ts";
export { FREE_BYTES, MemoryMedium } from "./memory-medium.ts";
export { mountOf, mountsIn } from "./mounts.ts";
export { Overlay } from "./overlay.ts";
export {
  durableFlag,
  hasSocketFiles,
  isFileManagerMetadata,
  lockAddresses,
  openSocketAddress,
  syncDirectory,
  withSocketAddress,
} from "./platform.ts";
export { type Memory, memoryOfProcess } from "./process-memory.ts";
export { KEY_BYTES_MAX, SNAPSHOTS_MAX } from "./state.ts";
export { StagingError, WriteQueue } from "./write-queue.ts";
