import { stream } from "@rookery/stage/chance";
import { expect, it } from "vitest";
import { moveOf } from "./spread.ts";

const CLIENTS = 30_000;

/**
 * The share of the clients that each server has in the end, if all had the same at first; and the share that has moved.
 */
function spread(before: readonly string[], after: readonly string[]) {
  const chance = stream(1);
  const counts = new Map(after.map((server) => [server, 0]));
  let moved = 0;
  for (let client = 0; client < CLIENTS; client++) {
    const own = before[client % before.length] as string;
    const move = moveOf(before, after, own, () => chance.unit());
    if (move !== undefined) moved++;
    const at = move?.to ?? own;
    counts.set(at, (counts.get(at) ?? 0) + 1);
  }
  return {
    shares: after.map((server) => (counts.get(server) ?? 0) / CLIENTS),
    total: counts.size,
    moved: moved / CLIENTS,
  };
}

it.each([
  ["one server becomes three", "a", "abc", 2 / 3],
  ["three become five", "abc", "abcde", 2 / 5],
  ["five become three", "abcde", "abc", 2 / 5],
  ["one is replaced", "abc", "abd", 1 / 3],
  ["one is replaced and one is added", "abc", "abde", 1 / 2],
  ["one is replaced and one is removed", "abcd", "abe", 1 / 2],
  ["all are replaced", "abc", "def", 1],
  ["nothing changes", "abc", "cba", 0],
])("rebalancing spreads clients evenly, and moves no more than necessary: %s", (_, from, to, least) => {
  const { shares, total, moved } = spread([...from], [...to]);
  expect(total).toBe(to.length);
  for (const share of shares) expect(Math.abs(share - 1 / to.length)).toBeLessThan(0.02);
  expect(Math.abs(moved - least)).toBeLessThan(0.02);
});
