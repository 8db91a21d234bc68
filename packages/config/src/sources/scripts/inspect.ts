/** Gathers what `decide.ts` needs to know about a script: who can change it, and what its text names. */
import { existsSync, lstatSync, readlinkSync, realpathSync, type Stats, statSync } from "node:fs";
import { dirname, resolve } from "node:path";
import type { ConfigurationInput } from "../../input.ts";
import { jaasFilePath } from "../../text/jvm-flags.ts";
import type { NamedFlag, Script } from "./decide.ts";
import { constantsOf, scan } from "./scan.ts";

/** Linux follows no more links than this. */
const LINKS_MAX = 40;
/** Bounds on the files that one script leads to. */
const FILES_MAX = 64;
const FILE_BYTES_MAX = 1 << 20;
const WRITABLE_BY_ALL = 0o002;
const JAAS = "java.security.auth.login.config";

export interface Surroundings {
  readonly read: ConfigurationInput["read"];
  /** The variables that have one value in all scripts of the shell. */
  readonly constants: ReadonlyMap<string, string>;
  /** The users who may put a script into a directory that everybody can write to. */
  readonly trusted: readonly (number | undefined)[];
}

/**
 * Undefined if there is no such file.
 * @param includes - Files that bash has tried to include, whether or not the text shows that.
 */
export function inspect(
  { path, shell, role }: Pick<Script, "path" | "shell" | "role">,
  surroundings: Surroundings,
  includes: readonly string[] = [],
): Script | undefined {
  const file = readScript(path, surroundings.read);
  if (file === undefined) return undefined;
  const isWritableByAll = process.getuid !== undefined && ((statsOf(path)?.mode ?? 0) & WRITABLE_BY_ALL) !== 0;
  const script = { path, shell, role, entries: entriesOf(path), isWritableByAll };
  if (file.text === undefined) return { ...script, named: [], unreadable: file.reason };
  return { ...script, ...namedIn(path, file.text, includes, surroundings) };
}

/** Undefined if the path names nothing, or something other than a file. */
export function readScript(path: string, read: ConfigurationInput["read"]) {
  const file = statsOf(path)?.isFile() === false ? undefined : read(path);
  return file?.text === undefined && file?.missing ? undefined : file;
}

/** Undefined for a file that only the caller's `read` knows. */
export function statsOf(path: string): Stats | undefined {
  return existsSync(path) ? statSync(path) : undefined;
}

function namedIn(
  script: string,
  text: string,
  includes: readonly string[],
  { read, constants, trusted }: Surroundings,
) {
  const named: NamedFlag[] = [];
  const texts = new Map([[script, text]]);
  let unreadableInclude = includes.find((path) => readScript(path, read)?.text === undefined);
  const follow = (path: string, isScript: boolean) => {
    if (texts.has(path) || texts.size >= FILES_MAX) return;
    // The files of /proc have no size, and reading one may block.
    const size = statsOf(path)?.size;
    if (size !== undefined && (size === 0 || size > FILE_BYTES_MAX)) return;
    if (entriesOf(path).some(({ owner, isInOpenDirectory }) => isInOpenDirectory && !trusted.includes(owner))) return;
    const file = readScript(path, read);
    if (file?.text !== undefined) texts.set(path, file.text);
    else if (file !== undefined && isScript) unreadableInclude ??= path;
  };
  for (const path of includes) follow(path, true);
  // The loop also visits the files that it adds.
  for (const [path, content] of texts) {
    const { flags, files, tested } = scan(content, dirname(path), constantsOf(constants, [...texts.values()]));
    const isMissing = (file = "") => file !== "" && readScript(resolve(file), read) === undefined;
    const absent = flags.filter(({ value = "" }) => tested.includes(value) && isMissing(value));
    for (const { name, value, line } of flags) {
      const isUnreached =
        absent.some((flag) => flag.line === line) || (name === JAAS && isMissing(jaasFilePath(value ?? "")));
      named.push({ name, value, place: `${path}:${line}`, isUnreached });
    }
    for (const file of files) follow(resolve(file.path), file.isScript);
  }
  return { named, unreadableInclude };
}

function entriesOf(path: string): Script["entries"] {
  const entries = [];
  for (let at = path; existsSync(at) && entries.length <= LINKS_MAX; ) {
    const [stats, directory] = [lstatSync(at), realpathSync.native(dirname(at))];
    entries.push({ owner: stats.uid, isInOpenDirectory: (statSync(directory).mode & WRITABLE_BY_ALL) !== 0 });
    if (!stats.isSymbolicLink()) break;
    // The system resolves `..` in the target, since it may follow a link to a directory.
    const target = readlinkSync(at);
    at = target.startsWith("/") ? target : `${directory}/${target}`;
  }
  return entries;
}
