export {
  everyNth,
  type Partition,
  type PartitionerOptions,
  type PartitionState,
  SetPartitioner,
} from "./partitioner.ts";
export type { Share } from "./share.ts";
