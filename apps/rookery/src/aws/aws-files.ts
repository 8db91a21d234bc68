/**
 * A profile in the shared files of `~/.aws/`. The JavaScript SDK's parser is not used, because it misreads valid
 * files: it drops `[night backup]`, and adds the keys below `[other]# old` to the profile above.
 */
import { readFile, stat } from "node:fs/promises";
import { homedir } from "node:os";
import { join } from "node:path";
import type { Environment } from "./proxy.ts";

/** Keys are in lower case, and a nested one has a name such as `s3.endpoint_url`. An empty value is undefined. */
export type Section = Readonly<Record<string, string | undefined>>;

export interface SharedFiles {
  readonly config: string;
  readonly credentials: string;
}

/** A missing file is empty. So is one in a directory that this user may not enter, as for the AWS CLI. */
export async function readSharedFiles(env: Environment): Promise<SharedFiles> {
  const read = async (given: string) => {
    const path = expanded(given, env);
    const found = await stat(path).catch(() => undefined);
    return found === undefined || found.isDirectory() ? "" : readFile(path, "utf8");
  };
  return {
    config: await read(env.AWS_CONFIG_FILE || "~/.aws/config"),
    credentials: await read(env.AWS_SHARED_CREDENTIALS_FILE || "~/.aws/credentials"),
  };
}

/** Replaces a leading `~/` by the home directory. */
export function expanded(path: string, env: Environment): string {
  return path.startsWith("~/") ? join(env.HOME || env.USERPROFILE || homedir(), path.slice(2)) : path;
}

/** The profile's settings from both files, with those of its services. Undefined if neither file has it. */
export function profileOf(name: string, files: SharedFiles): Section | undefined {
  const config = sectionsOf(files.config);
  const found = [
    config.get(normalized(`profile ${name}`)),
    name === "default" ? config.get(name) : undefined,
    sectionsOf(files.credentials).get(name),
  ];
  if (found.every((section) => section === undefined)) return undefined;
  const own: Section = Object.assign({}, ...found);
  const services = config.get(normalized(`services ${own.services}`));
  // botocore reads a service's endpoint only from that section. Ignoring one in the profile would send the backups to
  // AWS.
  return { ...services, ...own, "s3.endpoint_url": services?.["s3.endpoint_url"] ?? own["s3.endpoint_url"] };
}

function sectionsOf(text: string): ReadonlyMap<string, Section> {
  const sections = new Map<string, Record<string, string | undefined>>();
  let section: Record<string, string | undefined> = {};
  /** A key without a value. The lines that are indented further belong to it. */
  let parent: { readonly key: string; readonly indent: number } | undefined;
  for (const line of text.replace(/^\ufeff/, "").split(/\r?\n/)) {
    if (/^\s*[#;]/.test(line)) continue;
    const title = /^\s*\[([^\]]+)\]/.exec(line)?.[1];
    if (title !== undefined) {
      const name = normalized(title);
      section = sections.get(name) ?? {};
      sections.set(name, section);
      parent = undefined;
      continue;
    }
    const [, { length: indent } = "", written, rest = ""] = /^(\s*)([^=\s]+)\s*=(.*)$/.exec(line) ?? [];
    if (written === undefined) continue;
    const key = written.toLowerCase();
    const value = rest.replace(/\s[#;].*$/, "").trim() || undefined;
    if (parent !== undefined && indent > parent.indent) section[`${parent.key}.${key}`] = value;
    else {
      section[key] = value;
      parent = value === undefined ? { key, indent } : undefined;
    }
  }
  return sections;
}

/** A section's title without extra spaces, and without the quotes around a name. */
function normalized(title: string): string {
  const spaced = title.trim().replace(/\s+/g, " ");
  return spaced.replace(/^(profile|services) (["'])(.+)\2$/, "$1 $3");
}
