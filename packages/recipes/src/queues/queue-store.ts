/** All that listing and changing jobs needs of the servers. The console has a store of its own, without a client. */
import type { Acl, Stat } from "@rookery/client";
import { pause } from "../support/auto-reset-event.ts";
import { expectedCodes, ifExists, retryTransient, upToDate } from "../support/calls.ts";
import { noteWrite } from "../support/multi-step-outcome.ts";
import { type Steps, stepsOf } from "./item-writes.ts";
import { commitOnce, isConflict, type QueueHost, type QueuePaths } from "./queue-context.ts";

export type StoredStat = Pick<Stat, "czxid" | "version" | "ctimeMs" | "mtimeMs" | "dataLength">;

export interface StoredZnode {
  readonly data: Buffer;
  readonly stat: StoredStat;
}

/** A read gives undefined for a missing znode, and fails with the CoordinationError `NO_AUTH` for a hidden one. */
export interface QueueStore extends QueuePaths {
  stat(path: string): Promise<StoredStat | undefined>;
  get(path: string): Promise<StoredZnode | undefined>;
  /** The first `limit` children after this name, in the servers' order. There are fewer only at the end. */
  names(path: string, after: string, limit: number): Promise<readonly string[]>;
  /** The ACL for a znode that takes the place of this one. */
  aclFor(path: string): Promise<readonly Acl[] | undefined>;
  /** Makes `read` show the writes that are complete. */
  current<R>(read: () => Promise<R>): Promise<R>;
  /** Commits a transaction once, and creates missing parents. False if a znode is not as it was read. */
  commit(write: (steps: Steps) => void): Promise<boolean>;
  sleep(ms: number): Promise<void>;
  nowMs(): number;
}

/** The store for one call. */
export function clientStore(host: QueuePaths & Pick<QueueHost, "client" | "acl">, signal: AbortSignal): QueueStore {
  const { client, path, locksPath, failedPath, acl } = host;
  const options = { signal, expectedCodes };
  const read = <R>(call: () => Promise<R>) => retryTransient(client, signal, () => ifExists(call()));
  return {
    path,
    locksPath,
    failedPath,
    stat: (at) => read(() => client.exists(at, options)),
    get: (at) => read(() => client.get(at, options)),
    async names(at, after, limit) {
      const collect = async () => {
        const names: string[] = [];
        // A server ends a page early if the names are long, or lie among many deleted ones.
        for await (const { children } of client.childPages(at, { ...options, after, pageSize: limit }))
          if (names.push(...children) >= limit) break;
        return names.slice(0, limit);
      };
      return (await read(collect)) ?? [];
    },
    aclFor: async () => acl,
    current: (act) => upToDate(client, signal, act),
    async commit(write) {
      try {
        await commitOnce(host, stepsOf(write), signal);
        noteWrite(signal);
        return true;
      } catch (error) {
        if (isConflict(error)) return false;
        throw error;
      }
    },
    sleep: (ms) => pause(ms, signal),
    nowMs: () => Date.now(),
  };
}
