/** One address stands for several servers, and some connections to it reach a server that is gone. */
import { expect, it } from "vitest";
import { connectIn } from "../src/client.ts";
import { World } from "./world.ts";

it.each([
  { timeoutMs: 120_000, lost: ["unopened", "unopened"], backMs: 11_000 },
  { timeoutMs: 30_000, lost: ["unread"], backMs: 16_000 },
  { timeoutMs: 6000, lost: ["unopened"], backMs: 3500 },
] as const)(
  "a client behind a load balancer keeps a session of $timeoutMs ms when the next connections are $lost",
  async ({ timeoutMs, lost, backMs }) => {
    const world = new World(timeoutMs, 1);
    const connecting = connectIn(world.environment, "balancer:2181", { sessionTimeoutMs: timeoutMs });
    await world.run(100);
    const zk = await connecting;
    world.lostDials.push(...lost);
    world.breakConnection();
    await world.run(1000);
    expect(zk.state).toBe("suspended");
    await world.run(backMs);
    expect([zk.state, world.lostDials.length, world.ended.size]).toEqual(["connected", 0, 0]);
  },
);
