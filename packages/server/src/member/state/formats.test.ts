import { type Entry, encodeEpochStart, withVoting } from "@rookery/consensus";
import { FORMAT } from "@rookery/protocol/peer";
import { chainOf, type LogEntry, openMemoryEngine, type StateChange, type StorageEngine } from "@rookery/storage";
import { applyTransaction, STATE_TABLES, Tree } from "@rookery/tree";
import { describe, expect, it } from "vitest";
import { SILENT } from "../../logger.ts";
import { Formats } from "./formats.ts";

const BEFORE = 3;
const DAY = 86_400_000;
const STEP = 600_000;

/** The leader of three servers. `known` has what each of the others knows; undefined: it is not connected. */
function ensemble(known: (number | undefined)[], directory = BEFORE) {
  const { state, log } = openMemoryEngine({ tables: STATE_TABLES });
  const engine = {
    format: directory,
    useFormat: async (format: number) => void Object.assign(engine, { format }),
  } as unknown as StorageEngine;
  const told: number[] = [];
  const members = [1, 2, 3].map((sid) => ({ sid }));
  const replication = { core: { last: { index: 1 } }, setFormat: (format: number) => void told.push(format) };
  const peers = { formatOf: (sid: number) => known[sid - 2] };
  const clock = { wallMs: 0, monotonicMs: 0 };
  const runtime = { monotonicMs: () => clock.monotonicMs };
  const openTree = () => new Tree(state, { cacheBytesMax: 1 << 20 });
  const base = { sid: 1, tree: openTree(), engine, logger: SILENT, peers, runtime, options: { wayBackMs: 7 * DAY } };
  const open = () => new Formats(base as never, { ensemble: { members } } as never, replication as never);
  const unlogged: LogEntry[] = [];
  /** Makes the next entry. Only its position matters here. */
  const nextPosition = () => {
    const last = unlogged.at(-1) ?? log.last;
    const bare = { index: last.index + 1, epoch: 1, counter: last.index, kind: 1, payload: Uint8Array.of(1) };
    const entry = { ...bare, chain: chainOf(last.chain, bare) };
    unlogged.push(entry);
    return entry;
  };
  const store = async (changes: readonly StateChange[]) => {
    await log.append(unlogged.splice(0), 0);
    await state.commit(changes, log.last);
  };
  const leader = {
    formats: open(),
    known,
    told,
    engine,
    clock,
    entries: 0,
    /** Logs and applies what is due. */
    look(): void {
      const change = leader.formats.due(clock.wallMs);
      if (change === undefined) return;
      leader.entries++;
      const transaction = { sessionHigh: 0, sessionLow: 0, xid: 0, timeMs: clock.wallMs, change };
      applyTransaction(base.tree, nextPosition(), transaction);
      leader.formats.changed(change);
    },
    /** Lets time pass, with a check at its start and every ten minutes. */
    run(ms: number): void {
      leader.look();
      for (let left = ms; left > 0; left -= STEP) {
        clock.wallMs += STEP;
        clock.monotonicMs += STEP;
        leader.look();
      }
    },
    /** Applies some other entry, and commits the state. */
    async commit(): Promise<void> {
      base.tree.advance(nextPosition());
      await store(base.tree.takeCommit().changes);
      base.tree.commitDone();
    },
    /**
     * @param byEarlierRelease - An earlier release runs in between. It applies an entry, and leaves the record of the
     *   formats alone.
     */
    async restart({ downMs = 0, byEarlierRelease = false } = {}): Promise<void> {
      await leader.commit();
      await leader.commit();
      if (byEarlierRelease) {
        nextPosition();
        await store([]);
      }
      clock.wallMs += downMs;
      clock.monotonicMs = 0;
      base.tree = openTree();
      leader.formats = open();
    },
  };
  return leader;
}

function epochStart(index: number, format: number): Entry {
  const members = withVoting({ version: { epoch: 0, counter: 0 }, members: [] }, "byDisk", format);
  return { index, epoch: index, payload: encodeEpochStart(1, members) } as Entry;
}

/** Checks that the window closes after exactly this much more running time. */
function expectWindow(leader: ReturnType<typeof ensemble>, ms: number): void {
  leader.run(ms - STEP);
  expect(leader.formats.inUse).toBe(BEFORE);
  leader.run(STEP);
  expect(leader.formats.inUse).toBe(FORMAT);
}

describe("the rollback window", () => {
  // kills mutation: void-window
  it("the rollback window opens in full at a second upgrade, after the earlier release has run on this data", async () => {
    const leader = ensemble([FORMAT, FORMAT]);
    leader.run(6 * DAY);
    await leader.restart({ downMs: 8 * DAY, byEarlierRelease: true });
    expect(leader.formats.report.next).toBeUndefined();
    expectWindow(leader, 7 * DAY);
  });

  // kills mutation: running-time
  it("the rollback window goes on after a restart, and does not count the downtime", async () => {
    const leader = ensemble([FORMAT, FORMAT]);
    leader.run(5 * DAY);
    await leader.restart({ downMs: 30 * DAY });
    expectWindow(leader, 2 * DAY);
  });

  it.each([30 * DAY, -30 * DAY])(
    "the rollback window keeps its length when the clock jumps by %i ms, and reports the new date",
    (ms) => {
      const leader = ensemble([FORMAT, FORMAT]);
      leader.clock.wallMs = 100 * DAY;
      leader.run(DAY);
      leader.clock.wallMs += ms;
      leader.look();
      expect(leader.formats.report.next?.fromMs).toBe(107 * DAY + ms);
      expectWindow(leader, 6 * DAY);
    },
  );

  // kills mutation: interrupt-window
  it("the rollback window starts over when another server has run the earlier release between two looks", () => {
    const leader = ensemble([FORMAT, FORMAT]);
    leader.run(6 * DAY);
    leader.known[0] = BEFORE;
    leader.formats.updateCore();
    leader.known[0] = FORMAT;
    expectWindow(leader, 7 * DAY);
  });

  it("the rollback window is cancelled by a server with the earlier release, also while another one is away", () => {
    const leader = ensemble([FORMAT, FORMAT]);
    leader.run(DAY);
    leader.known.splice(0, 2, BEFORE, undefined);
    leader.look();
    expect(leader.formats.report).toEqual({ format: BEFORE, next: undefined });
  });

  it("the rollback window is not closed by a finish_upgrade from before a rollback", () => {
    const leader = ensemble([FORMAT, FORMAT]);
    expect(leader.formats.ask()).toBeUndefined();
    leader.known[0] = BEFORE;
    leader.formats.updateCore();
    leader.known[0] = FORMAT;
    expectWindow(leader, 7 * DAY);
  });

  it("the rollback window stays open while a server is away, and costs one entry an hour until its time is over", () => {
    const leader = ensemble([FORMAT, FORMAT]);
    leader.look();
    leader.known[0] = undefined;
    leader.run(20 * DAY);
    expect([leader.formats.inUse, leader.entries]).toEqual([BEFORE, 1 + 7 * 24]);
    leader.known[0] = FORMAT;
    leader.look();
    expect(leader.formats.inUse).toBe(FORMAT);
  });
});

describe("a format that earlier releases do not know", () => {
  it("a new format is used when all servers know it and the rollback window has ended", () => {
    const leader = ensemble([FORMAT, BEFORE]);
    const { formats, known, told } = leader;
    expect([formats.inUse, formats.due(0)]).toEqual([BEFORE, undefined]);
    known[1] = undefined;
    expect(formats.due(0)).toBeUndefined();
    leader.run(DAY);
    known[1] = FORMAT;
    expect(formats.due(DAY)).toEqual({ type: "format", format: FORMAT, fromMs: 8 * DAY });
    leader.run(7 * DAY - STEP);
    expect(formats.report).toEqual({ format: BEFORE, next: { format: FORMAT, fromMs: 8 * DAY } });
    expect(told.at(-1)).toBe(BEFORE);
    leader.run(STEP);
    expect([formats.report, told.at(-1)]).toEqual([{ format: FORMAT, next: undefined }, FORMAT]);
    expect(formats.due(9 * DAY)).toBeUndefined();
  });

  it("a new format waits again when a server was rolled back meanwhile, and is not used beside such a server", () => {
    const leader = ensemble([FORMAT, FORMAT]);
    const { formats, known, told } = leader;
    leader.look();
    known[0] = BEFORE;
    leader.run(9 * DAY);
    expect(formats.report).toEqual({ format: BEFORE, next: undefined });
    known[0] = FORMAT;
    expect(formats.due(9 * DAY)?.fromMs).toBe(16 * DAY);
    expect(formats.ask()).toBeUndefined();
    leader.look();
    expect([formats.inUse, told.at(-1)]).toEqual([FORMAT, FORMAT]);
    known[0] = BEFORE;
    formats.updateCore();
    expect(told.at(-1)).toBe(BEFORE);
    known[0] = undefined;
    formats.updateCore();
    expect(told.at(-1), "a server that is away knew it").toBe(FORMAT);
  });

  it("a new format is used at once when the operator finishes the upgrade, but not before all servers know it", () => {
    const { formats, known, look, engine } = ensemble([FORMAT, undefined], 2);
    expect([formats.inUse, formats.ask()]).toEqual([1, "a server of the ensemble is not connected"]);
    known[1] = 1;
    expect(formats.ask()).toBe("a server of the ensemble has an earlier release");
    known[1] = FORMAT;
    expect(formats.ask()).toBeUndefined();
    look();
    expect([formats.inUse, engine.format]).toEqual([FORMAT, FORMAT]);
  });

  it("a new ensemble uses the newest format from the beginning", () => {
    const { formats } = ensemble([FORMAT, FORMAT]);
    formats.onEpochStart({ index: 1, payload: encodeEpochStart(1) } as never);
    formats.onEpochStart(epochStart(5, FORMAT));
    expect(formats.inUse).toBe(BEFORE);
    formats.onEpochStart(epochStart(1, FORMAT));
    expect([formats.inUse, formats.due(0)]).toEqual([FORMAT, undefined]);
  });

  it("a new format has a rollback window in an ensemble that a release with format 4 has bootstrapped", () => {
    const { formats } = ensemble([FORMAT, FORMAT]);
    formats.onEpochStart(epochStart(1, 4));
    expect([formats.inUse, formats.due(0)]).toEqual([4, { type: "format", format: FORMAT, fromMs: 7 * DAY }]);
  });
});
