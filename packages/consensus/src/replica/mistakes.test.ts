/** Replicas in one process. Messages arrive in microtasks, and no timer fires. */
import { chainOf, type MemoryEngineOptions, openMemoryEngine } from "@rookery/storage";
import { expect, it, onTestFinished } from "vitest";
import { REPLICA_TABLES, Replica, type ReplicaMessage } from "../index.ts";

function ensemble(carry: (message: ReplicaMessage) => unknown = structuredClone) {
  const replicas = new Map<number, Replica<void>>();
  return async (sid: number, engine: Partial<MemoryEngineOptions> = {}) => {
    if (replicas.has(sid)) {
      for (const [other, replica] of replicas) {
        if (other !== sid) replica.linkDown(sid);
      }
    }
    let serve = () => {};
    const serves = new Promise<void>((resolve) => {
      serve = resolve;
    });
    const storage = openMemoryEngine({ tables: REPLICA_TABLES, sid, ...engine });
    const replica = await Replica.open<void>({
      sid,
      members: [1, 2, 3],
      storage,
      chainOf,
      apply() {},
      clock: { nowMs: () => 0, random: () => sid / 4, after: () => () => {} },
      send: (to, message) => queueMicrotask(() => replicas.get(to)?.receive(sid, carry(message) as ReplicaMessage)),
      onRole: ({ canServe }) => canServe && serve(),
    });
    onTestFinished(() => replica.stop());
    replicas.set(sid, replica);
    for (const [other, peer] of replicas) {
      if (other === sid) continue;
      replica.linkUp(other);
      peer.linkUp(sid);
    }
    const failure = replica.stopped.catch((error: Error) => error);
    return { replica, serves, failure };
  };
}

it.each<[string, (message: ReplicaMessage) => unknown]>([
  ["parsed JSON", (message) => JSON.parse(JSON.stringify(message))],
  ["JSON text", (message) => JSON.stringify(message)],
])("a message that arrives as %s stops the replica with an error that names JSON", async (_, carry) => {
  const start = ensemble(carry);
  const members = [await start(1), await start(2), await start(3)];
  const error = await Promise.race(members.map(({ failure }) => failure));
  expect(error).toBeInstanceOf(TypeError);
  expect(error?.message).toMatch(/^the message from member \d .* JSON cannot carry a Uint8Array/);
});

it("a part of a snapshot that went through JSON stops the replica too", async () => {
  const { replica, failure } = await ensemble()(1);
  const rows = [{ table: 0, key: Buffer.from("a"), value: Buffer.from("b") }];
  replica.receive(2, JSON.parse(JSON.stringify({ type: "snapshotPart", rows })));
  expect((await failure)?.message).toContain("JSON cannot carry");
});

it("a restart on an empty memory engine names the cause, and succeeds with a new nonce", async () => {
  const start = ensemble();
  const members = [await start(1), await start(2), await start(3)];
  await Promise.all(members.map(({ serves }) => serves));
  await members[0]?.replica.stop();
  expect(await (await start(1)).failure).toMatchObject({
    code: "rolledBack",
    message: expect.stringMatching(/memory engine.* new nonce/),
  });
  const { serves, failure } = await start(1, { nonce: 99 });
  expect(await Promise.race([serves, failure])).toBeUndefined();
});
