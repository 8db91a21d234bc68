/**
 * The console's changes and watches. Each has a session of its own with the visitor's address and identities, so that
 * ACLs, limits and the audit log treat the visitor as a client.
 */
import { isIP } from "node:net";
import {
  type Acl,
  CreateFlag,
  ErrorCode,
  errorName,
  type MultiOperation,
  OPEN_ACL,
  OpCode,
  type WatcherEvent,
} from "@rookery/protocol/client";
import { AddWatchMode, EventType, multiResponse } from "@rookery/protocol/internal";
import type { Identity } from "@rookery/tree";
import { writePin } from "@rookery/tree/internal";
import type { Member } from "../member/member.ts";
import { OwnSession, type Reply, RequestTooLargeError, SessionLostError } from "./own-session.ts";

/** A visitor as a client port would know it. */
export interface ConsoleUser {
  readonly address: string;
  readonly identities: readonly Identity[];
}

/** The znode that the visitor saw. `version` is that of the ACL for a change of the ACL. */
export interface SeenZnode {
  readonly czxid: bigint;
  readonly version: number;
}

/** An operation of a transaction. A `version` of −1 matches any. */
export type ConsoleStep = { readonly path: string } & (
  | {
      readonly type: "create";
      readonly data: Uint8Array;
      readonly kind: "persistent" | "ephemeral" | "sequential" | "container";
      readonly acl: readonly Acl[];
    }
  | { readonly type: "set"; readonly version: number; readonly data: Uint8Array }
  | { readonly type: "delete" | "check"; readonly version: number }
);

export type ConsoleChange = { readonly path: string } & (
  | {
      readonly type: "create";
      readonly data: Uint8Array;
      readonly kind: "persistent" | "container" | "ttl";
      readonly sequential: boolean;
      readonly ttlMs: number;
    }
  | { readonly type: "set"; readonly seen: SeenZnode; readonly data: Uint8Array }
  | { readonly type: "setAcl"; readonly seen: SeenZnode; readonly acl: readonly Acl[] }
  | { readonly type: "delete"; readonly seen: SeenZnode }
  | { readonly type: "multi"; readonly steps: readonly ConsoleStep[] }
);

export interface ConsoleWatcher {
  changed(type: "created" | "changed" | "deleted", path: string): void;
  ended(): void;
}

/** `code` is the name of ZooKeeper's error code, or `TOOLARGE`. After `CONNECTIONLOSS` the outcome is unknown. */
class ConsoleRequestError extends Error {
  override readonly name = "ConsoleRequestError";

  constructor(readonly code: string) {
    super(code);
  }
}

type CzxidOf = (path: string) => bigint | undefined;

/** Resolves to the path of the znode, which a sequential create extends. */
export async function change(
  member: Member,
  user: ConsoleUser,
  asked: ConsoleChange,
  czxidOf: CzxidOf,
): Promise<string> {
  const session = sessionOf(member, user);
  try {
    await session.open();
    return await send(session, asked, czxidOf);
  } catch (error) {
    throw translated(error);
  } finally {
    await session.close();
  }
}

/** Watches a znode and everything below it. Resolves to a function that ends the watch. */
export async function watch(
  member: Member,
  user: ConsoleUser,
  path: string,
  watcher: ConsoleWatcher,
): Promise<() => void> {
  const session = sessionOf(member, user);
  session.onEvent = (event) => watcher.changed(typeOf(event), event.path);
  try {
    await session.open();
    bodyOf(await session.ask(OpCode.addWatch, { path, mode: AddWatchMode.persistentRecursive }));
  } catch (error) {
    await session.close();
    throw translated(error);
  }
  session.onEnd = () => watcher.ended();
  return () => queueMicrotask(() => void session.close());
}

function sessionOf(member: Member, { address, identities }: ConsoleUser): OwnSession {
  return new OwnSession(
    member,
    // Behind a proxy the address is the text of a header.
    isIP(address) !== 0 ? address : "0.0.0.0",
    identities.filter(({ scheme }) => scheme !== "ip"),
  );
}

async function send(session: OwnSession, asked: ConsoleChange, czxidOf: CzxidOf): Promise<string> {
  const { path } = asked;
  if (asked.type === "create") return bodyOf(await create(session, asked)).text();
  if (asked.type === "multi") {
    await commit(session, asked.steps);
    return path;
  }
  const { czxid, version } = asked.seen;
  // The leader checks the pin together with the change. A leader of release 1.8 ignores it, so it is checked here too.
  bodyOf(await session.ask(OpCode.sync, { path }));
  if ((czxidOf(path) ?? czxid) !== czxid) throw new ConsoleRequestError("BADVERSION");
  const pin = writePin(czxid);
  if (asked.type === "set") bodyOf(await session.ask(OpCode.setData, { path, data: asked.data, version }, pin));
  else if (asked.type === "setAcl") bodyOf(await session.ask(OpCode.setACL, { path, acl: asked.acl, version }, pin));
  else bodyOf(await session.ask(OpCode.delete, { path, version }, pin));
  return path;
}

function create(session: OwnSession, asked: Extract<ConsoleChange, { type: "create" }>): Promise<Reply> {
  const { path, data, kind, sequential, ttlMs } = asked;
  const record = { path, data, acl: OPEN_ACL };
  if (kind === "container") return session.ask(OpCode.createContainer, { ...record, flags: CreateFlag.CONTAINER });
  if (kind === "ttl") {
    const flags = sequential ? CreateFlag.PERSISTENT_SEQUENTIAL_WITH_TTL : CreateFlag.PERSISTENT_WITH_TTL;
    return session.ask(OpCode.createTTL, { ...record, flags, ttl: BigInt(ttlMs) });
  }
  const flags = sequential ? CreateFlag.PERSISTENT_SEQUENTIAL : CreateFlag.PERSISTENT;
  return session.ask(OpCode.create, { ...record, flags });
}

async function commit(session: OwnSession, steps: readonly ConsoleStep[]): Promise<void> {
  const reply = await session.ask(OpCode.multi, { operations: steps.map(operationOf) });
  // The operations before the one that has failed report no error.
  for (const result of multiResponse.decode(bodyOf(reply)).results) {
    if (result.type === OpCode.error) bodyOf({ ...reply, code: result.err });
  }
}

const CREATE_FLAGS = {
  persistent: CreateFlag.PERSISTENT,
  ephemeral: CreateFlag.EPHEMERAL,
  sequential: CreateFlag.PERSISTENT_SEQUENTIAL,
  container: CreateFlag.CONTAINER,
} as const;

function operationOf(step: ConsoleStep): MultiOperation {
  if (step.type === "set") return { type: OpCode.setData, request: step };
  if (step.type !== "create") return { type: OpCode[step.type], request: step };
  const type = step.kind === "container" ? OpCode.createContainer : OpCode.create;
  return { type, request: { ...step, flags: CREATE_FLAGS[step.kind] } };
}

function bodyOf({ code, body }: Reply): Reply["body"] {
  if (code !== ErrorCode.OK) throw new ConsoleRequestError(errorName(code) ?? `${code}`);
  return body;
}

function translated(error: unknown): unknown {
  if (error instanceof SessionLostError) return new ConsoleRequestError("CONNECTIONLOSS");
  return error instanceof RequestTooLargeError ? new ConsoleRequestError("TOOLARGE") : error;
}

function typeOf({ type }: WatcherEvent): "created" | "changed" | "deleted" {
  return type === EventType.NodeCreated ? "created" : type === EventType.NodeDeleted ? "deleted" : "changed";
}
