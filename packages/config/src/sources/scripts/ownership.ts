/** Who can have put a start script where it is. */
import { existsSync, lstatSync, readlinkSync, realpathSync, statSync } from "node:fs";
import { basename, dirname, isAbsolute, sep } from "node:path";

const ROOT = 0;
const WRITABLE_BY_OTHERS = 0o002;

/**
 * Any user can put a script beside a zoo.cfg in a directory such as /tmp. So in a directory that everybody can write
 * to, the script and each link that leads to it must belong to root, to the caller or to the owner of zoo.cfg.
 * Otherwise it is a stranger's. zkEnv.sh has the same rule.
 */
export function belongsToStranger(scriptPath: string, configPath: string): boolean {
  const trusted = [ROOT, process.geteuid?.()];
  if (existsSync(configPath)) trusted.push(statSync(configPath).uid);
  const entries = [...linksOn(basename(scriptPath), dirname(scriptPath)), realPathOf(scriptPath)];
  const exposed = entries.filter((path) => isWorldWritable(dirname(path)));
  return exposed.some((path) => !trusted.includes(lstatSync(path).uid));
}

export function isWorldWritable(path: string): boolean {
  return (statSync(path).mode & WRITABLE_BY_OTHERS) !== 0;
}

/** A path that leads nowhere is returned as it is. */
export function realPathOf(path: string): string {
  return existsSync(path) ? realpathSync(path) : path;
}

/** Every link that the system follows for a path, which must exist. A relative one begins in `directory`. */
function linksOn(path: string, directory: string): string[] {
  const names = isAbsolute(path) ? path.split(sep) : [directory, ...path.split(sep)];
  const links: string[] = [];
  for (let length = 2; length <= names.length; length++) {
    // The system must resolve any `..`, since it may follow a link to a directory. So the path is not normalised.
    const step = names.slice(0, length).join(sep);
    if (lstatSync(step).isSymbolicLink()) links.push(step, ...linksOn(readlinkSync(step), dirname(step)));
  }
  return links;
}
