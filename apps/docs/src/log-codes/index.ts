/** Every log code and every error that stops a server. After a change, `pnpm generate` rewrites the page. */
import { BACKUPS } from "./backups.ts";
import { CLIENTS } from "./clients.ts";
import { ENSEMBLE } from "./ensemble.ts";
import { HARMLESS } from "./harmless.ts";
import { STARTUP } from "./startup.ts";
import { TAKEOVER } from "./takeover.ts";
import type { Topic } from "./topic.ts";

export const TOPICS: readonly Topic[] = [...STARTUP, ...ENSEMBLE, ...CLIENTS, ...BACKUPS, ...TAKEOVER, ...HARMLESS];
