/** The cases about the end of an engine. */
import { describe, expect, it } from "vitest";
import { GENESIS } from "../log.ts";
import { bytes, entriesAfter, type Stand, TABLES } from "./stand.ts";

export function closingCases(stand: Stand): void {
  const { openHere } = stand;
  const { open, supports } = stand.subject;

  describe("closing", () => {
    it("may be asked for twice", async () => {
      const engine = await openHere();
      const first = engine.close();
      await engine.close();
      await first;
    });

    it("treats a use after it as a bug", async () => {
      const engine = await openHere();
      await engine.close();
      await expect(async () => engine.log.append(entriesAfter(GENESIS, 1), 0)).rejects.toThrow(/invariant/);
      await expect(async () => engine.state.commit([], GENESIS)).rejects.toThrow(/invariant/);
      expect(() => engine.state.get(0, bytes("a"))).toThrow(/invariant/);
    });

    it.runIf(supports.lock)("is what a second open of the directory waits for", async () => {
      const engine = await openHere();
      await expect(open({ folder: stand.directory, tables: TABLES })).rejects.toMatchObject({
        name: "StorageError",
        code: "LOCKED",
      });
      await engine.close();
      await openHere();
    });
  });
}
