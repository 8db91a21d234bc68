/**
 * Commands on the pages, run as a reader would. A block that begins with ```` ```sh run ```` is run; all of a page are
 * one script, in one directory. A block
 * ```` ```text ```` right after it is what it prints, where `…` matches anything. Ports that a page names are replaced by free ones.
 */

export interface Block {
  readonly script: string;
  /** What it must print; undefined when the page does not say. */
  readonly output: string | undefined;
  /** Line on the page. */
  readonly line: number;
}

export function blocksOf(page: string): readonly Block[] {
  return [...page.matchAll(/^```sh run\n([\s\S]*?)^```\n(?:\n*```text\n([\s\S]*?)^```\n)?/gm)].map((match) => ({
    script: match[1] as string,
    output: match[2],
    line: page.slice(0, match.index).split("\n").length,
  }));
}

/** The ports that pages use. Each is replaced by a free one while a page is tested. */
export const PORTS = [
  2181, 2182, 2183, 2184, 2185, 2281, 2282, 2283, 2888, 2889, 2890, 2891, 2892, 3888, 3889, 3890, 3891, 3892, 7000,
  8080, 8081, 8082, 8085, 2284, 2285, 2286, 2893, 2894, 2895, 2896, 2897, 2898,
] as const;

export function withPorts(script: string, free: ReadonlyMap<number, number>): string {
  return script.replace(/(?<![\d.])\d{4}(?!\d)/g, (port) => `${free.get(Number(port)) ?? port}`);
}

/** Whether the output is as the page has it. */
export function matchesPage(output: string, page: string): boolean {
  const pattern = page.trim().split("…").map(escaped).join("[\\s\\S]*?");
  return new RegExp(`^${pattern}$`).test(output.trim());
}

function escaped(text: string): string {
  return text.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");
}
