/** The four-letter words that the server answers. Their answers are in `words.ts`. */
export const FOUR_LETTER_WORDS = [
  ...(["conf", "cons", "crst", "dirs", "dump", "envi", "gtmk", "hash", "isro"] as const),
  ...(["mntr", "ruok", "srst", "srvr", "stat", "stmk", "well", "wchc", "wchp", "wchs"] as const),
] as const;

export type FourLetterWord = (typeof FOUR_LETTER_WORDS)[number];
