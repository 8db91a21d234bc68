import { Client, connect } from "@rookery/client";
import { Instances } from "@rookery/stage/instances";
import { afterAll, beforeEach, expect, it } from "vitest";
import { Cache } from "../src/caches/cache.ts";
import * as recipes from "../src/index.ts";
import { usesOf } from "./uses.ts";
import { startWorld } from "./world.ts";

const classes = Object.values(recipes).filter((each) => typeof each === "function" && each.prototype !== undefined);
const followed = Instances.of(Client, Cache, ...(classes as { prototype: object }[]));
const world = await startWorld();
const zk = await world.client();
/** Like the client, it outlives every recipe. */
const limits = { signal: new AbortController().signal };
await zk.sync();

beforeEach(() => followed.forget());
afterAll(() => world[Symbol.asyncDispose]());

it.each(Object.entries(usesOf(zk, limits)))(
  "a %s is collected after its use, while its client lives",
  async (name, use) => {
    await use(`/${name}`, `/own/${name}`);
    expect(followed.seen).toBeGreaterThan(0);
    await expect.poll(() => followed.survivors()).toEqual([]);
  },
);

it("a closed client is collected, after it has had watches and every recipe", async () => {
  const work = async () => {
    await using own = await connect(world.server.connectString, { sessionTimeoutMs: 30_000, ...limits });
    await own.watch("/", { recursive: true, onEvent() {}, ...limits });
    await own.exists("/absent", { watch() {}, ...limits });
    for (const [name, use] of Object.entries(usesOf(own, limits))) await use(`/second-${name}`, `/second/${name}`);
    expect(await followed.survivors()).toContain("Client");
  };
  await work();
  await expect.poll(() => followed.survivors()).toEqual([]);
});
