/**
 * Applies each rule to every recipe, under each fault, on Rookery and on ZooKeeper. `guarantees/` has the rules' rows.
 *
 * With `FAULT_SINGLES=Infinity` in the environment, each fault strikes at each request of each call, on both servers,
 * which needs Java. A number is a sample of that many faults for each call. Without it, each call gets one fault on
 * Rookery. `PROPERTY_SEED` draws the samples.
 */
import { randomUUID } from "node:crypto";
import { type Client, connect } from "@rookery/client";
import { startTestGate, startTestServer, type TestGate } from "@rookery/server/testing";
import { injectFaults } from "@rookery/testkit/fault-injection";
import { freePort } from "@rookery/testkit/ports";
import { Server } from "@rookery/testkit/server";
import { zookeeper } from "@rookery/testkit/zookeeper";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import * as recipes from "../src/index.ts";
import { CURRENT_ANSWERS } from "./guarantees/answers.ts";
import { NO_OVERLAP, ONE_LEASE } from "./guarantees/leases.ts";
import { OVERLOAD } from "./guarantees/overload.ts";
import type { Bench, Rule } from "./guarantees/rule.ts";
import { STORED_STAYS } from "./guarantees/stored.ts";
import { WRITTEN_ONCE } from "./guarantees/writes.ts";

const SINGLES = process.env.FAULT_SINGLES;
const SEED = Number(process.env.PROPERTY_SEED ?? 1);

const RULES: Record<string, Rule> = {
  "one lease": ONE_LEASE,
  "sections never overlap": NO_OVERLAP,
  "a write happens once": WRITTEN_ONCE,
  "calls keep their order, and answers are current": CURRENT_ANSWERS,
  "what was stored stays": STORED_STAYS,
  "overload refuses the excess": OVERLOAD,
};

/** Both look for empty containers this often, in milliseconds, so that a record which can vanish does so soon. */
const SWEEP_MS = 50;

/** How long the server keeps a session that its client has given up, in milliseconds. */
const ORPHAN_MS = 500;

const SERVERS: Record<string, () => Promise<{ readonly port: number; stop(): Promise<unknown> }>> = {
  Rookery: () => startTestServer({ containerCheckIntervalMs: SWEEP_MS }),
  async ZooKeeper() {
    const sweeps = [`checkIntervalMs=${SWEEP_MS}`, "maxPerMinute=1000000"].map((flag) => `-Dznode.container.${flag}`);
    const program = await zookeeper({ flags: ["-Xmx512m", "-XX:TieredStopAtLevel=1", ...sweeps] });
    const server = new Server(await freePort(), { program, settings: { forceSync: "no" } });
    await server.start().serving();
    return { port: server.port, stop: () => server.discard() };
  },
};

/** Classes that a program gets only from a recipe, or that make no calls. */
const PARTS = ["BaseQueue", "HashRing", "QueueLock", "ReadLock", "ServiceCache", "ServiceProvider", "WriteLock"];

it.each(Object.entries(RULES))(
  "%s: every exported recipe has a row, or a reason to have none",
  (_, { cells, exempt }) => {
    const isRecipe = (name: string) => /^[A-Z]/.test(name) && !name.endsWith("Error") && !PARTS.includes(name);
    const exported = Object.entries<unknown>(recipes).flatMap(([name, value]) =>
      typeof value === "function" ? name : [],
    );
    const withRows = new Set(Object.keys(cells).map((name) => name.split(" ")[0] as string));
    const listed = [...withRows, ...Object.values(exempt).flat()];
    expect(listed.filter(isRecipe).sort()).toEqual(exported.filter(isRecipe).sort());
  },
);

// kills mutation: lost-lease-rejects, close-tells-first
describe.each(SINGLES === undefined ? ["Rookery"] : Object.keys(SERVERS))("on %s", (program) => {
  let stop: () => Promise<unknown>;
  let server: TestGate;
  beforeAll(async () => {
    const started = await (SERVERS[program] as (typeof SERVERS)[string])();
    server = await startTestGate({ server: started.port });
    stop = () => server.stop().then(() => started.stop());
  });
  afterAll(() => stop());

  /** The harness and {@link connectUnderFaults} may both end a session. */
  function expireSession(id: bigint): Promise<unknown> {
    return server.expireSession(id).catch((error) => /knows no session/.test(error.message) || Promise.reject(error));
  }

  /** A call may wait for the znodes of a session that its client has given up. The server need not take a timeout. */
  async function connectUnderFaults(servers: string): Promise<Client> {
    const zk = await connect(servers);
    zk.events.on("state", (state) => {
      if (state === "expired") {
        const timer = setTimeout((id) => expireSession(id).catch(() => {}), ORPHAN_MS, zk.sessionId);
        zk.events.on("state", (next) => next === "closed" && clearTimeout(timer));
      }
    });
    return zk;
  }

  async function benchOfTest(): Promise<Bench> {
    const chroot = `/${randomUUID()}`;
    const clients: Client[] = [];
    onTestFinished(async () => {
      server.heal();
      await Promise.all(clients.map((zk) => zk.close()));
    });
    const client = async ({ connectString } = server) => {
      const zk = await connect(`${connectString}${chroot}`);
      clients.push(zk);
      await zk.ensurePath("/");
      return zk;
    };
    return { server, client };
  }

  describe.each(Object.entries(RULES))("%s", (_, { cells }) => {
    describe.each(Object.entries(cells).map(([name, cell], at) => [name, cell, at] as const))("%s", (_, cell, at) => {
      it("the rule holds under faults", { timeout: 600_000 }, async () => {
        const runs = await injectFaults({
          ...cell.underFaults,
          server: { port: server.port, expireSession },
          connect: connectUnderFaults,
          // Each rule has its own check of what a failed call may leave.
          mayChange: () => true,
          seed: SEED + at,
          singlesMax: Number(SINGLES ?? 1),
        });
        expect(runs).toBeGreaterThan(1);
      });

      for (const [name, check] of Object.entries(cell.checks ?? {})) {
        it(name, async () => check(await benchOfTest()));
      }
    });
  });
});
