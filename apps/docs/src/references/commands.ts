/** The command reference, from the help that the binary prints. */

/** Resolves to the output of `rookery ARGS`. */
export type Rookery = (args: readonly string[]) => Promise<string>;

const INTRO = `<!-- Generated from the binary's help by \`pnpm generate\`. -->

# CLI command reference

This is the reference of the command-line interface. \`rookery help COMMAND\` prints the same text, and \`help COMMAND\` does in the shell.
[Troubleshooting](symptoms.md#exit-codes) lists the exit codes.`;

export async function commandsPage(rookery: Rookery): Promise<string> {
  return `${INTRO}\n\n${await commandReference(rookery)}\n`;
}

export async function commandReference(rookery: Rookery): Promise<string> {
  const sections = await commandSections(rookery, []);
  sections.push("## Shell commands\n\nThese run inside `rookery shell`, or as its arguments.");
  for (const name of namesIn(await rookery(["shell", "-q", "help"])))
    sections.push(`### ${name}\n\n${fenced(await rookery(["shell", "-q", "help", name]))}`);
  return sections.join("\n\n");
}

async function commandSections(rookery: Rookery, path: readonly string[]): Promise<string[]> {
  const help = await rookery([...path, "--help"]);
  const heading = `${path.length > 1 ? "###" : "##"} ${["rookery", ...path].join(" ")}`;
  const sections = [`${heading}\n\n${path[0] === "serve" ? withoutSettings(help) : fenced(help)}`];
  const [, commands = ""] = /^Commands:\n([\s\S]*?)(?:\n\n|(?![\s\S]))/m.exec(help) ?? [];
  for (const name of namesIn(commands)) {
    if (name !== "help") sections.push(...(await commandSections(rookery, [...path, name])));
  }
  return sections;
}

/** The help of `serve` lists every setting in groups, and the settings have their own page. */
function withoutSettings(help: string): string {
  const groups = help.split("\n\n").filter((group) => !/^(?!General:|Options:).*:\n {2}-/.test(group));
  const link = "Every [setting](../../rookery/CONFIGURATION.md) is also a flag of this command.";
  return `${link}\n\n${fenced(groups.join("\n\n"))}`;
}

/** The first column of a list of commands. */
function namesIn(list: string): readonly string[] {
  return [...list.matchAll(/^ {2}(\w[\w-]*)/gm)].map(([, name = ""]) => name);
}

function fenced(text: string): string {
  return `\`\`\`text\n${text.trim()}\n\`\`\``;
}
