import { FORMAT } from "@rookery/protocol/peer";
import type { StorageEngine } from "@rookery/storage";
import { type Formats as Allowed, type FormatChange, Tree } from "@rookery/tree";
import { describe, expect, it } from "vitest";
import { Formats } from "./formats.ts";

const BEFORE = 3;
const DAY = 86_400_000;

/** Three servers. `known` has what each of the others knows; undefined: it is not connected. */
function ensemble(known: (number | undefined)[], folder = BEFORE) {
  let allowed: Allowed | undefined;
  const tree = {
    get formats() {
      return allowed;
    },
    setFormat(format: number, fromMs: number | undefined) {
      Tree.prototype.setFormat.call(this, format, fromMs);
      allowed = (this as unknown as { formatsHeld: Allowed }).formatsHeld;
    },
  } as unknown as Tree;
  const engine = {
    format: folder,
    useFormat: async (format: number) => void Object.assign(engine, { format }),
  } as unknown as StorageEngine;
  const told: number[] = [];
  const members = [1, 2, 3].map((sid) => ({ sid }));
  const logger = { debug() {}, info() {}, warn() {}, error() {} };
  const replication = { setFormat: (format: number) => void told.push(format) };
  const peers = { formatOf: (sid: number) => known[sid - 2] };
  const base = { sid: 1, tree, engine, logger, peers, options: { wayBackMs: 7 * DAY } };
  const formats = new Formats(base as never, { ensemble: { members } } as never, replication as never);
  const write = (change: FormatChange | undefined): void => {
    if (change === undefined) return;
    tree.setFormat(change.format, change.fromMs);
    formats.changed(change);
  };
  return { formats, known, told, engine, write };
}

describe("a format that earlier releases do not know", () => {
  it("is used when all servers know it and the time to go back is over", () => {
    const { formats, known, told, write } = ensemble([FORMAT, BEFORE]);
    expect([formats.inUse, formats.due(0)]).toEqual([BEFORE, undefined]);
    known[1] = undefined;
    expect(formats.due(0)).toBeUndefined();
    known[1] = FORMAT;
    const announced = formats.due(DAY);
    expect(announced).toEqual({ type: "format", format: FORMAT, fromMs: 8 * DAY });
    write(announced);
    expect(formats.report).toEqual({ format: BEFORE, next: { format: FORMAT, fromMs: 8 * DAY } });
    expect([formats.due(8 * DAY - 1), told.at(-1)]).toEqual([undefined, BEFORE]);
    write(formats.due(8 * DAY));
    expect([formats.report, told.at(-1)]).toEqual([{ format: FORMAT, next: undefined }, FORMAT]);
    expect(formats.due(9 * DAY)).toBeUndefined();
  });

  it("waits anew when a server has gone back meanwhile, and is not used beside such a server", () => {
    const { formats, known, told, write } = ensemble([FORMAT, FORMAT]);
    write(formats.due(0));
    known[0] = BEFORE;
    write(formats.due(8 * DAY));
    expect(formats.report).toEqual({ format: BEFORE, next: undefined });
    known[0] = FORMAT;
    expect(formats.due(9 * DAY)?.fromMs).toBe(16 * DAY);
    expect(formats.ask()).toBeUndefined();
    write(formats.due(9 * DAY));
    expect([formats.inUse, told.at(-1)]).toEqual([FORMAT, FORMAT]);
    known[0] = BEFORE;
    formats.tell();
    expect(told.at(-1)).toBe(BEFORE);
    known[0] = undefined;
    formats.tell();
    expect(told.at(-1), "a server that is away knew it").toBe(FORMAT);
  });

  it("is used at once when the operator does not want to go back, but not before all know it", () => {
    const { formats, known, write, engine } = ensemble([FORMAT, undefined], 2);
    expect([formats.inUse, formats.ask()]).toEqual([1, "a server of the ensemble is not connected"]);
    known[1] = 1;
    expect(formats.ask()).toBe("a server of the ensemble has an earlier release");
    known[1] = FORMAT;
    expect(formats.ask()).toBeUndefined();
    write(formats.due(0));
    expect([formats.inUse, engine.format]).toEqual([FORMAT, FORMAT]);
  });

  it("is that of a new ensemble from the beginning", () => {
    const { formats } = ensemble([FORMAT, FORMAT]);
    const entry = { index: 1, epoch: 1, counter: 0, chain: 0, kind: 2 };
    formats.founded({ ...entry, payload: Uint8Array.of(1) });
    expect(formats.inUse, "founded by an earlier release").toBe(BEFORE);
    formats.founded({ ...entry, payload: Uint8Array.of(1, 1) });
    expect([formats.inUse, formats.due(0)]).toEqual([FORMAT, undefined]);
  });
});
