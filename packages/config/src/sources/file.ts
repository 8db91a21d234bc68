/** The settings of zoo.cfg. */

import {
  type Assignment,
  type ConfigurationInput,
  type Finding,
  type NamedFile,
  problem,
  redacted,
  type SourceItem,
  warning,
} from "../input.ts";
import { cleanValue, familyOf, misspeltProtection, unknownKey } from "../keys.ts";
import { isProtective, PROTECTIVE_KEYS } from "../protections.ts";
import { listOfKey } from "../settings/sasl.ts";
import { isSetting } from "../settings.ts";
import { checkIgnoredName, checkMisread } from "../system-properties.ts";
import { trimmed } from "../text/as-typed.ts";
import { parseProperties } from "../text/properties.ts";
import { classifyZookeeperKey } from "../zookeeper-keys.ts";

export function* fromFile({ file }: ConfigurationInput): Generator<SourceItem> {
  if (file === undefined) return;
  const given = yield* entriesOf(file);
  const last = new Map(given.filter(({ key }) => familyOf(key) === undefined).map((entry) => [entry.key, entry]));
  for (const entry of given) {
    const final = last.get(entry.key);
    if (final === undefined) yield entry;
    else if (final.value !== entry.value)
      yield warning("SETTING_DUPLICATE", `${entry.key} is set twice: ${final.place} overrides ${entry.place}`);
  }
  yield* mergeNumberedLists([...last.values()]);
}

export function* entriesOf({ path, text, hasBom }: NamedFile): Generator<Finding, readonly Assignment[]> {
  const { entries, problems } = parseProperties(text);
  for (const { line, message } of problems)
    yield problem({ key: "", value: "", place: `${path}:${line}`, source: "file" }, message);
  const all: Assignment[] = [];
  for (const entry of entries) {
    const place = `${path}:${entry.line}`;
    const name = trimmed(entry.key);
    const swallowed = entry.joined.filter(isEntry);
    const protective = swallowed.find((line) => isProtective(settingOf(keyOfLine(line))));
    const [shown] = protective === undefined ? swallowed : [protective];
    if (shown !== undefined) {
      const text = `the backslash at the end of a line makes ${JSON.stringify(redacted(shown))} a part of ${name}`;
      yield protective === undefined
        ? warning("CONFIG_LINE_CONTINUED", `${text} (${place})`)
        : problem({ key: "", value: "", place, source: "file" }, `${text}: remove it`);
    }
    // The takeover's commands and flags may name ZooKeeper's settings.
    const buried = name.startsWith("takeover.")
      ? undefined
      : PROTECTIVE_KEYS.find((key) => entry.value.includes(`${key}=`));
    if (buried !== undefined && protective === undefined) {
      const wrong = { key: name, value: "", place, source: "file", near: buried, secret: true } as const;
      yield problem(wrong, `has ${buried} in its value, where it has no effect: begin a line with that key`);
    }
    // A system property's name was copied into the file. ZooKeeper would prefix it with `zookeeper.` again.
    const key = name.replace(/^zookeeper\./, "");
    const given: Assignment = { key, ...cleanValue(entry.value), place, source: "file", entry };
    const isOverlooked = key !== name && isSetting(settingOf(key));
    // Java trims only ASCII, and takes a byte-order mark for a part of the first key.
    const isLiteral = name === entry.key && given.quoted === undefined && !(hasBom && entry.line === 1);
    if (key !== name && !isOverlooked && classifyZookeeperKey(key, given.value)?.type === "refuse")
      yield unknownKey({ ...given, key: name }, misspeltProtection(key));
    else if (!isOverlooked || (yield* checkIgnoredName(name, given))) {
      const checked = checkMisread(given, isLiteral);
      if ("type" in checked) yield checked;
      else all.push(checked);
    }
  }
  return all;
}

/** Joins `superUser=a` and `superUser.1=b` to one `superUser=a,b`, at the place of the first. */
export function mergeNumberedLists(entries: readonly Assignment[]): readonly Assignment[] {
  const lists = new Map<string, Assignment>();
  for (const entry of entries) {
    const key = settingOf(entry.key);
    const before = lists.get(key);
    lists.set(
      key,
      before === undefined
        ? { ...entry, key }
        : { ...before, value: [before.value, entry.value].filter(Boolean).join(",") },
    );
  }
  return [...lists.values()];
}

/** Whether a line looks like a setting of its own, although a backslash has joined it to the line before. */
function isEntry(line: string): boolean {
  const key = keyOfLine(line);
  return isSetting(settingOf(key)) || familyOf(key) !== undefined || classifyZookeeperKey(key, "") !== undefined;
}

function keyOfLine(line: string): string {
  return /^([\w.]+)\s*[=:]/.exec(line)?.[1] ?? "";
}

function settingOf(key: string): string {
  return listOfKey(key) ?? key;
}
