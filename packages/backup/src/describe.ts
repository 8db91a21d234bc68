/** Stored data as plain objects, for people and for programs that read JSON lines. */

import { ENTRY, newestOf } from "@rookery/consensus/internal";
import { formatSessionId, JuteReader, OpCode } from "@rookery/protocol/client";
import { acls, opName, stat as statCodec } from "@rookery/protocol/internal";
import type { LogEntry } from "@rookery/storage";
import { EPOCH_START } from "@rookery/storage/internal";
import { type Change, KIND, type StoredZnode, type Transaction } from "@rookery/tree";
import { configWriteOf, decodeTransaction, isMove, sessionIdOf } from "@rookery/tree/internal";
import type { ZkTransaction } from "@rookery/zookeeper-files";
import { aclIn, zxidText } from "@rookery/zookeeper-files/internal";

/** A znode with everything that a client can see of it, and its TTL. */
export interface DescribedZnode {
  readonly path: string;
  readonly type: string;
  /** The data as text, if the bytes are UTF-8. Null if the znode has no data at all. */
  readonly data?: string | null;
  readonly dataBase64?: string;
  readonly acl: readonly string[];
  readonly ttlMs?: number;
  readonly stat: Readonly<Record<string, string | number>>;
}

const KIND_NAMES = Object.fromEntries(Object.entries(KIND).map(([name, kind]) => [kind, name]));

export function describeZnode({ path, kind, data, acl, ttlMs, stat }: StoredZnode): DescribedZnode {
  const fields = statCodec.decode(new JuteReader(stat));
  const shown = Object.entries(fields).map(([name, value]) => [name, shownAs(name, value)]);
  return {
    path,
    type: KIND_NAMES[kind] ?? `${kind}`,
    ...textOf(data),
    acl:
      acls
        .decode(new JuteReader(Buffer.from(acl)))
        ?.map(({ perms, scheme, id }) => `${scheme}:${id}:${permissionsText(perms)}`) ?? [],
    ...(kind === KIND.ttl && { ttlMs }),
    stat: Object.fromEntries(shown),
  };
}

/** Shows zxids and session ids in hexadecimal, as all other tools do. */
function shownAs(name: string, value: unknown): string | number {
  if (typeof value !== "bigint") return value as number;
  if (/zxid$/i.test(name) || name === "ephemeralOwner") return `0x${BigInt.asUintN(64, value).toString(16)}`;
  return Number(value);
}

function permissionsText(perms: number): string {
  return [..."rwcda"].filter((_letter, bit) => (perms & (1 << bit)) !== 0).join("");
}

function textOf(data: Uint8Array | null): { readonly data: string | null } | { readonly dataBase64: string } {
  if (data === null) return { data: null };
  try {
    return { data: new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(data) };
  } catch {
    return { dataBase64: Buffer.from(data).toString("base64") };
  }
}

/** A transaction from Rookery's log, or from ZooKeeper's. */
export interface DescribedTransaction {
  readonly zxid: string;
  readonly time: string;
  readonly session: string;
  readonly xid: number;
  readonly type: string;
  /** The changes that the transaction makes. A multi has a change for each of its parts. */
  readonly changes: readonly DescribedChange[];
}

export interface DescribedChange {
  readonly type: string;
  readonly path?: string;
  readonly bytes?: number;
  readonly version?: number;
  readonly timeoutMs?: number;
  readonly code?: number;
}

export function describeEntry(entry: LogEntry): DescribedTransaction {
  const zxid = zxidText(entry);
  if (entry.kind === EPOCH_START) {
    return { zxid, time: "", session: "0x0", xid: 0, type: "epoch", changes: [{ type: "epoch" }] };
  }
  if (entry.kind === ENTRY.reconfigDone) {
    return { zxid, time: "", session: "0x0", xid: 0, type: "reconfigDone", changes: [{ type: "reconfigDone" }] };
  }
  const isReconfig = entry.kind === ENTRY.reconfig;
  const transaction = isReconfig ? configWriteOf(newestOf(entry)) : decodeTransaction(entry.payload);
  const { xid, timeMs } = transaction;
  return {
    zxid,
    time: new Date(timeMs).toISOString(),
    session: formatSessionId(sessionIdOf(transaction)),
    xid,
    type: isReconfig ? "reconfig" : typeOf(transaction),
    changes: changesOf(transaction),
  };
}

/** A session that resumes on another server is stored as a failure, so that older readers of the log skip it. */
function typeOf(transaction: Transaction): string {
  return isMove(transaction) ? "moveSession" : transaction.change.type;
}

function changesOf(transaction: Transaction): DescribedChange[] {
  const { change } = transaction;
  if (isMove(transaction)) return [{ type: typeOf(transaction) }];
  if (change.type === "multi") return change.operations.map(changeOf);
  if (change.type !== "closeSession") return [changeOf(change)];
  return [{ type: "closeSession" }, ...change.paths.map((path) => ({ type: "delete", path }))];
}

function changeOf(change: Change | { readonly type: "check" }): DescribedChange {
  switch (change.type) {
    case "create":
      return { type: change.type, path: change.path, bytes: change.data?.length ?? 0 };
    case "setData":
      return { type: change.type, path: change.path, bytes: change.data?.length ?? 0, version: change.version };
    case "delete":
      return { type: change.type, path: change.path };
    case "setAcl":
      return { type: change.type, path: change.path, version: change.aversion };
    case "createSession":
      return { type: change.type, timeoutMs: change.timeoutMs };
    case "format":
      return { type: change.type, version: change.format };
    case "failure":
      return { type: change.type, code: change.code };
    default:
      return { type: change.type };
  }
}

export function describeZooKeeper({ session, cxid, zxid, timeMs, type, body }: ZkTransaction): DescribedTransaction {
  const changes: DescribedChange[] = [];
  const reader = new JuteReader(body);
  if (type === OpCode.multi) {
    for (let left = reader.count(8); left > 0; left--) {
      const part = reader.int();
      const bytes = reader.buffer() ?? new Uint8Array(0);
      changes.push(zkChange(part, new JuteReader(Buffer.from(bytes))));
    }
  } else {
    changes.push(zkChange(type, reader));
  }
  return {
    zxid: `0x${zxid.toString(16)}`,
    time: new Date(Number(timeMs)).toISOString(),
    session: formatSessionId(session),
    xid: cxid,
    type: zkName(type),
    changes,
  };
}

function zkName(type: number): string {
  return type === -1 ? "failure" : (opName(type) ?? `${type}`);
}

function zkChange(type: number, body: JuteReader): DescribedChange {
  const name = zkName(type);
  switch (type) {
    case OpCode.create:
    case OpCode.create2:
    case OpCode.createContainer:
    case OpCode.createTTL:
      return { type: name, path: body.text(), bytes: body.buffer()?.length ?? 0 };
    case OpCode.setData:
    case OpCode.reconfig:
      return { type: name, path: body.text(), bytes: body.buffer()?.length ?? 0, version: body.int() };
    case OpCode.delete:
    case OpCode.deleteContainer:
      return { type: name, path: body.text() };
    case OpCode.setACL: {
      const path = body.text();
      aclIn(body);
      return { type: name, path, version: body.int() };
    }
    case OpCode.createSession:
      return { type: name, timeoutMs: body.int() };
    case -1:
      return { type: name, code: body.int() };
    default:
      return { type: name };
  }
}
