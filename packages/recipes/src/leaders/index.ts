/** Leader elections: a latch that holds leadership, and a selector that runs a function as the leader. */
export { LeaderLatch, type LeaderLatchEvents, type LeaderLatchOptions } from "./leader-latch.ts";
export { LeaderSelector, type LeaderSelectorOptions } from "./leader-selector.ts";
export { type ObserveLeaderOptions, observeLeader } from "./observe-leader.ts";
export type { Participant } from "./participants.ts";
