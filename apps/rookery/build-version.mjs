/**
 * The version that a build reports: `1.2.0` from the sources of that release, else `1.2.0+dev.DIGEST`.
 * It depends on files alone, so a clone, a source archive and a git URL agree, and turbo can cache the build.
 */
import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join, sep } from "node:path";

/** The digest of the last release's sources. `pnpm release:version` writes it. */
export const RELEASED_DIGEST = "apps/rookery/released-sources.sha256";

/** Excludes what editors and file managers leave in a directory. */
const SOURCE = /\/[^./][^/]*\.(tsx?|js|css|svg|md)$/;
const NOT_SHIPPED = /\.test\.tsx?$|\/README\.md$/;

/** @param {string} root The repository. @returns {string} */
export function buildVersion(root) {
  const { version } = JSON.parse(readFileSync(join(root, "apps/rookery/package.json"), "utf8"));
  const digest = sourcesDigest(root);
  const path = join(root, RELEASED_DIGEST);
  const isRelease = existsSync(path) && readFileSync(path, "utf8").trim() === digest;
  return isRelease ? version : `${version}+dev.${digest.slice(0, 8)}`;
}

/**
 * A SHA-256 of the binary's sources and the pending changesets, which stand for changes of dependencies and packaging.
 * turbo.json has these files among the inputs of `rookery#build`.
 *
 * @param {string} root @returns {string}
 */
export function sourcesDigest(root) {
  const sources = pinnedPackages(root).map((directory) => `${directory}/src`);
  const paths = [".changeset", "apps/console/src", "apps/rookery/launcher", ...sources]
    .filter((directory) => existsSync(join(root, directory)))
    .flatMap((directory) =>
      readdirSync(join(root, directory), { recursive: true, encoding: "utf8" }).map(
        (path) => `${directory}/${path.replaceAll(sep, "/")}`,
      ),
    )
    .filter((path) => SOURCE.test(path) && !NOT_SHIPPED.test(path));
  const hash = createHash("sha256");
  // git may check files out with CRLF.
  for (const path of paths.sort())
    hash.update(`${path}\0${readFileSync(join(root, path), "utf8").replaceAll("\r\n", "\n")}\0`);
  return hash.digest("hex");
}

/**
 * The directories of the binary and of all packages that it pins. The others, such as the recipes, are released without
 * a new version of the binary.
 *
 * @param {string} root @returns {string[]}
 */
export function pinnedPackages(root) {
  const directories = new Set(["apps/rookery"]);
  // The loop also visits the entries that it adds.
  for (const directory of directories) {
    const { dependencies = {} } = JSON.parse(readFileSync(join(root, directory, "package.json"), "utf8"));
    for (const [name, range] of Object.entries(dependencies)) {
      if (range === "workspace:*") directories.add(name.replace("@rookery/", "packages/"));
    }
  }
  return [...directories];
}
