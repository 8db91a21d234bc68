import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { pagesOf, RESULTS_FILE, withResults } from "./pages.ts";
import { PARTS } from "./parts.ts";
import { INCIDENTS, type Measurement, type Recorded, type Results, serialize } from "./results.ts";

const read = (path: string) => readFileSync(new URL(`../../../../${path}`, import.meta.url), "utf8");
const recorded: Results = JSON.parse(read(RESULTS_FILE));

const section = (name: string, results: Results) =>
  withResults(`<!-- results: ${name} -->\nold\n<!-- end -->`, results);
const machine = { date: "2026-01-01", cores: 2, processor: "a CPU" };
const measured = (...figures: Recorded[]): Measurement => ({ command: "x", build: "a", machine, figures });
const figure = (name: string, unit: string, reference: number, ours: number): Recorded => {
  return { name, unit, better: unit.endsWith("/s") ? "more" : "less", reference: [reference], ours: [ours] };
};

describe("the published results", () => {
  it.each([...pagesOf(recorded, read)])(
    "are those in %s; `pnpm bench results --pages` rewrites it",
    (path, content) => {
      expect(read(path)).toBe(content);
    },
  );

  it("have a section for every part, and the README has their summary", () => {
    for (const name of [...Object.keys(PARTS), "method"])
      expect(read("apps/docs/pages/benchmarks.md")).toContain(`<!-- results: ${name} -->`);
    expect(read("README.md")).toContain("<!-- results: summary -->");
  });

  it("are read back as they were written", () => {
    expect(JSON.parse(serialize(recorded))).toEqual(recorded);
  });
});

describe("a table", () => {
  it("marks only the losses that exceed the noise, also of a count that ZooKeeper has none of", () => {
    const row = [figure("a", "ops/s", 1000, 500), figure("a", "ms", 100, 130), figure("a", "errors", 0, 2)];
    expect(section("tls", { tls: measured(...row) })).toContain("\n| a | **1,000 → 500** | 100 → 130 | **0 → 2** |\n");
  });

  it("keeps no figure of a part that was not measured", () => {
    expect(section("disk", {})).toBe("<!-- results: disk -->\n\nNot measured yet.\n\n<!-- end -->");
  });
});

describe("the summary", () => {
  const lock = figure("16 contenders", "handovers/s", 100, 300);
  const watch = figure("write to watch event", "p50, ms", 1.5, 3.5);

  it("has wins and losses in one table", () => {
    const text = section("summary", { locks: measured(lock, watch) });
    expect(text).toContain(
      "| 16 clients competing for a lock | 100 handovers/s | 300 handovers/s | better |\n" +
        "| Delay of a watch event | 1.50 ms | 3.50 ms | **worse** |\n",
    );
  });

  it("counts a loss against a cold ZooKeeper, and no win", () => {
    const text = section("summary", { locks: measured({ ...lock, isCold: true }, { ...watch, isCold: true }) });
    expect(text).toContain("**No clear difference:** 16 clients competing for a lock.");
    expect(text).toContain("| Delay of a watch event | 1.50 ms | 3.50 ms | **worse** |");
  });

  it("names a kind of loss that no headline covers, once", () => {
    const tls = measured(figure("a", "p99, ms", 200, 900), figure("b", "p99, ms", 200, 800));
    expect(section("summary", { tls })).toContain(
      "---: |\n| Latency (p99) with TLS: a | 200 ms | 900 ms | **worse** |\n\n",
    );
  });

  it("quotes ZooKeeper's incidents unless they are more than Rookery's", () => {
    const others = recorded.fleet?.figures.filter(({ unit }) => unit !== INCIDENTS) ?? [];
    const text = (reference: number, ours: number) =>
      section("summary", { fleet: measured(...others, figure("a", INCIDENTS, reference, ours)) });
    expect(text(1, 2)).toContain("scenarios; ZooKeeper had 1.");
    expect(text(3, 2)).toContain("scenarios; ZooKeeper had 3.");
  });

  it("refuses to leave out a headline that a part lacks", () => {
    expect(() => section("summary", { locks: measured(lock) })).toThrow('locks has no figure "write to watch event');
  });
});

it("states in the method whether all results are of one build", () => {
  expect(section("method", { tls: measured(), disk: measured() })).toContain("All results are from one build");
  expect(section("method", { tls: measured(), disk: { ...measured(), build: "b" } })).toContain("different builds");
});
