/** Completes words with Tab: commands, their options, and paths that are on the servers at this moment. */
import type { Client } from "@rookery/client";
import { allChildren } from "./all-children.ts";
import { type Command, hyphens } from "./command.ts";
import { plain } from "./output.ts";
import { childPath } from "./walk.ts";
import { quoted, tokensOf } from "./words.ts";

/** The form that `node:readline` wants: the possible texts, and the part of the line that they replace. */
export type Completion = [readonly string[], string];

/** How many paths are listed at most. */
const LISTED_MAX = 100;
/** How long a server may take to answer, in milliseconds. */
const ANSWER_MS = 2000;

export async function complete(
  line: string,
  commands: readonly Command[],
  client: Client | undefined,
): Promise<Completion> {
  const { before, token } = parts(line);
  const begins = (words: readonly string[]) =>
    words.filter((word) => word.toLowerCase().startsWith(token.toLowerCase()));
  const names = commands.map(({ name }) => name);
  const [name, ...rest] = before;
  if (name === undefined) return [begins(names).map(spaced), token];
  const command = commands.find((each) => each.name === name);
  const option = rest.at(-1)?.replace(/^-+/, "");
  const spec = option !== undefined && rest.at(-1)?.startsWith("-") ? command?.options[option] : undefined;
  if (spec?.value !== undefined && spec.choices !== undefined) return [begins(spec.choices).map(spaced), token];
  if (token.startsWith("-")) {
    const options = command === undefined ? [] : Object.keys(command.options).map((each) => hyphens(command, each));
    return [begins([...options, "--json"]).map(spaced), token];
  }
  if (/^["']?\//.test(token)) return completePath(token, client);
  const { words } = command ?? {};
  if (words === "commands") return [begins(names), token];
  if (words === "none") return [[], token];
  if (words !== undefined) return [begins(words), token];
  return token === "" && client !== undefined ? [["/"], token] : [[], token];
}

/** The finished words, and the word at the cursor with its opening quote. */
function parts(line: string): { readonly before: readonly string[]; readonly token: string } {
  // A letter at the cursor begins a word or extends the last one.
  const tokens = tokensOf(`${line}x`);
  return { before: tokens.slice(0, -1), token: (tokens.at(-1) as string).slice(0, -1) };
}

async function completePath(token: string, client: Client | undefined): Promise<Completion> {
  const typed = token.replace(/^["']/, "");
  const slash = typed.lastIndexOf("/");
  const parent = slash === 0 ? "/" : typed.slice(0, slash);
  const begun = typed.slice(slash + 1);
  let children: readonly string[] = [];
  try {
    if (client !== undefined)
      ({ children } = await allChildren(client, parent, { signal: AbortSignal.timeout(ANSWER_MS) }));
  } catch {
    // Without an answer there is nothing to offer.
  }
  // A name that could control the terminal is not offered. People can still type it.
  const names = children.filter((name) => name.startsWith(begun) && plain(name) === name).sort();
  const [only] = names;
  if (only !== undefined && names.length === 1) return [[quoted(childPath(parent, only)) ?? ""], token];
  const prefix = commonPrefix(names);
  // A path with a blank needs a quote. The quote is closed when the path is complete.
  const quote = /^["']/.exec(token)?.[0] ?? (/\s/.test(childPath(parent, prefix)) ? '"' : "");
  if (prefix.length > begun.length) return [[`${quote}${childPath(parent, prefix)}`], token];
  const paths = names.slice(0, LISTED_MAX).map((name) => `${quote}${childPath(parent, name)}`);
  if (names.length > LISTED_MAX) paths.push(`… ${names.length} in all`);
  return [paths, token];
}

function commonPrefix(sorted: readonly string[]): string {
  const first = sorted[0] ?? "";
  const last = sorted.at(-1) ?? "";
  let length = 0;
  while (length < first.length && first[length] === last[length]) length++;
  return first.slice(0, length);
}

function spaced(word: string): string {
  return `${word} `;
}
