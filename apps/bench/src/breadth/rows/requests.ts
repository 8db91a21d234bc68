/** Bare requests for the server's rows. No reply is decoded, and both servers get the same bytes. */
import {
  type Acl,
  type Codec,
  type MultiOperation,
  OPEN_ACL,
  OpCode,
  requestCodecs,
  requestHeader,
  Xid,
} from "@rookery/protocol/client";
import type { RequestOf, RequestOpCode } from "@rookery/protocol/internal";
import { Connection } from "@rookery/testkit/client";
import { nameOfError, pipeline } from "../../load/connection.ts";
import { SESSION_TIMEOUT_MS, USER } from "../fixtures.ts";
import { type Run, SMALL, type Stage, times } from "../row.ts";

export interface Request {
  readonly type: RequestOpCode;
  readonly request: unknown;
}

const FIXED_XIDS: Readonly<Record<number, number>> = {
  [OpCode.ping]: Xid.ping,
  [OpCode.auth]: Xid.auth,
  [OpCode.setWatches]: Xid.setWatches,
  [OpCode.setWatches2]: Xid.setWatches,
};
/** Requests in flight, as in the pipelined loads of `requests`. */
const DEPTH = 16;
/** Enough that connecting is quick, and less than a listen queue holds. */
const OPENING = 20;

export const FLAGS = { ephemeral: 1, sequential: 2, container: 4, ttl: 5 } as const;
export const AUTH = request(OpCode.auth, {
  type: 0,
  scheme: "digest",
  auth: Buffer.from(`${USER.name}:${USER.password}`),
});

export function request<O extends RequestOpCode>(type: O, request: RequestOf<O>): Request {
  return { type, request };
}

export function create(path: string, flags = 0, acl: readonly Acl[] = OPEN_ACL, data = SMALL): Request {
  return request(OpCode.create, { path, data, acl, flags });
}

export function remove(path: string): Request {
  return request(OpCode.delete, { path, version: -1 });
}

export function set(path: string, data = SMALL): Request {
  return request(OpCode.setData, { path, data, version: -1 });
}

export function get(path: string, watch = false): Request {
  return request(OpCode.getData, { path, watch });
}

export function multi(
  operations: readonly Request[],
  type: typeof OpCode.multi | typeof OpCode.multiRead = OpCode.multi,
) {
  return request(type, { operations: operations as readonly MultiOperation[] });
}

export function openSession(target: ConstructorParameters<typeof Connection>[0]): Promise<Connection> {
  return new Connection(target, SESSION_TIMEOUT_MS).open({ waitMs: SESSION_TIMEOUT_MS });
}

export async function sessionOf({ port, later }: Stage): Promise<Connection> {
  return later(await openSession(port));
}

/** The caller closes them. */
export async function openSessions(port: number, count: number): Promise<Connection[]> {
  const sessions: Connection[] = [];
  await times(count, async () => sessions.push(await openSession(port)), OPENING);
  return sessions;
}

/** Unlike `Connection.close`, it waits for the reply however long that takes. */
export async function closeSessions(sessions: readonly Connection[]): Promise<number> {
  const close = async (session: Connection) => {
    await send(session, 1, () => request(OpCode.closeSession, undefined));
    session.drop();
  };
  return times(sessions.length, (at) => close(sessions[at] as Connection), OPENING);
}

export async function sessionsOf({ port, later }: Stage, count: number): Promise<Connection[]> {
  const sessions = await openSessions(port, count);
  later({ close: () => closeSessions(sessions) });
  return sessions;
}

export interface Sending {
  readonly depth?: number;
  /** The code with which every request must fail. */
  readonly error?: number;
}

/** Resolves to `count` when all requests have had the expected reply. */
export async function send(
  session: Connection,
  count: number,
  make: (at: number) => Request,
  { depth = DEPTH, error }: Sending = {},
): Promise<number> {
  const errors = await pipeline(session, { count, depth }, (out, at) => {
    const { type, request } = make(at);
    requestHeader.encode(out, { xid: FIXED_XIDS[type] ?? 1, type });
    (requestCodecs[type] as Codec<unknown>).encode(out, request);
  });
  for (const code of errors.values()) {
    if (code !== error) throw new Error(`a request failed with ${nameOfError(code)}`);
  }
  if (error !== undefined && errors.size < count) throw new Error(`a request did not fail with ${nameOfError(error)}`);
  return count;
}

/** A run of pipelined requests on a new session. @param first - What the session sends before. */
export async function load(
  stage: Stage,
  make: (at: number) => Request,
  { first = [], ...sending }: Sending & { readonly first?: readonly Request[] } = {},
): Promise<Run> {
  const session = await sessionOf(stage);
  await send(session, first.length, (at) => first[at] as Request, { depth: 1 });
  let sent = 0;
  return (repeats) => send(session, repeats, () => make(sent++), sending);
}
