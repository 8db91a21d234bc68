/** Locks: mutex, locks by key, read-write lock, semaphore, multi-lock, and revocation. */
export type { ContenderOptions } from "../support/contender-options.ts";
export type { Contender } from "../support/contenders.ts";
export { type Lease, LeaseLostError, type Work } from "../support/lease.ts";
export type { LockLease } from "../support/lock-lease.ts";
export type { WaitOptions } from "../support/waiting.ts";
export type { KeyLock } from "./key-lock.ts";
export { Locks } from "./keyed-locks.ts";
export { type MultiLease, MultiLock } from "./multi-lock.ts";
export { Mutex, type MutexOptions } from "./mutex.ts";
export { type Lock, type LockOptions, QueueLock, requestRevocation } from "./queue-lock.ts";
export {
  ReadLock,
  type ReadWriteContender,
  ReadWriteLock,
  type ReadWriteLockOptions,
  type WriteLease,
  WriteLock,
} from "./read-write-lock.ts";
export { Semaphore, type SemaphoreCount, type SemaphoreOptions } from "./semaphore.ts";
