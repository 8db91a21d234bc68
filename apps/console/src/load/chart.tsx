/**
 * One chart: zero at the bottom, a label at the end of each line, and the time axis that all charts of the page share.
 */
import { useEffect, useRef } from "preact/hooks";
import uPlot from "uplot";
import "uplot/dist/uPlot.min.css";

export interface Line {
  readonly label: string;
  readonly values: readonly (number | null)[];
}

export interface ChartProps {
  /** With its unit, as "Latency, ms". */
  readonly title: string;
  readonly at: readonly number[];
  readonly lines: readonly Line[];
  /** Whether the values are counts, so that the axis has only integers. */
  readonly isCount: boolean;
  readonly format: (value: number) => string;
  /** Without this, no range can be chosen. */
  onRange?(from: number, to: number): void;
}

const WHOLE = Array.from({ length: 30 }, (_, at) => ([1, 2, 5][at % 3] as number) * 10 ** Math.floor(at / 3));
const HEIGHT = 132;
const LABELS_PX = 92;
const AXIS_PX = 56;
/** Least space between the labels of two lines. */
const LABEL_PX = 14;

export function Chart({ title, at, lines, isCount, format, onRange }: ChartProps) {
  const box = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot>(undefined);
  const latest = useRef({ format, onRange, lines });
  latest.current = { format, onRange, lines };
  const names = lines.map(({ label }) => label).join("\n");

  useEffect(() => {
    const element = box.current;
    if (element === null) return;
    const make = () => {
      plot.current?.destroy();
      const colours = coloursOf(element);
      const labels = names.split("\n");
      const options: uPlot.Options = {
        width: Math.max(200, element.clientWidth),
        height: HEIGHT,
        padding: [8, LABELS_PX, 0, 0],
        legend: { show: false },
        cursor: {
          y: false,
          sync: { key: "load" },
          points: { size: 5 },
          drag: { x: latest.current.onRange !== undefined, y: false, setScale: false },
        },
        scales: { x: { time: true }, y: { range: (_, __, max) => [0, max > 0 ? max * 1.1 : 1] } },
        axes: [
          {
            stroke: colours.quiet,
            font: colours.font,
            grid: { show: false },
            ticks: { show: false },
            size: 24,
            space: 72,
            values: times,
          },
          {
            stroke: colours.quiet,
            font: colours.font,
            grid: { stroke: colours.line, width: 1 },
            ticks: { show: false },
            size: AXIS_PX,
            space: 32,
            ...(isCount ? { incrs: WHOLE } : {}),
            values: (_, values) => values.map((value) => latest.current.format(value)),
          },
        ],
        series: [
          {},
          ...labels.map((label, place) => ({
            label,
            stroke: place === 0 ? colours.text : colours.second,
            width: 1.25,
            points: { size: 4, width: 0, fill: place === 0 ? colours.text : colours.second, filter: isolatedIndexes },
          })),
        ],
        hooks: {
          draw: [(self) => drawLabels(self, labels, colours, (value) => latest.current.format(value))],
          setSelect: [
            (self) => {
              const { left, width } = self.select;
              if (width < 4) return;
              latest.current.onRange?.(self.posToVal(left, "x") * 1000, self.posToVal(left + width, "x") * 1000);
              self.setSelect({ left: 0, top: 0, width: 0, height: 0 }, false);
            },
          ],
          setCursor: [(self) => self.redraw(false, false)],
        },
      };
      plot.current = new uPlot(options, dataOf(latest.current.lines, atRef.current), element);
    };
    make();
    const observer = new ResizeObserver(() =>
      plot.current?.setSize({ width: Math.max(200, element.clientWidth), height: HEIGHT }),
    );
    observer.observe(element);
    const theme = matchMedia("(prefers-color-scheme: dark)");
    theme.addEventListener("change", make);
    return () => {
      observer.disconnect();
      theme.removeEventListener("change", make);
      plot.current?.destroy();
    };
  }, [names, isCount]);

  const atRef = useRef(at);
  atRef.current = at;
  useEffect(() => plot.current?.setData(dataOf(lines, at)), [at, lines]);
  return (
    <figure class="chart">
      <figcaption>{title}</figcaption>
      <div ref={box} style={{ height: `${HEIGHT}px` }} />
    </figure>
  );
}

function dataOf(lines: readonly Line[], at: readonly number[]): uPlot.AlignedData {
  return [at.map((ms) => ms / 1000), ...lines.map(({ values }) => values as (number | null)[])];
}

/** Axis labels in 24-hour time, without a date. They have seconds if the ticks are less than a minute apart. */
function times(_: uPlot, values: readonly number[]): string[] {
  const isFine = values.length > 1 && (values[1] as number) - (values[0] as number) < 60;
  return values.map((value) =>
    new Date(value * 1000).toLocaleTimeString("en-GB", isFine ? {} : { hour: "2-digit", minute: "2-digit" }),
  );
}

/** The indexes of isolated values between two gaps, which a line would not show. */
function isolatedIndexes(self: uPlot, series: number): number[] {
  const values = self.data[series] ?? [];
  const found: number[] = [];
  for (let at = 0; at < values.length; at++) {
    if (typeof values[at] === "number" && typeof values[at - 1] !== "number" && typeof values[at + 1] !== "number")
      found.push(at);
  }
  return found;
}

type Colours = ReturnType<typeof coloursOf>;

function coloursOf(element: Element) {
  const style = getComputedStyle(element);
  const colour = (name: string) => style.getPropertyValue(name).trim();
  return {
    text: colour("--text"),
    quiet: colour("--quiet"),
    second: colour("--second"),
    line: colour("--line"),
    font: `12px ${style.fontFamily}`,
  };
}

/** Draws each series' name and value, at its last value or at the one under the pointer. */
function drawLabels(self: uPlot, labels: readonly string[], colours: Colours, format: (value: number) => string): void {
  const { ctx, bbox } = self;
  const ratio = devicePixelRatio;
  const under = self.cursor.idx ?? null;
  const placed = labels.flatMap((label, place) => {
    const values = (self.data[place + 1] ?? []) as readonly (number | null | undefined)[];
    const value = under === null ? values.findLast((each) => typeof each === "number") : values[under];
    return value === null || value === undefined ? [] : [{ label, place, value, y: self.valToPos(value, "y", true) }];
  });
  placed.sort((a, b) => a.y - b.y);
  // Move overlapping labels apart, and keep them within the chart.
  for (let at = 1; at < placed.length; at++) {
    const before = placed[at - 1];
    const label = placed[at];
    if (before !== undefined && label !== undefined) label.y = Math.max(label.y, before.y + LABEL_PX * ratio);
  }
  const last = placed.at(-1);
  const over = last === undefined ? 0 : Math.max(0, last.y - (bbox.top + bbox.height));
  ctx.save();
  ctx.font = `${12 * ratio}px ${colours.font.slice(5)}`;
  ctx.textAlign = "left";
  ctx.textBaseline = "middle";
  for (const { label, place, value, y } of placed) {
    ctx.fillStyle = place === 0 ? colours.text : colours.second;
    ctx.fillText(`${label} ${format(value)}`, bbox.left + bbox.width + 6 * ratio, y - over);
  }
  ctx.restore();
}
