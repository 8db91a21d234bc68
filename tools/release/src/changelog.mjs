/** Orders a changelog by what matters to a user. Changesets groups entries only by the size of the version step. */

/** The headings in their order, each with the label or the size that puts an entry there. A label takes precedence. */
const GROUPS = [
  { heading: "Security", label: "Security" },
  { heading: "Lost data and locks", label: "Data and locks" },
  { heading: "Actions to take", label: "Action", size: "Major" },
  { heading: "Features", size: "Minor" },
  { heading: "Fixes", size: "Patch" },
];

const LABEL = /(?<=^- )\*\*([^*]+):\*\* /;

/**
 * The changelog with its newest release regrouped. A release that is already in order stays as it is.
 *
 * @param {string} changelog
 * @param {string} [note] a paragraph for the beginning of the release
 */
export function withNewestOrdered(changelog, note) {
  const [title, newest = "", ...older] = changelog.split(/^(?=## )/m);
  const [version = "", ...lists] = newest.split(/^### (?=(?:Major|Minor|Patch) Changes$)/m);
  // A package that only shares another's version gets a release without entries.
  const isEmpty = /^## \S+\s*$/.test(newest);
  if (lists.length === 0 && !isEmpty) return changelog;
  const entries = lists.flatMap((list) => {
    const [heading = "", ...texts] = list.split(/^(?=- )/m);
    return texts.map((text) => ({ group: groupOf(text, heading), text: text.replace(LABEL, "").trim() }));
  });
  const groups = GROUPS.flatMap((group) => {
    const texts = entries.filter((entry) => entry.group === group).map(({ text }) => text);
    return texts.length === 0 ? [] : [`### ${group.heading}`, texts.join("\n")];
  });
  const ordered = [version.trim(), ...(note === undefined ? [] : [note]), ...groups].join("\n\n");
  return title + [`${ordered}\n`, ...(older.length === 0 ? [] : [older.join("")])].join("\n");
}

/**
 * @param {string} entry
 * @param {string} heading under which changesets has put the entry, such as "Minor Changes"
 * @throws for an unknown label, because a misspelt one would hide an urgent entry among the fixes
 */
function groupOf(entry, heading) {
  const label = LABEL.exec(entry)?.[1];
  const group = GROUPS.find((one) => (label === undefined ? heading.startsWith(`${one.size} `) : one.label === label));
  if (group !== undefined) return group;
  const labels = GROUPS.flatMap((one) => one.label ?? []).join(", ");
  throw new Error(`an entry has the unknown label "${label}"; the labels are: ${labels}`);
}
