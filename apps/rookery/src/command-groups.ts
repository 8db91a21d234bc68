/** The groups in which `rookery --help` lists the commands. */
import { type Command, Help, type HelpConfiguration } from "commander";

const GROUPS: Readonly<Record<string, readonly string[]>> = {
  "Run a server": ["serve", "dev"],
  Operate: ["shell", "status", "bootstrap", "transfer-leadership", "drain", "compact"],
  "Back up and recover": ["backup", "restore", "restore-subtree", "recover"],
  "Inspect data": ["verify", "state", "log"],
  "Migrate from ZooKeeper": ["takeover", "import", "export"],
};
const OTHER = "Other";
const ORDER = Object.values(GROUPS).flat();
const HEADING = "Commands:";

/**
 * Scripts read the names from one block `Commands:`, which ends at a blank line and has them indented by two spaces.
 * Commander's own groups would split that block, so the groups are labels within it.
 */
export function groupedHelp(program: Command): HelpConfiguration {
  const plain = new Help();
  const rank = (command: Command) => (ORDER.includes(command.name()) ? ORDER.indexOf(command.name()) : ORDER.length);
  const sorted = () => plain.visibleCommands(program).sort((a, b) => rank(a) - rank(b));
  return {
    visibleCommands: sorted,
    formatItemList(heading, items, help) {
      if (heading !== HEADING) return plain.formatItemList(heading, items, help);
      const groups = sorted().map(groupOf);
      const labelled = items.flatMap((item, at) =>
        groups[at] === groups[at - 1] ? [item] : [` ${groups[at]}:`, item],
      );
      return plain.formatItemList(heading, labelled, help);
    },
  };
}

function groupOf(command: Command): string {
  return Object.keys(GROUPS).find((group) => GROUPS[group]?.includes(command.name())) ?? OTHER;
}
