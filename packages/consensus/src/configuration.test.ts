import { describe, expect, it } from "vitest";
import { configurationsOf, encodeConfigurations } from "./configuration.ts";
import { InvariantError } from "./invariants.ts";
import { type Configuration, ENTRY } from "./types.ts";

const before: Configuration = {
  version: { epoch: 0, counter: 0 },
  members: [{ sid: 1, role: "participant", weight: 2, group: 1 }],
  data: new Uint8Array(0),
  disks: [],
};
const after: Configuration = {
  version: { epoch: 3, counter: 70_000 },
  members: [
    { sid: 1, role: "observer", weight: 1, group: 0 },
    { sid: 255, role: "participant", weight: 0xffff_ffff, group: 9 },
  ],
  data: new TextEncoder().encode("server.255=host:2888:3888"),
  disks: [
    { sid: 1, nonce: 0 },
    { sid: 255, nonce: Number.MAX_SAFE_INTEGER },
  ],
};

function row(payload: Uint8Array, kind: number = ENTRY.reconfig) {
  return { index: 7, epoch: 3, counter: 6, kind, payload };
}

describe("an entry that sets the configuration (§11.2)", () => {
  it("a configuration entry is self-contained", () => {
    expect(configurationsOf(row(encodeConfigurations([before, after])))).toEqual([before, after]);
    expect(configurationsOf(row(encodeConfigurations([after]), ENTRY.reconfigDone))).toEqual([after]);
  });

  it("a configuration entry is decoded from the middle of a larger buffer, too", () => {
    const payload = encodeConfigurations([before, after]);
    const frame = Uint8Array.of(1, 2, 3, ...payload, 4, 5, 6);
    expect(configurationsOf(row(frame.subarray(3, 3 + payload.length)))).toEqual([before, after]);
  });

  it("a configuration entry is rejected if it is truncated, too long, or of the other kind", () => {
    const payload = encodeConfigurations([before, after]);
    for (let length = 0; length < payload.length; length++)
      expect(() => configurationsOf(row(payload.subarray(0, length))), `${length} bytes`).toThrow(InvariantError);
    expect(() => configurationsOf(row(Uint8Array.of(...payload, 0)))).toThrow("1 bytes behind");
    expect(() => configurationsOf(row(payload, ENTRY.reconfigDone))).toThrow("2 configurations");
  });

  it("a configuration entry is not encoded with members out of order, duplicates, or numbers out of range", () => {
    const make =
      (...members: Configuration["members"]) =>
      () =>
        encodeConfigurations([{ ...after, members }]);
    const [first, last] = after.members as [Configuration["members"][0], Configuration["members"][0]];
    expect(make(last, first)).toThrow(RangeError);
    expect(make(first, first)).toThrow(RangeError);
    expect(make({ ...first, sid: 256 })).toThrow(RangeError);
    expect(make({ ...first, weight: 1.5 })).toThrow(RangeError);
    expect(make({ ...first, group: -1 })).toThrow(RangeError);
  });
});
