/**
 * The rates of the callers in `guarantees/overload.ts`, in virtual time. With `FAULT_PAIRS` in the environment there are
 * more numbers of clients. `PROPERTY_SEED` chooses the seed.
 */
import { isCoordinationError } from "@rookery/client";
import { describe, expect, it } from "vitest";
import { CALLERS, type Call } from "./guarantees/overload.ts";
import { times } from "./lock-liveness.ts";
import { inVirtualTime } from "./virtual-world.ts";

const SEED = Number(process.env.PROPERTY_SEED ?? 1);
const CLIENT_COUNTS = process.env.FAULT_PAIRS === undefined ? [2] : [1, 2, 5];
const ROUND_TRIP_MS = 25;
const TIMEOUT_MS = 1000;

/** A queue has enough items for the callers of all phases. */
const CALLS_MAX = 300;

// kills mutation: serial-sheds, takers-keep-apart
describe.each(CLIENT_COUNTS)("%i clients", (clients) => {
  it.each(Object.entries(CALLERS))(
    "an overloaded %s keeps a third of its best rate, when callers come at even intervals",
    (_, caller) =>
      inVirtualTime(SEED, async ({ client, sleep }) => {
        const calls: Call[] = [];
        while (calls.length < clients) {
          calls.push(await caller(await client(ROUND_TRIP_MS, 0.05), "/it", CALLS_MAX));
        }
        const call = (at: number, timeoutMs?: number) => (calls[at % clients] as Call)({ timeoutMs });
        await Promise.all(times(clients, (at) => call(at)));
        let best = 0;
        const endMs = performance.now() + 1000;
        const patient = async (at: number) => {
          for (await call(at); performance.now() < endMs; await call(at)) {
            best++;
          }
        };
        await Promise.all(times(6, patient));
        // The callers of the third second count. Those before fill the queue, and those after keep it full.
        const results: Promise<boolean>[] = [];
        for (; results.length < 14 * best; await sleep(250 / best)) {
          const refused = (error: unknown) => !isCoordinationError(error, "TIMEOUT") && Promise.reject(error);
          results.push(call(results.length, TIMEOUT_MS).then(() => true, refused));
        }
        const served = (await Promise.all(results)).slice(8 * best, 12 * best).filter(Boolean);
        expect(served.length).toBeGreaterThan(best / 3);
      }),
  );
});
