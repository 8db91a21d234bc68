/**
 * The lines of the changelogs. The default ones begin with commit ids, and repeat "Updated dependencies" for each
 * changeset. A changeset without a text gives a version, and no line.
 */
module.exports = {
  getReleaseLine: ({ summary }) => (summary.trim() === "" ? "" : `- ${summary.trim().replaceAll("\n", "\n  ")}`),
  getDependencyReleaseLine: (_, updated) =>
    updated.length === 0 ? "" : `- Uses ${updated.map(({ name, newVersion }) => `${name} ${newVersion}`).join(", ")}.`,
};
