/** All rows of a server with default settings. */
import type { Row } from "../row.ts";
import { SESSION_ROWS } from "./server-sessions.ts";
import { WORD_ROWS } from "./server-words.ts";
import { ZNODE_ROWS } from "./server-znodes.ts";

export const SERVER_ROWS: readonly Row[] = [...ZNODE_ROWS, ...SESSION_ROWS, ...WORD_ROWS];
