/** The results of `breadth` on the benchmarks page: each part in one line, and every row that is behind. */
import { CPU_UNIT, GROWTH_MAX, GROWTH_UNIT, RATIO_MAX, ratioOf } from "../breadth/outcome.ts";
import { PARTS, type Part } from "../breadth/parts.ts";
import { nameAt } from "../breadth/row.ts";
import { type Figure, median } from "../measure/figures.ts";
import { markdownTable } from "../report/table.ts";

export function breadthTables(figures: readonly Figure[]): string {
  const ratios = figures.flatMap((figure) => {
    const ratio = figure.unit === CPU_UNIT ? ratioOf(figure) : undefined;
    return ratio === undefined ? [] : { name: figure.name, ratio };
  });
  const parts = Object.entries(PARTS).map(([part, { peer }]) => {
    const all = ratios.filter(({ name }) => name.startsWith(`${part}: `)).map(({ ratio }) => ratio);
    const countOf = (isCounted: (ratio: number) => boolean) => `${all.filter(isCounted).length}`;
    const counts = [countOf((ratio) => ratio <= 0.5), countOf((ratio) => ratio > RATIO_MAX)];
    return [part, peer, `${all.length}`, median(all).toFixed(2), ...counts];
  });
  const behind = ratios
    .filter(({ ratio }) => ratio > RATIO_MAX)
    .map(({ name, ratio }) => [name, buysOf(name) ?? "", ratio.toFixed(1)]);
  const growing = figures
    .filter(({ unit, values: [growth = 0] }) => unit === GROWTH_UNIT && growth > GROWTH_MAX)
    .map(({ name, values: [growth = 0] }) => [name, growth.toFixed(1)]);
  return [
    markdownTable(
      [["Part", "Peer", "Rows with a peer", "Median ratio", "At most 0.5", `Above ${RATIO_MAX}`], ...parts],
      2,
    ),
    behind.length > 0 &&
      markdownTable([[`Rows above ${RATIO_MAX}`, "What the difference buys", "Ratio"], ...behind], 2),
    growing.length > 0
      ? markdownTable([["Rows whose cost grows faster than their work", "Factor"], ...growing])
      : `No row's cost has grown over ${GROWTH_MAX} times as fast as its work.`,
  ]
    .filter(Boolean)
    .join("\n\n");
}

function buysOf(name: string): string | undefined {
  return Object.entries<Part>(PARTS)
    .flatMap(([part, { rows }]) =>
      rows.filter((row) => row.sizes.some((size) => `${part}: ${nameAt(row, size)}` === name)),
    )
    .at(0)?.buys;
}
