/** Reads the arguments of calls. As in node-zookeeper-client, a wrong one throws an `AssertionError` at once. */
import assert from "node:assert";
import type { Acl, TransactionCreateOptions } from "@rookery/client";
import { ACL, toAcl } from "./acl.ts";

export const CreateMode = { PERSISTENT: 0, PERSISTENT_SEQUENTIAL: 2, EPHEMERAL: 1, EPHEMERAL_SEQUENTIAL: 3 };

/**
 * The error is an `Exception` or null. After an error, the results are missing. Some programs narrow the error from
 * `Error | Exception | null`, as `@types/node-zookeeper-client` declares it, and others use it as an `Exception`.
 */
// biome-ignore lint/suspicious/noExplicitAny: no other type lets both compile
export type Callback<Results extends unknown[] = []> = (error: any, ...results: Results) => void;

/**
 * The data, the ACL or the `CreateMode` of a new znode. They are told apart by their types, and may come in any order.
 */
export type CreateArgument = Buffer | readonly ACL[] | number | null | undefined;

export interface Creation {
  readonly data: Buffer | null;
  readonly options: TransactionCreateOptions;
}

const DATA_BYTES_MAX = 1 << 20;
/** ZooKeeper's flag for a container, which `CreateMode` lacks. */
const CONTAINER = 4;

export function checkPath(path: unknown): asserts path is string {
  assert(
    typeof path === "string" && (path === "/" || /^(\/(?!\.\.?(\/|$))[^/]+)+$/.test(path)),
    `The path must begin with a slash, and have no name that is empty, "." or "..": ${JSON.stringify(path)}`,
  );
}

export function callbackOf(callback: unknown): Callback<unknown[]> {
  assert(typeof callback === "function", "The last argument must be a callback.");
  return callback as Callback<unknown[]>;
}

/** Splits the end of a call, `[optional], callback`. */
export function optionalAndCallback([first, second]: readonly unknown[]): [unknown, Callback<unknown[]>] {
  return second ? [first, callbackOf(second)] : [undefined, callbackOf(first)];
}

export function versionOf(version: unknown): { readonly version: number } {
  assert(typeof (version ?? -1) === "number", `The version must be a number, not ${typeof version}.`);
  return { version: (version ?? -1) as number };
}

/** A copy, because the caller may reuse its buffer as soon as the call returns. */
export function dataOf(data: unknown): Buffer | null {
  if (data === undefined || data === null) return null;
  assert(Buffer.isBuffer(data), `The data must be a Buffer, null or undefined, not ${typeof data}.`);
  return Buffer.from(data);
}

/** Only calls outside transactions have this limit. */
export function checkSize(data: Buffer | null): void {
  assert((data?.length ?? 0) <= DATA_BYTES_MAX, `The data has ${data?.length} bytes, more than ${DATA_BYTES_MAX}.`);
}

export function aclOf(acls: unknown): readonly Acl[] {
  assert(Array.isArray(acls) && acls.length > 0, "The ACL must be an array with at least one entry.");
  return acls.map(toAcl);
}

/** An argument of any other type is ignored, even a string. */
export function creationOf(given: readonly unknown[]): Creation {
  const flags = given.findLast((each) => typeof each === "number") ?? CreateMode.PERSISTENT;
  assert([0, 1, 2, 3, CONTAINER].includes(flags), `The mode must be one of CreateMode's values, not ${flags}.`);
  const isEphemeral = (flags & CreateMode.EPHEMERAL) !== 0;
  return {
    data: dataOf(given.findLast(Buffer.isBuffer)),
    options: {
      acl: aclOf(given.findLast(Array.isArray) ?? ACL.OPEN_ACL_UNSAFE),
      mode: flags === CONTAINER ? "container" : isEphemeral ? "ephemeral" : "persistent",
      sequential: (flags & CreateMode.PERSISTENT_SEQUENTIAL) !== 0,
    },
  };
}
