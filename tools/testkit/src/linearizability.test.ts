import { expect, it } from "vitest";
import { type Call, checkLinearizability } from "./linearizability.mjs";

/** The object is a counter. An increment returns the new count. */
const check = (calls: readonly Call<number>[], visitsMax = 1000) =>
  checkLinearizability(calls, { initial: 0, keyOf: String, visitsMax });

function increment(invoked: number, returned: number, result: number): Call<number> {
  return { invoked, returned, step: (count) => (count + 1 === result ? { next: result } : undefined) };
}

function lostIncrement(invoked: number): Call<number> {
  return { invoked, returned: Infinity, step: (count) => ({ next: count + 1 }) };
}

it("reorders calls that overlap or touch, and no others", () => {
  expect(check([increment(0, 5, 2), increment(5, 6, 1)])).toBe("linearizable");
  expect(check([increment(0, 4, 2), increment(5, 6, 1)])).toBe("not linearizable");
  expect(check([increment(0, 9, 3), increment(1, 2, 2), increment(3, 4, 1)])).toBe("not linearizable");
});

it("applies a call without a reply at most once, and not before its invocation", () => {
  expect(check([lostIncrement(0), increment(1, 2, 1)])).toBe("linearizable");
  expect(check([lostIncrement(0), increment(1, 2, 1), increment(3, 4, 3)])).toBe("linearizable");
  expect(check([lostIncrement(0), increment(1, 2, 3)])).toBe("not linearizable");
  expect(check([increment(1, 2, 2), lostIncrement(3)])).toBe("not linearizable");
});

it("gives up at its bound, which interchangeable calls do not reach", () => {
  const lost = Array.from({ length: 20 }, () => lostIncrement(0));
  const impossible = increment(1, 2, 50);
  expect(check([...lost, impossible])).toBe("undecided");
  expect(check([...lost.map((call) => ({ ...call, kind: "increment" })), impossible])).toBe("not linearizable");
});

it("checks a history that is longer than the call stack is deep", () => {
  const calls = Array.from({ length: 50_000 }, (_, at) => increment(2 * at, 2 * at + 1, at + 1));
  expect(check(calls, 50_000)).toBe("linearizable");
});
