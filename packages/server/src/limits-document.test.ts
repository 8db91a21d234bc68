import { expect, it } from "vitest";
import { changeLimits, readLimits } from "./limits-document.ts";

it("a change sets and removes single limits, and a target without limits is removed", () => {
  const set = changeLimits({ "chroot:/a": { watches: 1 } }, "chroot:/a", { bytesPerSecond: "2k", ephemerals: "0" });
  expect(set).toEqual({ "chroot:/a": { watches: 1, bytesPerSecond: 2048, ephemerals: 0 } });
  expect(changeLimits(set, "chroot:/a", { watches: null, bytesPerSecond: null, ephemerals: null })).toEqual({});
});

it("a log level may have Logback's spelling, and is stored as earlier releases read it", () => {
  expect(changeLimits({}, "server", { logLevel: "WARN" })).toEqual({ server: { logLevel: "warn" } });
  expect(readLimits(Buffer.from('{"server": {"logLevel": "TRACE"}}')).limits).toEqual({
    server: { logLevel: "debug" },
  });
});

it.each([
  ["10.0.0.1", { watches: 1 }, "is not a target"],
  ["address:db.example", { watches: 1 }, "is not a target"],
  ["identity:ann", { watches: 1 }, "is not a target"],
  ["chroot:/app/", { watches: 1 }, "is not a target"],
  ["address:*", { logLevel: "debug" }, "has no limit"],
  ["address:*", { constructor: null }, "has no limit"],
  ["address:*", { requestsPerSecond: 0 }, "at least 1"],
  ["address:*", { watches: "1k" }, "whole number"],
  ["address:*", { watches: "" }, "whole number"],
  ["address:*", [], "must be an object"],
  ["server", { logLevel: "loud" }, "one of debug"],
  ["server", { unreadBytesMax: 10 }, "at least 1048576"],
])("a change of %s to %j is refused", (target, changes, reason) => {
  expect(() => changeLimits({}, target, changes)).toThrow(reason);
});

it("invalid stored limits are reported, and the valid ones apply", () => {
  const text = '{"address:*": {"watches": 5, "later": 1}, "__proto__": {"watches": 1}, "server": 3}';
  const { limits, problems } = readLimits(Buffer.from(text));
  expect([limits, problems.length]).toEqual([{ "address:*": { watches: 5 } }, 3]);
  expect(readLimits(Buffer.from("{"))).toEqual({ limits: {}, problems: ["the data must be a JSON object"] });
});
