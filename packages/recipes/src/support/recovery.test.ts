import { type Client, CoordinationError } from "@rookery/client";
import { expect, it } from "vitest";
import { backoffMs, Recovery } from "./recovery.ts";

const FULL_DISK = new CoordinationError("SYSTEM_ERROR", "the disk is full");
const NO_AUTH = new CoordinationError("NO_AUTH", "the ACL forbids it");

function start() {
  const problems: Error[] = [];
  const recovery = new Recovery({ state: "connected" } as Client, (error) => problems.push(error));
  return { recovery, problems, fail: (error: Error) => recovery.onFailure(error, undefined) };
}

// kills mutation: recovery-final
it("Recovery throws a set-up error to the first caller", () => {
  expect(() => start().fail(NO_AUTH)).toThrow(NO_AUTH);
});

// kills mutation: recovery-retries, recovery-reports
it("Recovery reports a full disk from the start, and any refusal later, but no broken connection", () => {
  const { recovery, problems, fail } = start();
  fail(FULL_DISK);
  fail(new CoordinationError("CONNECTION_LOSS", "the connection broke"));
  recovery.onSuccess();
  fail(NO_AUTH);
  expect(problems).toEqual([FULL_DISK, NO_AUTH]);
});

// kills mutation: recovery-backoff
it("Recovery backs off up to five seconds, and starts over after a success", () => {
  const { recovery, fail } = start();
  for (let failures = 0; failures < 7; failures++) fail(FULL_DISK);
  expect(fail(FULL_DISK)).toBeGreaterThanOrEqual(2500);
  expect(backoffMs(10_000)).toBeLessThanOrEqual(5000);
  recovery.onSuccess();
  expect(fail(FULL_DISK)).toBeLessThanOrEqual(50);
});
