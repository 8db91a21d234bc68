/** Byte sizes for people. The console's page bundles this file, so it imports nothing. */

const UNITS = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"];

/** Such as `512 B` or `1.5 KiB`. The units are powers of 1024, as in the settings: a limit of `512m` is 512 MiB. */
export function sizeText(bytes: number): string {
  let value = bytes;
  let unit = 0;
  for (; value >= 999.5 && unit < UNITS.length - 1; unit++) value /= 1024;
  return `${Number(value.toFixed(unit === 0 || value >= 100 ? 0 : 1))} ${UNITS[unit]}`;
}
