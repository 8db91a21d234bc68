/** A holder is notified before anybody else can hold, and no sooner than necessary. Sections never overlap. */
import type { Client } from "@rookery/client";
import { expect } from "vitest";
import * as recipes from "../../src/index.ts";
import { retryTransient } from "../../src/support/calls.ts";
import { Deferred } from "../../src/support/deferred.ts";
import { HOLDERS, type Holder, holdJob, type Work } from "../lease-holders.ts";
import { OPCODE, untilAborted } from "../world.ts";
import { queueRows, TEXT } from "./queues.ts";
import {
  BARRIERS,
  type Bench,
  CACHES,
  type Case,
  type Cell,
  caseOf,
  cellsOf,
  expectInterrupted,
  isOnlyDisconnected,
  LOCKS,
  MEMBERS,
  type Rule,
  TRANSACTIONS,
  VALUES,
} from "./rule.ts";

type Lease = Parameters<Work>[0];

interface Row {
  readonly hold: Holder;
  /** Whom the holder excludes. Default: another of its kind. */
  readonly rival?: Holder;
  /** Creates what is to be held. */
  seed?(zk: Client): Promise<unknown>;
}

const PATH = "/it";

const ROWS: Record<string, Row> = {
  LeaderLatch: { hold: HOLDERS.LeaderLatch },
  LeaderSelector: { hold: HOLDERS.LeaderSelector },
  Locks: { hold: HOLDERS.key },
  MultiLock: { hold: HOLDERS.MultiLock },
  Mutex: { hold: HOLDERS.Mutex },
  ReadWriteLock: { hold: HOLDERS.writer },
  "ReadWriteLock read": {
    hold: (zk, path, work, limits) => new recipes.ReadWriteLock(zk, path).read.withLock(work, limits),
    rival: HOLDERS.writer,
  },
  Semaphore: { hold: HOLDERS.Semaphore },
  SetPartitioner: { hold: HOLDERS.share },
  ...queueRows<Row>("consume", (open) => ({
    seed: (zk) => open(zk, PATH, TEXT).put("job"),
    hold: (zk, path, work, limits) => holdJob(open(zk, path, TEXT).queue, work, limits),
  })),
};

const exempt = {
  "gives no lease": [
    ...BARRIERS,
    ...CACHES,
    ...MEMBERS,
    ...VALUES,
    ...TRANSACTIONS,
    "IdGenerator",
    "Log",
    "ServiceDiscovery",
  ],
};

/** The work of these is the body of a call, which must not report success. The others only yield their leases. */
const WITH_RESULT = [...LOCKS, "LeaderSelector", "ReadWriteLock read"];

/** A request for a fault to strike at. It ends when the client has a session again. */
function roundTrip(zk: Client): Promise<void> {
  return retryTransient(zk, undefined, () => zk.sync());
}

/** Works until `finish` is called. `ended` has the error of the recipe's call, if there is one. */
function start(hold: Holder, zk: Client, onGrant = () => {}) {
  const granted = new Deferred<Lease>();
  const finished = new Deferred<void>();
  const work: Work = (lease) => {
    onGrant();
    granted.resolve(lease);
    return finished.promise;
  };
  const ended = hold(zk, PATH, work).catch((error: unknown) => error);
  return { granted: granted.promise, finish: () => finished.resolve(), ended };
}

function oneLease(row: Row, name: string): Case {
  const { rival = row.hold } = row;
  return caseOf({
    async prepare({ observer }) {
      await row.seed?.(observer);
      return {} as { lease?: Lease; next?: ReturnType<typeof start>; wasLost?: boolean; wasUnaware?: boolean };
    },
    act({ client, observer, limits }, seen) {
      const work: Work = async (lease) => {
        seen.lease = lease;
        seen.next = start(rival, observer, () => {
          seen.wasUnaware = seen.wasLost === undefined && !lease.signal.aborted;
        });
        await roundTrip(client);
        seen.wasLost = lease.signal.aborted;
      };
      return row.hold(client, PATH, work, limits);
    },
    async check(run, { told, prepared: seen }) {
      expectInterrupted(run, told);
      // A queue's `consume` runs until it is stopped. Any other call must not report work that it has not done.
      if (told.status === "fulfilled" && row.seed === undefined) expect(seen.lease).toBeDefined();
      const next = seen.next ?? start(rival, run.observer);
      expect((await next.granted).token).toBeGreaterThan(seen.lease?.token ?? 0n);
      next.finish();
      expect(await next.ended).toBeUndefined();
      // In this fault somebody else closes the session, which a holder can learn only afterwards.
      if (!run.injected.includes("expiry")) {
        expect(seen.wasUnaware, "the next holder began before the first was notified").not.toBe(true);
      }
      if (isOnlyDisconnected(run)) {
        expect({ told, wasLost: seen.wasLost }).toMatchObject({ told: { status: "fulfilled" }, wasLost: false });
      } else if (seen.wasLost && WITH_RESULT.includes(name) && run.injected.some((fault) => fault.endsWith("expiry"))) {
        expect(told).toMatchObject({ reason: { code: "LEASE_LOST" } });
      }
    },
  });
}

function endings(row: Row, name: string): NonNullable<Cell["checks"]> {
  async function open({ client }: Bench) {
    const [zk, other] = await Promise.all([client(), client()]);
    await row.seed?.(other);
    const first = start(row.hold, zk);
    const lease = await first.granted;
    return { zk, first, lease, next: start(row.rival ?? row.hold, other) };
  }
  type Fault = (bench: Bench, zk: Client) => Promise<unknown>;

  const survives = (fault: Fault) => async (bench: Bench) => {
    const { zk, first, lease, next } = await open(bench);
    let isWorking = true;
    const overlaps = next.granted.then(() => isWorking);
    await fault(bench, zk);
    await expect.poll(() => zk.stats.connections, { interval: 5 }).toBe(2);
    await zk.sync();
    expect(lease.signal.aborted).toBe(false);
    isWorking = false;
    first.finish();
    expect([await first.ended, await overlaps]).toEqual([undefined, false]);
    expect((await next.granted).token).toBeGreaterThan(lease.token);
    next.finish();
    await next.ended;
  };

  const endsWith = (fault: Fault) => async (bench: Bench) => {
    const { zk, first, lease, next } = await open(bench);
    await fault(bench, zk);
    await untilAborted(lease.signal);
    first.finish();
    const error = await first.ended;
    if (WITH_RESULT.includes(name)) {
      expect(error).toBeInstanceOf(recipes.LeaseLostError);
      expect(error).toMatchObject({ code: "LEASE_LOST", outcome: "unknown", cause: lease.signal.reason });
    }
    expect((await next.granted).token).toBeGreaterThan(lease.token);
    next.finish();
    await next.ended;
  };

  return {
    "a lease survives a broken connection": survives(({ server }, zk) =>
      server.dropConnections({ session: zk.sessionId }),
    ),
    "a lease survives a lost reply": survives(({ server }, zk) =>
      Promise.all([
        server.loseNextReply({ opcode: OPCODE.setData, session: zk.sessionId }),
        zk.set("/", "").catch(() => {}),
      ]),
    ),
    "a lease ends with an expired session": endsWith(({ server }, zk) => server.expireSession(zk.sessionId)),
    "a lease ends with a closed client": endsWith((_, zk) => zk.close()),
    "a lease ends with a deleted znode": endsWith(async ({ client }, zk) => {
      const operator = await client();
      for (const path of await zk.getEphemerals()) {
        await operator.delete(path).catch(() => {});
      }
    }),
    async "a holder is notified before its closing client sends anything"(bench) {
      const { zk, first, lease, next } = await open(bench);
      let sentAtAbort: number | undefined;
      lease.signal.addEventListener("abort", () => {
        sentAtAbort = zk.stats.callsSent;
      });
      const sent = zk.stats.callsSent;
      const closed = zk.close();
      expect([sentAtAbort, lease.signal.reason]).toEqual([sent, expect.objectContaining({ code: "CLOSED" })]);
      first.finish();
      next.finish();
      await Promise.all([closed, first.ended, next.ended]);
    },
  };
}

/** Two callers of one client, as two requests of a service are. */
function twoSections({ hold, rival = hold, seed }: Row): Case {
  return caseOf({
    prepare: async ({ observer }) => void (await seed?.(observer)),
    async act({ client, limits }) {
      const inside = new Set<Lease>();
      const seen = { sections: 0, overlaps: 0 };
      const work: Work = async (lease) => {
        seen.sections++;
        // A section whose session has expired cannot be stopped, but it has been notified.
        seen.overlaps += [...inside].filter(({ signal }) => !signal.aborted).length;
        inside.add(lease);
        await roundTrip(client);
        await roundTrip(client);
        inside.delete(lease);
      };
      const calls = await Promise.allSettled([hold(client, PATH, work, limits), rival(client, PATH, work, limits)]);
      return { calls, ...seen };
    },
    check(run, { told }) {
      expect(told).toMatchObject({ value: { overlaps: 0, ...(isOnlyDisconnected(run) && { sections: 2 }) } });
      for (const call of told.status === "fulfilled" ? told.value.calls : []) {
        expectInterrupted(run, call);
      }
    },
  });
}

export const ONE_LEASE: Rule = {
  cells: cellsOf(ROWS, (row, name) => ({ underFaults: oneLease(row, name), checks: endings(row, name) })),
  exempt,
};

export const NO_OVERLAP: Rule = { cells: cellsOf(ROWS, (row) => ({ underFaults: twoSections(row) })), exempt };
