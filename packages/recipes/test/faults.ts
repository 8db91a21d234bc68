/** Seeded faults between clients and their server. */

import { setTimeout as sleep } from "node:timers/promises";
import type { Client } from "@rookery/client";
import type { TestGate } from "@rookery/server/testing";
import type { Stream } from "@rookery/stage/chance";
import { OPCODE, type RecipeServer } from "./world.ts";

const OPCODES = Object.values(OPCODE);
/** The longest pause between two faults, in milliseconds. */
const PAUSE_MS = 250;
/** The longest network silence, in milliseconds. It is too short to expire a session. */
const SILENCE_MS = 60;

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
    () => endSession(server, chance.one(clients)),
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
 * Expires the session as servers do for a client that has long been silent: the client learns of it only when it
 * reconnects.
 */
async function endSession(server: RecipeServer, client: Client): Promise<void> {
  const { sessionId } = client;
  if (client.state !== "connected" || sessionId === 0n) return;
  server.refuseConnections(true);
  await server.dropConnections({ session: sessionId });
  while ((client.state as string) === "connected") await sleep(1);
  await server.expireSession(sessionId);
  server.refuseConnections(false);
}
