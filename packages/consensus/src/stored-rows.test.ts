import { describe, expect, it } from "vitest";
import {
  readEpochs,
  readMembers,
  withEpochMembers,
  writeEpochMembers,
  writeEpochs,
  writeMembers,
} from "./stored-rows.ts";

describe("the encoding of epoch rows", () => {
  it("epoch rows survive encoding, up to the largest value of each field", () => {
    const rows = [
      { epoch: 0, leader: 0, startIndex: 0 },
      { epoch: 7, leader: 3, startIndex: 2 ** 48 + 5 },
      { epoch: 0xffff_ffff, leader: 255, startIndex: Number.MAX_SAFE_INTEGER },
    ];
    expect(readEpochs(writeEpochs(rows))).toEqual(rows);
  });
});

it("stored rows have the bytes that earlier releases wrote", () => {
  const hex = (bytes: Uint8Array) => Buffer.from(bytes).toString("hex");
  const epoch = { epoch: 7, leader: 3, startIndex: 2 ** 48 + 5 };
  expect(hex(writeEpochs([epoch]))).toBe("070000000500000000000103");
  const row = { index: 2, epoch: 7, counter: 9, kind: 3, payload: Uint8Array.of(0xaa, 0xbb) };
  expect(hex(writeMembers(row))).toBe("0000000000000040070000000900000003aabb");
  expect(readMembers(Uint8Array.of(0, ...writeMembers(row)).subarray(1))).toEqual(row);
  expect(hex(writeEpochMembers(row))).toBe("0000000000000040bb");
  const start = { ...epoch, startIndex: 2 };
  expect(withEpochMembers([epoch, start], writeEpochMembers(row))).toEqual([
    epoch,
    { ...start, members: Uint8Array.of(0xbb) },
  ]);
});
