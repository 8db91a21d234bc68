/** The chart of the benchmarks page: a bar for every load that has a rate or a median latency, whatever its result. */
import { type Figure, MARGIN } from "../measure/figures.ts";
import { P50 } from "../measure/pairs.ts";
import type { PartName, Results } from "./results.ts";

/** In the order of the page. */
export const HEADINGS: Readonly<Record<PartName, string>> = {
  standalone: "Small requests on one server",
  ensemble: "Small requests on three servers",
  tls: "With TLS",
  zones: "Across availability zones",
  disk: "A large tree on a slow disk",
  beyondMemory: "A tree larger than memory",
  failover: "When a server is killed",
  fleet: "Imitated applications",
  memory: "A million znodes",
  locks: "Curator's lock, and watches",
  zoneLocks: "Curator's lock, and watches, across zones",
  node: "Locks in Node",
  breadth: "Every operation, recipe and command",
};

const WIDTH = 760;
const PLOT = { left: 300, right: 740, top: 72 };
const ROW_HEIGHT = 20;
const BAR_HEIGHT = 13;
const COLOURS = { better: "#1f5fa8", worse: "#d9660b", neither: "#8c8c8c", margin: "#ececec" };

/** One figure for each load. A load with both has a fixed rate, so its latency counts. */
function speedsOf(figures: readonly Figure[]): readonly Figure[] {
  const hasLatency = (name: string) => figures.some((other) => other.name === name && other.unit === P50.unit);
  return figures.filter(({ name, unit }) => (hasLatency(name) ? unit === P50.unit : unit.endsWith("/s")));
}

/** Above 1, Rookery is faster. */
function speedOf({ better, ratio }: Figure): number {
  const median = ratio?.[0] ?? 1;
  return better === "more" ? median : 1 / median;
}

/** A speed below 1 is rounded as in the tables, but never up to a tie. */
function labelOf(figure: Figure): string {
  const speed = speedOf(figure);
  const number = speed < 1 ? Math.min(speed, 0.99).toFixed(2) : speed.toFixed(1);
  return `${number}${figure.verdict === "unclear" ? ", unclear" : ""}${figure.isCold ? " †" : ""}`;
}

/** Bars begin at 1 on a logarithmic axis: half the speed is as long as twice. */
export function chartOf(results: Results): string {
  const rows = Object.entries(HEADINGS).flatMap(([part, heading]) => {
    const figures = speedsOf(results[part as PartName]?.figures ?? []).filter(({ values }) => values.length > 1);
    return figures.length === 0 ? [] : [heading, ...figures];
  });
  const powers = rows.flatMap((row) => (typeof row === "string" ? [] : Math.log2(speedOf(row))));
  // The margins leave space for the labels at the ends of the bars.
  const low = Math.min(-1, ...powers) - 0.4;
  const high = Math.max(1, ...powers) + 0.4;
  const x = (speed: number) =>
    Math.round(PLOT.left + ((PLOT.right - PLOT.left) * (Math.log2(speed) - low)) / (high - low));
  const plotHeight = rows.length * ROW_HEIGHT;
  const bottom = PLOT.top + plotHeight;
  const height = bottom + 32;

  const ticks = Array.from({ length: Math.floor(high) - Math.ceil(low) + 1 }, (_, at) => 2 ** (Math.ceil(low) + at));
  const axis = ticks.flatMap((tick) => [
    rect(x(tick), PLOT.top, 1, plotHeight, tick === 1 ? "#222" : "#d8d8d8"),
    text(x(tick), bottom + 18, `${tick} ×`, "middle"),
  ]);
  const bars = rows.flatMap((row, at) => {
    const y = PLOT.top + at * ROW_HEIGHT + 4;
    if (typeof row === "string") return `<text x="10" y="${y + 12}" font-weight="bold" fill="#222">${row}</text>`;
    const end = x(speedOf(row));
    const isSlower = speedOf(row) < 1;
    const colour = row.verdict === "better" || row.verdict === "worse" ? COLOURS[row.verdict] : COLOURS.neither;
    return [
      text(24, y + 11, row.name, "start"),
      rect(Math.min(end, x(1)), y, Math.abs(end - x(1)), BAR_HEIGHT, colour),
      text(isSlower ? end - 5 : end + 5, y + 11, labelOf(row), isSlower ? "end" : "start"),
    ];
  });
  const keys = {
    better: COLOURS.better,
    worse: COLOURS.worse,
    "level or unclear": COLOURS.neither,
    "within 10 %": COLOURS.margin,
  };
  const legend = Object.entries(keys).flatMap(([label, colour], at) => [
    rect(10 + at * 130, 44, BAR_HEIGHT, BAR_HEIGHT, colour),
    text(10 + at * 130 + 19, 55, label, "start"),
  ]);
  const title = "Rookery's speed, as a multiple of ZooKeeper's";
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${height}" width="${WIDTH}" height="${height}" font-family="Helvetica, Arial, sans-serif" font-size="13">`,
    `<title>${title}</title>`,
    rect(0, 0, WIDTH, height, "#fff"),
    `<text x="10" y="28" font-size="16" font-weight="bold" fill="#222">${title}</text>`,
    rect(x(1 / MARGIN), PLOT.top, x(MARGIN) - x(1 / MARGIN), plotHeight, COLOURS.margin),
    ...legend,
    ...axis,
    ...bars,
    "</svg>\n",
  ].join("\n");
}

function rect(x: number, y: number, width: number, height: number, fill: string): string {
  return `<rect x="${x}" y="${y}" width="${width}" height="${height}" fill="${fill}"/>`;
}

function text(x: number, y: number, content: string, anchor: "start" | "middle" | "end"): string {
  return `<text x="${x}" y="${y}" text-anchor="${anchor}" fill="#222">${content}</text>`;
}
