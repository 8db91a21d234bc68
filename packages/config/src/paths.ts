/**
 * Refuses a doubtful path in any setting. Nearly every text is a valid path, so a slip would name a new file or
 * directory. After one in `dataDir`, the server would serve an empty tree.
 */
import { resolve, sep } from "node:path";
import { type Assignment, type ConfigurationInput, type Finding, problem, redacted } from "./input.ts";
import type { Selection } from "./selection.ts";
import { SETTINGS } from "./settings.ts";
import { likelyMistakeIn } from "./text/as-typed.ts";
import { jaasFilePath } from "./text/jvm-flags.ts";

export function* checkPaths({ holdsData = () => false }: ConfigurationInput, chosen: Selection): Generator<Finding> {
  for (const [key, given] of chosen.origins) {
    const { placeholder } = SETTINGS[key];
    if (placeholder !== "file" && placeholder !== "folder") continue;
    const mistake = mistakeIn(given);
    const holder = placeholder === "folder" ? candidatesOf(given).find(holdsData) : undefined;
    const path = resolve(given.value);
    if (mistake === undefined && (holder === undefined || holder === path)) continue;
    const data = holder && `The data is in ${redacted(holder)}: name that directory, or move it to a plain path first`;
    const sentences = [`is the path ${redacted(path)}${mistake === undefined ? "" : `: ${mistake}`}`, data];
    yield problem(given, sentences.filter(Boolean).join(". "));
  }
}

/** Where an earlier start may have put the data: the path with its quotes, the path, and each part before a remark. */
function candidatesOf({ value, quoted }: Assignment): string[] {
  const parts = [...value.matchAll(/(?<=.)(?:[\s#\uff03;!,([]|\/[/*])/g)].map(({ index }) => value.slice(0, index));
  return [quoted ?? value, value, ...parts].map((path) => resolve(path));
}

function mistakeIn(given: Assignment): string | undefined {
  const value = given.key === "java.security.auth.login.config" ? jaasFilePath(given.value) : given.value;
  const known = lostBackslash(given) ?? likelyMistakeIn(value);
  if (known !== undefined) return known;
  if (/\s[\w.]+=|^=/.test(value)) return "write each setting on a line of its own, with one =";
  if (/\{\{|^<.*>$/.test(value)) return "a template's placeholder was not filled in";
  // The two joiners belong to the spelling of some languages.
  if (/(?!\u200c|\u200d)[\p{Cc}\p{Cf}]/u.test(value)) return "remove its invisible characters";
  return sep === "/" && /^([a-z]:|\.*\\)/i.test(value) ? "that is a path of Windows" : undefined;
}

/** Finds backslashes in a file's value that vanish or begin an escape, as in C:\zookeeper\data. */
function lostBackslash({ entry }: Assignment): string | undefined {
  if (entry === undefined) return undefined;
  const { raw, joined } = entry;
  // A line that was joined on purpose is the rest of a path. A line that is a setting was joined by the last backslash
  // of a path.
  const own = joined.some((line) => /^[\w.]+\s*[=:]/.test(line)) ? `${raw.slice(0, -joined.join("").length)}\\` : raw;
  if (own === raw && !/\\(?![\\ :=#!u])/.test(raw.replace(/\\\\/g, ""))) return undefined;
  const meant = own.replace(/\\\\?/g, "/");
  return `a backslash is dropped, starts an escape or joins the next line. Write ${meant}`;
}
