/** What goes wrong between clients and their server, drawn from a seed. */

import { setTimeout as sleep } from "node:timers/promises";
import type { Client } from "@rookery/client";
import type { TestGate } from "@rookery/server/testing";
import { Chance as Stream } from "@rookery/testkit/chance";
import { OPCODE, type RecipeServer } from "./world.ts";

/** Numbers from 0 up to 1, the same for the same seed. */
export type Chance = () => number;

export function chanceOf(seed: number): Chance {
  const stream = new Stream(seed);
  return () => stream.fraction();
}

export function pick<T>(chance: Chance, from: readonly T[]): T {
  return from[Math.floor(chance() * from.length)] as T;
}

const OPCODES = Object.values(OPCODE);
/** Between two faults, ms. */
const PAUSE_MS = 250;
/** Without a word for so long, ms. No session ends of it. */
const SILENCE_MS = 60;

/** Until the signal is aborted. Then everything is healed. */
export async function makeTrouble(
  server: RecipeServer,
  clients: readonly Client[],
  chance: Chance,
  signal: AbortSignal,
): Promise<void> {
  const faults: (() => Promise<unknown> | undefined)[] = [
    () => server.dropConnections(),
    () => cut(server, pick(chance, clients)),
    () => loseReply(server, pick(chance, clients), pick(chance, OPCODES)),
    () => loseReply(server, pick(chance, clients), pick(chance, OPCODES)),
    () => endSession(server, pick(chance, clients)),
    async () => {
      server.pause();
      await sleep(chance() * SILENCE_MS);
      server.resume();
    },
    () => breakOneWay(server, chance, SILENCE_MS),
    async () => server.delayReplies(Math.floor(chance() * 5)),
  ];
  while (!signal.aborted) {
    await pick(chance, faults)();
    await sleep(chance() * PAUSE_MS);
  }
  server.heal();
}

/** What one side says is held back for a time, while it hears the other. Then nothing passes for as long at most. */
export async function breakOneWay(gate: Pick<TestGate, "pause" | "resume">, chance: Chance, ms: number): Promise<void> {
  gate.pause(pick(chance, ["requests", "replies"]));
  await sleep(chance() * ms);
  gate.pause();
  await sleep(chance() * ms);
  gate.resume();
}

/** Between two sessions there is nothing to cut. */
async function cut(server: RecipeServer, { sessionId }: Client): Promise<void> {
  if (sessionId !== 0n) await server.dropConnections({ session: sessionId });
}

/** In the background: there may be no such reply for long. */
function loseReply(server: RecipeServer, { sessionId }: Client, opcode: number): undefined {
  if (sessionId !== 0n) server.loseNextReply({ opcode, session: sessionId }).catch(() => {});
}

/** As servers do it, for a client that they have not heard for long: it does not hear of it before there is a connection. */
async function endSession(server: RecipeServer, client: Client): Promise<void> {
  const { sessionId } = client;
  if (client.state !== "connected" || sessionId === 0n) return;
  server.refuseConnections(true);
  await server.dropConnections({ session: sessionId });
  while ((client.state as string) === "connected") await sleep(1);
  await server.expireSession(sessionId);
  server.refuseConnections(false);
}
