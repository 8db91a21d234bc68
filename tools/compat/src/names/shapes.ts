/** Reduces output to its shape: the part that is the same in every run. */
import type { Names } from "./names.ts";

const FAMILIES = [
  ["avg", "min", "max", "cnt", "sum"],
  ["p50", "p95", "p99", "p999"],
];

/** The keys of a JSON value with their types. Keys that are ids or numbers are `*`, and `null` has no type. */
export function keysOf(value: unknown, path = ""): string[] {
  if (value === null) return [path];
  if (Array.isArray(value)) return [`${path}: list`, ...new Set(value.flatMap((each) => keysOf(each, `${path}[]`)))];
  if (typeof value !== "object") return [`${path}: ${typeof value}`];
  return Object.entries(value).flatMap(([key, each]) =>
    keysOf(each, `${path === "" ? "" : `${path}.`}${/^(0x[0-9a-f]+|-?\d+)$/.test(key) ? "*" : key}`),
  );
}

// biome-ignore lint/suspicious/noExplicitAny: the callers look at whatever is there
export function jsonLines(text: string): any[] {
  return text
    .split("\n")
    .filter(Boolean)
    .map((line) => JSON.parse(line));
}

/** Text without its numbers and times, and without `directory`. */
export function masked(text: string, directory?: string): string {
  return (directory === undefined ? text : text.replaceAll(directory, "PATH"))
    .replace(/(Mon|Tue|Wed|Thu|Fri|Sat|Sun) [A-Z][a-z]{2} +\d+ [\d:]+ \S+ \d{4}/g, "TIME")
    .replace(/\d{4}-\d\d-\d\d[T ][\d:.]+Z?/g, "TIME")
    .replace(/0x[0-9a-f]+|\b[0-9a-f]{16}\b/g, "HEX")
    .replace(/\d+(\.\d+)?/g, "#")
    .replace(/# (B|kB|KB|MB|GB|KiB|MiB)\b/g, "# BYTES")
    .replace(/# (ms|s|min)\b/g, "# LONG");
}

/** The names, types and labels on a page of Prometheus metrics. */
export function metricsIn(text: string): string[] {
  const types = [...text.matchAll(/^# TYPE (\S+ \S+)/gm)].map(([, type = ""]) => type);
  const labelled = [...text.matchAll(/^(\w+)\{([^}]*)\}/gm)].map(
    ([, name, labels]) => `${name}{${labels?.match(/\w+(?==")/g)}}`,
  );
  return [...types, ...labelled];
}

/**
 * The keys in the answer to a four-letter word, and the masked lines that have none. A family of metrics is one line.
 */
export function keysOfWord(text: string): string[] {
  // Paths are no keys, and the metrics of a namespace come and go with its load.
  const lines = text
    .split("\n")
    .filter((line) => !/^\t?\/|_(read|write)_per_namespace/.test(line) || /^ ?\/[\d.]+:/.test(line));
  const keyOf = (line: string) => /^(zk_\w+(?=\t)|[a-zA-Z][\w.]*(?==)|[A-Z][\w /-]*(?=: ))/.exec(line)?.[0];
  const keys = new Set(lines.map((line) => keyOf(line) ?? masked(line).replace(/lop=\w+/, "lop=WORD")));
  for (const family of FAMILIES) {
    for (const key of [...keys].filter((key) => key.startsWith(`zk_${family[0]}_`))) {
      const metric = key.replace(`zk_${family[0]}_`, "");
      const members = family.map((each) => `zk_${each}_${metric}`);
      if (!members.every((member) => keys.has(member))) continue;
      for (const member of members) keys.delete(member);
      keys.add(`zk_*_${metric} with ${family.join(", ")}`);
    }
  }
  return [...keys];
}

interface Request {
  readonly headers?: Record<string, string>;
  readonly body?: unknown;
  /** What the list calls the route. */
  readonly as?: string;
}

/** The HTTP server on a port. */
export class Routes {
  readonly #names: Names;
  readonly #section: string;
  readonly #port: number;

  constructor(names: Names, section: string, port: number) {
    this.#names = names;
    this.#section = section;
    this.#port = port;
  }

  fetch(path: string, init?: RequestInit): Promise<Response> {
    return fetch(`http://127.0.0.1:${this.#port}${path}`, { ...init, signal: AbortSignal.timeout(60_000) });
  }

  async text(path: string): Promise<string> {
    return (await this.fetch(path)).text();
  }

  isOk(path: string): Promise<boolean> {
    return this.fetch(path).then(
      ({ ok }) => ok,
      () => false,
    );
  }

  /** Records the status of the answer, and the keys of its JSON. */
  async record(method: string, path: string, { headers = {}, body, as = path }: Request = {}) {
    const response = await this.fetch(path, {
      method,
      headers,
      body: body === undefined ? null : JSON.stringify(body),
    });
    const text = await response.text();
    this.#names.add(this.#section, `${method} ${as} answers ${response.status}`);
    const where = /^(admin port|console)$/.test(this.#section) ? "" : `, ${this.#section}`;
    if (text !== "" && response.headers.get("content-type")?.includes("json"))
      this.#names.add(`${method} ${as}${where}`, ...keysOf(JSON.parse(text)));
    return { text, headers: response.headers };
  }
}
