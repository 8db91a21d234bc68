/** The outcome of calls that end between their steps in ways that the fault harness does not inject. */
import { CoordinationError } from "@rookery/client";
import { expect, it } from "vitest";
import { worldOfTest } from "../../test/world.ts";
import { AtomicValue, DoubleBarrier, PersistentNode, ReadWriteLock } from "../index.ts";
import { textCodec } from "./codec.ts";
import { noteWrite } from "./multi-step-outcome.ts";
import { limit } from "./waiting.ts";

const READ_AND_CREATE = 1 | 4;
const READ_AND_DELETE = 1 | 8;

it("an error after a write keeps its class and its stack", async () => {
  class OwnError extends CoordinationError {}
  const error = new OwnError("NO_AUTH", "refused", { path: "/a" });
  const thrown = await limit("writing", undefined, (signal) => {
    noteWrite(signal);
    return Promise.reject(error);
  }).catch((each: unknown) => each);
  expect(thrown).toBeInstanceOf(OwnError);
  expect(thrown).toMatchObject({ code: "NO_AUTH", path: "/a", outcome: "unknown", stack: error.stack });
  expect(error.outcome).toBe("not-applied");
});

it("setData reports an unknown outcome if its node is closed while the write is in flight", async () => {
  const zk = await (await worldOfTest()).client();
  const node = new PersistentNode(zk, "/n", { data: "1", mode: "persistent" });
  await node.ready();
  const set = zk.set.bind(zk);
  zk.set = (...args) => {
    return set(...args).finally(() => void node.close({ keep: true }));
  };
  await expect(node.setData("2")).rejects.toMatchObject({ code: "CLOSED", outcome: "unknown" });
  expect(String((await zk.get("/n")).data)).toBe("2");
});

it("leave reports an unknown outcome if the client closes while the others are still in", async () => {
  const world = await worldOfTest();
  const zk = await world.client();
  const first = new DoubleBarrier(zk, "/b", 2);
  const second = new DoubleBarrier(await world.client(), "/b", 2);
  await Promise.all([first.enter(), second.enter()]);
  const leaving = first.leave().catch((error: unknown) => error);
  await expect.poll(async () => (await world.children("/b")).length).toBe(2);
  await zk.close();
  expect(await leaving).toMatchObject({ code: "CLOSED", outcome: "unknown" });
});

it("enter reports an unknown outcome if it is aborted while it opens the barrier", async () => {
  const world = await worldOfTest();
  const zk = await world.client();
  const stop = new AbortController();
  const transaction = zk.transaction.bind(zk);
  zk.transaction = () => {
    queueMicrotask(() => stop.abort());
    return transaction();
  };
  const entering = new DoubleBarrier(zk, "/b", 1).enter({ signal: stop.signal });
  await expect(entering).rejects.toMatchObject({ code: "ABORTED", outcome: "unknown" });
  await expect.poll(() => world.children("/b")).toEqual(["ready"]);
});

it("a downgrade that fails has given up the write lock, and does not report not-applied", async () => {
  const world = await worldOfTest();
  const zk = await world.client();
  const lease = await new ReadWriteLock(zk, "/l").write.acquire();
  await zk.setAcl("/l", [{ scheme: "world", id: "anyone", perms: READ_AND_DELETE }]);
  await expect(lease.downgrade()).rejects.toMatchObject({ code: "NO_AUTH", outcome: "unknown" });
  await expect.poll(() => world.children("/l")).toEqual([]);
});

it("an update that was stored does not report not-applied when its lock cannot be released", async () => {
  const zk = await (await worldOfTest()).client();
  await zk.create("/v-lock", undefined, { acl: [{ scheme: "world", id: "anyone", perms: READ_AND_CREATE }] });
  const value = new AtomicValue(zk, "/v", { codec: textCodec, optimisticTries: 0 });
  await expect(value.update(() => "1")).rejects.toMatchObject({ code: "NO_AUTH", outcome: "unknown" });
  expect(String((await zk.get("/v")).data)).toBe("1");
});
