/** The chart of the benchmarks page. */
import { MARGIN } from "../measure/figures.ts";
import { RATE } from "../measure/pairs.ts";
import type { Measurement, Results } from "./results.ts";

interface Load {
  readonly name: string;
  readonly ratio: number;
}

function loadsOf(part: Measurement | undefined): readonly Load[] {
  return (part?.figures ?? [])
    .filter(({ unit }) => unit === RATE.unit)
    .map((figure) => ({ name: figure.name, ratio: figure.ratio?.[0] ?? 1 }));
}

/** A ratio below 1 is rounded down, so that it never reads as a tie. */
function ratioText(ratio: number): string {
  return ratio < 1 ? (Math.floor(ratio * 100) / 100).toFixed(2) : ratio.toFixed(1);
}

const WIDTH = 760;
const PLOT = { left: 250, right: 730, top: 78 };
const ROW_HEIGHT = 36;
const BAR_HEIGHT = 13;
const COLOURS = { plain: "#1f5fa8", tls: "#f0a13a", margin: "#ececec" };

/** A bar for each ratio, from 1 on a logarithmic axis: half the throughput is as long as twice. */
export function chartOf(results: Results): string {
  const [plain, tls] = [[results.standalone, results.ensemble].flatMap(loadsOf), loadsOf(results.tls)];
  const powers = [...plain, ...tls].map((load) => Math.log2(load.ratio));
  // The margins leave space for the labels at the ends of the bars.
  const low = Math.min(-1, ...powers) - 0.4;
  const high = Math.max(1, ...powers) + 0.4;
  const x = (ratio: number) =>
    Math.round(PLOT.left + ((PLOT.right - PLOT.left) * (Math.log2(ratio) - low)) / (high - low));
  const plotHeight = plain.length * ROW_HEIGHT;
  const bottom = PLOT.top + plotHeight;
  const height = bottom + 32;

  const ticks = Array.from({ length: Math.floor(high) - Math.ceil(low) + 1 }, (_, at) => 2 ** (Math.ceil(low) + at));
  const axis = ticks.flatMap((tick) => [
    rect(x(tick), PLOT.top, 1, plotHeight, tick === 1 ? "#222" : "#d8d8d8"),
    text(x(tick), bottom + 18, `${tick} ×`, "middle"),
  ]);
  const bar = (load: Load | undefined, y: number, colour: string) => {
    if (load === undefined) return [];
    const { ratio } = load;
    const end = x(ratio);
    return [
      rect(Math.min(end, x(1)), y, Math.abs(end - x(1)), BAR_HEIGHT, colour),
      text(ratio < 1 ? end - 5 : end + 5, y + 11, ratioText(ratio), ratio < 1 ? "end" : "start"),
    ];
  };
  const rows = plain.flatMap((load, row) => {
    const y = PLOT.top + row * ROW_HEIGHT + 4;
    const secure = tls.find(({ name }) => name === load.name);
    return [
      text(PLOT.left - 10, y + 18, load.name, "end"),
      ...bar(load, y, COLOURS.plain),
      ...bar(secure, y + BAR_HEIGHT + 1, COLOURS.tls),
    ];
  });
  const keys = { plaintext: COLOURS.plain, TLS: COLOURS.tls, "within 10 %": COLOURS.margin };
  const legend = Object.entries(keys).flatMap(([label, colour], at) => [
    rect(PLOT.left + at * 110, 46, BAR_HEIGHT, BAR_HEIGHT, colour),
    text(PLOT.left + at * 110 + 19, 57, label, "start"),
  ]);
  const title = "Rookery's throughput, as a multiple of ZooKeeper's";
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${height}" width="${WIDTH}" height="${height}" font-family="Helvetica, Arial, sans-serif" font-size="13">`,
    `<title>${title}</title>`,
    rect(0, 0, WIDTH, height, "#fff"),
    `<text x="${PLOT.left}" y="28" font-size="16" font-weight="bold" fill="#222">${title}</text>`,
    rect(x(1 / MARGIN), PLOT.top, x(MARGIN) - x(1 / MARGIN), plotHeight, COLOURS.margin),
    ...legend,
    ...axis,
    ...rows,
    "</svg>\n",
  ].join("\n");
}

function rect(x: number, y: number, width: number, height: number, fill: string): string {
  return `<rect x="${x}" y="${y}" width="${width}" height="${height}" fill="${fill}"/>`;
}

function text(x: number, y: number, content: string, anchor: "start" | "middle" | "end"): string {
  return `<text x="${x}" y="${y}" text-anchor="${anchor}" fill="#222">${content}</text>`;
}
