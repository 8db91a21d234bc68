import { expect, it } from "vitest";
import { describeError } from "./describe-error.ts";

const why = "the mailbox is full";
const circular: Error = new Error(why);
circular.cause = circular;

it.each<[string, unknown]>([
  ["a cause", new TypeError("fetch failed", { cause: new Error(why) })],
  ["a cause behind a long message", new Error("x".repeat(10_000), { cause: why })],
  ["an AggregateError", new AggregateError([new Error("other"), new Error(why)], "")],
  ["a plain object", { message: why, stack: { frames: [] } }],
  ["an object without a prototype", Object.assign(Object.create(null), { reason: why })],
  ["a cycle", circular],
  ["a symbol", Symbol(why)],
])("describeError keeps the reason of %s", (_, error) => {
  expect(describeError(error)).toContain(why);
  expect(describeError(error).length).toBeLessThanOrEqual(4000);
});

it("describeError describes a value that throws on every access", () => {
  const { proxy, revoke } = Proxy.revocable({}, {});
  revoke();
  expect([proxy, undefined, null].map(describeError)).toEqual([expect.any(String), "undefined", "null"]);
});

it("describeError keeps an error's code and stack, but not the request that it carries", () => {
  const text = describeError(Object.assign(new Error(why), { code: "EFULL", request: { password: "secret" } }));
  expect(text).toMatch(/^Error: the mailbox is full \(code EFULL\)\n +at /);
  expect(text).not.toContain("secret");
});
