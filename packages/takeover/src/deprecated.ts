/** Names of earlier releases. */
import type { Cutover } from "./agent/stage-file.ts";
import type { CommandOptions } from "./operator/command-session.ts";
import type { HostPort } from "./settings.ts";

/** @deprecated Use {@link Cutover}. */
export type Mark = Cutover;

/** @deprecated Use {@link HostPort}. */
export type Place = HostPort;

/** @deprecated Use {@link CommandOptions}. */
export type Wishes = CommandOptions;
