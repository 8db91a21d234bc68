import { expect, it } from "vitest";
import { SILENT } from "./logger.ts";
import { Refusals } from "./rejection-log.ts";

const code = "TOO_MUCH";

it("the log names eight refused addresses a minute, and every refusal is counted", () => {
  const named: unknown[] = [];
  const logger = { ...SILENT, warn: (fields: object) => named.push(Reflect.get(fields, "address")) };
  const counts = new Map<string, number>();
  const refusals = new Refusals(logger, { monotonicMs: () => 0 }, counts);
  for (const address of "aababcdefghij") refusals.record("jute.maxbuffer", { code, address }, "too long");
  refusals.record("TLS: expired", { code }, "refused");
  expect(named.join("")).toBe("abcdefgh");
  expect(Object.fromEntries(counts)).toEqual({ jute_maxbuffer: 13, TLS: 1 });
});

it("a refusal is logged at once, then once a minute with the number in between, for each limit separately", () => {
  let nowMs = 5;
  const lines: string[] = [];
  const logger = {
    ...SILENT,
    warn: (fields: object, message: string) => lines.push(`${JSON.stringify(fields)} ${message}`),
  };
  const refusals = new Refusals(logger, { monotonicMs: () => nowMs });
  for (let at = 0; at < 4; at++) refusals.record("maxCnxns", { code, limit: 3, at }, "too many");
  refusals.record("maxClientCnxns", { code, limit: 1 }, "too many of one");
  nowMs += 59_999;
  refusals.record("maxCnxns", { code, limit: 3 }, "too many");
  expect(lines).toEqual([
    '{"code":"TOO_MUCH","setting":"maxCnxns","limit":3,"at":0} too many',
    '{"code":"TOO_MUCH","setting":"maxClientCnxns","limit":1} too many of one',
  ]);
  nowMs += 1;
  refusals.record("maxCnxns", { code, limit: 3 }, "too many");
  expect(lines.at(-1)).toBe('{"code":"TOO_MUCH","setting":"maxCnxns","limit":3,"moreSinceLastWarning":4} too many');
});
