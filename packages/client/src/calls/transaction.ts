/**
 * Several writes in one request, which are applied together or not at all; or several reads from one consistent state.
 */

import { type MultiOperation, type MultiResult, OpCode, ProtocolError } from "@rookery/protocol/client";
import { multiResponse } from "@rookery/protocol/internal";
import { CoordinationError, isCoordinationError, recogniseCopies, serverError } from "../errors.ts";
import {
  CALL_RULES,
  GZIP_RULES,
  TRANSACTION_CREATE_RULES,
  TRANSACTION_SET_RULES,
  TRANSACTION_VERSION_RULES,
} from "../options/call-rules.ts";
import { checkCall } from "../options/validation.ts";
import type {
  CallOptions,
  CreateOptions,
  CreateResult,
  GetResult,
  GzipOptions,
  Stat,
  TransactionCreateOptions,
  TransactionVersionOptions,
} from "../types.ts";
import type { Request } from "./call.ts";
import { resultOf } from "./replies.ts";
import { requestOf } from "./requests.ts";
import { asOneCall } from "./write-tally.ts";

/** The error of a transaction. Nothing was applied. `index` is the position of the operation that failed, from 0. */
export class TransactionError extends CoordinationError {
  readonly index: number;

  constructor(cause: CoordinationError, index: number) {
    super(cause.code, `operation ${index} of the transaction: ${cause.message}`, {
      cause,
      path: cause.path,
      operation: cause.operation,
    });
    this.index = index;
  }
}

recogniseCopies(TransactionError, "TransactionError");

/** @internal The client methods that a builder uses. */
export interface TransactionHost {
  createOperation(
    path: string,
    data: Uint8Array | string | null | undefined,
    options: CreateOptions | undefined,
  ): MultiOperation;
  absolute(path: string): string;
  relative(path: string): string;
  bytes(data: Uint8Array | string | null | undefined, options: GzipOptions | undefined): Uint8Array | null;
  decompress(result: GetResult, path: string): GetResult;
  call<T>(request: Request<T>, options: CallOptions | undefined): Promise<T>;
}

/**
 * Collects operations; `commit` sends them. The results have the order of the operations:
 *
 * ```ts
 * const [created, stat] = await zk.transaction().create("/a").set("/b", "1", { version: 3 }).commit();
 * ```
 */
export class Transaction<Results extends readonly unknown[] = []> {
  private readonly host: TransactionHost;
  private readonly operations: MultiOperation[] = [];

  /** @internal */
  constructor(host: TransactionHost) {
    this.host = host;
  }

  create(
    path: string,
    data?: Uint8Array | string | null,
    options?: TransactionCreateOptions,
  ): Transaction<[...Results, CreateResult]> {
    checkCall("a transaction's create", options, TRANSACTION_CREATE_RULES, path);
    return this.with(this.host.createOperation(path, data, options));
  }

  set(
    path: string,
    data: Uint8Array | string | null,
    options?: TransactionVersionOptions & GzipOptions,
  ): Transaction<[...Results, Stat]> {
    checkCall("a transaction's set", options, TRANSACTION_SET_RULES, path);
    const record = {
      path: this.host.absolute(path),
      data: this.host.bytes(data, options),
      version: options?.version ?? -1,
    };
    return this.with({ type: OpCode.setData, request: record });
  }

  delete(path: string, options?: TransactionVersionOptions): Transaction<[...Results, undefined]> {
    return this.with({
      type: OpCode.delete,
      request: { path: this.host.absolute(path), version: versionOf(options) },
    });
  }

  /** Makes the transaction fail unless the znode exists, and has this version if one is given. */
  check(path: string, options?: TransactionVersionOptions): Transaction<[...Results, undefined]> {
    return this.with({ type: OpCode.check, request: { path: this.host.absolute(path), version: versionOf(options) } });
  }

  get length(): number {
    return this.operations.length;
  }

  /** @throws TransactionError with the code of the operation that failed. Nothing was applied then. */
  async commit(options?: CallOptions): Promise<Results> {
    checkCall("commit", options, CALL_RULES);
    return asOneCall(() => this.send(options));
  }

  private async send(options: CallOptions | undefined): Promise<Results> {
    const { host } = this;
    // Operations that are added later do not belong to this commit.
    const operations = [...this.operations];
    if (operations.length === 0) return [] as unknown as Results;
    const results = await host.call(multi(OpCode.multi, operations), options);
    const index = results.findIndex(({ type }, at) => type === OpCode.error && isCause(results[at] as MultiResult));
    if (index >= 0) {
      const { err } = results[index] as { readonly err: number };
      const operation = operations[index] as MultiOperation;
      const path = host.relative(operation.request.path ?? "");
      throw new TransactionError(serverError(err, nameOf(operation.type), path, false), index);
    }
    return results.map((result) => relativeResult(host, resultOf(result))) as unknown as Results;
  }

  private with<Result>(operation: MultiOperation): Transaction<[...Results, Result]> {
    this.operations.push(operation);
    return this as unknown as Transaction<[...Results, Result]>;
  }
}

/**
 * Collects reads; `commit` sends them, and the server answers them from one consistent state. A read that fails has an
 * error in its place.
 */
export class ReadBatch<Results extends readonly unknown[] = []> {
  private readonly host: TransactionHost;
  private readonly operations: MultiOperation[] = [];
  /** The paths of the reads with `gzip`, by position. */
  private readonly compressed = new Map<number, string>();

  /** @internal */
  constructor(host: TransactionHost) {
    this.host = host;
  }

  get(path: string, options?: GzipOptions): ReadBatch<[...Results, GetResult | CoordinationError]> {
    checkCall("a batch's get", options, GZIP_RULES, path);
    const request = { path: this.host.absolute(path), watch: false };
    if (options?.gzip === true) this.compressed.set(this.operations.length, path);
    return this.with({ type: OpCode.getData, request });
  }

  getChildren(path: string): ReadBatch<[...Results, readonly string[] | CoordinationError]> {
    return this.with({ type: OpCode.getChildren, request: { path: this.host.absolute(path), watch: false } });
  }

  async commit(options?: CallOptions): Promise<Results> {
    checkCall("commit", options, CALL_RULES);
    const { host } = this;
    const operations = [...this.operations];
    if (operations.length === 0) return [] as unknown as Results;
    const results = await host.call(multi(OpCode.multiRead, operations), options);
    return results.map((result, at) => {
      if (result.type !== OpCode.error) return this.decompressed(resultOf(result), at);
      const operation = operations[at] as MultiOperation;
      return serverError(result.err, nameOf(operation.type), host.relative(operation.request.path ?? ""), false);
    }) as unknown as Results;
  }

  private decompressed(result: unknown, at: number): unknown {
    const path = this.compressed.get(at);
    try {
      return path === undefined ? result : this.host.decompress(result as GetResult, path);
    } catch (error) {
      if (isCoordinationError(error)) return error;
      throw error;
    }
  }

  private with<Result>(operation: MultiOperation): ReadBatch<[...Results, Result]> {
    this.operations.push(operation);
    return this as unknown as ReadBatch<[...Results, Result]>;
  }
}

function versionOf(options: TransactionVersionOptions | undefined): number {
  checkCall("a transaction's operation", options, TRANSACTION_VERSION_RULES);
  return options?.version ?? -1;
}

function multi(
  op: typeof OpCode.multi | typeof OpCode.multiRead,
  operations: readonly MultiOperation[],
): Request<readonly MultiResult[]> {
  return requestOf(op, undefined, { operations }, (input) => {
    const { results } = multiResponse.decode(input);
    if (results.length !== operations.length)
      throw new ProtocolError("BAD_COUNT", `${operations.length} operations have ${results.length} results`);
    return results;
  });
}

/** Whether this operation made the transaction fail. The others report success, or −2 because they were not tried. */
function isCause(result: MultiResult): boolean {
  return result.type === OpCode.error && result.err !== 0 && result.err !== -2;
}

function relativeResult(host: TransactionHost, result: unknown): unknown {
  const created = result as CreateResult | undefined;
  return typeof created?.path === "string" ? { ...created, path: host.relative(created.path) } : result;
}

function nameOf(type: number): string {
  switch (type) {
    case OpCode.delete:
      return "delete";
    case OpCode.setData:
      return "setData";
    case OpCode.check:
      return "check";
    case OpCode.getData:
      return "getData";
    case OpCode.getChildren:
      return "getChildren";
    default:
      return "create";
  }
}
