import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import type { Figure } from "../measure/figures.ts";
import { chartOf } from "./chart.ts";
import { pagesOf, RESULTS_FILE, withResults } from "./pages.ts";
import { type Measurement, PARTS, type Results, serialize } from "./results.ts";

const read = (path: string) => readFileSync(new URL(`../../../../${path}`, import.meta.url), "utf8");
const recorded: Results = JSON.parse(read(RESULTS_FILE));

const section = (name: string, results: Results) =>
  withResults(`<!-- results: ${name} -->\nold\n<!-- end -->`, results);
const machine = { date: "2026-01-01", cores: 2, processor: "a CPU" };
const measured = (...figures: Figure[]): Measurement => ({ command: "x", build: "a", machine, figures });
const figure = (name: string, unit: string, verdict: NonNullable<Figure["verdict"]>): Figure => {
  return { name, unit, better: "less", values: [1.5, 3], ratio: [2, 1.9, 2.1], verdict };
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

  it("have the losses for which the README's sentence below its table was written; change both together", () => {
    const losses = Object.entries(recorded).flatMap(([part, { figures }]) =>
      figures.filter(({ verdict }) => verdict === "worse").map(({ name, unit }) => `${part}: ${name}: ${unit}`),
    );
    expect(losses).toEqual([
      "ensemble: three servers, one writer: p50, ms",
      "ensemble: three servers, one writer: CPU time, µs",
      "ensemble: three servers, 100 writes a second: CPU time per second, ms",
      "ensemble: three servers, idle: CPU time per second, ms",
      "zones: three servers, one writer: CPU time, µs",
      "tls: one server, unpipelined writes: operations/s",
      "tls: one server, unpipelined writes: CPU time, µs",
      "disk: slow disk, full speed: operations/s",
      "disk: slow disk, full speed: CPU time, µs",
      "fleet: solr: busiest thread, s",
      "fleet: tls-storm: busiest thread, s",
      "fleet: flood-large: requests/s",
      "fleet: flood-large: CPU time per request, µs",
      "locks: 2 contenders: handovers/s",
      "locks: write to watch event: p50, ms",
      "node: one semaphore of 50, 64 callers: operations/s",
      "node: Locks, a new key, 1 caller: operations/s",
    ]);
  });

  it("are read back as they were written", () => {
    expect(JSON.parse(serialize(recorded))).toEqual(recorded);
  });
});

describe("a table", () => {
  it("has each ratio with its interval, and marks a loss", () => {
    expect(section("tls", { tls: measured(figure("a", "p50, ms", "worse")) })).toContain(
      "\n| a | p50, ms | 1.50 | 3 | 2.00 (1.90–2.10) | **worse** |\n",
    );
  });

  it("keeps no figure of a part that was not measured", () => {
    expect(section("disk", {})).toBe("<!-- results: disk -->\n\nNot measured yet.\n\n<!-- end -->");
  });
});

describe("the summary", () => {
  const headline = figure("three servers, one writer", "p50, ms", "worse");

  it("has the same rows whatever their results, and says if the JVM was cold", () => {
    const text = section("summary", { zones: measured({ ...headline, isCold: true }) });
    expect(text).toContain("| One write, across availability zones | 1.50 ms | 3.00 ms | **worse** † |\n");
    expect(text).toContain("| One write, on a local network |  |  | not measured yet |\n");
  });
});

describe("the chart", () => {
  const labelsOf = (results: Results) => [...chartOf(results).matchAll(/>([^<]+)<\/text>/g)].map(([, text]) => text);

  it("shows a longer latency as a speed below 1, and says if a result is unclear", () => {
    const zones = measured(figure("a", "p50, ms", "worse"), figure("b", "p50, ms", "unclear"));
    expect(labelsOf({ zones }).slice(-4)).toEqual(["a", "0.50", "b", "0.50, unclear"]);
  });

  it("has a bar for each published loss of a rate or a median latency", () => {
    const figures = Object.values(recorded).flatMap((part) => part.figures);
    const losses = figures.filter(({ unit, verdict }) => verdict === "worse" && /\/s$|^p50/.test(unit));
    const labels = labelsOf(recorded).join("\n");
    for (const { name } of losses) expect(labels).toContain(`${name}\n0.`);
  });
});

it("states in the method whether all results are of one build", () => {
  expect(section("method", { tls: measured(), disk: measured() })).toContain("All results are from one build");
  expect(section("method", { tls: measured(), disk: { ...measured(), build: "b" } })).toContain("different builds");
});

it("counts a run across midnight as one", () => {
  const on = (date: string): Measurement => ({ ...measured(), machine: { ...machine, date } });
  expect(section("method", { tls: on("2027-01-05"), disk: on("2027-01-04") })).toContain(
    "one build, and were measured from 2027-01-04 to 2027-01-05",
  );
});
