/**
 * The settings on the site. `rookery settings` prints tables, which scripts parse, and whose four columns of prose fit
 * no screen. Here each row becomes a section, which can also be linked to and found by itself.
 */

const TABLE = /^\| Setting \| What it does \| Value \| Default \|\n\|[ |-]+\|\n((?:\|.*\n)+)/gm;

export function settingsAsSections(markdown: string): string {
  return markdown.replace(TABLE, (_, rows: string) => rows.trimEnd().split("\n").map(sectionOf).join("\n"));
}

/** The default of each setting, by its key. */
export function defaultsIn(markdown: string): ReadonlyMap<string, string> {
  const rows = [...markdown.matchAll(TABLE)].flatMap(([, rows = ""]) => rows.trimEnd().split("\n").map(cellsOf));
  return new Map(rows.map(([names = "", , , fallback = ""]) => [names.split("`")[1] ?? "", fallback]));
}

function cellsOf(row: string): readonly string[] {
  return row
    .split(/(?<!\\)\|/)
    .slice(1)
    .map((cell) => cell.trim().replaceAll("\\|", "|"));
}

function sectionOf(row: string): string {
  const [names = "", help, allowed, fallback] = cellsOf(row);
  const [key = "", flag, variable] = names.split("<br>");
  const [name, ...marks] = key.split(" ");
  return `### ${name}

${[help, ...marks].join(" ")}

<div class="setting">

- **Default** <span>${fallback}</span>
- **Value** <span>${allowed}</span>
- **Flag** <span>${flag}</span>
- **Environment** <span>${variable}</span>

</div>
`;
}
