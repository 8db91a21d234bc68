/** Seeded faults between clients and their server. */

import { setTimeout as sleep } from "node:timers/promises";
import type { Client } from "@rookery/client";
import type { TestGate } from "@rookery/server/testing";
import type { Stream } from "@rookery/stage/chance";
import { vi } from "vitest";
import { SessionTrust } from "../src/support/session-trust.ts";
import { OPCODE, type RecipeServer } from "./world.ts";

const OPCODES = Object.values(OPCODE);
/** The longest pause between two faults, in milliseconds. */
const PAUSE_MS = 250;
/** The longest network silence, in milliseconds. It is too short to expire a session. */
const SILENCE_MS = 60;
/** The longest time after an expiry in which no client can reconnect, in milliseconds. */
const LATE_MS = 300;

/** Injects faults until the signal is aborted, and then heals them all. */
export async function injectFaults(
  server: RecipeServer,
  clients: readonly Client[],
  chance: Stream,
  signal: AbortSignal,
): Promise<void> {
  const faults: (() => Promise<unknown> | undefined)[] = [
    () => server.dropConnections(),
    () => cut(server, chance.one(clients)),
    () => loseReply(server, chance.one(clients), chance.one(OPCODES)),
    () => loseReply(server, chance.one(clients), chance.one(OPCODES)),
    () => endSession(server, chance.one(clients), chance.one([0, LATE_MS])),
    async () => {
      server.pause();
      await sleep(chance.unit() * SILENCE_MS);
      server.resume();
    },
    () => breakOneWay(server, chance, SILENCE_MS),
    async () => server.delayReplies(Math.floor(chance.unit() * 5)),
  ];
  while (!signal.aborted) {
    await chance.one(faults)();
    await sleep(chance.unit() * PAUSE_MS);
  }
  server.heal();
}

/** Holds back one direction of the connection for up to `ms`, and then both directions for up to `ms` more. */
export async function breakOneWay(gate: Pick<TestGate, "pause" | "resume">, chance: Stream, ms: number): Promise<void> {
  gate.pause(chance.one(["requests", "replies"]));
  await sleep(chance.unit() * ms);
  gate.pause();
  await sleep(chance.unit() * ms);
  gate.resume();
}

/** Between two sessions there is nothing to cut. */
async function cut(server: RecipeServer, { sessionId }: Client): Promise<void> {
  if (sessionId !== 0n) await server.dropConnections({ session: sessionId });
}

/** Not awaited: there may be no such reply for a long time. */
function loseReply(server: RecipeServer, { sessionId }: Client, opcode: number): undefined {
  if (sessionId !== 0n) server.loseNextReply({ opcode, session: sessionId }).catch(() => {});
}

/**
 * Expires the session as servers do for a client that has long been silent: its leases have run out before, and it
 * learns of the expiry only when it reconnects. For `lateMs` before that, the connected clients take over.
 */
async function endSession(server: RecipeServer, client: Client, lateMs: number): Promise<void> {
  const { sessionId } = client;
  if (client.state !== "connected" || sessionId === 0n) return;
  server.refuseConnections(true);
  await server.dropConnections({ session: sessionId });
  while ((client.state as string) === "connected") await sleep(1);
  runOutLeases(client);
  await server.expireSession(sessionId);
  await sleep(lateMs);
  server.refuseConnections(false);
}

/** A lease outlasts a lost connection. Waiting for its end would leave no time for other faults. */
function runOutLeases(client: Client): void {
  const timeout = vi.spyOn(client, "sessionTimeoutMs", "get").mockReturnValue(Number.EPSILON);
  SessionTrust.of(client).checkClock();
  timeout.mockRestore();
}
