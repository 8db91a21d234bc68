/**
 * Mutual exclusion under one-way partitions that outlast the session. The servers grant the lease to another client,
 * and by then the old holder must have been notified of its loss, or have detected it by its own clock.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "@rookery/client";
import { startTestGate } from "@rookery/server/testing";
import { stream } from "@rookery/stage/chance";
import { expect, it, onTestFinished } from "vitest";
import { breakOneWay } from "./faults.ts";
import { GUARANTEES } from "./promises.ts";
import { worldOfTest } from "./world.ts";

const SEED = Number(process.env.RECIPES_SEED ?? 2);
const BREAKS = Number(process.env.RECIPES_SECONDS ?? 4) * 2;
const SESSION_MS = 500;
const HELD = [
  "a mutex is held by one at a time, in order",
  "a semaphore has no more holders than its limit",
  "one leads at a time, by latch and by selector",
  "an item is worked off at least once",
];

it(`leases stay exclusive during one-way partitions (seed ${SEED})`, { timeout: 120_000 }, async () => {
  const { server, client } = await worldOfTest();
  const gates = await Promise.all([1, 2, 3].map(() => startTestGate({ server: server.port })));
  const clients = await Promise.all(
    gates.map((gate) => connect(`${gate.connectString}${server.chroot}`, { sessionTimeoutMs: SESSION_MS })),
  );
  onTestFinished(async () => {
    await Promise.all(clients.map((client) => client.close({ timeoutMs: 500 }).catch(() => {})));
    await Promise.all(gates.map((gate) => gate.stop()));
  });
  const over = new AbortController();
  // Watch events keep arriving while requests are held back. They do not prove that the session is alive.
  const other = await client();
  await other.create("/busy");
  for (const each of clients) await each.watch("/busy", { onEvent() {} });
  const writing = (async () => {
    for (; !over.signal.aborted; await sleep(10)) await other.set("/busy", "");
  })();
  const kept = HELD.map((name, at) =>
    GUARANTEES[name]?.({ clients, chance: stream(SEED + at), workMs: 2 * SESSION_MS, over: over.signal }),
  );
  const results = Promise.allSettled(kept);
  const chance = stream(SEED);
  for (let count = 0; count < BREAKS; count++) {
    await breakOneWay(chance.one(gates), chance, 1.5 * SESSION_MS);
    await sleep(chance.unit() * SESSION_MS);
  }
  over.abort();
  await writing;
  expect((await results).filter(({ status }) => status === "rejected")).toEqual([]);
});
