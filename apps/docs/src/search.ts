/** The site's search: one entry for each section of each page. */
import MiniSearch from "minisearch";
import { stemmer } from "stemmer";

export interface Entry {
  /** Relative to the site's root, with the section's id. */
  readonly url: string;
  readonly page: string;
  readonly heading: string;
  readonly text: string;
  /** How much it counts beside others that fit as well: the manual goes before the internals. */
  readonly weight: number;
}

/** Words of a question that say nothing of its subject. */
const SMALL_WORDS = new Set(
  "a an and are be can do does for from how i if in is it my not of on or that the this to was what when where which who why with you".split(
    " ",
  ),
);

export class Search {
  private readonly entries: readonly Entry[];
  private readonly index: MiniSearch;

  constructor(entries: readonly Entry[]) {
    this.entries = entries;
    this.index = new MiniSearch({
      fields: ["page", "heading", "text"],
      // Settings and words of commands are found whole, and by their parts.
      tokenize: (text) => [...text.matchAll(/[\p{L}\p{N}_]+(?:[.-][\p{L}\p{N}_]+)*/gu)].flatMap(partsOf),
      // The stem matches other forms of a word. The word itself matches a query that is still being typed.
      processTerm: (term) => (isSmall(term) ? null : [...new Set([stemmer(term), term.toLowerCase()])]),
      searchOptions: { processTerm: (term) => (isSmall(term) ? null : stemmer(term)) },
    });
    this.index.addAll(entries.map((entry, id) => ({ id, ...entry })));
  }

  /** The best sections for what somebody typed. */
  find(query: string, most = 10): readonly Entry[] {
    const found = this.index.search(query, {
      boost: { heading: 3, page: 2 },
      // Only a word that no page has is taken for an unfinished or misspelt one.
      prefix: (term, at, terms) => at === terms.length - 1 && !this.has(term),
      fuzzy: (term) => (term.length > 5 && !this.has(term) ? 0.15 : false),
      boostDocument: (id) => this.entries[id as number]?.weight ?? 1,
    });
    // A section with all that was asked for goes before one that has a single word of it often.
    const asked = new Set(found.flatMap(({ queryTerms }) => queryTerms)).size;
    const phrase = wordsOf(query);
    return found
      .map(({ id, score, queryTerms }) => ({
        id,
        score: score * (queryTerms.length / asked) ** 2 * phraseBoost(this.entries[id as number] as Entry, phrase),
      }))
      .sort((a, b) => b.score - a.score)
      .slice(0, most)
      .map(({ id }) => this.entries[id as number] as Entry);
  }

  private has(term: string): boolean {
    return this.index.search(term, { processTerm: (stem) => stem }).length > 0;
  }
}

/** A section that has several typed words side by side goes first, above all if they are in its heading. */
function phraseBoost({ heading, text }: Entry, phrase: string): number {
  if (!phrase.trim().includes(" ")) return 1;
  if (wordsOf(heading).includes(phrase)) return 3;
  return wordsOf(text).includes(phrase) ? 1.5 : 1;
}

/** The words in lower case, each between two spaces. */
function wordsOf(text: string): string {
  return ` ${
    text
      .toLowerCase()
      .match(/[\p{L}\p{N}_]+/gu)
      ?.join(" ") ?? ""
  } `;
}

function isSmall(word: string): boolean {
  return SMALL_WORDS.has(word.toLowerCase());
}

function partsOf([word]: readonly string[]): readonly string[] {
  const whole = word as string;
  const parts = whole.split(/[._-]/);
  return parts.length === 1 ? parts : [whole, ...parts];
}
