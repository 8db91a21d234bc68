/** Figures as text. */
import type { Figure } from "../measure/figures.ts";
import { describeMachine, machine } from "../system/machine.ts";

/** Prints a table, or one JSON line. @param systems - In the order of the values. */
export function printFigures(
  systems: readonly { readonly name: string }[],
  figures: readonly Figure[],
  asJson: boolean,
): void {
  const legend = "Medians. A ratio has its 95 % interval. † marks a JVM that was still compiling.";
  const table = layOut([["", "", ...systems.map(({ name }) => name), "last ÷ first", ""], ...rowsOf(figures)]);
  console.log(asJson ? JSON.stringify({ machine: machine(), figures }) : `\n${table}\n${legend}\n${describeMachine()}`);
}

/** For each figure: its name unless the row above has it, its unit, its values, its ratio and its verdict. */
export function rowsOf(figures: readonly Figure[]): string[][] {
  return figures.map((figure, at) => [
    figures[at - 1]?.name === figure.name ? "" : figure.name,
    figure.unit,
    ...figure.values.map((value) => (Number.isInteger(value) ? count(value) : amount(value))),
    ratioText(figure),
    verdictText(figure),
  ]);
}

export function verdictText({ verdict, isCold }: Figure): string {
  return `${verdict ?? "too few starts"}${isCold ? " †" : ""}`;
}

function ratioText({ ratio }: Figure): string {
  if (ratio === undefined) return "";
  const [median, low, high] = ratio.map((value) => value.toFixed(2));
  return low === high ? `${median}` : `${median} (${low}–${high})`;
}

/** A measured value in three digits, or more before the point. */
export function amount(value: number): string {
  const digits = value < 10 ? 2 : value < 100 ? 1 : 0;
  return value.toLocaleString("en-US", { minimumFractionDigits: digits, maximumFractionDigits: digits });
}

export function count(whole: number): string {
  return whole.toLocaleString("en-US");
}

/** Columns as wide as what is in them; the first to the left, the others to the right. */
export function layOut(rows: readonly (readonly string[])[]): string {
  const columns = Math.max(...rows.map((row) => row.length));
  const widths = Array.from({ length: columns }, (_, i) => Math.max(...rows.map((row) => row[i]?.length ?? 0)));
  return rows
    .map((row) =>
      row
        .map((cell, i) => (i === 0 ? cell.padEnd(widths[i] as number) : cell.padStart(widths[i] as number)))
        .join("  ")
        .trimEnd(),
    )
    .map((line) => `${line}\n`)
    .join("");
}

/** The first row is the heading. @param labels - So many columns are text, and the others are aligned to the right. */
export function markdownTable([heading = [], ...rows]: readonly (readonly string[])[], labels = 1): string {
  const rule = heading.map((_, column) => (column < labels ? "---" : "---:"));
  return [heading, rule, ...rows].map((cells) => `| ${cells.join(" | ")} |`).join("\n");
}
