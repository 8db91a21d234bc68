/** Makes the links of a packed document work on a registry's page, and in `node_modules`. */
import { posix } from "node:path";

const REPOSITORY_URL = /^git\+(https:\/\/[^/]+\/.+)\.git$/;
/** A link or an image. Its path ends before the fragment. */
const LINK = /(!\[[^\]]*)?\]\(([^)#\s]+)(?=(?:#[^)\s]*)?\))/g;

/**
 * The address of the repository's pages.
 *
 * @param {{ url?: string } | undefined} repository The field of the root's manifest.
 */
export function siteOf(repository) {
  const site = REPOSITORY_URL.exec(repository?.url ?? "")?.[1];
  if (site !== undefined) return site;
  throw new Error(
    "package.json needs the repository's address, for the links of the READMEs and for trusted publishing: " +
      "npm pkg set repository.type=git repository.url=git+https://github.com/OWNER/NAME.git",
  );
}

/**
 * Points each link to a file of the repository at that file in the released commit.
 *
 * @param {string} text @param {string} path The document's path below the root.
 * @param {{ site: string, commit: string, exists: (path: string) => boolean }} repository
 */
export function withAbsoluteLinks(text, path, { site, commit, exists }) {
  return text.replace(LINK, (link, image, target) => {
    const file = posix.join(posix.dirname(path), target);
    if (!exists(file)) return link;
    return `${image ?? ""}](${site}/${image === undefined ? "blob" : "raw"}/${commit}/${file}`;
  });
}
