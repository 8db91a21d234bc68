/** Load as a fault: floods of writes, noisy clients, and the end of a session with many ephemerals. */
import { dyingCrowd, flood } from "../floods.ts";
import { noisyNeighbours } from "../neighbours.ts";
import type { Active, Injection } from "./injection.ts";

const MANY_WRITES = { clients: 24, ahead: 100, bytes: 2048, writes: 20_000 } as const;
/** The servers keep each of these writes in their logs for a while, so there are not many. */
const LARGE_WRITES = { clients: 40, ahead: 2, bytes: 1_000_000, writes: 6 } as const;
const EPHEMERALS = 50_000;

export function writeMany({ ensemble, chance, lastsMs }: Injection): Promise<void> {
  return flood(ensemble.endpoints, chance, MANY_WRITES, lastsMs);
}

export function writeLarge({ ensemble, chance, lastsMs }: Injection): Promise<void> {
  return flood(ensemble.endpoints, chance, LARGE_WRITES, lastsMs);
}

export async function makeNoise({ context, ensemble, chance, lastsMs }: Injection): Promise<void> {
  for (const problem of await noisyNeighbours(ensemble.endpoints, chance, lastsMs)) context.onIncident(problem);
}

export async function endCrowd({ ensemble, chance, on }: Injection): Promise<Active> {
  await dyingCrowd(ensemble.endpoints, chance, EPHEMERALS);
  return on("", () => {});
}
