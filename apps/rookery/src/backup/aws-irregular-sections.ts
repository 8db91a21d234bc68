/**
 * Sections of the shared files whose titles the AWS SDK ignores: `[night backup]`, `[profile büro]`, `[ default ]`.
 * Release 1.1 reads them, so backups that use them must keep working.
 */
import { readFile } from "node:fs/promises";
import { homedir } from "node:os";
import { join } from "node:path";
import type { Environment } from "./proxy.ts";

export type Section = Readonly<Record<string, string | undefined>>;
export type Sections = Readonly<Record<string, Section>>;

/** The titles that the SDK reads. */
const REGULAR_TITLE = /^(?:\S+|(?:profile|services|sso-session) (["']?)[\w@+.%:/-]+\1)$/;

/** Adds them to what the SDK has found, under its names: `NAME` and `services.NAME`. */
export async function withIrregularSections(found: Sections, env: Environment): Promise<Sections> {
  // The SDK, too, takes a file that it cannot read for an empty one.
  const read = (path: string | undefined, name: string) =>
    readFile(path || join(env.HOME || homedir(), ".aws", name), "utf8").catch(() => "");
  const sections = new Map(Object.entries(found));
  for (const [title, section] of irregularSections(await read(env.AWS_CONFIG_FILE, "config"))) {
    const name = title.replace(/^profile |^(services) /, (_, services) => (services ? "services." : ""));
    if (name !== title || title === "default") sections.set(name, { ...section, ...sections.get(name) });
  }
  for (const [name, section] of irregularSections(await read(env.AWS_SHARED_CREDENTIALS_FILE, "credentials")))
    sections.set(name, { ...sections.get(name), ...section });
  return Object.fromEntries(sections);
}

/** A setting that is indented below another one gets the names of both, such as `s3.endpoint_url`. */
function irregularSections(text: string): [title: string, Section][] {
  const sections: [string, Section][] = [];
  let section: Record<string, string> = {};
  let above = "";
  for (const line of text.split(/\r?\n/)) {
    const title = /^\s*\[([^\]]+)\]/.exec(line)?.[1];
    if (title !== undefined) {
      section = {};
      if (!REGULAR_TITLE.test(title)) sections.push([title.trim().replace(/\s+/g, " "), section]);
    }
    const [, indent, key, value] = /^(\s*)(\w+)\s*=\s*(.*?)(?:\s+[#;].*)?\s*$/.exec(line) ?? [];
    if (key === undefined) continue;
    if (indent === "") above = key;
    if (value) section[indent === "" ? key : `${above}.${key}`] = value;
  }
  return sections;
}
