/** Faults of processes: kills, pauses, restarts, and jumps of their clocks. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Ensemble } from "../ensemble.ts";
import { abandonedLock } from "../floods.ts";
import { released, serves } from "../waits.ts";
import { type Active, DEAD_TIMEOUT_MS, HAPPENS_MS_MAX, type Injection, POLL_MS, write } from "./injection.ts";

/** After an election, two sessions may end in any order, and one of them this much later. */
const OVERTAKING_MS = 4000;

export async function kill({ ensemble, on }: Injection, server: number): Promise<Active> {
  await ensemble.kill(server);
  return on(`${server}`, () => ensemble.start(server));
}

export async function killAll({ ensemble, all, on }: Injection): Promise<Active> {
  await Promise.all(all.map((server) => ensemble.kill(server)));
  return on("", () => {
    for (const server of all) ensemble.start(server);
  });
}

export async function huntLeaders({ ensemble, lastsMs }: Injection): Promise<void> {
  const until = performance.now() + lastsMs;
  while (performance.now() < until) {
    const leader = await ensemble.leader();
    if (leader !== undefined) {
      await ensemble.kill(leader);
      ensemble.start(leader);
    }
    await sleep(POLL_MS);
  }
}

export function pause({ ensemble, on }: Injection, server: number): Active {
  ensemble.pause(server);
  return on(`${server}`, () => ensemble.resume(server));
}

/**
 * Pauses all servers. The pause must not renew the session of a client that died before it. So that client's lock
 * must be released before the lock of a client that dies after the pause.
 */
export async function pauseAll({ context, ensemble, chance, all, on }: Injection): Promise<Active> {
  const before = await abandonedLock(ensemble.endpoints, chance, DEAD_TIMEOUT_MS);
  for (const server of all) ensemble.pause(server);
  return on("", async () => {
    for (const server of all) ensemble.resume(server);
    const after = await abandonedLock(ensemble.endpoints, chance, DEAD_TIMEOUT_MS);
    await released(ensemble.endpoints, chance, after, HAPPENS_MS_MAX);
    if (await released(ensemble.endpoints, chance, before, OVERTAKING_MS)) return;
    context.onIncident("the lock of a client that died before a pause outlasts that of one that died after it");
  });
}

export function pauseAllBriefly({ ensemble, all, on }: Injection): Active {
  for (const server of all) ensemble.pause(server);
  return on("", () => {
    for (const server of all) ensemble.resume(server);
  });
}

export function stutter({ fault, ensemble, chance, all, lastsMs }: Injection): Active {
  const server = chance.one(all);
  return { detail: `${fault.kind} ${server}`, healed: pauseRepeatedly(ensemble, server, lastsMs) };
}

export async function rollingRestart({ context, ensemble, chance, all }: Injection): Promise<void> {
  for (const server of chance.shuffled(all)) {
    if (!(await ensemble.shutDown(server))) context.onIncident(`server ${server} did not stop when told to`);
    ensemble.start(server);
    await serves(ensemble, server);
  }
}

export function jumpClock({ context, chance, all, on }: Injection): Active {
  const server = chance.one(all);
  const hours = chance.one([-30, -3, 3, 30]);
  write(context.fakeTimeFile(server), `${hours > 0 ? "+" : ""}${hours}h`);
  return on(`${server} by ${hours} h`, () => write(context.fakeTimeFile(server), "+0"));
}

async function pauseRepeatedly(ensemble: Ensemble, server: number, lastsMs: number): Promise<void> {
  const until = performance.now() + lastsMs;
  while (performance.now() < until) {
    ensemble.pause(server);
    await sleep(180);
    ensemble.resume(server);
    await sleep(20);
  }
}
