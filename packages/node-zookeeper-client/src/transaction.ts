/** Collects operations, and commits them atomically. */
import { type Client, type Transaction as ClientTransaction, TransactionError } from "@rookery/client";
import {
  type Callback,
  type CreateArgument,
  callbackOf,
  checkPath,
  creationOf,
  dataOf,
  versionOf,
} from "./arguments.ts";
import type { ConnectionManager } from "./connection-manager.ts";
import { Exception } from "./exception.ts";
import { type Stat, statOf } from "./stat.ts";

export interface OperationResult {
  /** The operation's opcode, or -1 if the transaction failed. */
  type: number;
  /** The created path, for a create. */
  path?: string;
  /** The new Stat, for a setData. */
  stat?: Stat;
  /** In a failed transaction: 0 before the operation that failed, its error code, and -2 after it. */
  err?: number;
}

const OPCODE = { error: -1, create: 1, remove: 2, setData: 5, check: 13 };

interface Operation {
  addTo(transaction: ClientTransaction): unknown;
  resultOf(result: never): OperationResult;
}

/** As in node-zookeeper-client, the version 0 means any version here. */
export class Transaction {
  /** @internal */
  private readonly manager: ConnectionManager;
  /** @internal */
  private readonly operations: Operation[] = [];

  /** @internal */
  constructor(manager: ConnectionManager) {
    this.manager = manager;
  }

  create(path: string, ...more: CreateArgument[]): this {
    const { data, options } = creationOf(more);
    return this.add(path, {
      addTo: (transaction) => transaction.create(path, data, options),
      resultOf: (created: { path: string }) => ({ type: OPCODE.create, path: created.path }),
    });
  }

  setData(path: string, data?: Buffer | null, version?: number): this {
    const own = dataOf(data);
    const options = versionOf(version || -1);
    return this.add(path, {
      addTo: (transaction) => transaction.set(path, own, options),
      resultOf: (stat) => ({ type: OPCODE.setData, stat: statOf(stat) }),
    });
  }

  check(path: string, version?: number): this {
    const options = versionOf(version || -1);
    return this.add(path, {
      addTo: (transaction) => transaction.check(path, options),
      resultOf: () => ({ type: OPCODE.check }),
    });
  }

  remove(path: string, version?: number): this {
    const options = versionOf(version || -1);
    return this.add(path, {
      addTo: (transaction) => transaction.delete(path, options),
      resultOf: () => ({ type: OPCODE.remove }),
    });
  }

  /**
   * Each result is an {@link OperationResult}. If an operation fails, the callback gets its error, and the results too.
   * The option `retries` does not apply.
   */
  // biome-ignore lint/suspicious/noExplicitAny: programs for @types/node-zookeeper-client use fields without a check
  commit(callback: Callback<[results: any[]]>): void {
    const done = callbackOf(callback);
    const operations = [...this.operations];
    this.manager.queue({
      async send(client: Client): Promise<readonly unknown[]> {
        const transaction = client.transaction();
        for (const operation of operations) operation.addTo(transaction);
        return transaction.commit();
      },
      succeed: (results) =>
        done(
          null,
          operations.map((operation, at) => operation.resultOf(results[at] as never)),
        ),
      fail(error) {
        if (!(error.cause instanceof TransactionError)) return done(error);
        const { index } = error.cause;
        const errorAt = (at: number) =>
          at < index ? Exception.OK : at === index ? error.code : Exception.RUNTIME_INCONSISTENCY;
        done(
          error,
          operations.map((_, at) => ({ type: OPCODE.error, err: errorAt(at) })),
        );
      },
    });
  }

  /** @internal */
  private add(path: string, operation: Operation): this {
    checkPath(path);
    this.operations.push(operation);
    return this;
  }
}
