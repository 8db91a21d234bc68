/**
 * The four-letter word `dump`: sessions by when they expire, their ephemerals, and connections by when they are closed.
 * Source: ZooKeeper 3.9, DumpCommand and ExpiryQueue.dump; specification §10.6.
 *
 * Each part knows at once which entries it will list, since its first line has their number. Its other lines are made
 * one by one.
 */
import type { TreeSession } from "@rookery/tree";
import { javaDate } from "../java-text.ts";
import type { Client } from "../member/clients/client.ts";
import type { Member } from "../member/member.ts";
import { inChunks, type Text } from "./chunks.ts";
import { addressOf, publishedTextOf } from "./connections.ts";
import type { Report } from "./report.ts";

type Lines = Iterable<string>;

export function dump(report: Report): Text {
  // The offset is read once, because the same tick must give the same time in every line.
  const { member, wallOffsetMs } = report;
  return inChunks(
    joined(
      ["SessionTracker dump:\n"],
      ...sessions(member, wallOffsetMs),
      ["ephemeral nodes dump:\n"],
      ephemerals(member),
      ["Connections dump:\nConnections "],
      connectionSets(member, wallOffsetMs),
    ),
  );
}

function* joined(...parts: readonly Lines[]): Generator<string> {
  for (const part of parts) yield* part;
}

/**
 * A leader or a standalone server knows when each session expires. Other servers know only which sessions there are.
 */
function sessions(member: Member, wallOffsetMs: number): readonly Lines[] {
  const { ensemble } = member.base.options;
  if (ensemble === undefined) return [["Session "], sessionSets(member, member.sessions.clock, wallOffsetMs)];
  const local = ensemble.localSessions
    ? [["Local Session "], sessionSets(member, member.sessions.localClock, wallOffsetMs)]
    : [];
  if (member.role.leading === undefined)
    return [...local, globalSessions(member, [...member.base.tree.sessions.values()])];
  return [
    ...local,
    [ensemble.localSessions ? "Global Session " : "Session "],
    sessionSets(member, member.sessions.clock, wallOffsetMs),
  ];
}

function* globalSessions(member: Member, all: readonly TreeSession[]): Generator<string> {
  yield `Global Sessions(${all.length}):\n`;
  for (const { id, timeoutMs } of all.toSorted((a, b) => (a.id < b.id ? -1 : 1)))
    yield `${hexId(member, id)}\t${timeoutMs}ms\n`;
}

function hexId({ sessions }: Member, id: bigint): string {
  return `0x${sessions.publishedId(id).toString(16)}`;
}

function sessionSets(member: Member, clock: Member["sessions"]["clock"], wallOffsetMs: number): Lines {
  const sets = [...clock.sets()].map(([dueMs, due]) => [dueMs + wallOffsetMs, due] as const);
  return expirySets(sets, (session) => `0x${member.sessions.passwords.publishedHex(session)}`);
}

function ephemerals(member: Member): Lines {
  return pathsByOwner(
    member,
    [...member.base.tree.sessions.values()].filter((session) => session.ephemerals.size > 0),
  );
}

function* pathsByOwner(member: Member, owners: readonly TreeSession[]): Generator<string> {
  yield `Sessions with Ephemerals (${owners.length}):\n`;
  for (const { id, ephemerals } of owners) {
    yield `${hexId(member, id)}:\n`;
    for (const path of ephemerals) yield `\t${path}\n`;
  }
}

/** A connection is closed when its session expires. Without a session, it is closed after `sessionlessTimeoutMs`. */
function connectionSets(member: Member, wallOffsetMs: number): Lines {
  const sets = new Map<number, Client[]>();
  for (const client of member.connections.clients) {
    const untilMs = endMs(member, client, wallOffsetMs);
    const set = sets.get(untilMs);
    if (set === undefined) sets.set(untilMs, [client]);
    else set.push(client);
  }
  return expirySets([...sets], (client) => {
    return `ip: ${addressOf(client.transport)} sessionId: ${publishedTextOf(member, client)}`;
  });
}

function endMs({ sessions, base }: Member, { session, openedMs }: Client, wallOffsetMs: number): number {
  return session === undefined
    ? openedMs + base.options.sessionlessTimeoutMs
    : sessions.clock.dueOf(session) + wallOffsetMs;
}

/** @param sets - The entries, grouped by the wall clock time at which they expire. */
function* expirySets<T>(
  sets: readonly (readonly [wallMs: number, due: readonly T[]])[],
  lineOf: (due: T) => string,
): Generator<string> {
  yield `Sets (${sets.length})/(${sets.reduce((sum, [, due]) => sum + due.length, 0)}):\n`;
  for (const [wallMs, due] of sets.toSorted(([a], [b]) => a - b)) {
    yield `${due.length} expire at ${javaDate(wallMs)}:\n`;
    for (const one of due) yield `\t${lineOf(one)}\n`;
  }
}
