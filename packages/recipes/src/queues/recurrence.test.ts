import { expect, it } from "vitest";
import { nextTime, plausibleNextTime } from "./recurrence.ts";

const at = (text: string) => Date.parse(`2030-${text}Z`);

it("an interval schedule does not drift, however late it fires", () => {
  expect([1000, 1099, 1350].map((nowMs) => nextTime({ everyMs: 100 }, 1000, nowMs))).toEqual([1100, 1100, 1400]);
});

it("a daily schedule fires once on the day on which its hour repeats", () => {
  const timing = { cron: "30 2 * * *", timeZone: "Europe/Paris" };
  expect(nextTime(timing, at("10-27T00:30"), at("10-27T00:30"))).toBe(at("10-28T01:30"));
});

it("a schedule's next time is in the future, also within the hour that repeats", () => {
  const nowMs = at("10-27T01:10");
  expect(nextTime({ cron: "*/15 * * * *", timeZone: "Europe/Paris" }, nowMs, nowMs)).toBeGreaterThan(nowMs);
});

it("a schedule's stored time holds unless both the leader's clock and the reader's contradict it", () => {
  const hourMs = 3_600_000;
  const firedMs = Date.UTC(2030, 0, 1, 8);
  const hourly = { cron: "0 * * * *", nextMs: firedMs + hourMs };
  expect(plausibleNextTime(hourly, firedMs - 5 * hourMs, firedMs)).toBe(hourly.nextMs);
  expect(plausibleNextTime(hourly, firedMs, firedMs - 5 * hourMs)).toBe(hourly.nextMs);
  expect(plausibleNextTime(hourly, firedMs - 5 * hourMs, firedMs - 5 * hourMs)).toBe(firedMs - 4 * hourMs);
});
