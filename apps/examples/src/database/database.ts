/** What an agent needs of the database that it looks after. */

export interface Address {
  readonly host: string;
  readonly port: number;
}

export interface Replica {
  readonly id: string;
  /** Whether the primary waits for it before it acknowledges a write. */
  readonly isSynchronous: boolean;
}

export interface Database {
  readonly kind: string;
  /** Where its clients and replicas find it, whatever its role. */
  readonly address: Address;
  /** Makes an empty database, which replicas are copied from. It does not run yet. */
  initialize(): Promise<void>;
  /**
   * Runs as a replica of `primary` from now on. It starts from a copy of the primary, or continues from its own data,
   * dropping what the primary does not have. Resolves when replication is streaming.
   */
  follow(primary: Address, signal: AbortSignal): Promise<void>;
  /** Takes writes from now on, on top of everything that it has. `epoch` ascends from primary to primary. */
  promote(epoch: number, signal: AbortSignal): Promise<void>;
  /**
   * From now on, a write is acknowledged only when this replica has it too. Undefined turns synchronous replication
   * off.
   */
  setSynchronous(id: string | undefined): Promise<void>;
  /** On a primary: the replicas that are streaming. */
  replicas(): Promise<readonly Replica[]>;
  isRunning(): Promise<boolean>;
  /** Stops at once, so that no write is acknowledged afterwards. Does nothing if the database is not running. */
  stop(): Promise<void>;
}
