/** The types of the table of log codes. */

/** One log line or error message of the server, with its remedy. All texts are Markdown. */
export interface Message {
  /** The `code` field of the log line. An error that a command prints as plain text has none. */
  readonly code?: `${Uppercase<string>}_${Uppercase<string>}`;
  /** A part of the text in the sources, in which `…` matches anything. */
  readonly text: string;
  /** What has happened, unless the text already explains it. */
  readonly meaning?: string;
  /** What the operator should do, if anything. */
  readonly action?: string;
}

/** One section of the page. Other pages link to its heading. */
export interface Topic {
  readonly heading: string;
  readonly intro?: string;
  readonly messages: readonly Message[];
}
