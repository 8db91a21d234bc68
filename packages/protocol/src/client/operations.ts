/**
 * Every operation of the protocol in one table: what a server does with it, whether a multi may contain it, and its
 * names in reports. Switches over operations take their types from here. So a switch that forgets an operation does not
 * compile.
 *
 * Source: specification §4.1, §5.1, §10.4, §10.5; ZooKeeper HEAD, Request and FinalRequestProcessor.
 */

/** The operation that a request asks for: `RequestHeader.type`, and the types inside a multi. */
export const OpCode = {
  closeSession: -11,
  /** Between servers only. */
  createSession: -10,
  /** Only in the results of a failed multi, and as its terminator. */
  error: -1,
  notification: 0,
  create: 1,
  delete: 2,
  exists: 3,
  getData: 4,
  setData: 5,
  getACL: 6,
  setACL: 7,
  getChildren: 8,
  sync: 9,
  ping: 11,
  getChildren2: 12,
  /** Only inside a multi. */
  check: 13,
  multi: 14,
  create2: 15,
  reconfig: 16,
  checkWatches: 17,
  removeWatches: 18,
  createContainer: 19,
  /** Between servers only. */
  deleteContainer: 20,
  createTTL: 21,
  multiRead: 22,
  /** From LinkedIn's ZooKeeper. */
  getChildrenPaginated: 71,
  auth: 100,
  setWatches: 101,
  sasl: 102,
  getEphemerals: 103,
  getAllChildrenNumber: 104,
  setWatches2: 105,
  addWatch: 106,
  whoAmI: 107,
} as const;
export type OpCode = (typeof OpCode)[keyof typeof OpCode];

const opNames: ReadonlyMap<number, keyof typeof OpCode> = new Map(
  Object.entries(OpCode).map(([name, code]) => [code, name as keyof typeof OpCode]),
);

/** The name of an opcode. Undefined if no opcode has this number. */
export function opName(op: number): keyof typeof OpCode | undefined {
  return opNames.get(op);
}

/**
 * What a server does with an operation.
 *
 * - `read`: answers from its own state.
 * - `sync`: waits until it has what the leader has.
 * - `write`: sends it through the log. It takes a zxid even if it fails.
 * - `close`: ends the session.
 * - `identity`: adds to the identities of the connection.
 * - `internal`: refuses it from a client.
 */
export type OperationKind = "read" | "sync" | "write" | "close" | "identity" | "internal";

export interface Operation {
  readonly kind: OperationKind;
  /** The kind of batch request that may contain the operation. */
  readonly within?: "multi" | "multiRead";
  /** Its name in `cons`, which shows the last operation of each connection. */
  readonly letters?: string;
  /** Its counter in `mntr`, without the prefix `op_count_`. Several operations may share one. */
  readonly counter?: string;
}

export const OPERATIONS = {
  closeSession: { kind: "close", letters: "CLOS" },
  createSession: { kind: "internal", letters: "SESS" },
  error: { kind: "internal" },
  notification: { kind: "internal" },
  create: { kind: "write", within: "multi", letters: "CREA", counter: "create" },
  delete: { kind: "write", within: "multi", letters: "DELE", counter: "delete" },
  exists: { kind: "read", letters: "EXIS", counter: "exists" },
  getData: { kind: "read", within: "multiRead", letters: "GETD", counter: "get_data" },
  setData: { kind: "write", within: "multi", letters: "SETD", counter: "set_data" },
  getACL: { kind: "read", letters: "GETA", counter: "get_acl" },
  setACL: { kind: "write", letters: "SETA", counter: "set_acl" },
  getChildren: { kind: "read", within: "multiRead", letters: "GETC", counter: "get_children" },
  sync: { kind: "sync", letters: "SYNC", counter: "sync" },
  ping: { kind: "read", letters: "PING", counter: "ping" },
  getChildren2: { kind: "read", letters: "GETC", counter: "get_children" },
  /** Refused outside a multi. */
  check: { kind: "internal", within: "multi", letters: "CHEC", counter: "check" },
  multi: { kind: "write", letters: "MULT", counter: "multi" },
  create2: { kind: "write", within: "multi", letters: "CREA", counter: "create" },
  reconfig: { kind: "write", letters: "RECO", counter: "reconfig" },
  checkWatches: { kind: "read", letters: "CHKW", counter: "check_watches" },
  removeWatches: { kind: "read", letters: "REMW", counter: "remove_watches" },
  createContainer: { kind: "write", within: "multi", letters: "CREA", counter: "create" },
  deleteContainer: { kind: "internal", letters: "DELE" },
  createTTL: { kind: "write", within: "multi", letters: "CREA", counter: "create" },
  multiRead: { kind: "read", letters: "MLTR", counter: "multi_read" },
  getChildrenPaginated: { kind: "read", letters: "GETC", counter: "get_children" },
  auth: { kind: "identity" },
  setWatches: { kind: "read", letters: "SETW", counter: "set_watches" },
  sasl: { kind: "identity" },
  getEphemerals: { kind: "read", letters: "GETE", counter: "get_ephemerals" },
  getAllChildrenNumber: { kind: "read", letters: "GETACN", counter: "get_all_children_number" },
  setWatches2: { kind: "read", letters: "STW2", counter: "set_watches" },
  addWatch: { kind: "read", letters: "ADDW", counter: "add_watch" },
  whoAmI: { kind: "read", letters: "HOMI", counter: "who_am_i" },
} as const satisfies Readonly<Record<keyof typeof OpCode, Operation>>;

type Names = keyof typeof OPERATIONS;

/** The opcodes of a kind. */
export type OpCodeOf<K extends OperationKind> = {
  [N in Names]: (typeof OPERATIONS)[N]["kind"] extends K ? (typeof OpCode)[N] : never;
}[Names];

/** The opcodes that are allowed in a multi, or in a multiRead. */
export type OpCodeWithin<R extends "multi" | "multiRead"> = {
  [N in Names]: (typeof OPERATIONS)[N] extends { readonly within: R } ? (typeof OpCode)[N] : never;
}[Names];

/** Each operation with its opcode, in the order of the table. */
export const OPERATION_CODES: readonly (readonly [operation: Operation, opcode: OpCode])[] = (
  Object.keys(OPERATIONS) as Names[]
).map((name) => [OPERATIONS[name], OpCode[name]]);

const OPCODE_MIN = Math.min(...OPERATION_CODES.map(([, opcode]) => opcode));
const OPCODE_MAX = Math.max(...OPERATION_CODES.map(([, opcode]) => opcode));
const KINDS: OperationKind[] = Array.from({ length: OPCODE_MAX - OPCODE_MIN + 1 }, () => "internal");
for (const [{ kind }, opcode] of OPERATION_CODES) KINDS[opcode - OPCODE_MIN] = kind;

/** What a server does with a received opcode. An opcode that does not exist is `internal`: no client may use it. */
export function kindOf(opcode: number): OperationKind {
  return opcode >= OPCODE_MIN && opcode <= OPCODE_MAX ? (KINDS[opcode - OPCODE_MIN] as OperationKind) : "internal";
}
