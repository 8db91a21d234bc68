import { expect, it, onTestFinished, vi } from "vitest";
import { Ensemble, newDisk } from "../test/ensemble.ts";

it("a backup from a slow disk yields after each row, and has the same bytes", async () => {
  const disk = newDisk(1, "1".repeat(16));
  const ensemble = await Ensemble.found([disk], 1);
  for (let at = 0; at < 20; at++) await ensemble.write(`/n${at}`, "data", 2);
  const take = async () => {
    const chunks: Uint8Array[] = [];
    for await (const chunk of await ensemble.sourceAt(0, 3)(undefined)) chunks.push(chunk);
    return Buffer.concat(chunks);
  };
  const quick = await take();

  let rows = 0;
  let rowsAtOnce = 0;
  const clock = vi.spyOn(performance, "now").mockImplementation(() => 3 * rows);
  onTestFinished(() => clock.mockRestore());
  const snapshot = disk.state.snapshot();
  const scan = snapshot.scan.bind(snapshot);
  disk.state.snapshot = () => snapshot;
  snapshot.scan = (table, range, visit) => {
    const before = rows;
    scan(table, range, (key, value) => {
      rowsAtOnce = Math.max(rowsAtOnce, ++rows - before);
      return visit(key, value);
    });
  };
  expect(await take()).toEqual(quick);
  expect(rows).toBeGreaterThan(20);
  expect(rowsAtOnce).toBe(1);
});
