/** What is collected: sections of short lines, each a thing that programs may rely on. More lines than before are no break, fewer are. */
export class Facts {
  sections = new Map();

  add(section, ...lines) {
    const there = this.sections.get(section) ?? new Set();
    this.sections.set(section, there);
    for (const line of lines)
      there.add(
        `${line}`
          .replace(/\s*\n\s*/g, " ⏎ ")
          .replaceAll("\t", " ")
          .trim(),
      );
  }

  /** Lines that begin alike, as `Client.get(1)` and `Client.set(2)`, are written as one: `Client.`, a tab, `get(1) set(2)`. */
  toString() {
    const sorted = [...this.sections].sort(([a], [b]) => (a < b ? -1 : 1));
    return sorted
      .map(([name, lines]) => {
        const groups = new Map();
        for (const line of [...lines].sort()) {
          const [, begin, end] = /^([^\s.]+[ .])(\S+)$/.exec(line) ?? [undefined, line, ""];
          groups.set(begin, [...(groups.get(begin) ?? []), end]);
        }
        return `### ${name}\n${[...groups].map(([begin, ends]) => (ends.length === 1 ? `${begin}${ends[0]}\n` : `${begin}\t${ends.join(" ")}\n`)).join("")}`;
      })
      .join("\n");
  }

  static parse(text) {
    const facts = new Facts();
    let section = "";
    for (const line of text.split("\n")) {
      const name = /^### (.*)$/.exec(line)?.[1];
      if (name !== undefined) {
        section = name;
        facts.add(section);
      } else if (line.includes("\t"))
        facts.add(
          section,
          ...line
            .split("\t")[1]
            .split(" ")
            .map((end) => line.split("\t")[0] + end),
        );
      else if (line !== "") facts.add(section, line);
    }
    return facts;
  }
}

/** The keys of a JSON value with their types. Keys that are ids or numbers are `*`; a `null` has no type. */
export function keysOf(value, at = "") {
  if (value === null) return at === "" ? [] : [at];
  if (Array.isArray(value)) return [`${at}: list`, ...new Set(value.flatMap((each) => keysOf(each, `${at}[]`)))];
  if (typeof value !== "object") return [`${at}: ${typeof value}`];
  return Object.entries(value).flatMap(([key, each]) =>
    keysOf(each, `${at === "" ? "" : `${at}.`}${/^(0x[0-9a-f]+|-?\d+)$/.test(key) ? "*" : key}`),
  );
}

/** Text without what differs between two runs: numbers, times, ports, paths. */
export function masked(text, paths = []) {
  let plain = text;
  for (const path of paths) plain = plain.replaceAll(path, "PATH");
  return plain
    .replace(
      /(Mon|Tue|Wed|Thu|Fri|Sat|Sun) (Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec) +\d+ [\d:]+ \S+ \d{4}/g,
      "TIME",
    )
    .replace(/\d{4}-\d\d-\d\d[T ][\d:.]+Z?/g, "TIME")
    .replace(/0x[0-9a-f]+|\b[0-9a-f]{16}\b/g, "HEX")
    .replace(/\d+(\.\d+)?/g, "#")
    .replace(/# (B|kB|KB|MB|GB|KiB|MiB)\b/g, "# BYTES")
    .replace(/# (ms|s|min)\b/g, "# LONG");
}

const FAMILIES = [
  ["avg", "min", "max", "cnt", "sum"],
  ["p50", "p95", "p99", "p999"],
];
/** Names of figures, those that come in fives and fours (`avg_x`, `min_x`, …) in one line each. */
export function inFamilies(names) {
  const left = new Set(names);
  const lines = [];
  for (const family of FAMILIES)
    for (const name of names) {
      const [, before, of] = new RegExp(`^(zk_)?${family[0]}_(.*)$`).exec(name) ?? [];
      const all = family.map((each) => `${before ?? ""}${each}_${of}`);
      if (of === undefined || !all.every((each) => left.has(each))) continue;
      for (const each of all) left.delete(each);
      lines.push(`${before ?? ""}*_${of} with ${family.join(", ")}`);
    }
  return [...lines, ...left];
}
