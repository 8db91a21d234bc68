/** The swarm `ensembles` of tier 2. */
import type { Violation } from "../violation.ts";
import { STORIES } from "./stories.ts";
import { type Story, World } from "./world.ts";

/** Seeds up to 1000 choose among so many stories, so that a new story does not change what they do. */
const FIRST_STORIES = 6;

export interface EnsemblesResult {
  readonly violation: Violation | undefined;
  readonly events: number;
  /** How long the run was, in virtual milliseconds. */
  readonly ms: number;
  /** Equal for two runs of one seed. */
  readonly hash: number;
  readonly counts: World["counts"];
}

/** Runs the story of a seed to its end or to the first violation. Never rejects. */
export function runEnsembles(
  seed: number,
  { trace }: { readonly trace?: (line: string) => void } = {},
): Promise<EnsemblesResult> {
  return runStory(new World(seed, trace), storyOf(seed));
}

export async function runStory(world: World, story: (world: World) => Story): Promise<EnsemblesResult> {
  await world.run(story(world));
  const { violation, events, now, hash, counts } = world;
  return { violation, events, ms: Math.floor(now / 1000), hash: hash.value, counts };
}

export function storyOf(seed: number): (typeof STORIES)[number] {
  return STORIES[seed % (seed > 1000 ? STORIES.length : FIRST_STORIES)] as (typeof STORIES)[number];
}
