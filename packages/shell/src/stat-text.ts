/** A znode's Stat as zkCli prints it, dates included. */
import type { Stat } from "@rookery/client";

export function statLines(stat: Stat): readonly string[] {
  return [
    `cZxid = ${hex(stat.czxid)}`,
    `ctime = ${javaDate(stat.ctimeMs)}`,
    `mZxid = ${hex(stat.mzxid)}`,
    `mtime = ${javaDate(stat.mtimeMs)}`,
    `pZxid = ${hex(stat.pzxid)}`,
    `cversion = ${stat.cversion}`,
    `dataVersion = ${stat.version}`,
    `aclVersion = ${stat.aversion}`,
    `ephemeralOwner = ${hex(stat.ephemeralOwner)}`,
    `dataLength = ${stat.dataLength}`,
    `numChildren = ${stat.numChildren}`,
  ];
}

/** The Stat for `--json`. Numbers that a double cannot hold are hexadecimal, as in the printed lines. */
export function statJson(stat: Stat): object {
  return {
    czxid: hex(stat.czxid),
    mzxid: hex(stat.mzxid),
    pzxid: hex(stat.pzxid),
    ctime: new Date(stat.ctimeMs).toISOString(),
    mtime: new Date(stat.mtimeMs).toISOString(),
    version: stat.version,
    cversion: stat.cversion,
    aversion: stat.aversion,
    ephemeralOwner: hex(stat.ephemeralOwner),
    dataLength: stat.dataLength,
    numChildren: stat.numChildren,
  };
}

/** Writes a number as Java's Long.toHexString does: negative ones in two's complement. */
export function hex(value: bigint): string {
  return `0x${BigInt.asUintN(64, value).toString(16)}`;
}

/** Writes a date as Java's Date.toString does: `Fri Dec 18 16:46:45 UTC 2026`. */
function javaDate(ms: number): string {
  const date = new Date(ms);
  if (Number.isNaN(date.getTime())) return String(ms);
  // The text is, for example, "Fri Dec 18 2026 16:46:45 GMT+0100 (…)".
  const [day, month, dayOfMonth, year, time, ...rest] = date.toString().split(" ");
  const zone = `${year} ${rest}`;
  if (!shortZones.has(zone)) shortZones.set(zone, zoneOf(date));
  return `${day} ${month} ${dayOfMonth} ${time} ${shortZones.get(zone)} ${year}`;
}

/** By the year, and a zone's offset and long name. Finding a short name takes a millisecond. */
const shortZones = new Map<string, string>();

/**
 * The locales that are asked for a zone's short name. English names differ by country, and each country only knows its
 * own.
 */
const LOCALES = ["en-US", "en-GB", "en-AU", "en-NZ", "en-IN", "en-ZA", "ja-JP", "ko-KR"];

function zoneOf(date: Date): string {
  const names = LOCALES.map(
    (locale) =>
      new Intl.DateTimeFormat(locale, { timeZoneName: "short" })
        .formatToParts(date)
        .find(({ type }) => type === "timeZoneName")?.value ?? "",
  );
  return names.find((name) => /^[A-Z]{3,5}$/.test(name)) ?? names[0] ?? "";
}
