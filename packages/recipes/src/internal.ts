/** For the shell and the console, which bundle it: listing and changing the jobs of a queue. */
export type { Steps } from "./queues/item-writes.ts";
export { type Outcome, removeJob, retryJob, setPaused } from "./queues/job-control.ts";
export { infoOf, JOB_STATUSES, type JobInfo } from "./queues/job-info.ts";
export { findJob, getJob, isQueuePaused, listJobs } from "./queues/job-lookup.ts";
export { IDS, isItem, JOBS } from "./queues/layout.ts";
export { queuePaths } from "./queues/queue-context.ts";
export { clientStore, type QueueStore, type StoredStat } from "./queues/queue-store.ts";
export { REFUSAL_TEXTS } from "./queues/refusal-text.ts";
