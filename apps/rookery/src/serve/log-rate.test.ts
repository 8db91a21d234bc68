import { expect, it } from "vitest";
import { LogRate } from "./log-rate.ts";

function rated() {
  const timers: { readonly ms: number; readonly task: () => void }[] = [];
  const reports: string[] = [];
  const rate = new LogRate({ after: (ms, task) => void timers.push({ ms, task }) }, (code, suppressed) =>
    reports.push(`${code} ${suppressed}`),
  );
  const admitted = (code: string, count: number) =>
    Array.from({ length: count }).filter(() => rate.admits(code)).length;
  return { rate, timers, reports, admitted };
}

it("a flood of one event gets 30 lines a minute and a count of the rest, and hides no other event", () => {
  const { timers, reports, admitted } = rated();
  expect([admitted("SESSION_EXPIRED", 5000), admitted("ROLE_CHANGED", 2)]).toEqual([30, 2]);
  expect(timers.map(({ ms }) => ms)).toEqual([60_000, 60_000]);
  for (const { task } of timers.splice(0)) task();
  expect(reports).toEqual(["SESSION_EXPIRED 4970"]);
  expect(admitted("SESSION_EXPIRED", 30)).toBe(30);
});

it("suppressed lines are counted at an exit too, and no ignored setting is suppressed", () => {
  const { rate, reports, admitted } = rated();
  expect([admitted("SESSION_EXPIRED", 31), admitted("SETTING_IGNORED", 50)]).toEqual([30, 50]);
  rate.flush();
  expect(reports).toEqual(["SESSION_EXPIRED 1"]);
});
