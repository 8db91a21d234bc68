import { expect, it } from "vitest";
import { ProofCheck } from "./ensemble-proof.ts";

const right = Buffer.alloc(32, 1);
const wrong = Buffer.alloc(32, 2);

it("a caller may try one wrong proof a minute, and locks no other caller out", () => {
  const check = new ProofCheck();
  expect(check.accepts("CN=client", wrong, right, 0)).toBe(false);
  expect(check.accepts("CN=client", right, right, 59_999)).toBe(false);
  expect(check.accepts("CN=server", right, right, 59_999)).toBe(true);
  expect(check.accepts("CN=client", right, right, 60_000)).toBe(true);
});

it("a call without a proof does not count as a wrong one", () => {
  const check = new ProofCheck();
  expect(check.accepts("CN=server", undefined, right, 0)).toBe(false);
  expect(check.accepts("CN=server", right, right, 0)).toBe(true);
});

it("no proof is accepted while more callers fail than can be remembered", () => {
  const check = new ProofCheck();
  for (let at = 0; at < 1024; at++) check.accepts(`CN=${at}`, wrong, right, 0);
  expect([1, 60_000].map((nowMs) => check.accepts("CN=server", right, right, nowMs))).toEqual([false, true]);
});
