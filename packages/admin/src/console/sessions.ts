/**
 * The sessions of the ensemble. Some facts are known only to the server that a client is connected to, so they are
 * missing for clients of other servers.
 */
import type { AdminApi, ConnectionFacts, SessionFacts } from "@rookery/server";
import { addressText } from "../commands/addresses.ts";
import { inSlices } from "../time-slices.ts";
import { EPHEMERALS_MAX, SESSIONS_MAX, type SessionAnswer, type SessionRow, type SessionsAnswer } from "./api.ts";
import { notServing, Refused } from "./refusal.ts";
import { fieldsOf, textIn } from "./request-fields.ts";

type Connections = ReadonlyMap<bigint, ConnectionFacts>;

/** @param find - A part of an address or an id; empty for all sessions. */
export async function sessions(api: AdminApi, find: string, nowMs: number): Promise<SessionsAnswer> {
  const connections = await connectionsOf(api);
  const sought = find.trim().toLowerCase().replace(/^0x/, "");
  const here: SessionRow[] = [];
  const elsewhere: SessionRow[] = [];
  /** The servers of the sessions that are not connected here; undefined stands for an unknown one. */
  const holders = new Set<number | undefined>();
  let total = 0;
  let found = 0;
  await inSlices(api.sessions(), (facts) => {
    total++;
    if (facts.client === undefined) holders.add(facts.server);
    const address = facts.client === undefined ? "" : addressText(facts.client.address, facts.client.port);
    if (sought !== "" && !facts.id.toString(16).includes(sought) && !address.includes(sought)) return;
    found++;
    const list = facts.client === undefined ? elsewhere : here;
    if (list.length < SESSIONS_MAX) list.push(rowOf(facts, connections, nowMs));
  });
  here.sort((a, b) => b.ephemerals - a.ephemerals || b.watches - a.watches);
  const { ensemble } = api.configuration();
  const self = api.server().sid;
  // The local sessions of other servers are not known here at all.
  const isUnknown = holders.has(undefined) || ensemble?.localSessions === true;
  const unsearched = (ensemble?.members ?? [])
    .filter(({ sid }) => sid !== self && (isUnknown || holders.has(sid)))
    .map(({ sid, host }) => ({ id: sid, host }));
  return { now: nowMs, total, found, unsearched, sessions: [...here, ...elsewhere].slice(0, SESSIONS_MAX) };
}

export async function session(api: AdminApi, id: string, nowMs: number): Promise<SessionAnswer> {
  const wanted = idOf(id);
  let found: SessionFacts | undefined;
  await inSlices(api.sessions(), (facts) => {
    if (facts.id === wanted) found = facts;
    return found === undefined;
  });
  if (found === undefined) throw new Refused("missing", "This session is over.");
  const ephemerals: string[] = [];
  for (const path of found.ephemerals) {
    if (ephemerals.push(path) === EPHEMERALS_MAX) break;
  }
  return {
    now: nowMs,
    session: rowOf(found, await connectionsOf(api), nowMs),
    ephemerals: ephemerals.sort(),
    watches: api.console.watchesOf(wanted, EPHEMERALS_MAX),
  };
}

export function endSession(api: AdminApi, body: unknown): void {
  const id = idOf(textIn(fieldsOf(body), "id", 16));
  const ended = api.endSession(id);
  if (ended === "unknown") throw new Refused("missing", "This session is over.");
  if (ended === "elsewhere")
    throw new Refused("denied", "Another server holds this session: end it there, or at the leader.");
  if (ended === "not serving") throw notServing(api);
}

async function connectionsOf(api: AdminApi): Promise<Connections> {
  const connections = new Map<bigint, ConnectionFacts>();
  await inSlices(api.connections(), (connection) => {
    if (connection.session !== undefined) connections.set(connection.session.id, connection);
  });
  return connections;
}

function rowOf(facts: SessionFacts, connections: Connections, nowMs: number): SessionRow {
  const { id, client, server, timeoutMs, local, ephemerals, watches } = facts;
  const connection = connections.get(id);
  const heardMs = connection?.session?.lastResponseMs;
  return {
    id: id.toString(16),
    address: client === undefined ? undefined : addressText(client.address, client.port),
    server,
    timeoutMs,
    local,
    ephemerals: ephemerals.size,
    watches,
    heardAt: heardMs === undefined || heardMs === 0 ? undefined : Math.round(nowMs - (performance.now() - heardMs)),
    outstanding: connection?.outstanding,
    // Only a connection within the process has no port.
    console: client?.port === 0,
  };
}

function idOf(text: string): bigint {
  if (!/^[0-9a-f]{1,16}$/.test(text)) throw new Refused("bad request", "A session's id is a hexadecimal number.");
  return BigInt(`0x${text}`);
}
