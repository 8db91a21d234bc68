/** Queues: FIFO, by priority, by time and by id. Items are taken once, or consumed under locks at least once. */
export { BaseQueue, type BulkOptions, type FailuresOptions, type Putable, type QueueOptions } from "./base-queue.ts";
export type {
  ConsumeOptions,
  FailureDecision,
  Handler,
  ItemContext,
  JobEvent,
  QueueEvents,
} from "./consume-options.ts";
export type { QueueCounts } from "./counts.ts";
export type { FailedItem } from "./dead-letter-format.ts";
export { type DelayOptions, DelayQueue } from "./delay-queue.ts";
export { IdQueue } from "./id-queue.ts";
export { ItemInDoubtError } from "./item-in-doubt.ts";
export type { JobInfo, JobStatus } from "./job-info.ts";
export type { JobPage, JobSelection } from "./job-lookup.ts";
export {
  type ForceOptions,
  type JobDetails,
  type JobOptions,
  JobQueue,
  type ListJobsOptions,
  type ScheduleOptions,
} from "./job-queue.ts";
export { type PriorityOptions, PriorityQueue } from "./priority-queue.ts";
export { Queue } from "./queue.ts";
export type { Schedule } from "./schedules.ts";
