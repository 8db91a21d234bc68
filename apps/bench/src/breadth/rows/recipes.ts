/** All rows of the recipes. */
import type { Row } from "../row.ts";
import { LOCK_ROWS } from "./recipes-locks.ts";
import { MEMBER_ROWS } from "./recipes-members.ts";
import { QUEUE_ROWS } from "./recipes-queues.ts";
import { VALUE_ROWS } from "./recipes-values.ts";

export const RECIPE_ROWS: readonly Row[] = [...LOCK_ROWS, ...QUEUE_ROWS, ...VALUE_ROWS, ...MEMBER_ROWS];
