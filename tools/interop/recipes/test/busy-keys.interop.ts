/** A busy key of `Locks`, shared with other libraries. The server deletes no container here, so only we can. */

import { setTimeout as sleep } from "node:timers/promises";
import { Locks } from "@rookery/recipes";
import { expect, it } from "vitest";
import type { Handle } from "../src/helper.ts";
import { freshPath, keepContainers, LONG_MS, world } from "../src/world.ts";

keepContainers();

const ROUNDS = 100;

type WithLock = (work: () => Promise<void>) => Promise<unknown>;

it.each([
  ["Curator", (path: string) => world.curator.open("mutex", path)],
  ["kazoo", (path: string) => world.kazoo.open("lock", path, "-lock-")],
])("%s shares a busy key with ours, whose znode stays", async (_, open) => {
  const path = freshPath("keys");
  const znodes = await share(path, withLockOf(await open(`${path}/key`)));
  expect(znodes.size).toBe(1);
});

/** Both sides pause, so that the key is often free. Returns the `czxid` of each znode that the key has had. */
async function share(path: string, theirs: WithLock): Promise<Set<unknown>> {
  const ours: WithLock = (work) => new Locks(world.zk, path).withLock("key", work);
  const znodes = new Set();
  let holders = 0;
  const work = async () => {
    expect(++holders).toBe(1);
    znodes.add((await world.zk.exists(`${path}/key`))?.czxid);
    holders--;
  };
  const repeat = async (withLock: WithLock, pauseMsMax: number) => {
    for (let round = 0; round < ROUNDS; round++) await withLock(work).then(() => sleep(round % pauseMsMax));
  };
  await ours(work);
  await Promise.all([repeat(ours, 23), repeat(theirs, 17)]);
  return znodes;
}

function withLockOf(handle: Handle): WithLock {
  return async (work) => {
    expect(await handle.call("acquire", LONG_MS)).toBe("true");
    await work();
    await handle.call("release");
  };
}
