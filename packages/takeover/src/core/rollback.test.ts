import { expect, it } from "vitest";
import type { AgentState } from "./agent-state.ts";
import { abandon } from "./rollback.ts";

// kills mutation: stop-restarted-zookeeper
it("an aborted rollback leaves no ZooKeeper at the barrier, although a supervisor restarts it", () => {
  const zooKeeper = { isRunning: true, isBlocked: false };
  const task = abandon({} as AgentState);
  for (let next = task.next(); next.done !== true;) {
    const { name } = next.value;
    if (name === "block") zooKeeper.isBlocked = true;
    // The supervisor's start succeeds until the fence is closed.
    if (name === "stopZooKeeper") zooKeeper.isRunning = !zooKeeper.isBlocked;
    next = task.next(name === "isBlocked" ? zooKeeper.isBlocked : true);
  }
  expect(zooKeeper).toEqual({ isRunning: false, isBlocked: true });
});
