/** The swarm `background` of tier 2: what a server does by itself, without a request. */
import { type EnsemblesResult, runStory } from "../ensembles/run.ts";
import { type Story, World } from "../ensembles/world.ts";
import { cleanup } from "./cleanup.ts";
import { discardedState } from "./discarded-state.ts";
import { localSessions } from "./local-sessions.ts";
import { readOnlyMode } from "./read-only-mode.ts";

/** A seed's story is the one at its remainder. */
const STORIES: readonly ((world: World) => Story)[] = [cleanup, readOnlyMode, localSessions, discardedState];

/** Runs the story of a seed to its end or to the first violation. Never rejects. */
export function runBackground(
  seed: number,
  { trace }: { readonly trace?: (line: string) => void } = {},
): Promise<EnsemblesResult> {
  return runStory(new World(seed, trace, { logEntriesKept: 0 }), backgroundStoryOf(seed));
}

export function backgroundStoryOf(seed: number): (typeof STORIES)[number] {
  return STORIES[seed % STORIES.length] as (typeof STORIES)[number];
}
