/** A container's inputs, and the plan that an image family derives from them. This module does no I/O. */
import { removalOf } from "@rookery/config/internal/text";
import { isUndecoded, NOT_TEXT } from "@rookery/credentials/internal";

/** Invalid input. The message says what to do. */
export class Refusal extends Error {}

export interface Container {
  readonly variables: Variables;
  /** The directories that outlive the container. */
  readonly volumes: readonly string[];
  /** The directory into which {@link Plan.files} are written. */
  readonly memory: string;
  fullHostname(): string;
  read(path: string): string;
  list(directory: string): readonly string[];
}

/** A line of zoo.cfg. One without a value is left out, and a later one wins. */
export type Line = readonly [key: string, value: string | undefined];

export interface Plan {
  readonly lines: readonly Line[];
  readonly myid: string;
  /**
   * Whether zoo.cfg is written once, to where the container's command may edit it. Otherwise each start generates it
   * again.
   */
  readonly keepsFile: boolean;
  /** An operator program changes the lines with each reconfig, so the next container has the new members. */
  readonly followsMembers?: true;
  /** The contents of files with secrets, by file name. */
  readonly files?: Readonly<Record<string, string>>;
  /** System properties for the server and for zkCli.sh. */
  readonly flags?: string;
  /** The SASL users to whom the root of a new tree is restricted. */
  readonly owners?: readonly string[];
  readonly warnings?: readonly string[];
}

/** The variables that Kubernetes injects for every service, including one named zookeeper. */
const SERVICE_VARIABLE = /_(SERVICE_(HOST|PORT)(_\w+)?|PORT_\d+_(TCP|UDP|SCTP)_\w+)$/;

/** The environment variables. Records which were read, so that unused ones can be reported. An empty one is unset. */
export class Variables {
  readonly #values: ReadonlyMap<string, string>;
  readonly #asked = new Set<string>();

  constructor(values: Readonly<Record<string, string | undefined>>) {
    const all = Object.entries(values).map(([name, value = ""]) => [name, value] as const);
    this.#values = new Map(
      all.filter(([name, value]) => value.trim() !== "" && !value.startsWith("tcp://") && !SERVICE_VARIABLE.test(name)),
    );
  }

  get(name: string): string | undefined {
    this.#asked.add(name);
    return checkedText(name, this.#values.get(name)?.replace(/[\r\n]+$/, ""));
  }

  names(pattern: RegExp): readonly string[] {
    return [...this.#values.keys()].filter((name) => pattern.test(name));
  }

  unused(): readonly string[] {
    return this.names(/^(ZOO_(?!(CONF|LOG)_DIR$|HC_TIMEOUT$|DATADIR_)|ZOOKEEPER_|JMXPORT$|KAFKA_JMX_)/).filter(
      (name) => !this.#asked.has(name),
    );
  }
}

/** The keys that demand authentication, HTTPS or an audit log, without their dots. No image passes them on. */
const DEMANDS =
  /^ZOO(KEEPER)?(SESSIONREQUIRE|ENFORCEAUTH|QUORUMAUTH\w*SASL$|ADMIN(FORCEHTTPS|NEEDCLIENTAUTH)|AUDITENABLE)/;

/** Refuses a variable that asks for a protection, and that the image's family has not read. */
export function refuseIgnoredProtections(variables: Variables): void {
  for (const name of variables.unused().filter((name) => DEMANDS.test(name.replaceAll("_", "")))) {
    if (/^(false|no)$/i.test(variables.get(name) ?? "")) continue;
    throw new Refusal(
      `${name} has no effect in this image. Use the ROOKERY_ variable that \`rookery settings\` lists, or remove it`,
    );
  }
}

export function checkedText(name: string, text: string | undefined): string | undefined {
  if (isUndecoded(text ?? "")) throw new Refusal(`${name} ${NOT_TEXT}`);
  return text;
}

export function split(text: string | undefined, separator: RegExp): readonly string[] {
  return (text ?? "")
    .split(separator)
    .map((part) => part.trim())
    .filter((part) => part !== "");
}

/**
 * The words of a variable that the official image writes to zoo.cfg one per line, without comments. A comment begins
 * with a word that starts with `#` or `!`. It runs to the end of the line, but a KEY=VALUE word in it stays in force,
 * as in that image. YAML may have folded a comment and the settings below it into one line.
 */
export function wordsOf(name: string, text: string | undefined): { words: string[]; warnings: string[] } {
  const words: string[] = [];
  const warnings: string[] = [];
  for (const line of split(text, /\n/)) {
    let isComment = false;
    for (const word of split(line, /[\t-\r ]/)) {
      isComment ||= /^[#!]/.test(word);
      const key = /^[\w.-]+(?==)/.exec(word)?.[0];
      if (!isComment || key !== undefined) words.push(word);
      if (isComment && key !== undefined)
        warnings.push(`${name} sets ${key} after a comment, and it takes effect. To disable it, write #${key}=…`);
    }
  }
  return { words, warnings };
}

/** Parses entries such as `tickTime=2000`. An error names the entry by its position: it may be part of a password. */
export function linesOf(name: string, entries: readonly string[]): readonly Line[] {
  return entries.map((entry, index) => {
    const at = entry.indexOf("=");
    if (at < 1) throw new Refusal(`entry ${index + 1} of ${name} must be KEY=VALUE, without spaces`);
    return [entry.slice(0, at).trim(), entry.slice(at + 1).trim()];
  });
}

export function idOf(name: string, text: string | undefined): string | undefined {
  if (text === undefined || /^\s*\d{1,10}\s*$/.test(text)) return text && `${Number(text)}`;
  throw new Refusal(`${name} must be a server id, but is ${JSON.stringify(text)}`);
}

/**
 * The directory, if it is on a volume. The state is unusable without its log, so the log is never put on ephemeral
 * storage.
 */
export function ifPersistent({ volumes }: Container, directory: string): string | undefined {
  return volumes.some((volume) => `${directory}/`.startsWith(`${volume}/`)) ? directory : undefined;
}

/** The mount points in /proc/self/mountinfo, except anonymous volumes, whose names are 64 hexadecimal digits. */
export function volumesIn(mountinfo: string): readonly string[] {
  return mountinfo.split("\n").flatMap((line) => {
    const [, , , source = "", point = "/"] = line.split(" ");
    return point === "/" || /\/[0-9a-f]{64}(\/_data)?$/.test(source) ? [] : [point];
  });
}

export function textOf(lines: readonly Line[]): string {
  const values = new Map(lines.filter(([, value]) => value !== undefined));
  return [...values].map(([key, value = ""]) => `${key}=${value.replace(/\r?\n/g, "\\n")}\n`).join("");
}

/**
 * Refuses removed names, as the server does. That would be too late: without its members, the container would have
 * written the zoo.cfg of a standalone server, and imported ZooKeeper's data as one.
 */
export function refuseRemoved(names: readonly string[]): void {
  for (const name of names) {
    const removal = removalOf(name);
    if (removal !== undefined) throw new Refusal(`${name} ${removal}`);
  }
}
