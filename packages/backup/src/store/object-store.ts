/**
 * The port for places that keep files of backups, such as a directory or a bucket. Several writers use one place at the same time, also from
 * other machines. They agree on nothing beforehand. So an object never changes, and no writer can harm another one's.
 */

/** An object that is complete. */
export interface StoredObject {
  readonly name: string;
  readonly bytes: number;
}

export interface ObjectStore {
  /** The name for messages, such as `/backups`. */
  readonly name: string;
  /** All objects, in any order. Objects that another machine has written or removed a moment ago may be missing, or still be there. */
  list(): Promise<readonly StoredObject[]>;
  /**
   * Yields the bytes of an object from offset `from` on.
   * @throws {@link BackupError} `MISSING` if there is no such object.
   */
  read(name: string, from?: number): AsyncIterable<Uint8Array>;
  /**
   * Writes a new object. It appears whole or not at all, whenever this process dies. Resolves when it is durable, and holds the bytes that were
   * given. If `bytes` throws or `signal` is aborted, this rejects with that error and leaves nothing behind.
   * @throws {@link BackupError} `EXISTS` if there is an object of this name. That one stays as it is.
   */
  write(name: string, bytes: AsyncIterable<Uint8Array>, signal?: AbortSignal): Promise<void>;
  /** Removes an object. Does nothing if there is none of this name. */
  remove(name: string): Promise<void>;
}
