/** Formats numbers and times for people. The tooltip has the exact value. */
export { sizeText as bytes } from "@rookery/protocol/internal/size-text";

/** A duration, such as "12 s", "3 min" or "2 days". */
export function span(ms: number): string {
  const seconds = Math.max(0, Math.round(ms / 1000));
  if (seconds < 120) return `${seconds} s`;
  if (seconds < 7200) return `${Math.round(seconds / 60)} min`;
  if (seconds < 172_800) return `${Math.round(seconds / 3600)} hours`;
  return `${Math.round(seconds / 86_400)} days`;
}

export function ago(ms: number): string {
  return ms < 1500 ? "just now" : `${span(ms)} ago`;
}

/** The time of day, with its day unless that is today's. */
export function clock(at: number, now: number, seconds = false): string {
  const date = new Date(at);
  const time = date.toLocaleTimeString("en-GB", seconds ? {} : { hour: "2-digit", minute: "2-digit" });
  if (date.toDateString() === new Date(now).toDateString()) return time;
  return `${date.toLocaleDateString("en-GB", { day: "numeric", month: "short" })}, ${time}`;
}

/** To the millisecond, with its zone. */
export function exact(at: number): string {
  const date = new Date(at);
  const local = date.toLocaleString("en-GB", { dateStyle: "medium", timeStyle: "medium" });
  return `${local}.${String(date.getMilliseconds()).padStart(3, "0")} (${date.toISOString()})`;
}

export function count(value: number): string {
  return Math.round(value).toLocaleString("en-US");
}

/** A number with its noun. `one` is the noun's singular. */
export function counted(value: number, one: string, several: string): string {
  return `${count(value)} ${value === 1 ? one : several}`;
}

/** Milliseconds, rounded to their first significant digits. */
export function millis(value: number): string {
  if (value >= 10_000) return span(value);
  if (value >= 10) return `${count(value)} ms`;
  return value < 0.005 ? "0 ms" : `${Number(value.toPrecision(2))} ms`;
}
