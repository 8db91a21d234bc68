import { describe, expect, it } from "vitest";
import { foundersId } from "./cluster-id.ts";

describe("the identity of an ensemble", () => {
  it("the cluster id follows from the initial members' disks", () => {
    const ids = [
      [{ sid: 1, nonce: 1 }],
      [{ sid: 1, nonce: 2 }],
      [{ sid: 2, nonce: 1 }],
      [
        { sid: 1, nonce: 1 },
        { sid: 2, nonce: 1 },
      ],
    ].map(foundersId);
    for (const id of ids) expect(id).toMatch(/^[0-9a-f]{16}$/);
    expect(new Set(ids).size).toBe(ids.length);
    expect(foundersId([{ sid: 1, nonce: 1 }])).toBe(ids[0]);
  });
});
