/**
 * How published packages depend on each other. Each has its own version, so a project may combine different releases.
 * pnpm publishes `workspace:*` as the sibling's version at that time, and `workspace:^` as a range that begins there.
 */
import { importsOf, isTest } from "./checks.mjs";

/** @import { Member } from "./checks.mjs" */

const BINARY = "rookery";
const EXACT = "workspace:*";
const RANGE = "workspace:^";
const PATCHES = "workspace:~";
/** The package `rookery` offers this one to programs, and the binary does not load it. */
const RE_EXPORTED = "@rookery/recipes";

/**
 * - The binary and all packages below it pin their siblings, so that installing an earlier binary is a rollback.
 * - The binary accepts patches of the recipes, so that those need no new binary. A minor release of the recipes may
 *   need a newer client than the pinned one.
 * - Any other package whose API names a sibling's class has that sibling as a peer. With two copies, the classes would
 *   be different types.
 * - The rest use ranges, unless they import a sibling's `/internal` or an entry point below it.
 *
 * @param {readonly Member[]} members
 * @param {ReadonlyMap<string, string>} documents path from the root → text, with the API reports among them
 * @returns {readonly string[]}
 */
export function siblingVersions(members, documents) {
  const published = new Map(
    members.filter(({ manifest }) => manifest.private !== true).map((member) => [member.manifest.name, member]),
  );
  const inBinary = new Set([BINARY]);
  for (const name of inBinary) {
    for (const below of Object.keys(published.get(name)?.manifest.dependencies ?? {})) {
      if (below !== RE_EXPORTED) inBinary.add(below);
    }
  }
  /** @param {Member} member */
  const apiOf = ({ directory }) =>
    [...documents].flatMap(([path, text]) => (path.startsWith(`${directory}/api/`) ? [text] : [])).join("\n");

  return [...published.values()].flatMap((member) => {
    const { directory, manifest, sources } = member;
    const { dependencies = {}, peerDependencies = {}, devDependencies = {} } = manifest;
    const imported = [...sources].flatMap(([path, text]) => (isTest(path) ? [] : importsOf(text)));
    /** @param {string} name @param {Member} sibling @returns {string | false} */
    const problemWith = (name, sibling) => {
      const range = dependencies[name];
      const peer = peerDependencies[name];
      if (range === undefined && peer === undefined) return false;
      if (manifest.name === BINARY && name === RE_EXPORTED) {
        if (imported.some(({ from }) => from === name))
          return "must not be imported, because the release files lack it";
        return range !== PATCHES && `must be "${PATCHES}", so that its patches need no new binary`;
      }
      if (inBinary.has(manifest.name))
        return (range !== EXACT || peer !== undefined) && `must be "${EXACT}", because the binary installs it`;
      const usesInternals = imported.some(({ from }) => from.startsWith(`${name}/internal`));
      if (peer !== undefined) {
        if (usesInternals) return "is a peer, so its /internal must not be imported";
        const isRight = peer === RANGE && range === undefined && devDependencies[name] === RANGE;
        return !isRight && `must be "${RANGE}" in peerDependencies and devDependencies, and not in dependencies`;
      }
      const shared = classOf(name, apiOf(sibling), apiOf(member));
      if (shared !== undefined) return `must be a peer, because its class ${shared} is part of this package's API`;
      if (usesInternals) return range !== EXACT && `must be "${EXACT}", because its /internal is imported`;
      return range !== RANGE && `must be "${RANGE}"`;
    };
    return [...published].flatMap(([name, sibling]) => {
      const problem = problemWith(name, sibling);
      return problem === false ? [] : [`${directory}/package.json: dependency ${name} ${problem}`];
    });
  });
}

/**
 * A class of the package `name` that another package's API imports.
 * @param {string} name @param {string} own its API reports @param {string} other those of the other package
 */
function classOf(name, own, other) {
  return [...other.matchAll(/^import (?:type )?\{ (\w+).* from '(@[^/']+\/[^/']+)/gm)].find(
    ([, type, from]) => from === name && new RegExp(`^export (abstract )?class ${type}\\b`, "m").test(own),
  )?.[1];
}
