/** The swarm `background` of tier 2: what a server does by itself, without a request. */
import { type EnsemblesResult, runStory } from "../ensembles/run.ts";
import { type Story, World } from "../ensembles/world.ts";
import { cleanup } from "./cleanup.ts";
import { discardedState } from "./discarded-state.ts";
import { drains } from "./drains.ts";
import { fullLogs } from "./full-logs.ts";
import { localSessions } from "./local-sessions.ts";
import { QUOTAS_PLAN, quotas } from "./quotas.ts";
import { readOnlyMode } from "./read-only-mode.ts";
import { SLOW_CATCH_UP_PLAN, slowCatchUp } from "./slow-catch-up.ts";
import { SLOW_RECEIVER_PLAN, slowReceiver } from "./slow-receiver.ts";

/** A seed selects its story by its remainder. */
const STORIES: readonly ((world: World) => Story)[] = [
  cleanup,
  readOnlyMode,
  localSessions,
  discardedState,
  fullLogs,
  slowCatchUp,
  slowReceiver,
  drains,
  quotas,
];
const PLANS = new Map<(typeof STORIES)[number], ConstructorParameters<typeof World>[2]>([
  [slowCatchUp, SLOW_CATCH_UP_PLAN],
  [slowReceiver, SLOW_RECEIVER_PLAN],
  [quotas, QUOTAS_PLAN],
]);
/** Low seeds choose among fewer stories, so that a new story does not change what they do. */
const EARLIER = [
  { seedMax: 1000, stories: 4 },
  { seedMax: 10_000, stories: 5 },
  { seedMax: 20_000, stories: 6 },
  { seedMax: 30_000, stories: 7 },
  { seedMax: 40_000, stories: 8 },
];

/** Runs the story of a seed to its end or to the first violation. Never rejects. */
export function runBackground(
  seed: number,
  { trace }: { readonly trace?: (line: string) => void } = {},
): Promise<EnsemblesResult> {
  const story = backgroundStoryOf(seed);
  return runStory(new World(seed, trace, { logEntriesKept: 0, ...PLANS.get(story) }), story);
}

export function backgroundStoryOf(seed: number): (typeof STORIES)[number] {
  const stories = EARLIER.find(({ seedMax }) => seed <= seedMax)?.stories ?? STORIES.length;
  return STORIES[seed % stories] as (typeof STORIES)[number];
}
