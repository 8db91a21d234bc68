/** What is needed to read settings. It loads none of the server's code, so commands that only read them start quickly. */
export { type MemberEntry, membership } from "./ensemble/members.ts";
export { LOG_LEVELS, logLevelOf } from "./log-level-aliases.ts";
export { DEFAULT_OPTIONS } from "./options.ts";
export { FOUR_LETTER_WORDS } from "./report/word-names.ts";
export { TLS_DEFAULTS } from "./secure/tls-options.ts";
