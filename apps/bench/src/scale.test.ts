import { expect, it } from "vitest";
import { scaleTable } from "./scale.ts";

it("shows how each figure grows, and why a server has none", () => {
  const failed = [{ figures: { "create, s": 2 } }, { figures: {}, failure: "closed the connection" }];
  const whole = [{ figures: { "create, s": 0.5 } }, { figures: { "create, s": 6 } }];
  const table = scaleTable(["Old 1", "New"], [{ unit: "znodes", amounts: [100, 1000], measured: [failed, whole] }]);
  expect(table).toMatch(/^1,000 znodes: create, s +2\.00 +– +– +0\.50 +6\.00 +12\.0 ×$/m);
  expect(table).toContain("Old 1, 1,000 znodes: closed the connection\n");
});
