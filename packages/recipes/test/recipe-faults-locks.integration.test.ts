/**
 * Every lock with hundreds of callers, under each fault of `lock-faults.ts`. The merge gate has time for a sample. With
 * `FAULT_PAIRS` in the environment, every lock meets every fault, and the sample runs with 1,000 callers.
 */
import { describe, it } from "vitest";
import { Locks, MultiLock, Mutex, ReadWriteLock, Semaphore } from "../src/index.ts";
import { checkLock, LOCK_FAULTS, type Subject } from "./lock-faults.ts";

const LOCKS = {
  mutex: { lock: (zk) => new Mutex(zk, "/a/l"), queue: "/a/l" },
  key: { lock: (zk) => new Locks(zk, "/a").get("l"), queue: "/a/l" },
  "write lock": { lock: (zk) => new ReadWriteLock(zk, "/a/l").write, queue: "/a/l" },
  "read lock": {
    lock: (zk) => new ReadWriteLock(zk, "/a/l").read,
    queue: "/a/l",
    rival: (zk) => new ReadWriteLock(zk, "/a/l").write,
    isShared: true,
  },
  semaphore: { lock: (zk) => new Semaphore(zk, "/a/l", { limit: 3 }), queue: "/a/l/locks" },
  MultiLock: {
    lock: (zk) => new MultiLock([new Mutex(zk, "/a/l"), new Mutex(zk, "/a/m")]),
    queue: "/a/l",
    rival: (zk) => new Mutex(zk, "/a/m"),
  },
} satisfies Record<string, Subject>;

const IS_FULL = process.env.FAULT_PAIRS !== undefined;

function sample(lock: keyof typeof LOCKS, fault: keyof typeof LOCK_FAULTS): () => Promise<void> {
  return () => checkLock(LOCKS[lock], LOCK_FAULTS[fault], IS_FULL ? 1000 : 300);
}

describe("callers keep their order, cost linear bytes and end their tries", { timeout: 300_000 }, () => {
  // kills mutation: entrance-order
  it(
    "callers keep their order and linear cost, and tries end, on a mutex whose path is missing",
    sample("mutex", "a missing path"),
  );
  // kills mutation: requeue-keeps-rank
  it(
    "callers keep their order and linear cost, and tries end, on a mutex whose session expires",
    sample("mutex", "an expired session"),
  );
  // kills mutation: search-shared
  it(
    "callers keep their order and linear cost, and tries end, on a mutex whose abandoned creates are lost",
    sample("mutex", "callers that give up before a break"),
  );
  // kills mutation: later-callers-follow
  it(
    "callers keep their order and linear cost, and tries end, on a mutex whose waiter's znode is deleted",
    sample("mutex", "a deleted znode"),
  );
  it(
    "callers keep their order and linear cost, and tries end, on a MultiLock whose connection breaks",
    sample("MultiLock", "a broken connection"),
  );
  // kills mutation: try-gives-up
  it(
    "callers keep their order and linear cost, and tries end, on a semaphore whose session expires",
    sample("semaphore", "an expired session"),
  );
  it(
    "callers keep their order and linear cost, and tries end, on a write lock that loses a reply",
    sample("write lock", "a lost reply"),
  );
  it(
    "callers keep their order and linear cost, and tries end, on a read lock whose server pauses",
    sample("read lock", "callers that give up during a pause"),
  );
  it(
    "callers keep their order and linear cost, and tries end, on a key whose path is missing",
    sample("key", "a missing path"),
  );

  if (IS_FULL) {
    for (const [name, lock] of Object.entries(LOCKS))
      it.for(Object.entries(LOCK_FAULTS))(
        `callers keep their order and linear cost, and tries end, on every ${name} with %s`,
        ([, fault]) => checkLock(lock, fault, 300),
      );
  }
});
